import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createTopics, deleteRecordsBefore, KafkaClient, RawPartition } from '../../src/client/index.ts';
import { type Verified, verifyTopics } from '../../src/links/inspect/verify.ts';
import { describeConfigsApi } from '../../src/protocol/generated/describe-configs.ts';
import {
  batchHeader,
  buildBatch,
  buildTransactionMarker,
  ErrorCode,
  type RecordInput,
} from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';

let servers: Chronik[];
let source: KafkaClient;
let copy: KafkaClient;
before(async () => {
  servers = await Promise.all([Chronik.start(), Chronik.start()]);
  [source, copy] = servers.map(({ port }) => new KafkaClient([{ host: '127.0.0.1', port }])) as [
    KafkaClient,
    KafkaClient,
  ];
});
after(async () => {
  for (const client of [source, copy]) client.close();
  await Promise.all(servers.map((server) => server.stop()));
});

const timestamp = Date.now();
const PRODUCER = { producerId: 7, producerEpoch: 0 };

function placed(offset: number, bytes: Buffer): Buffer {
  batchHeader.setBaseOffset(bytes, 0, offset);
  return bytes;
}

/** Records as `key=value`; `key=` is a tombstone. */
function batch(offset: number, records: string, more: Partial<RecordInput> = {}, options = {}): Buffer {
  const inputs = records.split(' ').map((record) => {
    const [key, value] = record.split('=') as [string, string];
    return { key: Buffer.from(key), value: value === '' ? null : Buffer.from(value), timestamp, ...more };
  });
  return placed(offset, buildBatch(inputs, options));
}

function transaction(offset: number, record: string, committed: boolean): Buffer[] {
  const records = batch(offset, record, {}, { ...PRODUCER, baseSequence: 0, transactional: true });
  return [
    records,
    placed(offset + 1, buildTransactionMarker({ ...PRODUCER, committed, coordinatorEpoch: 0, timestampMs: timestamp })),
  ];
}

interface Case {
  readonly isCompacted?: boolean;
  readonly endOffset?: number;
  /** The source deletes its records up to here. */
  readonly emptiedAt?: number;
  readonly starts?: readonly [source: number, copy: number];
}

let count = 0;
async function verify(
  theirs: Buffer[],
  ours: Buffer[],
  { isCompacted, endOffset, emptiedAt, starts }: Case = {},
): Promise<Verified> {
  const name = `t${count++}`;
  // The lag keeps the cleaner from changing what the test has laid out.
  const settings = isCompacted
    ? Object.entries({ 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '9999999' })
    : [];
  const ids: string[] = [];
  for (const [side, client] of [source, copy].entries()) {
    const [topic] = await createTopics(client, [{ name, partitions: 1, replicationFactor: 1, settings }]);
    const raw = new RawPartition(client, { topic: name, partition: 0 }, topic!.topicId);
    await raw.restore(Buffer.concat([theirs, ours][side]!), starts?.[side] ?? 0, 0);
    ids.push(topic!.topicId);
  }
  if (emptiedAt !== undefined)
    await deleteRecordsBefore(source, [{ topic: name, partition: 0, before: 0, after: emptiedAt, records: emptiedAt }]);
  const topics = [{ name, sourceTopicId: ids[0]!, endOffsets: endOffset === undefined ? undefined : [endOffset] }];
  const options = {
    clients: { source, copy },
    topics,
    uncopied: [],
    waitMs: 0,
    signal: undefined,
    onProgress: () => {},
  };
  return (await verifyTopics(options))[0]!;
}

const verdict = async (...args: Parameters<typeof verify>): Promise<string> => {
  const { result, message } = await verify(...args);
  return message === null ? result : `${result}: ${message}`;
};

test('equal records are equal, also in other batches and across gaps', async () => {
  const theirs = [batch(0, 'a=1 b=2'), batch(2, 'c=3 d=4'), batch(90, 'e=5')];
  const ours = [batch(0, 'a=1 b=2'), batch(2, 'c=3'), batch(3, 'd=4'), batch(90, 'e=5')];
  const { result, from, to, records } = await verify(theirs, ours);
  assert.deepEqual({ result, from, to, records }, { result: 'equal', from: 0, to: 91, records: 5 });
});

test('a difference in any field is found, with its offset', async () => {
  const others = {
    keys: batch(1, 'x=2'),
    values: batch(1, 'b=9'),
    timestamps: batch(1, 'b=2', { timestamp: timestamp + 1 }),
    headers: batch(1, 'b=2', { headers: [{ key: 'h', value: null }] }),
  };
  for (const [field, other] of Object.entries(others))
    assert.equal(
      await verdict([batch(0, 'a=1'), batch(1, 'b=2')], [batch(0, 'a=1'), other]),
      `different: offset 1: the records have different ${field}`,
    );
});

