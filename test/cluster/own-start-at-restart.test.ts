import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UnifiedLog } from '../../src/log/unified-log.ts';
import { SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

test('a start that a replica has decided beside a store stays its own when the node restarts', async (t) => {
  t.mock.getter(UnifiedLog.prototype, 'hasStore', () => true);
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found(THREE.members, THREE);
  await nodes.until(() => all.every(({ featureLevel }) => featureLevel === SAFETY_LEVEL), 'the level is raised');
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 10, 100);
  await nodes.sleep(1_000);
  const startOn = (node: number): number => nodes.nodes.get(node)!.partition('t', 0)!.status.logStartOffset;

  // What retention did on a node that was short of space, while the topic was also compacted.
  const log = [...all[2]!.logs.logs.values()].find(({ id }) => id.topic === 't')!;
  await log.deleteRecordsBefore(5);
  await nodes.sleep(5_000);
  assert.deepEqual(THREE.members.map(startOn), [0, 0, 5]);

  await nodes.restart(3, THREE);
  await nodes.sleep(10_000);
  assert.deepEqual([1, 2].map(startOn), [0, 0]);
});
