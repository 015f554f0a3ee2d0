import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { BrokerConnection, type KafkaConnection } from '../../src/client/connection/broker-connection.ts';
import { createTopics, deleteTopics, Fetcher, KafkaClient, sendBatch } from '../../src/client/index.ts';
import { batchHeader, buildBatch, ErrorCode, iterateBatches, readRecords } from '../../src/protocol/index.ts';
import { startTestServer } from '../../src/server/testing.ts';
import { Commands } from '../cli/support/commands.ts';

const server = await startTestServer({ topics: ['lost', 'failed', 'many', 'command', 'few-rights'] });
const address = { host: '127.0.0.1', port: server.port };
const client = new KafkaClient([address]);
after(() => {
  client.close();
  return server.stop();
});

const batchOf = (value: string): Buffer => buildBatch([{ value: Buffer.from(value), timestamp: Date.now() }]);
const send = (topic: string, value: string, options = {}, kafka = client): Promise<number> =>
  sendBatch(kafka, { topic, partition: 0 }, batchOf(value), options);
const loseResponse = (topic: string) => server.addFault({ api: 'Produce', topic, action: 'lose-response', times: 1 });

async function stored(topic: string): Promise<{ values: string[]; producers: number }> {
  const { bytes } = await new Fetcher(client).read({ topic, partition: 0, offset: 0 }, { maxBytes: 1 << 20 });
  const batches = [...iterateBatches(bytes)];
  return {
    values: batches.flatMap((at) =>
      [...readRecords(bytes, at, { uncompressedBytesMax: 1024 })].map(({ value }) => String(value)),
    ),
    producers: new Set(batches.map((at) => batchHeader.producerId(bytes, at))).size,
  };
}

test('a batch whose response is lost is stored once, and later batches use the same producer id', async () => {
  await loseResponse('lost');
  assert.deepEqual([await send('lost', 'a'), await send('lost', 'a')], [0, 1]);
  assert.deepEqual(await stored('lost'), { values: ['a', 'a'], producers: 1 });
});

test('the batch after one that was given up is not taken for its duplicate', async () => {
  await loseResponse('failed');
  await assert.rejects(send('failed', 'a', { retryMs: 0 }));
  await send('failed', 'b');
  assert.deepEqual((await stored('failed')).values, ['a', 'b']);
});

test('concurrent batches are all stored, with few producer ids', async () => {
  const values = Array.from({ length: 100 }, (_, index) => `${index}`);
  await loseResponse('many');
  await Promise.all(values.map((value) => send('many', value)));
  const found = await stored('many');
  assert.deepEqual(found.values.toSorted(), values.toSorted());
  assert.ok(found.producers <= 16);
});

test('a topic that is created again takes further batches', async () => {
  for (const value of ['a', 'b']) {
    await createTopics(client, [{ name: 'again', partitions: 1, replicationFactor: 1, settings: [] }]);
    assert.equal(await send('again', value), 0);
    await deleteTopics(client, ['again']);
  }
  await assert.rejects(send('again', 'c'), { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
});

test('a user who gets no producer id can write, but a batch whose response is lost is not sent again', async () => {
  const open: typeof BrokerConnection.open = async (...given) => {
    const connection = await BrokerConnection.open(...given);
    const ask: KafkaConnection['ask'] = connection.ask.bind(connection);
    const refusal = { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED };
    connection.ask = async (api, ...rest) => (api.name === 'InitProducerId' ? (refusal as never) : ask(api, ...rest));
    return connection;
  };
  const limited = new KafkaClient([address], 'limited', {}, { open });
  try {
    await send('few-rights', 'a', {}, limited);
    await loseResponse('few-rights');
    await assert.rejects(send('few-rights', 'b', {}, limited), /may have been stored.*IdempotentWrite/);
    assert.deepEqual((await stored('few-rights')).values, ['a', 'b']);
  } finally {
    limited.close();
  }
});

test('produce stores a record once when the response is lost', async () => {
  await loseResponse('command');
  await new Commands(server).produce(['command'], 'a\n');
  assert.deepEqual((await stored('command')).values, ['a']);
});
