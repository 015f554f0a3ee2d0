import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { MetadataState, SCALE_LEVEL } from '../../src/metadata/index.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { CACHED_OFFSETS_MAX } from '../../src/replication/append/offset-ceiling.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { TestNodes } from './nodes.ts';

/** The metadata keeps its majority without both replicas. */
const FIVE = { members: [1, 2, 3, 4, 5], featureLevel: { min: 1, max: SCALE_LEVEL } };
const ALONE = /t-0 continues from its only copy/;

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

const node = (id: number) => nodes.nodes.get(id)!;
const replica = (id: number) => node(id).partition('t', 0) as RaftPartition;
const moveTo = (...replicas: number[]) => node(1).controller.reassign([{ topic: 't', partition: 0, replicas }]);

/** Writes 20 records to nodes 4 and 5. Node 4 leads. */
async function withRecords(configs: Record<string, string> = {}, options = FIVE): Promise<void> {
  await nodes.found(FIVE.members, options);
  await nodes.until(() => node(1).featureLevel === options.featureLevel.max, 'the level has risen');
  await nodes.createTopic('t', [4, 5], configs);
  await nodes.write('t', 20, 10);
}

async function replaceDisk(id: number): Promise<void> {
  await nodes.wipe(id);
  await nodes.restart(id, FIVE);
}

/** Returns the end of the log once both replicas vote and have it. */
async function refilledEnd(ids = [4, 5]): Promise<number> {
  const isWhole = ({ membership: { voters }, status }: RaftPartition): boolean =>
    `${voters.toSorted()}` === `${ids}` && status.highWatermark === nodes.leader('t')!.status.logEndOffset;
  await nodes.until(() => ids.map(replica).every(isWhole), 'both replicas have all records');
  await nodes.sleep(1_000);
  return nodes.leader('t')!.status.logEndOffset;
}

for (const caching of ['false', 'true'])
  it(`each of two replicas refills the other on a new disk, with write.caching=${caching}`, async () => {
    await withRecords({ 'write.caching': caching });
    for (const id of [4, 5]) {
      await replaceDisk(id);
      assert.equal(await refilledEnd(), 20);
    }
    await nodes.write('t', 1, 10);
  });

it('a replica refills the other again, if that is lost at the moment of its promotion', async () => {
  await withRecords();
  await replaceDisk(5);
  const isPromoted = ({ voters, epoch } = replica(4).membership) => voters.length === 2 && epoch === 2;
  for (let ms = 0; ms < 5_000 && !isPromoted(); ms++) await nodes.sleep(1);
  assert.ok(isPromoted());
  await replaceDisk(5);
  assert.equal(await refilledEnd(), 20);
  const copy = new MetadataState();
  for (const event of node(1).metadata.state.snapshot()) copy.apply(event);
  assert.equal(copy.assignment(replica(4).topicId, 0)!.refilledBy, 4);
  await moveTo(3, 4);
  assert.equal(node(1).metadata.state.assignment(replica(4).topicId, 0)!.refilledBy, undefined);
});

it('the only copy is read, but takes acks=all only after a reassignment to one replica', async () => {
  await withRecords();
  await node(4).kill();
  await replaceDisk(5);
  await node(5).kill();
  await nodes.restart(4, FIVE);
  await nodes.until(() => nodes.leader('t')?.status.highWatermark === 20, 'node 4 leads');
  const batch = buildBatch([{ key: null, value: Buffer.alloc(1) }]);
  const { errorCode } = await replica(4).append(batch, { acks: -1, origin: 'client', timeoutMs: 500, apiVersion: 9 });
  assert.equal(errorCode, ErrorCode.NOT_ENOUGH_REPLICAS);
  await moveTo(4);
  await nodes.sleep(200);
  await nodes.write('t', 1, 10);
});

it('a move that has waited for the lost replica ends', async () => {
  await withRecords();
  await node(5).kill();
  await moveTo(3, 4);
  await replaceDisk(5);
  assert.equal(await refilledEnd([3, 4]), 20);
});

