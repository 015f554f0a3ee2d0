/**
 * Searches a tiered topic whose index exceeds the disk, on a node with two event loops, and again after a restore.
 * Also checks that the node's metrics and rate limits include the parts.
 */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { KafkaClient, sendRecords } from '../../src/client/index.ts';
import type { Cluster, ClusterNode } from '../../test/support/system/cluster.ts';
import { equal, expect, pause, until } from '../../test/support/system/expect.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { chronikCluster } from '../../test/support/system/tools.ts';
import { Stage } from '../cluster/scenarios/scenario.ts';
import { KEEP, readFlags } from '../support/flags.ts';
import { type CheckedStore, STORE, startStore } from '../support/object-stores.ts';
import { runSingleCheck } from '../support/verdict.ts';
import { topicWith } from './tiered/topics.ts';

const { values } = readFlags({ ...STORE, ...KEEP });
const [PARTITIONS, EACH, PATIENCE_MS] = [4, 3_000, 60_000];
const RECORDS = PARTITIONS * EACH;
const READ_BYTES_PER_SECOND = 400_000;

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const directory = temporaryDirectory('stored-search');
const stage = new Stage('chronik', directory.path, 1);
let store: CheckedStore | undefined;

async function main(): Promise<void> {
  store = await startStore(values.store, join(directory.path, 'store'));
  const settings = {
    ...store.settings,
    cores: '2',
    'search.disk.bytes': '100000',
    'sql.niceness': '0',
    'remote.log.manager.task.interval.ms': '300',
    'remote.log.manager.fetch.max.bytes.per.second': `${READ_BYTES_PER_SECOND}`,
    'recovery.copy.interval.ms': '1000',
  };
  const cluster = await stage.cluster({ nodes: 1, form: 'founder', settings });
  const [node] = cluster.nodes as [ClusterNode];
  await until(PATIENCE_MS, 'both event loops serve', async () => (await cluster.describe())?.brokers.length === 2);
  const tiered = { 'remote.storage.enable': 'true', 'remote.copy.interval.ms': '1000' };
  await topicWith(cluster, 'logs', PARTITIONS, { searchable: 'true', ...tiered });
  await fill(cluster);
  const score = await searchStubs(node);

  // The metrics get the requests of a second together.
  await pause(1_500);
  const receivedBytes = (): Promise<number> => metric(node, 1_000, 'chronik_object_store_received_bytes_total');
  const [before, startMs] = [await receivedBytes(), performance.now()];
  const rows = await sql(node, 'select count(distinct noise)::integer, sum(n)::integer from logs');
  const seconds = (performance.now() - startMs) / 1_000;
  equal(rows, `${RECORDS},${(RECORDS * (RECORDS - 1)) / 2}`, 'the answer of SQL');
  await pause(1_500);
  const bytes = (await receivedBytes()) - before;
  console.log(`SQL has read ${bytes} bytes of parts in ${seconds.toFixed(1)} s`);
  expect(bytes > 50 * RECORDS, 'the metrics lack the reads of parts');
  // The last request is paid for afterwards.
  expect(bytes / 2 / seconds < READ_BYTES_PER_SECOND, 'the reads of parts exceed the limit');

  await cluster.killAll();
  rmSync(join(dirname(node.logFile), `node-${node.id}`, 'data'), { recursive: true });
  await cluster.launch();
  console.log(await chronikCluster(cluster.nodes, ['restore']));
  equal(await searchStubs(node), score, 'the best score after the restore');
}

async function fill({ nodes: [node] }: Cluster): Promise<void> {
  const kafka = new KafkaClient([{ host: node!.address.host, port: node!.address.kafkaPort }]);
  const recordOf = (n: number) => {
    const noise = Array.from({ length: 20 }, (_, at) => Math.imul(20 * n + at, 2_654_435_761).toString(36)).join(' ');
    return { value: Buffer.from(JSON.stringify({ n, text: `word${n % 10} and more`, noise })), timestamp: Date.now() };
  };
  try {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const records = Array.from({ length: EACH }, (_, at) => recordOf(partition * EACH + at));
      await sendRecords(kafka, { topic: 'logs', partition }, records);
    }
  } finally {
    kafka.close();
  }
}

async function ask({ address }: ClusterNode, port: number, path: string, body?: object): Promise<string> {
  const init = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await (await fetch(`http://127.0.0.1:${address.kafkaPort + port}${path}`, init)).text()).trim();
}

/** Waits until stubs answer for all records, and returns the best score. */
async function searchStubs(node: ClusterNode): Promise<number> {
  const body = { query: { match: { text: 'word7' } }, sort: ['_score'], size: 1, track_total_hits: true };
  let score = 0;
  await until(PATIENCE_MS, 'stubs answer for all records', async () => {
    const sizeBytes = await metric(node, 2_000, 'chronik_search_index_bytes');
    if (sizeBytes === 0 || sizeBytes > 100_000) return false;
    const { hits, progress } = JSON.parse(
      (await ask(node, 2_000, '/logs/_search?stream=true', body)).split('\n').at(-1)!,
    );
    equal(hits.total.value, RECORDS / 10, 'the number of matches');
    score = hits.max_score;
    return progress.scanned_bytes === 0;
  });
  return score;
}

async function sql(node: ClusterNode, query: string): Promise<string | undefined> {
  return (await ask(node, 2_000, '/_sql', { query, format: 'csv' })).split('\n').at(-1);
}

async function metric(node: ClusterNode, port: number, name: string): Promise<number> {
  const samples = (await ask(node, port, '/metrics')).matchAll(new RegExp(`^${name}\\S* (\\d+)`, 'gm'));
  return samples.reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

async function end(): Promise<void> {
  await stage.end();
  await store?.stop();
}

await runSingleCheck({ run: main, end, logs: () => stage.logs(), directory, keep: values.keep });
