import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { logKey } from '../../src/log/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { TestNodes } from './nodes.ts';

const options = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('an old copy starts although a topic is deleted while its replicas are marked', async (t) => {
  const [one] = await nodes.found(options.members, options);
  await nodes.until(() => one!.featureLevel > 1, 'the level has risen');
  await nodes.createTopic('a', [1, 2, 3]);
  const deleted = await nodes.createTopic('b', [1, 2]);
  await nodes.sleep(1_100);
  const putBack = nodes.snapshot(3);
  await nodes.write('a', 5, 10);
  await nodes.sleep(1_100);
  await nodes.nodes.get(3)!.kill();
  putBack();

  const three = await nodes.open(3, options);
  const open = three.logs.open.bind(three.logs);
  t.mock.method(three.logs, 'open', async (...args: Parameters<typeof open>) => {
    if (args[0].topic === 'a' && one!.metadata.topicById(deleted) !== undefined) {
      await one!.controller.deleteTopic(deleted);
      await nodes.sleep(500);
    }
    return open(...args);
  });
  await three.start();
  assert.ok(nodes.said(3, /is an old copy/));
});

const THREE = [1, 2, 3];

it('a topic can be created again after it was deleted while a log of it was being replaced', async (t) => {
  await nodes.found(THREE, { settings: { 'balancer.enable': 'false' } });
  const { controller } = nodes.nodes.get(1)!;
  const { replicas, metadata } = nodes.nodes.get(3)!;
  const assignments = new Map([0, 1].map((partition) => [partition, THREE] as const));
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  const { id } = await controller.createTopic(topic, { validateOnly: false });
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_000);
  const rebuild = replicas.rebuild.bind(replicas);
  const slow = t.mock.method(replicas, 'rebuild', async (...args: Parameters<typeof rebuild>) => {
    await rebuild(...args);
    await nodes.until(() => metadata.topic('t') === undefined, 'node 3 knows of the deletion');
  });
  replicas.get('t', 0)!.log.markDamaged('the disk has failed');
  await nodes.until(() => replicas.metrics.rebuilds === 1, 'the log is replaced');
  await controller.deleteTopic(id);
  await nodes.sleep(500);
  slow.mock.restore();

  const next = await nodes.createTopic('t', THREE);
  await nodes.until(() => replicas.get('t', 0)?.topicId === next, 'node 3 has its replica');
});

const OPTIONS = { members: [1, 2, 3, 4], settings: { 'balancer.enable': 'false' } };

const node = (id: number) => nodes.nodes.get(id)!;

async function recreateOnNode3(id: string): Promise<void> {
  await node(1).controller.deleteTopic(id);
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 1, 10);
}

it('a topic can be created again on a node that has restarted while its replica was lost', async () => {
  await nodes.found(OPTIONS.members, OPTIONS);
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
  await nodes.found(OPTIONS.members, OPTIONS);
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
