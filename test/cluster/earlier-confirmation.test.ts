import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LIMITS, silentLogger } from '../../src/base/index.ts';
import { ReplicaReconciler } from '../../src/cluster/replicas/replica-reconciler.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { FakeOpener, TestCluster } from './support.ts';

async function settled(): Promise<void> {
  for (let hops = 0; hops < 20; hops++) await new Promise((resolve) => setImmediate(resolve));
}

test('a log that was used again after a confirmation was asked for needs another one', async (t) => {
  const cluster = await TestCluster.start();
  t.after(() => cluster.stop());
  const { metadata, config } = cluster;
  // At this level, one event moves a replica, and it returns with the same id.
  await metadata.propose([{ kind: 'feature-level', level: 1 }]);
  const id = await cluster.topic('t');
  const opener = new FakeOpener();
  const clock = new ManualClock();
  const asked: (() => void)[] = [];
  const confirm = (): Promise<void> => new Promise((resolve) => asked.push(resolve));
  const reconciler = new ReplicaReconciler({
    limits: DEFAULT_LIMITS,
    metadata,
    config,
    opener,
    nodeId: 1,
    clock,
    logger: silentLogger,
    confirm,
  });
  t.after(() => reconciler.close());
  await reconciler.start([]);
  await reconciler.upToDate();
  for (const replicas of [[2], [1], [2]]) {
    await metadata.propose([{ kind: 'reassignment-completed', id, partition: 0, replicas }]);
    await settled();
  }
  assert.deepEqual(opener.retired, ['t-0', 't-0']);

  asked[0]!();
  await settled();
  assert.deepEqual(opener.deleted, []);

  clock.advance(1_000);
  asked[1]!();
  await settled();
  assert.deepEqual(opener.deleted, ['t-0']);
});
