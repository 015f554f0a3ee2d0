import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestNodes } from './nodes.ts';

test('the entries to copy are unknown, not 0, until the leader has added the new replica', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const three = (await nodes.found([1, 2, 3]))[2]!;
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, [1, 2]]]) };
  await three.controller.createTopic({ ...topic, configs: new Map() }, { validateOnly: false });
  const image = () => three.metadata.topic('t')?.partitions[0];
  await nodes.until(() => (image()?.leaderId ?? -1) !== -1, 't has a leader');
  await nodes.sleep(500);
  // Without its follower, the leader cannot commit the change of members.
  nodes.network.cut(1, 2);
  await three.controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2, 3] }]);
  const { reassignments } = await three.running.admin.status();
  assert.deepEqual([...reassignments[0]!.lagEntries], [[3, undefined]]);
});
