import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LIMITS, silentLogger } from '../../src/base/index.ts';
import { ReplicaReconciler } from '../../src/cluster/replicas/replica-reconciler.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { FakeOpener, TestCluster } from './support.ts';

async function settled(): Promise<void> {
  for (let hops = 0; hops < 20; hops++) await new Promise((resolve) => setImmediate(resolve));
}

test('a refused deletion of a topic is repeated while the node still catches up with the metadata', async (t) => {
  const cluster = await TestCluster.start();
  t.after(() => cluster.stop());
  const { metadata, config } = cluster;
  const topicId = await cluster.topic('t');
  const opener = new FakeOpener();
  const clock = new ManualClock();
  const confirm = (): Promise<void> => Promise.reject(new Error('the disk is full'));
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
  await reconciler.start([{ topic: 't', topicId, partition: 0 }]);

  t.mock.method(opener, 'delete', () => Promise.reject(new Error('the disk is full')), { times: 1 });
  await metadata.propose([{ kind: 'topic-deleted', id: topicId }]);
  await settled();
  clock.advance(1_000);
  await settled();
  assert.deepEqual(opener.deleted, ['t-0']);
});
