import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FetchRate } from '../../src/links/mirror/fetch-rate.ts';
import { ABORTED_SEQUENCE, readBatches, type SourceBatches } from '../../src/links/mirror/source-batches.ts';
import { truncationOf, withEpochs } from '../../src/links/mirror/source-epochs.ts';
import {
  batchHeader,
  buildBatch,
  buildTransactionMarker,
  Compression,
  readRecords,
  validateBatch,
} from '../../src/protocol/index.ts';

const RECORD = { key: null, value: Buffer.from('value'), timestamp: 1 };

function read(
  batches: readonly Buffer[],
  aborted: Parameters<typeof readBatches>[2] = [],
  endOffset = 0,
): SourceBatches {
  const found: SourceBatches = { batches: [], epochs: [] };
  Array.from(readBatches(found, Buffer.concat(batches), aborted, { endOffset, batchBytesMax: 1_000 }));
  return found;
}

test('batches keep their compressed records, and a partial one at the end is left out', () => {
  const batch = buildBatch([RECORD, RECORD], {
    baseOffset: 7,
    compression: Compression.Gzip,
    producerId: 3,
    producerEpoch: 0,
    baseSequence: 0,
  });
  const { batches, stop } = read([batch, buildBatch([RECORD], { baseOffset: 9 }).subarray(0, 40)]);
  assert.deepEqual([batches.length, stop, batchHeader.producerId(batches[0]!, 0)], [1, undefined, -1]);
  assert.deepEqual(batches[0]!.subarray(batchHeader.HEADER_BYTES), batch.subarray(batchHeader.HEADER_BYTES));
});

test('the retention of mirrored tombstones begins again', () => {
  const tombstone = { key: Buffer.from('key'), value: null, timestamp: 5 };
  const [batch] = read([buildBatch([tombstone], { deleteHorizonMs: 9 })]).batches as [Buffer];
  validateBatch(batch, 0, batch.length);
  assert.equal(batchHeader.hasDeleteHorizon(batch, 0), false);
  assert.equal(readRecords(batch, 0, { uncompressedBytesMax: 100 })[0]!.timestamp, 5);
});

test('only the batches of aborted transactions are marked', () => {
  const producer = { producerId: 3, producerEpoch: 0 };
  const data = (baseOffset: number) =>
    buildBatch([RECORD], { ...producer, baseOffset, baseSequence: baseOffset, transactional: true });
  const marker = buildTransactionMarker({ ...producer, coordinatorEpoch: 0, committed: false, timestampMs: 1 });
  batchHeader.setBaseOffset(marker, 0, 6);
  const { batches } = read([data(5), marker, data(7)], [{ producerId: 3, firstOffset: 2 }]);
  assert.deepEqual(
    [batches[0]!, batches[2]!].map((each) => batchHeader.baseSequence(each, 0)),
    [ABORTED_SEQUENCE, 7],
  );
});

test('copying stops at an old message, a damaged or too large batch, and one that overlaps the copy', () => {
  const first = buildBatch([RECORD]);
  // Shorter than the header of a batch: offset, size, checksum, magic, attributes, time, no key and no value.
  const old = Buffer.from(
    `0000000000000001 00000016 00000000 01 00 0000000000000001 ffffffff ffffffff`.replaceAll(' ', ''),
    'hex',
  );
  const damaged = buildBatch([RECORD], { baseOffset: 1 });
  damaged[damaged.length - 2]! ^= 1;
  const large = buildBatch([{ ...RECORD, value: Buffer.alloc(1_000) }], { baseOffset: 1 });
  for (const [batch, reason] of [
    [old, 'format'],
    [damaged, 'invalid'],
    [large, 'invalid'],
  ] as const) {
    const { batches, stop } = read([first, batch]);
    assert.deepEqual([batches.length, stop?.reason, stop?.offset], [1, reason, 1]);
  }
  assert.equal(read([buildBatch([RECORD, RECORD])], [], 1).stop?.reason, 'truncated');
});

test('a note is needed for a new epoch, and after batches of a noted epoch were lost', () => {
  const epochs = [
    [1, 0, false],
    [2, 10, false],
  ] as const;
  assert.equal(withEpochs(epochs, 15, [[2, 15, false]]), epochs);
  assert.deepEqual(withEpochs(epochs, 15, [[3, 15, false]]), [
    [2, 10, false],
    [3, 15, false],
  ]);
  assert.deepEqual(withEpochs(epochs, 8, [[1, 8, false]]), [[1, 0, false]]);
});

test('a source has lost records if their epoch ends earlier there, or is missing', () => {
  assert.equal(truncationOf([2, 10, false], 15, { leaderEpoch: 2, endOffset: 15 }), undefined);
  assert.equal(truncationOf([2, 10, false], 15, { leaderEpoch: 2, endOffset: 12 }), 12);
  assert.equal(truncationOf([2, 10, false], 15, { leaderEpoch: 1, endOffset: 20 }), 10);
  assert.equal(truncationOf([2, 14, true], 15, { leaderEpoch: 1, endOffset: 15 }), undefined);
});

test('fetches keep to the rate, and make up for only a short pause', () => {
  let nowMs = 0;
  const rate = new FetchRate({ monotonicMs: () => nowMs, wallMs: () => nowMs, setTimer: () => assert.fail() });
  rate.bytesPerSecond = 1_000;
  nowMs = 60_000;
  for (let fetches = 0; fetches < 10; fetches++) {
    rate.count(500);
    nowMs += rate.delayMs;
  }
  assert.equal(nowMs, 60_000 + 5_000 - 250);
});
