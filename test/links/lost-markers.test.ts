import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withLostMarkers } from '../../src/links/mirror/lost-markers.ts';
import { ABORTED_SEQUENCE } from '../../src/links/mirror/source-batches.ts';
import { batchHeader, buildBatch, buildEmptyBatch, buildTransactionMarker } from '../../src/protocol/index.ts';

const RECORD = { key: null, value: Buffer.from('value'), timestamp: 1 };

function marker(producerId: number, isAborted: boolean, offset = 0): Buffer {
  const producer = { producerId, producerEpoch: 0, coordinatorEpoch: 0 };
  const batch = buildTransactionMarker({ ...producer, committed: !isAborted, timestampMs: 1 });
  batchHeader.setBaseOffset(batch, 0, offset);
  return batch;
}

function data(producerId: number, isAborted: boolean, baseOffset: number): Buffer {
  const baseSequence = isAborted ? ABORTED_SEQUENCE : 0;
  return buildBatch([RECORD], { producerId, producerEpoch: 0, baseOffset, baseSequence, transactional: true });
}

const plain = (baseOffset: number): Buffer => buildBatch([RECORD], { baseOffset });

/** The copy ends at offset 10, with an aborted transaction of each producer. Batches are `offset`, markers `offset:producer`. */
function after(producers: readonly number[], ...batches: Buffer[]): string | undefined {
  const open = producers.map((producerId) => ({ producerId, isAborted: true, marker: marker(producerId, true) }));
  return withLostMarkers(batches, 10, open)
    ?.map((each) => {
      const offset = batchHeader.baseOffset(each, 0);
      return batchHeader.isControl(each, 0) ? `${offset}:${batchHeader.producerId(each, 0)}` : offset;
    })
    .join(' ');
}

test('the only offset of a gap goes to the transaction that has lost its marker, not to the oldest', () => {
  assert.equal(after([1, 2], data(1, true, 11), data(2, false, 12)), '10:2 11 12');
  assert.equal(after([1, 2], marker(1, true, 11), plain(12)), '10:2 11:1 12');
  assert.equal(after([1, 2], data(2, false, 11), data(1, false, 13)), '10:2 11 12:1 13');
});

test('a marker takes the place of an empty batch, and the log ends where it would have', () => {
  assert.equal(after([1], buildEmptyBatch(10, 11), data(1, false, 11)), '10:1 11');
  assert.equal(after([1], buildEmptyBatch(10, 13)), '10:1 11');
});

test('no marker is added without a gap, or for a transaction that continues before it', () => {
  assert.equal(after([1], plain(10)), '10');
  assert.equal(after([1], data(1, true, 10), plain(12)), '10 12');
});

test('batches are refused if a transaction could stay open or change its outcome', () => {
  assert.equal(after([1, 2], plain(11)), undefined);
  assert.equal(after([1, 2], data(1, false, 11), marker(2, false, 12), plain(20)), undefined);
});
