import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import type { PartitionStatus } from '../../src/replication/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const settings = { 'balancer.enable': 'false', 'metadata.snapshot.min.events': '100' };
const ONE = { members: [1], foundAlone: true, settings };
const ALONE = { ...ONE, alone: true };
const FIRST_SEGMENT = `${METADATA_TOPIC}-0/00000000000000000000.log`;
const groupSettings = (node: TestNode) => node.metadata.dynamicConfigs(ResourceType.Group, 'g');

/** Founds a cluster of one node, and changes a setting until `isEnough`. */
async function foundWithEvents(t: TestContext, isEnough: (status: PartitionStatus) => boolean) {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(ONE.members, ONE);
  const { controller, running } = nodes.nodes.get(1)!;
  for (let at = 0; !isEnough(running.partition.status); at++) {
    const change = new Map([['consumer.session.timeout.ms', String(45_000 + at)]]);
    await controller.alterConfigs(ResourceType.Group, 'g', change, { validateOnly: false });
    await nodes.sleep(20);
  }
  await nodes.sleep(1_100);
  return nodes;
}

test('a single node whose metadata is damaged only before its snapshot lets another join', async (t) => {
  const nodes = await foundWithEvents(t, ({ logStartOffset }) => logStartOffset > 0);
  await nodes.nodes.get(1)!.kill();
  nodes.rot(1, FIRST_SEGMENT, /^.{70}/s);
  const first = await nodes.restart(1, ONE);

  const second = await nodes.open(2, { members: [1, 2], settings });
  let hasJoined = false;
  second.start().then(
    () => {
      hasJoined = true;
    },
    () => {},
  );
  await nodes.until(() => hasJoined, 'the second node has joined');
  assert.deepEqual(first.fatal, []);
  assert.equal(groupSettings(first).size, 1);
  assert.deepEqual(groupSettings(second), groupSettings(first));
});

test('a single node that finds its metadata damaged replaces it, and starts again', async (t) => {
  const nodes = await foundWithEvents(t, ({ logEndOffset }) => logEndOffset > 20);
  await nodes.nodes.get(1)!.kill();
  const node = await nodes.restart(1, ONE);
  const before = groupSettings(node);
  const { partition } = node.running;
  nodes.rot(1, FIRST_SEGMENT, /^.{70}/s);
  assert.equal((await partition.damage.find()).length, 1);

  await nodes.sleep(20_000);
  const { logStartOffset, logEndOffset } = partition.status;
  assert.ok(logStartOffset > 20);
  assert.deepEqual(await partition.damage.find(), []);
  await nodes.sleep(60_000);
  assert.equal(partition.status.logEndOffset, logEndOffset);
  await node.kill();
  assert.deepEqual(groupSettings(await nodes.restart(1, ONE)), before);
});

test('a standalone server replaces damaged metadata that a reader meets', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await (await nodes.open(1, ALONE)).start();
  await nodes.createTopic('orders', [1]);
  await nodes.sleep(1_100);
  const { partition } = (await nodes.restart(1, ALONE)).running;
  nodes.rot(1, FIRST_SEGMENT, /^.{70}/s);
  await assert.rejects(async () => await partition.read(0, 1_000, true, false));
  await nodes.sleep(20_000);
  assert.notEqual((await nodes.restart(1, ALONE)).metadata.topic('orders'), undefined);
});

test('a power loss between two snapshots in a row and the deletion leaves readable metadata', async (t) => {
  const nodes = await foundWithEvents(t, () => true);
  await nodes.createTopic('orders', [1]);
  await nodes.sleep(1_100);
  const node = await nodes.restart(1, ONE);
  await nodes.sleep(2_000);
  const { partition } = node.running;
  const { logStartOffset } = partition.status;
  while (partition.status.logStartOffset === logStartOffset) {
    await node.metadata.propose([{ kind: 'producer-ids-allocated', next: 0 }]);
    await nodes.sleep(50);
  }
  await nodes.sleep(500);
  const { logEndOffset } = partition.status;
  nodes.rot(1, FIRST_SEGMENT, /^.{70}/s);
  let losePower: (() => void) | undefined;
  partition.onAdvance(() => {
    if (partition.status.highWatermark > logEndOffset + 1) losePower ??= nodes.snapshot(1);
  });
  await partition.damage.find();
  await nodes.sleep(3_000);
  await node.kill();
  losePower!();
  assert.notEqual((await nodes.restart(1, ONE)).metadata.topic('orders'), undefined);
});

test('the replacement of damaged metadata is repeated if a full disk refuses the deletion', async (t) => {
  const nodes = await foundWithEvents(t, ({ logEndOffset }) => logEndOffset > 20);
  const node = await nodes.restart(1, ONE);
  await nodes.sleep(2_000);
  const { partition } = node.running;
  const { logEndOffset } = partition.status;
  nodes.rot(1, FIRST_SEGMENT, /^.{70}/s);
  let makeRoom: (() => void) | undefined;
  partition.onAdvance(() => {
    if (partition.status.highWatermark > logEndOffset + 1) makeRoom ??= nodes.refuseWrites(1);
  });
  await partition.damage.find();
  await nodes.sleep(5_000);
  makeRoom!();
  await nodes.sleep(60_000);
  assert.equal(groupSettings(await nodes.restart(1, ONE)).size, 1);
});

test('the status of a cluster shows nodes that have lost their metadata, even when they are the majority', async () => {
  const members = [1, 2, 3];
  const options = { members, featureLevel: { min: 1, max: 2 } };
  const nodes = new TestNodes();
  try {
    const started = await nodes.found(members, options);
    await nodes.until(() => started.every(({ state }) => state.record.clusterId !== ''), 'all know their cluster');
    const lost = async () => {
      const status = await nodes.nodes.get(1)!.running.admin.status();
      return status.members.filter(({ hasLostMetadata }) => hasLostMetadata).map(({ nodeId }) => nodeId);
    };
    assert.deepEqual(await lost(), []);
    await Promise.all([2, 3].map((id) => nodes.nodes.get(id)!.kill()));
    for (const id of [2, 3]) nodes.loseLogs(id);
    const waiting = await Promise.all([2, 3].map((id) => nodes.open(id, options)));
    const starts = waiting.map((node) => node.start().catch(() => undefined));
    let shown = await lost();
    while (shown.length < 2) shown = await lost();
    assert.deepEqual(shown, [2, 3]);
    await Promise.all(waiting.map((node) => node.kill()));
    await Promise.all(starts);
  } finally {
    await nodes.close();
  }
});
