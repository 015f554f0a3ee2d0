import { hasAllOffsets, type Marks, NO_OFFSETS, offsetBits, offsetTest } from '../../store/index.ts';
import { type Rows, scratch } from '../table/rows.ts';
import type { Table } from '../table/table.ts';

/** Returns the rows that no later record has superseded. */
export function markedRows(marks: Marks, table: Table, rows: Rows): Rows {
  if (rows.length === 0) return rows;
  const set = marks.get(table.source.partition) ?? NO_OFFSETS;
  const [from, to] = [table.offsetOf(rows[0]!), table.offsetOf(rows.at(-1)!) + 1];
  if (hasAllOffsets(set, from, to)) return rows;
  const hasEachOffset = to - from === rows.at(-1)! + 1 - rows[0]!;
  if (hasEachOffset) return rowsWithBits(rows, offsetBits(set, from, to - from));
  const [counts, kept] = [offsetTest(set), new Int32Array(rows.length)];
  let count = 0;
  for (let at = 0; at < rows.length; at++) {
    kept[count] = rows[at]!;
    count += Number(counts(table.offsetOf(rows[at]!)));
  }
  return kept.subarray(0, count);
}

/** `bits` begin with that of the first row. */
function rowsWithBits(rows: Rows, bits: Int32Array): Rows {
  const [first, kept] = [rows[0]!, scratch(rows.length)];
  let count = 0;
  for (let at = 0; at < rows.length; at++) {
    const bit = rows[at]! - first;
    kept[count] = rows[at]!;
    count += (bits[bit >> 5]! >>> bit) & 1;
  }
  return kept.slice(0, count);
}
