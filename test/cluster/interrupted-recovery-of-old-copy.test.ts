import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { SurvivorRecovery } from '../../src/cluster/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(THREE.members, THREE);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
});
afterEach(() => nodes.close());

/** Returns the offset of the record. */
async function write(): Promise<number> {
  await nodes.write('t', 1, 10);
  return nodes.leader('t')!.status.highWatermark - 1;
}

for (const isInterrupted of [false, true])
  it(`${isInterrupted ? 'a repeated' : 'a'} recovery uses no offset twice in a marked old copy`, async (t) => {
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    await nodes.sleep(500);
    const putBack = nodes.snapshot(3);
    const used = await write();
    await nodes.sleep(1_100);
    await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
    putBack();
    const three = await nodes.open(3, THREE);
    await three.state.update({ isOldCopy: true, rollbacks: 1 });
    await three.kill();

    if (isInterrupted) {
      const { mock } = t.mock.method(SurvivorRecovery.prototype, 'termFor');
      mock.mockImplementationOnce(() => assert.fail('interrupted'));
      await assert.rejects(
        nodes.recover([1, 3], () => true),
        /interrupted/,
      );
    }
    await nodes.recover([1, 3], () => true);
    await Promise.all([1, 3].map((id) => nodes.restart(id, THREE)));
    const offset = await write();
    assert.ok(offset > used, `offset ${offset} was used before`);
  });
