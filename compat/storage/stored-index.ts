/**
 * Searches a tiered topic whose index exceeds the disks, while nodes and a real S3 server are killed during the uploads
 * of new and merged parts. Each answer must be exact, or say that it is not. In the end, the store has each offset in
 * one needed part, and none after the records and the topic are deleted.
 */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { deleteRecordsBefore, deleteTopics, KafkaClient, sendRecords } from '../../src/client/index.ts';
import { type PartObject, parsePartKey } from '../../src/web/api/index.ts';
import type { Cluster, ClusterNode } from '../../test/support/system/cluster.ts';
import { equal, expect, pause, until } from '../../test/support/system/expect.ts';
import type { S3Proxy } from '../../test/support/system/s3-proxy.ts';
import { type S3Server, startS3 } from '../../test/support/system/s3-server.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { allInSync, Stage } from '../cluster/scenarios/scenario.ts';
import { KEEP, readFlags, SEED, seedOf } from '../support/flags.ts';
import { runSingleCheck } from '../support/verdict.ts';
import { topicWith } from './tiered/topics.ts';

const { values } = readFlags({ '--kills N': ['kills of leaders and of the store, in turn', '8'], ...SEED, ...KEEP });
const seed = seedOf(values);
const [topic, partition] = ['logs', 0];
/** The records of a batch, and the batches between two pauses, in which small parts are merged. */
const [BATCH, BURST] = [200, 14];
const PATIENCE_MS = 120_000;

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const directory = temporaryDirectory('stored-index');
const stage = new Stage('chronik', directory.path, seed);
let s3: S3Server | undefined;
let kafka: KafkaClient | undefined;
/** For each acknowledged batch, how often the log has it: a batch is sent again after an error. */
const copies: number[] = [];
const counts = { exact: 0, incomplete: 0, rangesRead: 0 };
let isOver = false;

async function main(): Promise<void> {
  s3 = await startS3({ directory: join(directory.path, 's3') });
  const proxy = await s3.proxy();
  proxy.onAnswer = ({ path }, { headers }) => {
    // A range from the beginning is the description for a stub.
    if (path.includes('/parts/') && /^bytes [1-9]/.test(headers['content-range'] ?? '')) counts.rangesRead++;
  };
  const settings = {
    ...proxy.settings,
    'search.disk.bytes': '500000',
    'remote.log.manager.task.interval.ms': '300',
    'remote.log.manager.orphan.search.interval.ms': '4000',
    'log.retention.check.interval.ms': '1000',
    'recovery.copy.interval.ms': '1000',
  };
  const cluster = await stage.cluster({ settings });
  await topicWith(cluster, topic, 1, {
    searchable: 'true',
    'remote.storage.enable': 'true',
    'remote.copy.interval.ms': '1000',
    'segment.bytes': `${2 ** 20}`,
    'local.retention.bytes': '1',
  });
  kafka = new KafkaClient(cluster.nodes.map(({ address }) => ({ host: address.host, port: address.kafkaPort })));
  const disturbing = disturb(cluster, s3, proxy).finally(() => {
    isOver = true;
  });
  await Promise.all([disturbing, produce(kafka), searchAll(cluster)]);
  const end = BATCH * copies.reduce((sum, count) => sum + count, 0);
  for (const node of cluster.nodes)
    await until(PATIENCE_MS, `node ${node.id} answers from its index`, async () => (await check(node)) === end);
  console.log(`${end} records; ${counts.exact} exact answers, ${counts.incomplete} that said they were not`);
  const init = { method: 'POST', headers: { 'content-type': 'application/json' } };
  const query = JSON.stringify({
    query: `select count(*)::integer, max(n)::integer from ${topic} where text like 'word7 %'`,
    format: 'csv',
  });
  const rows = await (
    await fetch(`http://127.0.0.1:${cluster.nodes[0]!.address.kafkaPort + 2_000}/_sql`, { ...init, body: query })
  ).text();
  equal(rows.trim().split('\n').at(-1), `${end / 10},${BATCH - 3}`, 'the answer of SQL');
  expect(counts.rangesRead > 0, 'no search has read from the object store');
  await until(PATIENCE_MS, 'the store has each offset, and no needless part', async () => isCover(objects(), end));
  console.log(`${objects().length} parts have all offsets; searches have read ${counts.rangesRead} ranges`);
  const after = objects()[objects().length >> 1]!.first;
  await deleteRecordsBefore(kafka, [{ topic, partition, before: 0, after, records: after }]);
  await until(PATIENCE_MS, 'the parts of deleted records are gone', async () =>
    objects().every(({ next }) => next > after),
  );
  await deleteTopics(kafka, [topic]);
  await until(PATIENCE_MS, 'the objects of the deleted topic are gone', async () => files('*').length === 0);
}

function files(folder: string): string[] {
  return globSync(join(s3!.folder, 'topics', topic, '*', '*', folder, '*'));
}

function objects(): PartObject[] {
  return files('parts')
    .map((path) => parsePartKey(path)!)
    .sort((a, b) => a.first - b.first);
}

