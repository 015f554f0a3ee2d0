import { afterEach, beforeEach, it } from 'node:test';
import { logKey } from '../../src/log/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { TestNodes } from './nodes.ts';

const OPTIONS = { members: [1, 2, 3, 4], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(OPTIONS.members, OPTIONS);
});
afterEach(() => nodes.close());

const node = (id: number) => nodes.nodes.get(id)!;

async function recreateOnNode3(id: string): Promise<void> {
  await node(1).controller.deleteTopic(id);
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 1, 10);
}

it('a topic can be created again on a node that has restarted while its replica was lost', async () => {
  const id = await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  // The replica stays lost for as long as the move lasts.
  await node(4).kill();
  await nodes.until(() => node(1).metadata.fencedBrokers.has(4), 'node 4 is fenced');
  await node(1).controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2, 3, 4] }]);
  await nodes.until(() => nodes.leader('t')!.status.membership.learners.includes(4), 'the move has begun');
  (node(3).partition('t', 0) as RaftPartition).log.markDamaged('the disk has failed');
  await nodes.until(() => node(3).metadata.state.assignment(id, 0)!.lost.includes(3), 'the replica is lost');
  // Later entries store the commit index of the metadata.
  await nodes.createTopic('other', [1]);
  await nodes.sleep(1_000);
  await nodes.restart(3, OPTIONS);
  await recreateOnNode3(id);
});

it('a topic can be created again on a node that could not open its replica', async (t) => {
  const { replicas, logs } = node(3);
  const open = logs.open.bind(logs);
  // As when the first entries find no room.
  const failing = t.mock.method(logs, 'open', async (...args: Parameters<typeof open>) => {
    await open(...args);
    throw new Error('the disk is full');
  });
  const id = await nodes.createTopic('t', [1, 2, 3]);
  await nodes.until(() => logs.logs.has(logKey({ topic: 't', topicId: id, partition: 0 })), 'the log exists');
  await node(1).controller.deleteTopic(id);
  await nodes.until(() => node(3).metadata.topic('t') === undefined, 'node 3 knows of the deletion');
  failing.mock.restore();
  const next = await nodes.createTopic('t', [1, 2, 3]);
  await nodes.until(() => replicas.get('t', 0)?.topicId === next, 'node 3 has its replica');
});
