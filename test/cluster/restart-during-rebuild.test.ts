import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OPERATIONS_LEVEL, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { MessageType } from '../../src/raft/index.ts';
import { TestNodes } from './nodes.ts';

const members = [1, 2, 3, 4, 5];

for (const max of [OPERATIONS_LEVEL, SAFETY_LEVEL]) {
  it(`a lost partition is restarted although an empty replica waits for its rebuild, at level ${max}`, async (t) => {
    const nodes = new TestNodes();
    t.after(() => nodes.close());
    const options = { members, featureLevel: { min: 1, max }, settings: { 'balancer.enable': 'false' } };
    await nodes.found(members, options);
    const one = nodes.nodes.get(1)!;
    await nodes.until(() => one.metadata.featureLevel === max, 'the level has risen');
    const id = await nodes.createTopic('t', [4, 5, 3]);
    await nodes.write('t', 5, 10);

    await nodes.wipe(3);
    for (const source of [4, 5]) {
      const transport = nodes.nodes.get(source)!.transport!;
      const send = transport.send.bind(transport);
      transport.send = (group, message, done) => {
        const isCopy = message.type === MessageType.Append || message.type === MessageType.Snapshot;
        if (group.topicId !== id || message.to !== 3 || !isCopy) return send(group, message, done);
        done?.();
        return true;
      };
    }
    const three = await nodes.restart(3, options);
    await nodes.until(() => nodes.leader('t')!.status.membership.learners.includes(3), 'node 3 is a learner');
    await nodes.until(() => nodes.leader('__meta')!.status.membership.voters.includes(3), 'node 3 votes again');
    await nodes.sleep(1_000);
    for (const source of [4, 5]) await nodes.nodes.get(source)!.kill();
    await nodes.until(() => [4, 5].every((node) => one.metadata.fencedBrokers.has(node)), 'the nodes are fenced');
    assert.equal(three.partition('t', 0)!.status.isEmpty, true);

    await one.running.admin.restartPartition({ topic: 't', partition: 0 }, 50);
    await nodes.write('t', 1, 10);
    assert.equal(nodes.leader('t')!.status.highWatermark, 51);
  });
}
