import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { UNKNOWN_OFFSETS } from '../../src/recovery-points/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

for (const [from, to] of [
  [[3], [2]],
  [
    [1, 3],
    [1, 2],
  ],
] as const)
  it(`a move from ${from} to ${to} that waits for a dead node ends when that returns as an old copy`, async () => {
    await nodes.found(THREE.members, THREE);
    const { controller, metadata } = nodes.nodes.get(1)!;
    await nodes.until(() => metadata.featureLevel > 1, 'the level has risen');
    await nodes.createTopic('t', from);
    await nodes.write('t', 5, 10);
    await nodes.sleep(500);
    await nodes.nodes.get(3)!.kill();
    const putBack = nodes.snapshot(3);
    await nodes.restart(3, THREE);
    await nodes.sleep(3_000);

    await nodes.nodes.get(3)!.kill();
    await nodes.until(() => metadata.fencedBrokers.has(3), 'node 3 is fenced');
    await controller.reassign([{ topic: 't', partition: 0, replicas: to }]);
    await nodes.sleep(1_000);
    putBack();
    const returned = await nodes.restart(3, THREE);
    assert.ok(nodes.said(3, /is an old copy/));
    assert.equal(returned.partition('t', 0)?.status.failure, undefined);

    await nodes.until(() => [...metadata.state.unsettled()].length === 0, 'the move is complete');
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, from.length === 1 ? 6 + UNKNOWN_OFFSETS : 6);
  });
