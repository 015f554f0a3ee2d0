import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, type ObjectStore, openObjectStore } from '../../../src/object-store/index.ts';
import { ApiKey, type InitProducerIdResponse, iterateBatches, readRecords } from '../../../src/protocol/index.ts';
import type { Partition } from '../../../src/replication/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { jsonOf, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';
import { type LostCluster, startCluster } from '../lab.ts';

const TIERED = ['--config', 'remote.storage.enable=true', '--config', 'remote.copy.interval.ms=1000'];

interface Report {
  readonly partitions: readonly { readonly topic: string; readonly partition: number; readonly lost: number }[];
  readonly groups: readonly unknown[];
  readonly users: number;
  readonly quotas: number;
  readonly notes: readonly string[];
}

async function command(cluster: LostCluster, args: readonly string[], input?: string): Promise<string> {
  const options = args[0] === 'cluster' ? cluster.options.slice(2) : cluster.options.slice(0, 2);
  const { code, stdout, stderr } = await runInProcess([...args, ...options], input === undefined ? {} : { input });
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** The leader's replica. */
function replica({ servers }: LostCluster, topic: string, partition: number): Partition {
  const all = servers.map((server) => server.partitions.get(topic, partition));
  const found = all.find((each) => each?.status.isLeader === true);
  assert.ok(found, `${topic}-${partition} has a leader`);
  return found;
}

/** All records that consumers can read, as offset, key and value. */
async function recordsOf(partition: Partition): Promise<string[]> {
  const found: string[] = [];
  for (let offset = partition.status.logStartOffset; offset < partition.status.highWatermark;) {
    const read = await partition.read(offset, 1 << 20, true, false);
    for (const buffer of read.buffers) {
      for (const at of iterateBatches(buffer)) {
        for (const record of readRecords(buffer, at, { uncompressedBytesMax: 1 << 24 })) {
          if (record.offset >= offset) found.push(`${record.offset} ${record.key} ${record.value}`);
        }
      }
    }
    read.release();
    offset = read.nextOffset;
  }
  return found;
}

/** Waits until the store has all records of the partition. */
function copied(partition: Partition): Promise<unknown> {
  return eventually(
    () => partition.status.remoteHead?.endOffset === partition.status.highWatermark,
    `${partition.topic}-${partition.partition} is copied`,
  );
}

/** A cluster with tiered, compacted and local topics, a group, a user, a quota and a setting. */
async function busyCluster(t: TestContext, store: ObjectStore, nodes = 1): Promise<LostCluster> {
  const cluster = await startCluster(t, store, { nodes });
  await command(cluster, ['topic', 'create', 'orders', '--partitions', '2', ...TIERED]);
  await command(cluster, [
    'topic',
    'create',
    'state',
    '--partitions',
    '1',
    ...TIERED,
    '--config',
    'cleanup.policy=compact',
  ]);
  await command(cluster, ['topic', 'create', 'local', '--partitions', '1']);
  await command(cluster, ['produce', 'orders'], 'one\ntwo\nthree\nfour\n');
  await command(cluster, ['produce', 'state', '--key-separator', ':'], 'a:1\nb:2\na:3\n');
  await command(cluster, ['produce', 'local'], 'gone\n');
  await command(cluster, ['group', 'reset-offsets', 'billing', '--topic', 'orders', '--to-latest']);
  await command(cluster, ['quota', 'set', '--user', 'alice', 'producer_byte_rate=1048576']);
  await command(cluster, ['config', 'set', 'topic:orders', 'retention.ms=-1']);
  for (const [topic, partition] of [
    ['orders', 0],
    ['orders', 1],
    ['state', 0],
  ] as const)
    await copied(replica(cluster, topic, partition));
  return cluster;
}

test('a lost cluster is restored with ids, records, offsets, groups, quotas and settings, and goes on', async (t) => {
  const store = memoryStore();
  const lost = await busyCluster(t, store);
  const places = [
    ['orders', 0],
    ['orders', 1],
    ['state', 0],
  ] as const;
  const before = await Promise.all(places.map(([topic, partition]) => recordsOf(replica(lost, topic, partition))));
  const ids = new Map(['orders', 'state', 'local'].map((topic) => [topic, replica(lost, topic, 0).topicId]));
  const epoch = replica(lost, 'orders', 0).status.leaderEpoch;
  await lost.stop();

  const cluster = await startCluster(t, store);
  const dryRun = await jsonOf<Report>(['cluster', 'restore', '--dry-run', ...cluster.options.slice(2)]);
  assert.deepEqual(cluster.servers[0]!.partitions.get('orders', 0), undefined);
  const report = await jsonOf<Report>(['cluster', 'restore', ...cluster.options.slice(2)]);
  assert.deepEqual(report.partitions, dryRun.partitions);
  assert.deepEqual(
    report.partitions.map(({ topic, partition, lost }) => [topic, partition, lost]),
    [
      ['local', 0, 1],
      ['orders', 0, 0],
      ['orders', 1, 0],
      ['state', 0, 0],
    ],
  );
  assert.deepEqual(
    [report.groups, report.quotas, report.notes],
    [[{ group: 'billing', offsets: 2, setBack: 0 }], 1, []],
  );

  for (const [topic, id] of ids) assert.equal(replica(cluster, topic, 0).topicId, id);
  const after = await Promise.all(places.map(([topic, partition]) => recordsOf(replica(cluster, topic, partition))));
  assert.deepEqual(after, before);
  assert.ok(replica(cluster, 'orders', 0).status.leaderEpoch > epoch, 'leader epochs go on');
  // The offset of the lost record is not given to another one.
  await command(cluster, ['produce', 'local'], 'next\n');
  assert.deepEqual(await recordsOf(replica(cluster, 'local', 0)), ['1000000001 null next']);
  await command(cluster, ['produce', 'state', '--key-separator', ':'], 'b:4\n');
  assert.equal((await recordsOf(replica(cluster, 'state', 0))).at(-1), '1000000003 b 4');
  assert.match(await command(cluster, ['consume', 'state', '--tail', '2', '--format', '%o,']), /^2,1000000003,/);
  assert.match(await command(cluster, ['group', 'describe', 'billing']), /orders +0 +2 +1000000002 /);
  assert.match(await command(cluster, ['quota', 'list']), /alice.*1048576/s);
  const again = await runInProcess(['cluster', 'restore', ...cluster.options.slice(2)]);
  assert.match(again.stderr, /restored from .* already/);
});

test('a running cluster is not restored, and a cluster with topics of its own is not overwritten', async (t) => {
  const store = memoryStore();
  const running = await startCluster(t, store);
  await command(running, ['topic', 'create', 'orders', '--partitions', '1', ...TIERED]);
  const cluster = await startCluster(t, store);
  const restore = ['cluster', 'restore', '--cluster', running.servers[0]!.clusterId, ...cluster.options.slice(2)];
  await eventually(async () => {
    const { stderr } = await runInProcess([...restore, '--dry-run']);
    return !stderr.includes('no copies');
  }, 'the running cluster has copies');
  const refused = await runInProcess(restore);
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /is running and writes to memory. Stop all its nodes/);
  await running.stop();
  await command(cluster, ['topic', 'create', 'mine']);
  assert.match((await runInProcess(restore)).stderr, /topics of its own: mine/);
  await command(cluster, ['topic', 'delete', 'mine']);
  await command(cluster, restore.slice(0, 4));
  assert.match(await command(cluster, ['topic', 'list']), /orders/);
});

