import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { RecordSender, type SendBatch } from '../../../src/cli/records/record-sender.ts';
import { Compression, readRecords } from '../../../src/protocol/index.ts';

interface Sent {
  readonly partitions: readonly (number | undefined)[];
  readonly values: readonly string[];
  readonly acknowledge: () => void;
  readonly fail: (error: Error) => void;
}

function fakeProducer(): { readonly producer: SendBatch; readonly sent: Sent[] } {
  const sent: Sent[] = [];
  const producer: SendBatch = (partition, batch) =>
    new Promise((resolve, reject) => {
      sent.push({
        partitions: [partition],
        values: [...readRecords(batch, 0, { uncompressedBytesMax: 1024 })].map(({ value }) => String(value)),
        acknowledge: () => resolve({}),
        fail: reject,
      });
    });
  return { producer, sent };
}

const record = (value: string, partition: number) => ({ key: null, value: Buffer.from(value), headers: [], partition });
const destination = { topic: 't', partitions: 2, batchBytesMax: undefined };

test('each partition has one batch in flight, independent of other partitions', async () => {
  const { producer, sent } = fakeProducer();
  let acknowledged = 0;
  const sender = new RecordSender(producer, destination, Compression.None, (records) => {
    acknowledged += records;
  });
  await sender.add(record('a', 0));
  const first = sender.flush();
  await setImmediate();
  await sender.add(record('b', 0));
  await sender.add(record('c', 1));
  const second = sender.flush();
  await setImmediate();
  // The leader of partition 0 has not answered yet.
  assert.deepEqual(
    sent.map(({ partitions, values }) => [partitions, values]),
    [
      [[0], ['a']],
      [[1], ['c']],
    ],
  );
  sent[0]!.acknowledge();
  sent[1]!.acknowledge();
  await first;
  await setImmediate();
  assert.deepEqual(sent[2]!.values, ['b']);
  sent[2]!.acknowledge();
  await second;
  assert.equal(acknowledged, 3);
});

test('after a failure nothing more is sent, and each call rejects with its reason', async () => {
  const { producer, sent } = fakeProducer();
  const sender = new RecordSender(producer, destination, Compression.None, () => undefined);
  await sender.add(record('a', 0));
  const flushed = assert.rejects(sender.flush(), /refused/);
  await setImmediate();
  sent[0]!.fail(new Error('refused'));
  await flushed;
  await assert.rejects(sender.add(record('b', 0)), /refused/);
  await assert.rejects(sender.flush(), /refused/);
  assert.equal(sent.length, 1);
});
