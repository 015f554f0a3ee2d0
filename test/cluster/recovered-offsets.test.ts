import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { SurvivorRecovery } from '../../src/cluster/index.ts';
import { encodeRecord } from '../../src/coordinator/group/records/codec.ts';
import { CONSUMER_OFFSETS } from '../../src/metadata/index.ts';
import { buildBatch, buildEmptyBatch, ErrorCode } from '../../src/protocol/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3], settings: { 'balancer.enable': 'false' } };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

/** Returns the offset of the record. */
async function write(): Promise<number> {
  await nodes.write('t', 1, 10);
  return nodes.leader('t')!.status.highWatermark - 1;
}

for (const isInterrupted of [false, true])
  it(`${isInterrupted ? 'a repeated' : 'a'} recovery uses no offset twice in a marked old copy`, async (t) => {
    await nodes.found(THREE.members, THREE);
    await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    await nodes.sleep(500);
    const putBack = nodes.snapshot(3);
    const used = await write();
    await nodes.sleep(1_100);
    await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
    putBack();
    const three = await nodes.open(3, THREE);
    await three.state.update({ isOldCopy: true, rollbacks: 1 });
    await three.kill();

    if (isInterrupted) {
      const { mock } = t.mock.method(SurvivorRecovery.prototype, 'termFor');
      mock.mockImplementationOnce(() => assert.fail('interrupted'));
      await assert.rejects(
        nodes.recover([1, 3], () => true),
        /interrupted/,
      );
    }
    await nodes.recover([1, 3], () => true);
    await Promise.all([1, 3].map((id) => nodes.restart(id, THREE)));
    const offset = await write();
    assert.ok(offset > used, `offset ${offset} was used before`);
  });

/** The second event loop of node 3. */
const LOOP = { ...THREE, members: [1, 2, 3, 4], owner: 3 };

it('a recovery uses no offset twice on a further event loop of a marked old copy', async () => {
  await nodes.found(THREE.members, THREE);
  await nodes.restart(4, LOOP);
  await nodes.until(() => nodes.controller().metadata.featureLevel > 1, 'the level has risen');
  await nodes.createTopic('t', [4]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(500);
  const copies = [3, 4].map((id) => nodes.snapshot(id));
  const used = await write();
  await nodes.sleep(1_100);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
  for (const putBack of copies) putBack();
  // The further event loops start only after the first one has been rebuilt.
  const three = await nodes.open(3, THREE);
  await three.state.update({ isOldCopy: true, rollbacks: 1 });
  await three.kill();

  await nodes.recover([1, 3, 4], () => true);
  await Promise.all([nodes.restart(1, THREE), nodes.restart(3, THREE)]);
  await nodes.restart(4, LOOP);
  const offset = await write();
  assert.ok(offset > used, `offset ${offset} was used before`);
});

const END_OFFSET = 3_000_000_000;
const SETTINGS = { 'offsets.topic.num.partitions': '1' };
const APPEND = { acks: -1, origin: 'coordinator', timeoutMs: 5_000, apiVersion: -1 } as const;

it('a lost partition continues behind its groups, also if it had billions of records', async () => {
  const started = await nodes.found([1, 2, 3], { settings: SETTINGS });
  const topicId = await nodes.createTopic('t', [2, 3]);
  for (const from of [0, END_OFFSET / 2]) {
    const batch = buildEmptyBatch(from, from + END_OFFSET / 2);
    const { errorCode } = await nodes.leader('t')!.append(batch, { ...APPEND, baseOffset: from, copiedTo: from });
    assert.equal(errorCode, ErrorCode.NONE);
  }
  const placement = { numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, [1]]]) };
  await started[0]!.controller.createTopic(
    { name: CONSUMER_OFFSETS, ...placement, configs: new Map() },
    { validateOnly: false, internal: true },
  );
  await nodes.until(() => nodes.leader(CONSUMER_OFFSETS) !== undefined, 'the offsets have a leader');
  const times = { commitTimestampMs: 1, expireTimestampMs: -1 };
  const value = { offset: END_OFFSET, leaderEpoch: -1, metadata: '', topicId, ...times };
  const commit = buildBatch([encodeRecord({ kind: 'offset-commit', groupId: 'g', topic: 't', partition: 0, value })]);
  assert.equal((await nodes.leader(CONSUMER_OFFSETS)!.append(commit, APPEND)).errorCode, ErrorCode.NONE);
  await nodes.sleep(500);
  await Promise.all(started.map((node) => node.kill()));

  await nodes.recover([1], () => true);
  const survivor = await nodes.restart(1, { members: [1, 2, 3], settings: SETTINGS });
  await nodes.until(() => survivor.partition('t', 0)?.status.isLeader === true, 'the survivor leads t');
  const { logEndOffset } = survivor.partition('t', 0)!.status;
  assert.ok(logEndOffset >= END_OFFSET, `the partition continues at ${logEndOffset}`);
});
