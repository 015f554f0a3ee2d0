import { test } from 'node:test';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

test('a recovery takes the metadata from another survivor if that of the first is damaged', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(THREE.members, THREE);
  await nodes.createTopic('t', THREE.members);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_100);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
  nodes.rot(1, `${METADATA_TOPIC}-0/00000000000000000000.log`, /^.{70}/s);

  await nodes.recover([1, 2], () => true);
  await Promise.all([1, 2].map((id) => nodes.restart(id, THREE)));
  await nodes.write('t', 1, 10);
});
