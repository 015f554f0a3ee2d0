import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Partition } from '../../src/replication/index.ts';
import { TestCluster } from './support/cluster.ts';

const NODES = [1, 2, 3];
const QUIET_MS = 2_000;

/** A quiesced group that has had a record, so that its leader knows what the followers want. */
async function idleCluster(replication = {}, isInternal = false) {
  const cluster = new TestCluster(1, { nodes: NODES, replication, isInternal, commitsLogStart: () => true });
  await cluster.until(() => cluster.leader() !== undefined, 30_000);
  await cluster.append(['first']);
  await cluster.runFor(4 * QUIET_MS);
  const follower = cluster.partition(NODES.find((node) => node !== cluster.leader())!)!;
  return { cluster, follower };
}

async function messagesOf(cluster: TestCluster, load: () => Promise<unknown>) {
  const all = [...cluster.nodes.values()].map(({ transport }) => transport.metrics);
  const count = () => ({
    appends: all.reduce((sum, each) => sum + each.appendsSent, 0),
    total: all.flatMap(({ rpcs }) => [...rpcs.values()]).reduce((sum, { sent }) => sum + sent, 0),
  });
  const before = count();
  await load();
  await cluster.runFor(QUIET_MS);
  const after = count();
  return { appends: after.appends - before.appends, total: after.total - before.total };
}

test('a single record takes one append for each follower, and two rounds of heartbeats until the group quiesces', async () => {
  const { cluster, follower } = await idleCluster();
  const counts = await messagesOf(cluster, async () => {
    await cluster.append(['second']);
    await cluster.until(() => follower.status.highWatermark === 2, 105, 'the next heartbeat');
  });
  assert.deepEqual(counts, { appends: 2, total: 10 });
});

for (const [name, use] of Object.entries({
  'waits for committed records': (follower: Partition) => follower.onAdvance(() => {}),
  'waits for the end of transactions': (follower: Partition) => follower.onAdvance(() => {}, true),
  'has just fetched': async (follower: Partition) => (await follower.read(1, 1 << 20, true, false)).release(),
})) {
  test(`a follower gets the commit index at once if a consumer ${name} there, and the other does not`, async () => {
    const { cluster, follower } = await idleCluster();
    await use(follower);
    const { appends } = await messagesOf(cluster, async () => {
      await cluster.append(['second']);
      await cluster.until(() => follower.status.highWatermark === 2, 20, 'the commit index');
    });
    assert.equal(appends, 3);
  });
}

test('with rare heartbeats, all followers get the commit index at once', async () => {
  const { cluster } = await idleCluster({ heartbeatIntervalMs: 500, electionTimeoutMs: 3_000 });
  assert.equal((await messagesOf(cluster, () => cluster.append(['second']))).appends, 4);
});

test('followers of an internal topic get the commit index at once, which a recovery needs as proof', async () => {
  const { cluster, follower } = await idleCluster({}, true);
  await cluster.append(['second']);
  await cluster.runFor(20);
  cluster.kill(cluster.leader()!);
  assert.equal(follower.status.highWatermark, 2);
});

test('an entry that is no batch is applied by all followers at once', async () => {
  const { cluster } = await idleCluster();
  const leader = cluster.leader()!;
  const { appends } = await messagesOf(cluster, async () => {
    cluster.world.machine(leader).run(() => void cluster.partition(leader)!.deleteRecordsBefore(1));
    await cluster.until(() => NODES.every((node) => cluster.log(node).committedStart?.offset === 1), 30);
  });
  assert.equal(appends, 4);
});
