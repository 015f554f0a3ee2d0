// Finds the few rows of a table that can reach a score, without the postings of frequent words (MaxScore).
import { orZero } from '../score/unit-scores.ts';
import { areFew, NO_ROWS, type Rows, union } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import { boundOf, type Clause, selectRows } from './clause.ts';

/** With more clauses, the sum of their bounds rules out nothing. */
export const CLAUSES_MAX = 16;
/** Covers the rounding errors of sums. */
const SLACK = 1e-12;

/** See `ColumnScore.contenders`. */
export function contendersOf(clause: Clause, table: Table, rows: Rows, least: number): Rows | undefined {
  const bound = boundOf(clause, table);
  if (bound <= 0 || bound < least) return NO_ROWS;
  const own = clause.score.columns?.contenders;
  const found = own === undefined ? selectRows(clause, table, rows) : own(table, rows, least);
  return found !== undefined && areFew(found, table.rowCount) ? found : undefined;
}

export function boundOfSum(clauses: readonly Clause[], table: Table): number {
  const sum = clauses.reduce((all, clause) => all + orZero(boundOf(clause, table)), 0);
  return Math.min(Number.MAX_VALUE, sum);
}

/** The clauses with the lowest bounds cannot reach the score together, so a contender matches one of the others. */
export function contendersOfSum(clauses: readonly Clause[], table: Table, rows: Rows, least: number): Rows | undefined {
  if (clauses.length > CLAUSES_MAX) return undefined;
  const bounded = clauses.map((clause) => ({ clause, bound: orZero(boundOf(clause, table)) }));
  const total = bounded.reduce((sum, { bound }) => sum + bound, 0);
  const needed = least - SLACK * total;
  let [found, sum] = [NO_ROWS, 0];
  for (const { clause, bound } of bounded.sort((a, b) => a.bound - b.bound)) {
    sum += bound;
    if (sum < needed) continue;
    const own = contendersOf(clause, table, rows, needed - (total - bound));
    if (own === undefined) return undefined;
    found = union(found, own);
  }
  return found;
}
