import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batchRecords, visibleBatches } from '../../src/client/index.ts';
import { batchHeader, buildBatch, buildTransactionMarker, iterateBatches } from '../../src/protocol/index.ts';

const PRODUCER = 7;

function data(baseOffset: number, producerId = PRODUCER): Buffer {
  const records = [{ value: Buffer.from('v') }];
  return buildBatch(records, {
    baseOffset,
    producerId,
    producerEpoch: 0,
    baseSequence: 0,
    transactional: producerId >= 0,
  });
}

function marker(offset: number, committed: boolean): Buffer {
  const options = { producerId: PRODUCER, producerEpoch: 0, coordinatorEpoch: 0, committed, timestampMs: 1 };
  const batch = buildTransactionMarker(options);
  batchHeader.setBaseOffset(batch, 0, offset);
  return batch;
}

test('what is visible does not depend on where a read ends', () => {
  // Committed, aborted, committed, and a record without a transaction in between.
  const log = [data(0), marker(1, true), data(2), data(3, -1), data(4), marker(5, false), data(6), marker(7, true)];
  const aborted = [{ producerId: PRODUCER, firstOffset: 2 }];
  const visible = [0, 3, 6];
  for (let from = 0; from < log.length; from++)
    for (let to = from + 1; to <= log.length; to++)
      for (let first = 0; first <= from; first++)
        for (let end = to; end <= log.length; end++) {
          // The leader reports what overlaps the records that it sends, which may be more than what was asked for.
          const reported = aborted.filter(() => first <= 5 && end > 2);
          const views = visibleBatches(
            { bytes: Buffer.concat(log.slice(first, end)), aborted: reported, offset: from },
            to,
          );
          const offsets = views.flatMap((view) =>
            [...iterateBatches(view)].map((at) => batchHeader.baseOffset(view, at)),
          );
          const expected = visible.filter((offset) => offset >= from && offset < to);
          assert.deepEqual(offsets, expected, `[${from}, ${to}) of [${first}, ${end})`);
        }
});

test('a batch with very many records is decoded in parts', () => {
  const batch = buildBatch(Array.from({ length: 12_000 }, () => ({ value: null })));
  assert.deepEqual(
    [...batchRecords(batch, 0, 1, 11_000)].map(({ length }) => length),
    [4_999, 5_000, 1_000],
  );
});
