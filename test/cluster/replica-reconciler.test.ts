import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { DEFAULT_LIMITS, silentLogger, systemClock } from '../../src/base/index.ts';
import { mayBeSpread } from '../../src/cluster/replicas/opening-pace.ts';
import { ReplicaReconciler } from '../../src/cluster/replicas/replica-reconciler.ts';
import { ResourceType } from '../../src/config/index.ts';
import { MetadataState } from '../../src/metadata/state.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { FakeOpener, TestCluster } from './support.ts';

async function settled(): Promise<void> {
  for (let hops = 0; hops < 300; hops++) await new Promise((resolve) => setImmediate(resolve));
}

test('the log of a replica that moves away and back is not deleted', async () => {
  const cluster = await TestCluster.start();
  const { metadata, config } = cluster;
  const id = await cluster.topic('t', 2);
  // At this level, one event moves a replica, and it returns with the same id.
  await metadata.propose([{ kind: 'feature-level', level: 1 }]);
  const opener = new FakeOpener();
  const confirmed = Promise.withResolvers<void>();
  const confirm = (): Promise<void> => confirmed.promise;
  const reconciler = new ReplicaReconciler({
    limits: DEFAULT_LIMITS,
    metadata,
    config,
    opener,
    nodeId: 1,
    clock: systemClock,
    logger: silentLogger,
    confirm,
  });
  await reconciler.start([]);
  await reconciler.upToDate();
  const move = async (partition: number, replicas: readonly number[]): Promise<void> => {
    await metadata.propose([{ kind: 'reassignment-completed', id, partition, replicas }]);
    await settled();
  };
  await move(0, [2]);
  assert.deepEqual(opener.retired, ['t-0']);

  // Opening the added partition takes long, so further work for the topic waits.
  const opening = Promise.withResolvers<void>();
  opener.gate = opening.promise;
  await metadata.propose([{ kind: 'partitions-added', id, replicas: [[1]] }]);
  await move(1, [1]);
  confirmed.resolve();
  await settled();
  await move(0, [1]);
  opening.resolve();
  await settled();
  assert.deepEqual([...opener.opened.keys()].sort(), ['t-0', 't-1', 't-2']);
  assert.deepEqual(opener.deleted, []);
  reconciler.close();
  cluster.stop();
});

test('a partition that could not be opened is tried again after a second', async () => {
  const clock = new ManualClock();
  const cluster = await TestCluster.start({}, undefined, undefined, clock);
  cluster.opener.failing = 't';
  await cluster.topic('t');
  assert.equal(cluster.opener.get('t', 0), undefined);
  cluster.opener.failing = undefined;
  clock.advance(1_000);
  await settled();
  assert.ok(cluster.opener.get('t', 0) !== undefined);
  assert.equal(cluster.metadata.topic('t')?.partitions[0]?.leaderId, 1);
  cluster.stop();
});

test('a replica gets the settings that have changed while it was being opened', async () => {
  const cluster = await TestCluster.start();
  const id = await cluster.topic('t');
  const opening = Promise.withResolvers<void>();
  cluster.opener.gate = opening.promise;
  await cluster.metadata.propose([{ kind: 'partitions-added', id, replicas: [[1]] }]);
  await settled();
  const change = { resourceType: ResourceType.Topic, resourceName: 't', changes: { 'retention.ms': '77' } };
  await cluster.metadata.propose([{ kind: 'configs-changed', ...change }]);
  opening.resolve();
  await settled();
  assert.equal(cluster.opener.settings.get('t')?.retentionMs, 77);
  cluster.stop();
});

test('a replica gets the default that has changed while it was being opened', async () => {
  const cluster = await TestCluster.start();
  const id = await cluster.topic('t');
  const opening = Promise.withResolvers<void>();
  cluster.opener.gate = opening.promise;
  await cluster.metadata.propose([{ kind: 'partitions-added', id, replicas: [[1]] }]);
  await settled();
  const change = { resourceType: ResourceType.Broker, resourceName: '', changes: { 'log.retention.ms': '-1' } };
  await cluster.metadata.propose([{ kind: 'configs-changed', ...change }]);
  opening.resolve();
  await settled();
  assert.equal(cluster.opener.settings.get('t')?.retentionMs, -1);
  cluster.stop();
});

test('a change of all partitions of a topic is reconciled once or twice, not once for each partition', async () => {
  const partitions = 200;
  const cluster = await TestCluster.start();
  await cluster.topic('t', partitions);
  const reads = mock.method(MetadataState.prototype, 'assignment');
  try {
    await cluster.metadata.propose([{ kind: 'broker-replaced', nodeId: 1, directoryId: 'new' }]);
    await cluster.reconciler.ready(cluster.metadata.topic('t')!);
    assert.ok(reads.mock.callCount() <= 3 * partitions, `${reads.mock.callCount()} assignments were read`);
  } finally {
    reads.mock.restore();
    cluster.stop();
  }
});

