import type { Decoder } from '../../../decoding/index.ts';
import { ColumnFile, shapeAt, type Undecoded, whyUndecoded } from '../../store/index.ts';
import type { LogPiece } from './log-records.ts';

export interface Survivors {
  /** By row: 1 if the log still has the record. */
  readonly isKept: Uint8Array;
  readonly undecoded: Partial<Record<'key' | 'value', Undecoded>>;
}

/**
 * Compares a part with the records that the log has from `from` on, after a compaction. That is much cheaper than to index them again.
 * 'unread': the log did not answer for all offsets. 'lacking': it has a record that the part lacks, because the part
 * was read from a former leader that had compacted more.
 */
export async function survivingRows(
  path: string,
  from: number,
  pieces: AsyncIterable<LogPiece>,
  decoder: Decoder,
): Promise<Survivors | 'unread' | 'lacking'> {
  using file = new ColumnFile(path);
  const { description } = file;
  const chunk = shapeAt(description.shape, ['_offset'])?.columns.integer;
  const offsets = chunk === undefined ? [] : (file.column([], chunk).all() as number[]);
  const survivors: Survivors = { isKept: new Uint8Array(offsets.length), undecoded: {} };
  const sides = Object.keys(description.undecoded) as ('key' | 'value')[];
  let [row, done] = [0, from];
  for await (const { records, next } of pieces) {
    for (const record of records) {
      while (offsets[row]! < record.offset) row++;
      if (offsets[row] !== record.offset) return 'lacking';
      survivors.isKept[row] = 1;
      for (const side of sides) {
        const reason = side in survivors.undecoded ? undefined : whyUndecoded(await decoder[side](record));
        if (reason !== undefined) survivors.undecoded[side] = { offset: record.offset, reason };
      }
    }
    done = next;
  }
  return done < description.next ? 'unread' : survivors;
}
