import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deadLetterBatch } from '../../src/broker/share/dead-letters/dead-letter-batch.ts';
import type { DeadLetters } from '../../src/broker/share/state/deliveries.ts';
import { buildBatch, Compression, readRecords } from '../../src/protocol/index.ts';
import type { Partition } from '../../src/replication/index.ts';

for (const codec of ['None', 'Zstd'] as const) {
  test(`a dead letter copies a record of a large batch with compression ${codec}`, async () => {
    const value = Buffer.alloc(10_000, 'v');
    const records = Array.from({ length: 1_000 }, (_, at) => ({ key: Buffer.from(`${at}`), value }));
    const batch = buildBatch(records, { compression: Compression[codec] });
    const read = () => ({ buffers: [batch], sizeBytes: batch.length, nextOffset: records.length, release() {} });
    const built = await deadLetterBatch({
      mayWait: false,
      groupId: 'workers',
      source: { topic: 'jobs', topicId: 'id', partition: 0, read } as unknown as Partition,
      letters: { first: 5, last: 5, deliveryCount: 1 } as DeadLetters,
      copies: true,
      bytesMax: 1 << 20,
      timestampMs: 1,
    });
    const [letter] = readRecords(built!.records, 0, { uncompressedBytesMax: 1 << 20 });
    assert.deepEqual([String(letter!.key), letter!.value?.length], ['5', value.length]);
  });
}