/** Adds partitions to a topic, and returns how many of them are open after each of the delays. */
async function openedAfter(count: number, isWrittenTo: boolean, delaysMs: readonly number[], stops = false) {
  const clock = new ManualClock();
  const cluster = await TestCluster.start({}, undefined, undefined, clock);
  const id = await cluster.topic('t');
  cluster.opener.isWrittenTo = isWrittenTo;
  await cluster.metadata.propose([
    { kind: 'partitions-added', id, replicas: Array.from({ length: count }, () => [1]) },
  ]);
  await settled();
  if (stops) cluster.stop();
  const counts = [];
  for (const delayMs of delaysMs) {
    clock.advance(delayMs);
    await settled();
    counts.push(cluster.opener.opened.size - 1);
  }
  if (!stops) cluster.stop();
  return counts;
}

test('many new partitions are opened gradually while clients write, and within four seconds', async () => {
  assert.deepEqual(await openedAfter(500, true, [0, 1_000, 1_000]), [4, 252, 500]);
  assert.deepEqual(await openedAfter(2_000, true, [0, 2_000, 2_000]), [8, 1_008, 2_000]);
});

test('new partitions are opened at once if they are few, or if no client writes', async () => {
  assert.deepEqual(await openedAfter(63, true, [0]), [63]);
  assert.deepEqual(await openedAfter(500, false, [0]), [500]);
});

test('a node that stops opens none of the partitions that wait for their turn', async () => {
  assert.deepEqual(await openedAfter(500, true, [5_000], true), [4]);
});

test('replicas of partitions that have had a leader never wait for their turn', () => {
  const replicas = (first: object) => [first, ...Array(500).fill({ mayStartGroup: true, leaderEpoch: 0 })];
  assert.equal(mayBeSpread(replicas({ mayStartGroup: true, leaderEpoch: 0 }), DEFAULT_LIMITS), true);
  assert.equal(mayBeSpread(replicas({ mayStartGroup: false, leaderEpoch: 0 }), DEFAULT_LIMITS), false);
  assert.equal(mayBeSpread(replicas({ mayStartGroup: true, leaderEpoch: 1 }), DEFAULT_LIMITS), false);
});

/** A busy node that has opened the first of 500 partitions that were added to the topic `t`. */
async function whilePaced() {
  const clock = new ManualClock();
  const cluster = await TestCluster.start({}, undefined, undefined, clock);
  const id = await cluster.topic('t');
  cluster.opener.isWrittenTo = true;
  await cluster.metadata.propose([{ kind: 'partitions-added', id, replicas: Array.from({ length: 500 }, () => [1]) }]);
  await settled();
  const nextStep = async () => {
    clock.advance(16);
    await settled();
  };
  return { cluster, id, nextStep };
}

test('the deletion of a topic does not wait for the turns of its partitions', async () => {
  const { cluster, id, nextStep } = await whilePaced();
  const opens = mock.method(cluster.opener, 'open');
  await cluster.metadata.propose([{ kind: 'topic-deleted', id }]);
  await nextStep();
  assert.equal(opens.mock.callCount(), 0);
  assert.equal(cluster.opener.deleted.length, 5);
  cluster.stop();
});

test('a partition that has waited for its turn is opened with the current settings', async () => {
  const { cluster, nextStep } = await whilePaced();
  const opens = mock.method(cluster.opener, 'open');
  const change = { resourceType: ResourceType.Topic, resourceName: 't', changes: { 'retention.ms': '77' } };
  await cluster.metadata.propose([{ kind: 'configs-changed', ...change }]);
  await nextStep();
  assert.deepEqual(
    opens.mock.calls.map((call) => call.arguments[1].retentionMs),
    [77, 77, 77, 77],
  );
  cluster.stop();
});

test('a starting node opens new partitions at once, also while it receives records', async () => {
  const cluster = await TestCluster.start();
  const { metadata, config } = cluster;
  await cluster.topic('t', 100);
  const opener = new FakeOpener();
  opener.isWrittenTo = true;
  const options = { limits: DEFAULT_LIMITS, metadata, config, opener, nodeId: 1, logger: silentLogger };
  const reconciler = new ReplicaReconciler({ ...options, clock: new ManualClock() });
  await reconciler.start([]);
  void reconciler.upToDate();
  await settled();
  assert.equal(opener.opened.size, 100);
  reconciler.close();
  cluster.stop();
});
