/**
 * Writes topics with generated schemas to Iceberg tables while writers, nodes and the object store are killed. PyIceberg
 * and Iceberg's Java library must then read the same rows as a consumer with read_committed, also with filters.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TableStatus } from '../../src/web/iceberg/table-status.ts';
import { Cluster, type ClusterNode } from '../../test/support/system/cluster.ts';
import { equal, expect, pause, until } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import { SeededRandom } from '../../test/support/system/random.ts';
import { startS3 } from '../../test/support/system/s3-server.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { runProgram } from '../../test/support/system/tools.ts';
import { setTopicConfig, topicWith } from '../storage/tiered/topics.ts';
import { KEEP, readFlags, SEED, seedOf } from '../support/flags.ts';

const { values } = readFlags({
  '--only PART': 'one-node or three-nodes',
  ...SEED,
  ...KEEP,
});
const seed = seedOf(values);
const random = new SeededRandom(seed);
const WAIT_MS = 90_000;
const PARTITIONS = 3;
const PARTITION_BY = {
  avro: 'day(_timestamp)',
  protobuf: 'region,day(_timestamp)',
  'json-schema': 'month(_timestamp),a_boolean',
  json: 'day(_timestamp)',
};
const tools = join(cacheRoot, 'iceberg');
const PYTHON = [join(tools, 'venv', 'bin', 'python'), '-B', join(import.meta.dirname, 'iceberg', 'tables.py')] as const;
const JAVA = [
  'java',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-cp',
  `${tools}/classes:${tools}/libs/*`,
  'ReadTables',
];

// Nodes and readers get their keys from settings, and must not ask the machine for others.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const directory = temporaryDirectory('iceberg');
const ends: (() => unknown)[] = [];

const consoleOf = ({ address }: ClusterNode): string => `http://${address.host}:${address.kafkaPort + 2_000}`;
const dataOf = ({ logFile }: ClusterNode): string => join(logFile.replace(/\.log$/, ''), 'data');

async function statusOf(cluster: Pick<Cluster, 'nodes'>, name: string): Promise<TableStatus | undefined> {
  try {
    const response = await fetch(`${consoleOf(cluster.nodes.find(({ running }) => running)!)}/_api/iceberg`);
    return ((await response.json()) as { tables: TableStatus[] }).tables.find((table) => table.name === name);
  } catch {
    return undefined;
  }
}

/** Waits for a commit with new rows. */
async function advances(cluster: Pick<Cluster, 'nodes'>, name = 'avro'): Promise<TableStatus> {
  let first: TableStatus | undefined;
  let last: TableStatus | undefined;
  await until(WAIT_MS, `the table ${name} advances`, async () => {
    last = await statusOf(cluster, name);
    first ??= last;
    return last !== undefined && last.rows > first!.rows && last.node !== null;
  });
  return last!;
}

async function allMerged(cluster: Cluster): Promise<void> {
  for (const name of Object.keys(PARTITION_BY))
    await until(WAIT_MS, `files of ${name} are merged`, async () => {
      const response = await fetch(`${consoleOf(cluster.nodes[0]!)}/iceberg/v1/namespaces/chronik/tables/${name}`);
      return (await response.text()).includes('"operation":"replace"');
    });
}

/** Lets old snapshots expire, and waits until the folder has no data files of them, or of killed writers. */
async function allTidy(cluster: Cluster, storeFolder: string): Promise<void> {
  const names = Object.keys(PARTITION_BY);
  for (const name of names) await setTopicConfig(cluster, name, 'iceberg.snapshot.retention.ms', '1000');
  for (const name of names) {
    await until(WAIT_MS, `the folder of ${name} has only current data files`, async () => {
      const stored = globSync(`iceberg/${name}/*/data/*.parquet`, { cwd: storeFolder });
      return stored.length === (await statusOf(cluster, name))?.files;
    });
    // The readers need their snapshot for longer.
    await setTopicConfig(cluster, name, 'iceberg.snapshot.retention.ms', '3600000');
  }
}

