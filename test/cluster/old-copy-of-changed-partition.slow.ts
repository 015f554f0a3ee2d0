import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { SCALE_LEVEL } from '../../src/metadata/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const members = [1, 2, 3];
const T0 = { topic: 't', partition: 0 };

const max = SCALE_LEVEL;
describe(`a partition whose node returns as an old copy`, () => {
  const settings = { 'balancer.enable': 'false', 'remote.log.storage.system.enable': 'true' };
  const options = { members, featureLevel: { min: 1, max }, settings };
  let nodes: TestNodes;
  let one: TestNode;

  beforeEach(async () => {
    nodes = new TestNodes();
    one = (await nodes.found(members, options))[0]!;
    await nodes.until(() => one.featureLevel === max, 'the level has risen');
  });
  afterEach(() => nodes.close());

  async function killThree(): Promise<void> {
    await nodes.sleep(1_100);
    await nodes.nodes.get(3)!.kill();
    await nodes.until(() => one.metadata.fencedBrokers.has(3), 'node 3 is fenced');
  }

  async function returnAs(putBack: () => void): Promise<void> {
    putBack();
    await nodes.restart(3, options);
    assert.ok(nodes.said(3, /is an old copy/));
  }

  /** The topic is newer than the copy, and its move begins while node 3 is down. */
  async function returnDuringMove(from: number[], to: number[], configs: Record<string, string> = {}): Promise<void> {
    const putBack = nodes.snapshot(3);
    await nodes.createTopic('t', from, configs);
    await nodes.write('t', 5, 10);
    await killThree();
    await one.controller.reassign([{ ...T0, replicas: to }]);
    await nodes.sleep(1_000);
    await returnAs(putBack);
  }

  async function untilMoved(): Promise<void> {
    await nodes.until(() => [...one.metadata.state.unsettled()].length === 0, 'the move is complete');
    await nodes.sleep(1_000);
  }

  /** Returns the offset of the record. */
  async function write(): Promise<number> {
    await nodes.write('t', 1, 10);
    return nodes.leader('t')!.status.highWatermark - 1;
  }

  it('uses no offset twice if its only replica is newer than the copy, and moving', async () => {
    await returnDuringMove([3], [2]);
    await untilMoved();
    const offset = await write();
    assert.ok(offset >= 5, `offset ${offset} was used before`);
  });

  it('stays offline if its only replica is tiered, newer than the copy, and moving', async () => {
    await returnDuringMove([3], [2], { 'remote.storage.enable': 'true' });
    await nodes.sleep(3_000);
    assert.ok(nodes.leader('t') === undefined, 'a leader without a head takes all uploads for orphans');
  });

  it('keeps all records if it has two replicas, is newer than the copy, and moving', async () => {
    await returnDuringMove([1, 3], [1, 2]);
    await untilMoved();
    assert.equal(await write(), 5);
  });

  it('leads again if its other replica was removed after the copy', async () => {
    await nodes.createTopic('t', [3, 2]);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    await one.controller.reassign([{ ...T0, replicas: [3] }]);
    await untilMoved();
    const used = await write();
    await killThree();

    await returnAs(putBack);
    const offset = await write();
    assert.ok(offset > used, `offset ${offset} was used before`);
  });

  /** Writes the offsets 0 to 5, the last one after the copy. The move to `to` begins while node 3 is down. */
  async function returnAfterChanges(copied: number[], from: number[], to: number[]): Promise<void> {
    await nodes.createTopic('t', copied);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    await one.controller.reassign([{ ...T0, replicas: from }]);
    await untilMoved();
    assert.equal(await write(), 5);
    await killThree();
    await one.controller.reassign([{ ...T0, replicas: to }]);
    await nodes.sleep(1_000);
    putBack();
    await nodes.restart(3, options);
    assert.ok(nodes.said(3, /is an old copy/));
    await untilMoved();
  }

  for (const to of [[2], [1]]) {
    it(`uses no offset twice if it went from 3,2 to 3, and is moving to ${to}`, async () => {
      await returnAfterChanges([3, 2], [3], to);
      const offset = await write();
      assert.ok(offset > 5, `offset ${offset} was used before`);
    });
  }

  it('leads again if its only replica is newer than the copy, and the first start is interrupted', async (t) => {
    const putBack = nodes.snapshot(3);
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    await killThree();
    putBack();
    const three = await nodes.open(3, options);
    const update = three.state.update.bind(three.state);
    t.mock.method(three.state, 'update', (change: Parameters<typeof update>[0]) =>
      change.isOldCopy === false ? Promise.reject(new Error('interrupted')) : update(change),
    );
    await assert.rejects(three.start(), /interrupted/);

    const returned = await nodes.restart(3, options);
    assert.equal(returned.partition('t', 0)?.status.failure, undefined);
    const offset = await write();
    assert.ok(offset >= 5, `offset ${offset} was used before`);
  });
});
