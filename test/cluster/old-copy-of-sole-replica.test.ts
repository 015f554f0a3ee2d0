import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { OPERATIONS_LEVEL, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { TestNodes } from './nodes.ts';

const members = [1, 2, 3];

for (const max of [OPERATIONS_LEVEL, SAFETY_LEVEL]) {
  describe(`the only replica in an old copy of a data folder, at level ${max}`, () => {
    const options = { members, featureLevel: { min: 1, max }, settings: { 'balancer.enable': 'false' } };
    let nodes: TestNodes;

    beforeEach(async () => {
      nodes = new TestNodes();
      await nodes.found(members, options);
      await nodes.until(() => nodes.nodes.get(1)!.featureLevel === max, 'the level has risen');
    });
    afterEach(() => nodes.close());

    function untilNamed(): Promise<void> {
      return nodes.until(() => {
        const { leaderId, leaderEpoch } = nodes.nodes.get(1)!.metadata.topic('t')!.partitions[0]!;
        return leaderId === 3 && leaderEpoch === nodes.leader('t')?.status.leaderEpoch;
      }, 'clients are sent to node 3');
    }

    async function restart(): Promise<void> {
      await nodes.restart(3, options);
      await untilNamed();
    }

    async function returnAs(putBack: () => void): Promise<void> {
      await nodes.sleep(1_100);
      await nodes.nodes.get(3)!.kill();
      putBack();
      await nodes.restart(3, options);
      assert.ok(nodes.said(3, /is an old copy/));
    }

    it('leads again, although the node was restarted twice after the copy', async () => {
      await nodes.createTopic('t', [3]);
      await nodes.write('t', 5, 10);
      const putBack = nodes.snapshot(3);
      await restart();
      await restart();

      await returnAs(putBack);
      await untilNamed();
    });

    it('leads again, although its topic is newer than the copy', async () => {
      const putBack = nodes.snapshot(3);
      await nodes.createTopic('t', [3]);
      await nodes.write('t', 5, 10);
      await restart();

      await returnAs(putBack);
      await untilNamed();
    });

    it('does not use the offsets of its lost records again', async () => {
      await nodes.createTopic('t', [3]);
      await nodes.write('t', 5, 10);
      const putBack = nodes.snapshot(3);
      await nodes.write('t', 5, 10);

      await returnAs(putBack);
      await nodes.write('t', 1, 10);
      const offset = nodes.leader('t')!.status.highWatermark - 1;
      assert.ok(offset >= 10, `offset ${offset} was used before`);
    });
  });
}
