import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { clusterFacts } from '../../../src/admin/index.ts';
import type { ClusterFacts } from '../../../src/web/api/index.ts';
import { topicsModule } from '../../../src/web/console/index.ts';
import { type FakeCluster, startFakeCluster, status } from '../../admin/fake-admin.ts';
import { eventually } from '../../support/patience.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let cluster: FakeCluster;
let web: TestWeb;
let isAlone = false;

/** The status of the fake cluster, at the address where it listens. */
function clusterStatus(): ClusterFacts {
  const [raftHost, raftPort] = cluster.address.split(':');
  const facts = clusterFacts(status, status.featureLevel);
  const address = isAlone ? { raftHost: '', raftPort: 0 } : { raftHost: raftHost!, raftPort: Number(raftPort) };
  return { ...facts, members: facts.members.map((member) => ({ ...member, ...address })) };
}

before(async () => {
  cluster = await startFakeCluster();
  const topics = [{ name: 'orders', partitions: 2 }];
  web = await startWeb([topicsModule], { topics }, {}, { clusterStatus });
});
after(async () => {
  await web[Symbol.asyncDispose]();
  await cluster.stop();
});

const change = (method: string, path: string, body?: unknown) => web.request(path, { method, body });
const asked = (): unknown[][] => cluster.asked.splice(0);

test('the overview has members, problems and the metadata', async () => {
  const { status: code, body } = await web.request('/_api/cluster');
  assert.equal(code, 200);
  assert.deepEqual(
    body.members.map(({ nodeId, state }: { nodeId: number; state: string }) => [nodeId, state]),
    [
      [1, 'up'],
      [2, 'up'],
      [3, 'fenced'],
    ],
  );
  assert.deepEqual([body.isAlone, body.leaderless.total, body.underReplicated.total], [false, 1, 1]);
  assert.deepEqual(body.reassignments.items[0].lag, [
    { nodeId: 1, entries: null },
    { nodeId: 3, entries: 12 },
  ]);
  assert.equal(body.metadata.replicas[0].role, 'leader');
});

test('partitions of a node are listed', async () => {
  const { body } = await web.request('/_api/partitions?node=1&led=true&filter=orders');
  assert.deepEqual([body.total, body.partitions[1].partition], [2, 1]);
  assert.equal((await web.request('/_api/partitions?node=9')).body.total, 0);
});

test('a rebalance shows what moves, and then reports its steps', async () => {
  const preview = await change('POST', '/_api/cluster/rebalance?dryRun=true', {});
  assert.match(
    preview.body.effects.join(' '),
    /^Copies 1 replica .* moves 2 leaders\. Node 1 has 1 replica instead of 2/,
  );
  assert.deepEqual(asked(), []);
  await change('POST', '/_api/cluster/rebalance', { replicationFactor: 3 });
  const operation = await eventually(async () => {
    const { body } = await web.request('/_api/operations');
    return body.operations[0].state === 'done' && body.operations[0];
  }, 'the end of the rebalance');
  assert.deepEqual([operation.title, operation.done], ['Rebalance the cluster', 2]);
  assert.deepEqual(asked(), [['rebalance', { replicationFactor: 3 }]]);
});

test('a node is removed with a warning about what only it has', async () => {
  const preview = await change('DELETE', '/_api/nodes/2?dryRun=true');
  assert.equal(preview.body.confirm, 'node 2');
  assert.match(preview.body.command, /cluster remove-node 2/);
  assert.equal((await change('DELETE', '/_api/nodes/8?dryRun=true')).status, 404);
  assert.equal((await change('DELETE', '/_api/nodes/x')).status, 400);
  assert.deepEqual(asked(), []);
  const added = await change('POST', '/_api/nodes/4?dryRun=true');
  assert.match(added.body.start, /--node-id 4 .*--peers "1@127\.0\.0\.1:\d+,2@/);
  assert.equal((await change('POST', '/_api/nodes/1?dryRun=true')).status, 409);
});

test('leaders and replicas are placed only where that can be', async () => {
  const leader = (nodeId: number, partition = 0) =>
    change('POST', '/_api/cluster/leader?dryRun=true', { topic: 'orders', partition, nodeId });
  assert.deepEqual((await leader(1)).body.effects, []);
  assert.equal((await leader(2)).status, 409);
  assert.equal((await leader(1, 9)).status, 404);
  const move = (replicas: unknown, topic = 'orders') =>
    change('POST', '/_api/cluster/reassignments?dryRun=true', { moves: [{ topic, partition: 0, replicas }] });
  assert.deepEqual((await move([1])).body.effects, []);
  assert.match((await move([7])).body.error, /no node 7 that is up/);
  assert.match((await move([1, 1])).body.error, /each node once/);
  assert.match((await move(null)).body.effects[0], /canceled/);
  assert.equal((await move([1], 'none')).status, 404);
  assert.equal((await move('x')).status, 400);
  assert.deepEqual(asked(), []);
});

test('a node alone has an overview, and nothing to rebalance', async () => {
  isAlone = true;
  assert.equal((await web.request('/_api/cluster')).body.isAlone, true);
  const refused = await change('POST', '/_api/cluster/rebalance?dryRun=true', {});
  assert.deepEqual([refused.status, /alone/.test(refused.body.error)], [409, true]);
  isAlone = false;
});
