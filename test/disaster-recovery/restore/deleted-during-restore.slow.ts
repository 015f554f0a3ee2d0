import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { TopicDeletions } from '../../../src/coordinator/runtime/topic-deletions.ts';
import type { DeletedTopic } from '../../../src/coordinator/runtime/types.ts';
import { listClusters } from '../../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

const runtimeOf = ({ servers }: LostCluster) => servers[0]!.parts.coordinators.groups.runtime;

async function coordinatorOf(cluster: LostCluster) {
  const runtime = runtimeOf(cluster);
  return eventually(async () => {
    const coordinator = await runtime.coordinatorOf(runtime.partitionFor('billing'));
    return typeof coordinator !== 'number' && coordinator;
  }, 'the coordinator');
}

async function committed(cluster: LostCluster): Promise<number | undefined> {
  const coordinator = await coordinatorOf(cluster);
  await coordinator.whenCommitted();
  return coordinator.core.offsets.get('billing', 'events', 0)?.offset;
}

/** Leaves the topic `events` with one record, which the group `billing` has consumed. */
async function loseCluster(t: TestContext, store: ObjectStore): Promise<void> {
  const lost = await startCluster(t, store);
  await done(
    lost,
    'topic create events --partitions 1 --config remote.storage.enable=true --config cleanup.policy=compact',
  );
  await done(lost, 'produce events --key k', 'one\n');
  await done(lost, 'group reset-offsets billing --topic events --to-latest');
  await eventually(() => lost.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1, 'the copy');
  await eventually(async () => {
    const [listed] = (await listClusters(store)).values();
    const source = listed && (await readClusterSource(store, listed, '_schemas').catch(() => undefined));
    return source?.metadata?.topic('events') !== undefined && source.groups.length > 0;
  }, 'the snapshots');
  await lost.stop();
}

test('a topic that is deleted half restored keeps its objects, and its id is not used again', async (t) => {
  const store = memoryStore();
  await loseCluster(t, store);
  const cluster = await startCluster(t, store);
  const get = store.get.bind(store);
  const failing = t.mock.method(store, 'get', async (...args: Parameters<ObjectStore['get']>) => {
    if (args[0].includes('/segments/')) throw new ObjectStoreError('unreachable', 'no answer');
    return get(...args);
  });
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  failing.mock.restore();
  const remove = t.mock.method(store, 'remove');
  await done(cluster, 'topic delete events');
  const { stdout, stderr } = await run(cluster, 'cluster restore');

  assert.match(stdout + stderr, /events was deleted after an earlier attempt, and is left out/);
  const { state } = cluster.servers[0]!.parts.node.metadata;
  assert.deepEqual([state.topic('events'), state.topicsWithObjects.size], [undefined, 0]);
  assert.equal(await committed(cluster), undefined);
  const removed = remove.mock.calls.flatMap((call) => call.arguments[0]);
  assert.deepEqual(
    removed.filter((key) => key.startsWith('topics/events/')),
    [],
  );
});

test('offsets are restored at a coordinator that learns late that their topic replaces an empty one', async (t) => {
  const store = memoryStore();
  await loseCluster(t, store);
  const cluster = await startCluster(t, store);
  await done(cluster, 'topic create events --partitions 1');
  await done(cluster, 'group reset-offsets billing --topic events --to-latest');
  const { add } = TopicDeletions.prototype;
  const late: (() => void)[] = [];
  t.mock.method(TopicDeletions.prototype, 'add', function (this: TopicDeletions, topic: DeletedTopic) {
    late.push(() => add.call(this, topic));
  });
  await done(cluster, 'cluster restore');
  for (const learn of late) learn();
  await done(cluster, 'consume events');
  assert.equal(await committed(cluster), 1);
});

test('the id of a topic that is deleted while a second attempt runs is not used again', async (t) => {
  const store = memoryStore();
  await loseCluster(t, store);
  const cluster = await startCluster(t, store);
  const get = store.get.bind(store);
  const failing = t.mock.method(store, 'get', async (...args: Parameters<ObjectStore['get']>) => {
    if (args[0].includes('/segments/')) throw new ObjectStoreError('unreachable', 'no answer');
    return get(...args);
  });
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  failing.mock.restore();
  const server = cluster.servers[0]!;
  const { id } = server.parts.node.metadata.topic('events')!;

  const request = { from: '', clusterId: '', dryRun: false };
  const attempt = async (): Promise<void> => {
    for await (const { message } of server.recovery!.restoreCluster(request, new AbortController().signal)) {
      if (message.startsWith('restoring topics')) await done(cluster, 'topic delete events');
    }
  };
  await attempt().catch((error: Error) => assert.match(error.message, /was deleted/));
  assert.equal(server.parts.node.metadata.topicById(id), undefined);
});
