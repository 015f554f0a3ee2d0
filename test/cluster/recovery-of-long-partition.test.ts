import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { encodeRecord } from '../../src/coordinator/group/records/codec.ts';
import { CONSUMER_OFFSETS } from '../../src/metadata/index.ts';
import { buildBatch, buildEmptyBatch, ErrorCode } from '../../src/protocol/index.ts';
import { TestNodes } from './nodes.ts';

const END_OFFSET = 3_000_000_000;
const SETTINGS = { 'offsets.topic.num.partitions': '1' };
const APPEND = { acks: -1, origin: 'coordinator', timeoutMs: 5_000, apiVersion: -1 } as const;

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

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
