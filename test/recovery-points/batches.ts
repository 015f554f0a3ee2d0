import {
  batchHeader,
  buildBatch,
  buildTransactionMarker,
  ControlType,
  iterateBatches,
  readControlRecord,
} from '../../src/protocol/index.ts';

/** Batches from words such as `0:7` (a record of producer 7 at offset 0), `1:-` (no producer), `2:7 commit` and `3:7 abort`. */
export function batchesOf(...words: string[]): Buffer {
  return Buffer.concat(
    words.map((word) => {
      const [offset, producer, marker] = word.split(/[: ]/);
      const timestamp = 10_000 * Number(offset);
      const own = { producerId: Number(producer), producerEpoch: 0 };
      const batch =
        marker === undefined
          ? buildBatch([{ timestamp }], producer === '-' ? {} : { ...own, baseSequence: 0, transactional: true })
          : buildTransactionMarker({
              ...own,
              coordinatorEpoch: 0,
              committed: marker === 'commit',
              timestampMs: timestamp,
            });
      batchHeader.setBaseOffset(batch, 0, Number(offset));
      return batch;
    }),
  );
}

/** The reverse; an empty batch is `4..6`. */
export function wordsOf(bytes: Buffer): string[] {
  return [...iterateBatches(bytes)].map((at) => {
    const offset = batchHeader.baseOffset(bytes, at);
    if (batchHeader.recordsCount(bytes, at) === 0) return `${offset}..${batchHeader.lastOffset(bytes, at)}`;
    const word = `${offset}:${batchHeader.isTransactional(bytes, at) ? batchHeader.producerId(bytes, at) : '-'}`;
    if (!batchHeader.isControl(bytes, at)) return word;
    return `${word} ${readControlRecord(bytes, at).type === ControlType.Commit ? 'commit' : 'abort'}`;
  });
}
