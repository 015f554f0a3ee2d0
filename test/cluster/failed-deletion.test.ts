import { afterEach, beforeEach, it, type TestContext } from 'node:test';
import { type LogId, logKey } from '../../src/log/index.ts';
import { TestNodes } from './nodes.ts';

let nodes: TestNodes;
let id: LogId;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found([1, 2, 3, 4], { settings: { 'balancer.enable': 'false' } });
  id = { topic: 't', topicId: await nodes.createTopic('t', [1, 2, 3]), partition: 0 };
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_000);
});
afterEach(() => nodes.close());

const node = (nodeId: number) => nodes.nodes.get(nodeId)!;
const untilDeleted = () => nodes.until(() => !node(3).logs.logs.has(logKey(id)), 'node 3 has deleted its log');

/** The disk of node 3 is full for as long as its next deletion takes. */
function failNextDeletion({ mock }: TestContext): void {
  const { logs } = node(3);
  const remove = logs.delete.bind(logs);
  const onFullDisk = (log: LogId): Promise<void> => {
    const free = nodes.refuseWrites(3);
    return remove(log).finally(free);
  };
  mock.method(logs, 'delete', onFullDisk, { times: 1 });
}

it('the log of a deleted topic is deleted when the disk has room again', async (t) => {
  failNextDeletion(t);
  await node(1).controller.deleteTopic(id.topicId);
  await untilDeleted();
});

it('the log of a replica that has moved away is deleted when the disk has room again', async (t) => {
  failNextDeletion(t);
  await node(1).controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2, 4] }]);
  await untilDeleted();
});

it('a topic can be created again on a node whose disk was full when it was deleted', async (t) => {
  failNextDeletion(t);
  await node(1).controller.deleteTopic(id.topicId);
  await nodes.sleep(3_000);
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 1, 10);
});
