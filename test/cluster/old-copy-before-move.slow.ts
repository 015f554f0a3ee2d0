import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { SCALE_LEVEL } from '../../src/metadata/index.ts';
import { type NodeOptions, TestNodes } from './nodes.ts';

const members = [1, 2, 3];
const T0 = { topic: 't', partition: 0 };

let nodes: TestNodes;
let options: NodeOptions;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

const node = (id: number) => nodes.nodes.get(id)!;

async function found(max: number): Promise<void> {
  options = { members, featureLevel: { min: 1, max }, settings: { 'balancer.enable': 'false' } };
  await nodes.found(members, options);
  await nodes.until(() => node(1).featureLevel === max, 'the level has risen');
}

async function untilMoved(): Promise<void> {
  await nodes.until(() => [...node(1).metadata.state.unsettled()].length === 0, 'the move is complete');
  await nodes.sleep(1_000);
}

async function moveTo(...replicas: number[]): Promise<void> {
  await node(1).controller.reassign([{ ...T0, replicas }]);
  await untilMoved();
}

async function beginMoveWithoutThree(...replicas: number[]): Promise<void> {
  await nodes.sleep(1_100);
  await node(3).kill();
  await nodes.until(() => node(1).metadata.fencedBrokers.has(3), 'node 3 is fenced');
  await node(1).controller.reassign([{ ...T0, replicas }]);
  await nodes.sleep(1_000);
}

it('an old copy of one of two moving replicas does not lead as the only voter that it once was', async () => {
  await found(SCALE_LEVEL);
  await nodes.createTopic('t', [1, 3]);
  await nodes.write('t', 1, 10);
  await nodes.sleep(500);
  const putBack = nodes.snapshot(3);
  await moveTo(3);
  await nodes.write('t', 20, 500_000);
  await moveTo(1, 3);
  await beginMoveWithoutThree(1, 2);

  putBack();
  const three = await nodes.open(3, options);
  three.start().catch(() => {});
  const status = () => three.partition('t', 0)!.status;
  await nodes.until(() => status().highWatermark > 1 || status().failure !== undefined, 'node 3 has some records');
  await node(1).kill();
  await nodes.sleep(3_000);
  assert.ok(nodes.said(3, /is an old copy/));
  assert.equal(status().isLeader, false, `node 3 leads with ${status().logEndOffset} of 21 records`);
});

const max = SCALE_LEVEL;
for (const copied of [[3, 2], [3]])
  it(`a sole replica from a copy of ${copied} stays offline if its move's target does not answer`, async () => {
    await found(max);
    await nodes.createTopic('t', copied);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    if (copied.length > 1) await moveTo(3);
    await nodes.write('t', 1, 10);
    await beginMoveWithoutThree(2);

    putBack();
    nodes.network.lostMethods.add('cluster.is-empty');
    await nodes.restart(3, options);
    nodes.network.lostMethods.clear();
    await nodes.until(() => nodes.said(3, /t-0 stays offline/), 'the node says so');
    await nodes.sleep(3_000);
    assert.equal(nodes.leader('t'), undefined);
  });
