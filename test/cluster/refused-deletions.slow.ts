import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { type LogId, logKey } from '../../src/log/index.ts';
import { TestNodes } from './nodes.ts';

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a refused deletion of a topic is repeated on a node that has no room for further metadata', async (t) => {
  const all = await nodes.found([1, 2, 3], { settings: { 'balancer.enable': 'false' } });
  const id: LogId = { topic: 't', topicId: await nodes.createTopic('t', [1, 2, 3]), partition: 0 };
  await nodes.write('t', 50, 10_000);
  await nodes.sleep(1_000);
  const leader = nodes.controller();
  await nodes.createTopic('other', [leader.nodeId]);
  const { nodeId, logs } = all.findLast((node) => node !== leader)!;
  await logs.logs.get(logKey(id))!.closeSegment();

  const filled = Promise.withResolvers<void>();
  const remove = logs.delete.bind(logs);
  const refusedOnce = async (log: LogId): Promise<void> => {
    await filled.promise;
    const free = nodes.refuseWrites(nodeId);
    await remove(log).finally(() => {
      free();
      nodes.leaveFree(nodeId, 0);
    });
  };
  t.mock.method(logs, 'delete', refusedOnce, { times: 1 });
  await leader.controller.deleteTopic(id.topicId);
  for (let at = 0; !nodes.said(nodeId, /out of service/); at++) {
    nodes.leaveFree(nodeId, 0);
    const change = new Map([['retention.ms', String(1e9 + at)]]);
    await leader.controller.alterConfigs(ResourceType.Topic, 'other', change, { validateOnly: false });
  }
  filled.resolve();

  await nodes.until(() => !logs.logs.has(logKey(id)), `node ${nodeId} has deleted its log`);
});

it('a refused deletion of a moved replica is repeated on a node that has no room for further metadata', async (t) => {
  await nodes.found([1, 2, 3, 4], { settings: { 'balancer.enable': 'false' } });
  const id: LogId = { topic: 't', topicId: await nodes.createTopic('t', [1, 2, 3]), partition: 0 };
  await nodes.write('t', 50, 10_000);
  await nodes.sleep(1_000);
  const leader = nodes.controller();
  await nodes.createTopic('other', [leader.nodeId]);
  const nodeId = leader.nodeId === 3 ? 2 : 3;
  const { logs } = nodes.nodes.get(nodeId)!;
  await logs.logs.get(logKey(id))!.closeSegment();

  const filled = Promise.withResolvers<void>();
  const remove = logs.delete.bind(logs);
  let isConfirmed = false;
  const refusedOnce = async (log: LogId): Promise<void> => {
    isConfirmed = true;
    await filled.promise;
    const free = nodes.refuseWrites(nodeId);
    await remove(log).finally(() => {
      free();
      nodes.leaveFree(nodeId, 0);
    });
  };
  t.mock.method(logs, 'delete', refusedOnce, { times: 1 });
  const replicas = [1, 2, 3, 4].filter((each) => each !== nodeId);
  await leader.controller.reassign([{ topic: 't', partition: 0, replicas }]);
  await nodes.until(() => isConfirmed, `node ${nodeId} may delete its log`);
  for (let at = 0; !nodes.said(nodeId, /out of service/); at++) {
    nodes.leaveFree(nodeId, 0);
    const change = new Map([['retention.ms', String(1e9 + at)]]);
    await leader.controller.alterConfigs(ResourceType.Topic, 'other', change, { validateOnly: false });
  }
  filled.resolve();

  await nodes.until(() => !logs.logs.has(logKey(id)), `node ${nodeId} has deleted its log`);
});
