import { hasAllOffsets, type Marks, NO_OFFSETS, offsetTest } from '../../store/index.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';

/** Returns the rows that no later record has superseded. */
export function markedRows(marks: Marks, table: Table, rows: Rows): Rows {
  const set = marks.get(table.source.partition) ?? NO_OFFSETS;
  if (rows.length === 0 || hasAllOffsets(set, table.offsetOf(rows[0]!), table.offsetOf(rows.at(-1)!) + 1)) return rows;
  const [counts, kept] = [offsetTest(set), new Int32Array(rows.length)];
  let count = 0;
  for (let at = 0; at < rows.length; at++) {
    kept[count] = rows[at]!;
    count += Number(counts(table.offsetOf(rows[at]!)));
  }
  return kept.subarray(0, count);
}
