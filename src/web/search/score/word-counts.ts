import type { AnalyzerName } from '../../../config/index.ts';
import type { Leaf } from '../../values/index.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';

/** Maximum number of rows whose counts a thread keeps. */
const KEPT_MAX = 2_000_000;

/** By file, analyzer and field, the oldest first. A part never changes. */
const kept = new Map<string, { readonly firstRow: number; readonly counts: Int32Array }>();
let keptRows = 0;

/** The number of words that a field has in each of some consecutive rows. All searches by score need the same ones. */
export function wordCounts(
  table: Table,
  name: string,
  rows: Rows,
  analyzer: AnalyzerName,
  wordsOf: (leaf: Leaf) => readonly string[],
): Int32Array {
  const key = `${table.source.path} ${analyzer} ${name}`;
  const firstRow = rows[0]!;
  const known = kept.get(key);
  if (
    known !== undefined &&
    known.firstRow <= firstRow &&
    firstRow + rows.length <= known.firstRow + known.counts.length
  )
    return known.counts.subarray(firstRow - known.firstRow, firstRow - known.firstRow + rows.length);
  const counts = rows.map((row) =>
    table.addLeaves(name, row, []).reduce<number>((sum, leaf) => sum + wordsOf(leaf).length, 0),
  );
  keptRows += weightOf(counts) - (known === undefined ? 0 : weightOf(known.counts));
  kept.set(key, { firstRow, counts });
  for (const [oldKey, old] of kept) {
    if (keptRows <= KEPT_MAX) break;
    kept.delete(oldKey);
    keptRows -= weightOf(old.counts);
  }
  return counts;
}

/** An entry without counts takes about as much memory as a hundred counts. */
function weightOf(counts: Int32Array): number {
  return counts.length + 100;
}