test('a record on one side only is a difference, also where a transaction ended differently', async () => {
  const all = [batch(0, 'a=1'), batch(1, 'a=2'), batch(2, 'a=3')];
  assert.match(await verdict(all, all.toSpliced(1, 1)), /^different: offset 1: only the source/);
  assert.match(await verdict(all.toSpliced(1, 1), all), /^different: offset 1: only the copy/);
  assert.equal(await verdict(transaction(0, 'a=1', false), transaction(0, 'a=1', false)), 'equal');
  assert.match(await verdict(transaction(0, 'a=1', true), transaction(0, 'a=1', false)), /^different: offset 0/);
});

test('compaction explains a missing record only if it was replaced, or is a tombstone', async () => {
  const all = [batch(0, 'a=1'), batch(1, 'b=1'), batch(2, 'a=2'), batch(3, 'b='), batch(4, 'c=1')];
  const [compacted, isCompacted] = [[all[2]!, all[4]!], true];
  assert.equal((await verify(all, compacted, { isCompacted })).compacted, 3);
  assert.equal(await verdict(all, compacted, { isCompacted }), 'equal');
  assert.equal(await verdict(compacted, all, { isCompacted }), 'equal');
  const missedTombstone = all.toSpliced(3, 1);
  assert.match(await verdict(compacted, missedTombstone, { isCompacted }), /^different: offset 1: only the copy/);
  const replacedAfterPromotion = [all[1]!, batch(2, 'a=own')];
  assert.equal(await verdict(all.slice(0, 2), replacedAfterPromotion, { isCompacted, endOffset: 2 }), 'equal');
});

test('a key that may have been deleted after the promotion cannot be compared, which is no difference', async () => {
  const [all, promoted] = [[batch(0, 'a=1'), batch(1, 'b=1')], { isCompacted: true, endOffset: 2 }];
  const tombstoneGone = [all[1]!, batch(3, 'c=own')];
  assert.match(await verdict(all, tombstoneGone, promoted), /^equal: 1 record of the source can no longer be compared/);
  assert.match(await verdict(all, [all[1]!, batch(2, 'c=own')], promoted), /^different: offset 0: only the source/);
  assert.match(await verdict(all, [batch(3, 'c=own')], promoted), /^different: offset 1: only the source/);
});

test('a copy may keep what the source has deleted, but not the other way round', async () => {
  const all = [batch(0, 'a=1'), batch(1, 'b=2'), batch(2, 'c=3')];
  assert.equal(
    await verdict(all.slice(1), all, { starts: [1, 0] }),
    'equal: offsets 0 to 0 are only here: the source has deleted them',
  );
  assert.equal(await verdict(all, all.slice(1), { starts: [0, 1] }), 'different: offset 0: the copy begins at 1');
  const { result, from } = await verify(all, all.slice(1), { starts: [0, 1], endOffset: 3 });
  assert.deepEqual([result, from], ['equal', 1]);
});

test('a copy that lags is incomplete, and one that was promoted before the end of the source is different', async () => {
  const all = [batch(0, 'a=1'), batch(1, 'b=2')];
  assert.equal(await verdict(all, all.slice(0, 1)), 'incomplete: the copy has not reached offset 2 of the source');
  assert.match(await verdict(all, [all[0]!, batch(1, 'own=1')], { endOffset: 1 }), /^different: the source goes on/);
});

test('a copy that is longer than its source is different', async () => {
  const all = [batch(0, 'a=1'), batch(1, 'b=2')];
  assert.equal(await verdict(all.slice(0, 1), all), 'different: offset 1: the source ends there, and the copy at 2');
});

test('a copy that ends before the log start of an emptied source is not equal', async () => {
  const all = [batch(0, 'a=1'), batch(1, 'b=2')];
  assert.match(await verdict(all, all.slice(0, 1), { emptiedAt: 2 }), /^incomplete: the copy has not reached offset 2/);
});

test('a missing right to read the settings is named with its side', async (t) => {
  const ask = copy.ask.bind(copy) as (api: unknown, request: unknown) => unknown;
  t.mock.method(copy, 'ask', async (api: unknown, request: { resources: object[] }) => {
    if (api !== describeConfigsApi) return ask(api, request);
    return { results: request.resources.map((each) => ({ ...each, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED })) };
  });
  assert.equal(
    await verdict([batch(0, 'a=1')], [batch(0, 'a=1')]),
    'incomplete: the login here lacks DescribeConfigs on the topic',
  );
});
