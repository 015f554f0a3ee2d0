import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ApiKey, buildBatch, ErrorCode, type ProduceResponse } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { WireClient } from '../support/wire-client.ts';

const { NONE, CORRUPT_MESSAGE, NOT_ENOUGH_REPLICAS: SEND_AGAIN, OUT_OF_ORDER_SEQUENCE_NUMBER: GAP } = ErrorCode;

let server: Chronik;
const wires: WireClient[] = [];
let producers = 0;

before(async () => {
  server = await Chronik.start({ topics: ['orders'] });
});
after(async () => {
  for (const wire of wires) wire.close();
  await server.stop();
});

interface Attempt {
  readonly isDamaged?: boolean;
  readonly valueBytes?: number;
  readonly topic?: string;
  readonly producerEpoch?: number;
}

/** Connects a new producer. Returns a function that sends one record with a sequence number, and returns the error code. */
async function connect(producerId = ++producers) {
  const wire = await WireClient.connect(server.port);
  wires.push(wire);
  return async (baseSequence: number, attempt: Attempt = {}): Promise<number> => {
    const { isDamaged = false, valueBytes = 1, topic = 'orders', producerEpoch = 0 } = attempt;
    const record = { value: Buffer.alloc(valueBytes), timestamp: Date.now() };
    const records = buildBatch([record], { producerId, producerEpoch, baseSequence });
    if (isDamaged) records[records.length - 2]! ^= 1;
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const request = { acks: -1, timeoutMs: 30_000, topicData };
    const { responses } = await wire.request<ProduceResponse>(ApiKey.Produce, 10, request);
    return responses[0]!.partitionResponses[0]!.errorCode;
  };
}

test('batches behind one with a retriable error get a retriable error too, and are stored when all are sent again', async () => {
  const send = await connect();
  assert.equal(await send(0), NONE);
  const first = await Promise.all([send(1, { isDamaged: true }), send(2), send(3)]);
  assert.deepEqual(first, [CORRUPT_MESSAGE, SEND_AGAIN, SEND_AGAIN]);
  assert.equal(await send(4), SEND_AGAIN, 'sent before the client has read the errors');
  assert.deepEqual(await Promise.all([1, 2, 3, 4].map((each) => send(each))), [NONE, NONE, NONE, NONE]);
});

test('the second batch of a new producer or epoch does not overtake the first', async () => {
  const send = await connect();
  for (const producerEpoch of [0, 1]) {
    assert.equal(await send(0, { producerEpoch, isDamaged: true }), CORRUPT_MESSAGE);
    assert.equal(await send(1, { producerEpoch }), SEND_AGAIN);
    assert.deepEqual([await send(0, { producerEpoch }), await send(1, { producerEpoch })], [NONE, NONE]);
  }
});

test('a batch does not overtake one that arrived before the node had the partition', async () => {
  const send = await connect();
  const topic = 'later';
  assert.equal(await send(0, { topic }), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const topics = [{ name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
  await wires.at(-1)!.request(ApiKey.CreateTopics, 7, { topics, timeoutMs: 30_000 });
  assert.equal(await send(1, { topic }), SEND_AGAIN);
  assert.deepEqual([await send(0, { topic }), await send(1, { topic })], [NONE, NONE]);
});

test('a batch does not overtake one that is too large, which its producer may split', async () => {
  const send = await connect();
  assert.equal(await send(0, { valueBytes: 2 << 20 }), ErrorCode.MESSAGE_TOO_LARGE);
  assert.equal(await send(1), SEND_AGAIN);
});

test('a batch is stored if the refused one before it has reached the log by another way', async () => {
  const [send, sendElsewhere] = [await connect(), await connect(producers)];
  assert.equal(await send(0, { isDamaged: true }), CORRUPT_MESSAGE);
  assert.equal(await sendElsewhere(0), NONE);
  assert.equal(await send(1), NONE);
});

test('a real gap is reported: at once, or at the second attempt if it follows a refused batch', async () => {
  const send = await connect();
  assert.deepEqual([await send(0), await send(2), await send(3)], [NONE, GAP, GAP]);
  assert.equal(await send(1, { isDamaged: true }), CORRUPT_MESSAGE);
  assert.deepEqual([await send(2), await send(2)], [SEND_AGAIN, GAP]);
});