it('offsets are skipped if the remaining replica has lost cached records too', async () => {
  await withRecords({ 'write.caching': 'true' });
  assert.ok(replica(4).log.durableIndex < replica(4).log.lastIndex);
  const losePower = nodes.snapshot(4);
  await node(4).kill();
  losePower();
  await replaceDisk(5);
  await nodes.restart(4, FIVE);
  assert.ok((await refilledEnd()) >= CACHED_OFFSETS_MAX);
});

it('an old copy of a folder does not continue alone', async () => {
  await withRecords();
  await node(4).kill();
  const putBack = nodes.snapshot(4);
  await nodes.restart(4, FIVE);
  await nodes.sleep(1_000);
  await nodes.write('t', 50, 10);
  await nodes.sleep(3_000);
  await Promise.all([node(4).kill(), node(5).kill()]);
  putBack();
  await nodes.restart(4, FIVE);
  await replaceDisk(5);
  await nodes.sleep(1_000);
  assert.equal(nodes.said(4, ALONE), false);
});

it('an old copy keeps its log while the other replica is being refilled', async () => {
  await withRecords();
  await node(4).kill();
  const putBack = nodes.snapshot(4);
  await replaceDisk(5);
  await node(5).kill();
  await nodes.restart(4, FIVE);
  await nodes.sleep(3_000);
  await node(4).kill();
  putBack();
  await nodes.restart(4, FIVE);
  await nodes.sleep(1_000);
  assert.deepEqual([nodes.said(4, /old copy/), replica(4).log.logEndOffset], [true, 20]);
});

for (const hasMet of [false, true])
  it(`a folder that was away ${hasMet ? 'continues alone after' : 'does not continue alone before'} it has met the other`, async () => {
    await withRecords();
    await Promise.all([node(4).kill(), node(5).kill()]);
    nodes.lendFolder(6, 4);
    await nodes.restart(4, FIVE);
    nodes.lendFolder(4, 4);
    await nodes.restart(4, FIVE);
    if (hasMet) await nodes.restart(5, FIVE);
    await nodes.sleep(2_000);
    await replaceDisk(5);
    await nodes.sleep(1_000);
    assert.equal(nodes.said(4, ALONE), hasMet);
    const copy = new MetadataState();
    for (const event of node(1).metadata.state.snapshot()) copy.apply(event);
    const { topicId } = replica(4);
    assert.deepEqual(copy.assignment(topicId, 0), node(1).metadata.state.assignment(topicId, 0));
  });

/** Waits until node 4 has committed the assignment's `doubtEpoch`, which must be this one. */
async function confirmed(epoch: number): Promise<void> {
  await nodes.until(() => replica(4).membership.epoch === epoch, 'the two voters have confirmed their group');
  assert.equal(node(4).metadata.state.assignment(replica(4).topicId, 0)!.doubtEpoch, epoch);
}

it('after a move, the two voters commit an entry that the former one lacks, and then refill each other', async () => {
  await withRecords();
  await moveTo(3, 4);
  await confirmed(2);
  await replaceDisk(3);
  assert.equal(await refilledEnd([3, 4]), 20);
});

it('a second voter is confirmed after its promotion, in a move and in a refill', async () => {
  await withRecords();
  await moveTo(4);
  await nodes.sleep(1_000);
  await moveTo(4, 5);
  await confirmed(3);
  await replaceDisk(5);
  await confirmed(6);
});

it('the move of a single replica counts as growth until it ends', async () => {
  await withRecords();
  await moveTo(4);
  await nodes.sleep(1_000);
  await node(5).kill();
  await moveTo(5);
  assert.equal(node(1).metadata.state.assignment(replica(4).topicId, 0)!.growthEpoch, 2);
});

it('two voters of an earlier release confirm their group when the feature level rises', async () => {
  await withRecords({}, { ...FIVE, featureLevel: { min: 1, max: SCALE_LEVEL - 1 } });
  for (const id of FIVE.members) await nodes.restart(id, FIVE);
  await confirmed(2);
  await replaceDisk(5);
  assert.equal(await refilledEnd(), 20);
});