/** The process that writes a node's tables, among the node's descendants. */
function findWriter(node: ClusterNode): number | undefined {
  const read = (path: string): string => {
    try {
      return readFileSync(path, 'latin1');
    } catch {
      return '';
    }
  };
  const descendants = (pid: number): number[] =>
    (read(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? [])
      .map(Number)
      .flatMap((each) => [each, ...descendants(each)]);
  return descendants(node.pid).find((pid) => /iceberg.writer\.worker/.test(read(`/proc/${pid}/cmdline`)));
}

async function writerOf(node: ClusterNode): Promise<number> {
  await until(WAIT_MS, `node ${node.id} has a writer`, () => findWriter(node) !== undefined);
  return findWriter(node)!;
}

/** Returns as soon as a writer has a Parquet file that it has not committed. */
async function inCommit(node: ClusterNode): Promise<void> {
  const pattern = join(dataOf(node), 'iceberg.tmp', '*.parquet');
  for (const endMs = performance.now() + WAIT_MS; globSync(pattern).length === 0; await pause(2))
    expect(performance.now() < endMs, `node ${node.id} writes no file`);
  await pause(random.between(0, 25));
}

/** Starts the nodes and a producer. Returns a function that ends the producer and compares the tables. */
async function begin(name: string, nodes: number, settings: Readonly<Record<string, string>>, topicSettings = {}) {
  console.log(`${name}, seed ${seed}`);
  const folder = join(directory.path, name);
  const cluster = await Cluster.plan({ kind: 'chronik', directory: folder, nodes, settings });
  ends.push(() => cluster.killAll());
  if (nodes === 1) cluster.nodes[0]!.launchAlone();
  await cluster.launch();
  for (const [topic, by] of Object.entries(PARTITION_BY))
    await topicWith(cluster, topic, PARTITIONS, {
      'iceberg.commit.interval.ms': '1000',
      'iceberg.partition.by': by,
      'retention.ms': '-1',
      ...topicSettings,
    });
  const task = { seed, bootstrap: cluster.bootstrap, url: consoleOf(cluster.nodes[0]!), java: JAVA, folder };
  const producer = spawn(PYTHON[0], [...PYTHON.slice(1), 'produce', JSON.stringify(task)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  ends.push(() => producer.kill('SIGKILL'));
  const exit = once(producer, 'exit');
  await Promise.race([once(producer.stdout, 'data'), exit]);
  producer.stdout.resume();
  expect(producer.exitCode === null, 'the producer has failed');
  const compare = async (store: Readonly<Record<string, string>>, prepare?: () => Promise<void>): Promise<void> => {
    producer.stdin.end();
    equal((await exit)[0], 0, 'exit code of the producer');
    await prepare?.();
    const { code, output } = await runProgram(
      PYTHON[0],
      [...PYTHON.slice(1), 'compare', JSON.stringify({ ...task, store })],
      { timeoutMs: 300_000 },
    );
    expect(code === 0, output);
    console.log(output.replace(/^SLF4J.*\n/gm, '').trimEnd());
    await cluster.killAll();
  };
  return { cluster, compare };
}

async function enable(cluster: Cluster): Promise<void> {
  for (const topic of Object.keys(PARTITION_BY)) await setTopicConfig(cluster, topic, 'iceberg.enable', 'true');
}

/** One node with two event loops, and a folder. */
async function oneNode(): Promise<void> {
  const store = {
    'remote.log.storage.system.enable': 'true',
    'object.store.url': join(directory.path, 'folder store'),
    // After a start, nothing is deleted for three of these intervals.
    'recovery.copy.interval.ms': '2000',
  };
  const { cluster, compare } = await begin('one-node', 1, { ...store, cores: '2' });
  const node = cluster.nodes[0]!;
  expect(findWriter(node) === undefined, 'a writer runs although no topic has a table');
  await enable(cluster);
  for (const victim of ['writer', 'node', 'writer', 'node']) {
    await advances(cluster);
    const writer = await writerOf(node);
    await inCommit(node);
    if (victim === 'writer') process.kill(writer, 'SIGKILL');
    else {
      await node.kill();
      node.launchAlone();
    }
  }
  await advances(cluster);
  await allMerged(cluster);
  await setTopicConfig(cluster, 'json', 'iceberg.partition.by', 'hour(_timestamp)');
  await advances(cluster, 'json');
  await compare({}, () => allTidy(cluster, store['object.store.url']));
}

/** Three nodes and an S3 server, which alone has the first records when the tables begin. */
async function threeNodes(): Promise<void> {
  const s3 = await startS3({ directory: join(directory.path, 's3') });
  ends.push(() => s3.stop());
  const often = { 'remote.log.manager.task.interval.ms': '500', 'log.retention.check.interval.ms': '500' };
  const tiered = { 'remote.storage.enable': 'true', 'segment.ms': '3000', 'local.retention.bytes': '1' };
  const { cluster, compare } = await begin(
    'three-nodes',
    3,
    { ...s3.settings, 's3.region': 'us-east-1', ...often },
    tiered,
  );
  await until(WAIT_MS, 'the first records leave the nodes', () =>
    cluster.nodes.every((node) => {
      const segments = globSync('*.log', { cwd: join(dataOf(node), 'avro-0') });
      return segments.length > 0 && !segments.some((name) => name.startsWith('0'.repeat(20)));
    }),
  );
  await enable(cluster);

  const first = cluster.node((await advances(cluster)).node!);
  await inCommit(first);
  await first.kill();
  const second = cluster.node((await advances(cluster)).node!);
  await cluster.launch();

  // Two writers: one is suspended within a commit, and continues after another node has taken over.
  const suspended = await writerOf(second);
  await inCommit(second);
  process.kill(suspended, 'SIGSTOP');
  second.pause();
  const others = { nodes: cluster.nodes.filter((node) => node !== second) };
  await advances(others).finally(() => {
    process.kill(suspended, 'SIGCONT');
    second.resume();
  });

  await inCommit(cluster.node((await advances(cluster)).node!));
  await s3.kill();
  await pause(1_000);
  await s3.launch();
  await advances(cluster);
  await allMerged(cluster);
  await compare({ 's3.access-key-id': s3.keys.accessKeyId, 's3.secret-access-key': s3.keys.secretAccessKey });
}

try {
  if (values.only !== 'three-nodes') await oneNode();
  if (values.only !== 'one-node') await threeNodes();
} catch (error) {
  console.error(`${(error as Error).stack}\nrepeat with: node compat/run.ts web/iceberg --seed ${seed} --keep`);
  process.exitCode = 1;
} finally {
  for (const end of ends.toReversed()) await end();
  if (values.keep) console.log(`kept ${directory.path}`);
  else directory.remove();
}
