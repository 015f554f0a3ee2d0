import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import {
  ApiKey,
  batchHeader,
  buildBatch,
  buildEmptyBatch,
  ErrorCode,
  type FetchResponse,
  iterateBatches,
  type RestoreRecordsResponse,
} from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { WireClient } from '../support/wire-client.ts';
import { TestBroker } from './support/test-broker.ts';

const RESTORE_RECORDS = 250;

let server: Chronik;
let wire: WireClient;
before(async () => {
  server = await Chronik.start({ topics: ['orders', 'gap'] });
  wire = await WireClient.connect(server.port);
});
after(async () => {
  wire.close();
  await server.stop();
});

const batchAt = (baseOffset: number, more = {}): Buffer =>
  buildBatch([{ value: Buffer.from('a') }, { value: Buffer.from('b') }], { baseOffset, ...more });

async function restore(logEndOffset: number, records: Buffer, topic = 'orders'): Promise<[number, number, string]> {
  const request = { topic, partition: 0, logEndOffset, timeoutMs: 10_000, records };
  const answer = await wire.request<RestoreRecordsResponse>(RESTORE_RECORDS, 0, request);
  return [answer.errorCode, answer.logEndOffset, answer.errorMessage ?? ''];
}

test('batches keep their offsets, and nothing can get between them', async () => {
  assert.deepEqual(await restore(0, Buffer.concat([batchAt(5), batchAt(9)])), [ErrorCode.NONE, 11, '']);
  const [repeated, end] = await restore(0, batchAt(5));
  assert.deepEqual([repeated, end], [ErrorCode.OFFSET_OUT_OF_RANGE, 11]);
  assert.deepEqual(await restore(11, batchAt(11)), [ErrorCode.NONE, 13, '']);
});

test('a batch without records is fetched together with the next record, which kafkajs and kafka-go need', async () => {
  await restore(0, buildEmptyBatch(0, 4), 'gap');
  const consumer = await WireClient.connect(server.port);
  const fetch = async (maxWaitMs: number): Promise<number[]> => {
    const topics = [{ topic: 'gap', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1 }] }];
    const answer = await consumer.request<FetchResponse>(ApiKey.Fetch, 11, { maxWaitMs, minBytes: 1, topics });
    const records = answer.responses[0]!.partitions[0]!.records!;
    return Array.from(iterateBatches(records), (at) => batchHeader.baseOffset(records, at));
  };
  assert.deepEqual(await fetch(1), [0]);
  const waiting = fetch(60_000);
  await restore(0, Buffer.alloc(0), 'gap');
  await restore(4, batchAt(4), 'gap');
  assert.deepEqual(await waiting, [0, 4]);
  assert.deepEqual(await fetch(1), [0, 4]);
  consumer.close();
});

test('what no log could have is refused as a whole, with the place', async () => {
  const damaged = batchAt(20);
  damaged[70]! ^= 1;
  const wrongCount = batchAt(20);
  wrongCount.writeInt32BE(7, 57);
  for (const [records, errorCode, message] of [
    [Buffer.concat([batchAt(15), damaged]), ErrorCode.CORRUPT_MESSAGE, /after offset 16: .*CRC/],
    [Buffer.concat([batchAt(15), batchAt(16)]), ErrorCode.INVALID_RECORD, /base offset 16 comes after offset 16/],
    [batchAt(3), ErrorCode.INVALID_RECORD, /base offset 3 comes after offset 12/],
    [batchAt(15).subarray(0, 65), ErrorCode.CORRUPT_MESSAGE, /65 are there/],
    [batchAt(15, { control: true }), ErrorCode.CORRUPT_MESSAGE, /not a control batch/],
    [wrongCount, ErrorCode.CORRUPT_MESSAGE, /CRC/],
  ] as const) {
    const [refused, , text] = await restore(13, records);
    assert.equal(refused, errorCode, text);
    assert.match(text, message);
  }
  assert.deepEqual(await restore(13, batchAt(13)), [ErrorCode.NONE, 15, ''], 'nothing was appended');
  assert.equal((await restore(0, batchAt(0), '__consumer_offsets'))[0], ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});

test('it takes the permissions to write to a topic and to alter it', async (context) => {
  const permissions = new Set<number>();
  const broker = await TestBroker.start({
    authorizer: {
      allows: (_client, operation, resource) => resource === AclResource.Topic && permissions.has(operation),
    },
  });
  context.after(() => broker.stop());
  broker.topic('orders');
  const client = await broker.client();
  const request = { topic: 'orders', partition: 0, logEndOffset: 0, timeoutMs: 10_000, records: batchAt(0) };
  const ask = async () => (await client.request<RestoreRecordsResponse>(RESTORE_RECORDS, 0, request)).errorCode;
  assert.equal(await ask(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  permissions.add(AclOperation.Write);
  assert.equal(await ask(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  permissions.add(AclOperation.Alter);
  assert.equal(await ask(), ErrorCode.NONE);
});

test('a request without batches does not confirm an end that is not committed', async (context) => {
  const broker = await TestBroker.start();
  context.after(() => broker.stop());
  const partition = broker.topic('orders')[0]!;
  const client = await broker.client();
  const ask = async (logEndOffset: number, records: Buffer) => {
    const request = { topic: 'orders', partition: 0, logEndOffset, timeoutMs: 10_000, records };
    return (await client.request<RestoreRecordsResponse>(RESTORE_RECORDS, 0, request)).errorCode;
  };
  partition.holdCommits = true;
  await ask(0, batchAt(0));
  assert.equal(await ask(2, Buffer.alloc(0)), ErrorCode.REQUEST_TIMED_OUT);
  partition.commit(2);
  assert.equal(await ask(2, Buffer.alloc(0)), ErrorCode.NONE);
});