test('three nodes are restored as one, from a folder', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const lost = await busyCluster(t, store, 3);
    const before = await recordsOf(replica(lost, 'orders', 1));
    await lost.stop();
    const cluster = await startCluster(t, store);
    await command(cluster, ['cluster', 'restore']);
    assert.deepEqual(await recordsOf(replica(cluster, 'orders', 1)), before);
    assert.equal(replica(cluster, 'orders', 1).status.replicas.length, 1);
    await cluster.stop();
  }));

test('a restore that fails for a topic prints its report, exits with an error, and is completed by a second attempt', async (t) => {
  const store = memoryStore();
  await (await busyCluster(t, store)).stop();
  const hidden = new Map<string, Buffer>();
  for await (const { key } of store.list('topics/state/'))
    if (key.includes('/segments/')) hidden.set(key, await store.get(key));
  for (const [key, bytes] of hidden) await store.put(key, Buffer.alloc(bytes.length));
  const cluster = await startCluster(t, store);
  const { code, stdout, stderr } = await runInProcess(['cluster', 'restore', ...cluster.options.slice(2)]);
  assert.deepEqual([code, /orders +1 +0 +2 +0/.test(stdout)], [1, true], stdout + stderr);
  assert.match(stderr, /not complete: the topic state could not be restored. .*segments.* is damaged/);
  assert.doesNotMatch(stderr, /^restored$/m);
  await command(cluster, ['topic', 'create', 'meanwhile']);
  for (const [key, bytes] of hidden) await store.put(key, bytes);
  await command(cluster, ['cluster', 'restore']);
  assert.deepEqual(await recordsOf(replica(cluster, 'state', 0)), ['0 a 1', '1 b 2', '2 a 3']);
});

test('the schemas of a topic that was created again are restored, not those of its predecessor', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  for (const schema of ['old', 'new']) {
    if (schema === 'new') await command(lost, ['topic', 'delete', '_schemas']);
    await command(lost, ['topic', 'create', '_schemas', '--partitions', '1']);
    await command(lost, ['produce', '_schemas'], `${schema}\n`);
    await eventually(async () => {
      for await (const { key } of store.list('clusters/')) {
        if (key.includes('/schemas/') && (await store.get(key).catch(() => '')).includes(schema)) return true;
      }
      return false;
    }, `the ${schema} schema is copied`);
  }
  await lost.stop();
  const cluster = await startCluster(t, store);
  await command(cluster, ['cluster', 'restore']);
  assert.deepEqual(await recordsOf(replica(cluster, '_schemas', 0)), ['0 null new']);
});

test('a node that stops in order copies the newest high watermarks first', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store, { settings: { 'recovery.copy.interval.ms': 3_600_000 } });
  const newestCopy = async (): Promise<string | undefined> => {
    let newest: string | undefined;
    for await (const { key } of store.list('clusters/')) if (key.includes('/watermarks/')) newest = key;
    return newest;
  };
  const first = await eventually(newestCopy, 'the first copy');
  await command(lost, ['topic', 'create', 'local', '--partitions', '1']);
  await command(lost, ['produce', 'local'], 'gone\n');
  await lost.stop();
  assert.notEqual(await newestCopy(), first);
});

test('producers that start before and after a restore get no id of the lost cluster', async (t) => {
  const producerId = async ({ bootstrapServers }: LostCluster): Promise<number> => {
    const wire = await WireClient.connect(Number(bootstrapServers.split(':')[1]));
    const request = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const response = await wire.request<InitProducerIdResponse>(ApiKey.InitProducerId, 1, request);
    wire.close();
    assert.equal(response.errorCode, 0);
    return response.producerId;
  };
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const ids = [await producerId(lost), await producerId(lost)];
  await lost.stop();
  const cluster = await startCluster(t, store);
  ids.push(await producerId(cluster));
  await command(cluster, ['cluster', 'restore']);
  ids.push(await producerId(cluster));
  assert.equal(new Set(ids).size, 4, String(ids));
});
