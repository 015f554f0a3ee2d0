import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { ResourceType } from '../../src/config/index.ts';
import { type MetadataEvent, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const settings = { 'balancer.enable': 'false', 'metadata.snapshot.min.events': '100' };
const optionsAt = (max: number) => ({ members: [1, 2, 3], settings, featureLevel: { min: 1, max } });
const change = (resourceName: string): MetadataEvent => ({
  kind: 'configs-changed',
  resourceType: ResourceType.Group,
  resourceName,
  changes: { 'consumer.session.timeout.ms': '45000' },
});

async function found(t: TestContext, max = SAFETY_LEVEL) {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const all = await nodes.found([1, 2, 3], optionsAt(max));
  await nodes.createTopic('orders', [1, 2, 3]);
  await nodes.sleep(1_000);
  const controller = nodes.controller();
  return { nodes, all, controller, follower: all.find((each) => each !== controller)! };
}

function withholdSnapshot(sender: TestNode, follower: TestNode): void {
  const transport = sender.transport!;
  const send = transport.send.bind(transport);
  transport.send = (group, message, done) => {
    const isSnapshot =
      'entries' in message && message.entries.some(({ data }) => Buffer.from(data).includes('snapshot:'));
    if (message.to !== follower.nodeId || !isSnapshot) return send(group, message, done);
    done?.();
    return true;
  };
}

test('a follower keeps its old events until it has the snapshot that replaces them', async (t) => {
  const { nodes, all, controller, follower } = await found(t);
  withholdSnapshot(controller, follower);
  await controller.metadata.propose(Array.from({ length: 200 }, () => change('g')));
  await nodes.sleep(1_500);
  assert.ok(controller.running.partition.status.logStartOffset > 0);
  assert.equal(follower.running.partition.status.logStartOffset, 0);

  for (const node of all) await node.kill();
  await nodes.recover([follower.nodeId], (plan) => {
    assert.notEqual(plan.state.topic('orders'), undefined);
    return true;
  });
});

test('a node that returns gets all of the snapshot at once', async (t) => {
  const { nodes, controller, follower } = await found(t);
  nodes.network.isolate(follower.nodeId);
  await nodes.sleep(2_000);
  await controller.metadata.propose([change('g')]);
  const { partition } = controller.running;
  const replica = controller.replicas.get(partition.topic, 0)!;
  const append = replica.append.bind(replica);
  // The segments end where the snapshot begins.
  replica.append = async (records, options) => {
    if (records.includes('snapshot:')) await replica.closeSegment();
    return await append(records, options);
  };
  await controller.metadata.propose(Array.from({ length: 200 }, () => change('g')));
  await nodes.sleep(2_000);

  const { logEndOffset } = partition.status;
  const ends: number[] = [];
  const own = follower.running.partition;
  own.onStateChange(() => {
    if (own.status.logStartOffset > 0) ends.push(own.status.logEndOffset);
  });
  nodes.network.heal();
  await nodes.sleep(5_000);
  assert.ok(ends[0]! >= logEndOffset, `${ends[0]} of ${logEndOffset} events`);
});

test('below level 8, a leader that has crashed does not make such a follower delete them either', async (t) => {
  const { nodes, all, controller, follower } = await found(t, SAFETY_LEVEL - 1);
  withholdSnapshot(controller, follower);
  await controller.metadata.propose(Array.from({ length: 200 }, () => change('g')));
  await nodes.sleep(300);
  const losePower = nodes.snapshot(controller.nodeId);
  await Promise.all(all.filter((each) => each !== follower).map((each) => each.kill()));
  losePower();
  const again = await nodes.open(controller.nodeId, optionsAt(SAFETY_LEVEL - 1));
  withholdSnapshot(again, follower);
  again.start().catch(() => {});
  await nodes.sleep(3_000);
  assert.equal(follower.running.partition.status.logStartOffset, 0);
});

/** Returns the function that makes the writes to a node's write-ahead log wait for `until`. */
function withSlowDisks(t: TestContext): (nodeId: number, until: Promise<void>) => void {
  const waits: Promise<void>[] = [];
  const { mount } = SimulatedDisk.prototype;
  let count = 0;
  t.mock.method(SimulatedDisk.prototype, 'mount', function (this: SimulatedDisk) {
    const nodeId = ++count;
    const disk = mount.call(this);
    const open = disk.open.bind(disk);
    disk.open = async (path, options) => {
      const file = await open(path, options);
      const write = file.write.bind(file);
      file.write = async (...given) => {
        if (path.includes('wal')) await waits[nodeId];
        return await write(...given);
      };
      return file;
    };
    return disk;
  });
  return (nodeId, until) => {
    waits[nodeId] = until;
  };
}

for (const storedBatches of [0, 1]) {
  test(`a recovery keeps the metadata of a survivor that knows a log start, and ${storedBatches} batches of its snapshot`, async (t) => {
    const holdWrites = withSlowDisks(t);
    const { nodes, all, controller, follower } = await found(t);
    await controller.metadata.propose(Array.from({ length: 520 }, (_, at) => change(`g${at}`)));
    await nodes.sleep(1_000);
    const replica = controller.replicas.get(controller.running.partition.topic, 0)!;
    const append = replica.append.bind(replica);
    const held = Promise.withResolvers<void>();
    let batches = 0;
    replica.append = async (records, options) => {
      const isSnapshot = records.includes('snapshot:');
      const at = isSnapshot ? batches++ : -1;
      if (isSnapshot) await nodes.sleep(30 * (at + 1));
      if (at === storedBatches) holdWrites(follower.nodeId, held.promise);
      return await append(records, options);
    };
    await controller.metadata.propose(Array.from({ length: 2_000 }, () => change('g0')));
    await nodes.sleep(300);
    for (const node of all) if (node !== follower) await node.kill();
    await follower.logs.checkpoint();
    const losePower = nodes.snapshot(follower.nodeId);
    held.resolve();
    await follower.kill();
    losePower();

    await nodes.recover([follower.nodeId], () => true);
    const { metadata } = await nodes.restart(follower.nodeId, optionsAt(SAFETY_LEVEL));
    assert.notEqual(metadata.topic('orders'), undefined);
    assert.equal(metadata.dynamicConfigs(ResourceType.Group, 'g519').size, 1);
  });
}

test('a controller whose write of a snapshot finds no room keeps its old events', async (t) => {
  const holdWrites = withSlowDisks(t);
  const { nodes, all, controller } = await found(t);
  const { nodeId } = controller;
  const replica = controller.replicas.get(controller.running.partition.topic, 0)!;
  const held = Promise.withResolvers<void>();
  holdWrites(nodeId, held.promise);
  const proposeStart = replica.proposeStart.bind(replica);
  replica.proposeStart = (offset) => {
    void nodes.sleep(1).then(nodes.refuseWrites(nodeId));
    held.resolve();
    return proposeStart(offset);
  };
  await controller.metadata.propose(Array.from({ length: 200 }, () => change('g')));
  await nodes.sleep(300);
  for (const node of all) await node.kill();
  await nodes.recover([nodeId], (plan) => {
    assert.notEqual(plan.state.topic('orders'), undefined);
    return true;
  });
});

test('below level 8, a node that crashes after a snapshot finds the members that are not among its peers', async (t) => {
  const holdWrites = withSlowDisks(t);
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const optionsOf = (id: number) => ({
    ...optionsAt(SAFETY_LEVEL - 1),
    members: [...new Set([1, id])],
    foundAlone: id === 1,
  });
  for (const id of [1, 2, 3]) await (await nodes.open(id, optionsOf(id))).start();
  await nodes.sleep(5_000);
  // The followers commit the snapshot before node 1 has written it.
  holdWrites(1, nodes.sleep(300));
  await nodes.controller().metadata.propose(Array.from({ length: 200 }, () => change('g')));
  await nodes.sleep(20_000);
  const losePower = nodes.snapshot(1);
  await nodes.nodes.get(1)!.kill();
  losePower();
  const node = await nodes.open(1, optionsOf(1));
  node.start().catch(() => {});
  await nodes.until(() => node.featureLevel > 0, 'node 1 has started');
});