/** Whether the parts have all offsets, and each has some that its neighbors lack. */
function isCover(parts: readonly PartObject[], end: number): boolean {
  const isNeeded = ({ first, next }: PartObject, at: number): boolean => {
    const [from, to] = [parts[at - 1]?.next ?? 0, parts[at + 1]?.first ?? end];
    return first <= from && from < to && to <= next;
  };
  return parts.length > 0 && parts.every(isNeeded);
}

async function produce(client: KafkaClient): Promise<void> {
  for (let end = 0; !isOver; await pause(copies.length % BURST === 0 ? 4_000 : 500)) {
    const batch = copies.length;
    const records = Array.from({ length: BATCH }, (_, n) => {
      const id = Array.from({ length: 6 }, (_, at) =>
        Math.imul(6 * (batch * BATCH + n) + at, 2_654_435_761).toString(36),
      );
      return {
        value: Buffer.from(JSON.stringify({ batch, n, text: `word${n % 10} ${id.join(' ')}` })),
        timestamp: Date.now(),
      };
    });
    await until(PATIENCE_MS, `batch ${batch} is acknowledged`, async () => {
      const offsets = await sendRecords(client, { topic, partition }, records).catch(() => undefined);
      if (offsets === undefined) return false;
      copies.push((offsets.at(-1)! + 1 - end) / BATCH);
      end = offsets.at(-1)! + 1;
      return true;
    });
  }
}

async function searchAll(cluster: Cluster): Promise<void> {
  for (; !isOver; await pause(400)) await check(cluster.nodes[stage.random.between(0, cluster.nodes.length)]!);
}

/** Compares an answer with the acknowledged batches. Returns the offsets that came from the index, if it is complete. */
async function check({ id, address }: ClusterNode): Promise<number | undefined> {
  const [known, digit] = [[...copies], stage.random.between(0, 10)];
  const body = {
    query: { bool: { filter: [{ range: { batch: { lt: known.length } } }, { match: { text: `word${digit}` } }] } },
    aggs: { sum: { sum: { field: 'batch' } } },
    size: 1,
    sort: [{ batch: 'asc' }, { n: 'asc' }],
    track_total_hits: true,
    timeout: '3s',
  };
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const answer = await fetch(`http://127.0.0.1:${address.kafkaPort + 2_000}/${topic}/_search?stream=true`, init)
    .then(async (response) => JSON.parse((await response.text()).trim().split('\n').at(-1)!))
    .catch(() => undefined);
  // A stream that a kill has cut off ends with an earlier line.
  if (answer?.is_running !== false || answer.timed_out || answer._shards.failed > 0) {
    counts.incomplete++;
    return undefined;
  }
  const sumOf = (weight: (batch: number) => number): number =>
    (BATCH / 10) * known.reduce((sum, count, batch) => sum + count * weight(batch), 0);
  equal(
    [answer.hits.total.value, answer.aggregations.sum.value, answer.hits.hits[0]?.sort.slice(0, 2)],
    [sumOf(() => 1), sumOf((batch) => batch), known.length === 0 ? undefined : [0, digit]],
    `the answer of node ${id} for ${known.length} batches`,
  );
  counts.exact++;
  return answer.progress.indexed_records;
}

async function disturb(cluster: Cluster, server: S3Server, proxy: S3Proxy): Promise<void> {
  const uploaded: PartObject[] = [];
  let onUpload = (_isMerged: boolean): boolean => false;
  proxy.fault = ({ method, path }) => {
    const part = method === 'PUT' ? parsePartKey(path.split('?')[0]!) : undefined;
    if (part === undefined) return undefined;
    const isMerged = uploaded.some(({ first, next }) => first === part.first && next < part.next);
    uploaded.push(part);
    if (!onUpload(isMerged)) return undefined;
    // The store gets the object while the kill takes place, or its sender never learns of it.
    return stage.random.next() < 0.5 ? { delayMs: stage.random.between(0, 30) } : { break: 'after' };
  };
  for (let round = 0; round < Number(values.kills); round++) {
    const [hitsStore, needsMerge] = [round % 2 === 1, round % 4 >= 2];
    const leader = await cluster.leader(topic, partition);
    let killing: Promise<void> | undefined;
    onUpload = (isMerged) => {
      if (killing !== undefined || (needsMerge && !isMerged)) return false;
      killing = pause(stage.random.between(0, 30)).then(() => (hitsStore ? server.kill() : leader.kill()));
      return true;
    };
    await until(
      PATIENCE_MS,
      needsMerge ? 'a merged part is uploaded' : 'a part is uploaded',
      async () => killing !== undefined,
    );
    await killing;
    console.log(
      `killed ${hitsStore ? 'the store' : `node ${leader.id}`} during the upload of a ${needsMerge ? 'merged ' : ''}part`,
    );
    await pause(4_000);
    if (hitsStore) await server.launch();
    else leader.launch();
    await allInSync(cluster, PATIENCE_MS);
  }
}

async function end(): Promise<void> {
  isOver = true;
  kafka?.close();
  await stage.end();
  await s3?.stop();
}

await runSingleCheck({ run: main, end, logs: () => stage.logs(), directory, keep: values.keep, seed });
