import type { Document } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { NO_ROWS, type Rows } from '../table/rows.ts';
import { GapError, type Table } from '../table/table.ts';
import type { LeafTest } from '../table/vector.ts';
import { ALL, NONE, type Prefilter } from './prefilter.ts';

/** The score of a document that does not match. Scores are 0 or more. */
export const NO_MATCH = -1;

/** Words to highlight. */
export interface Mark {
  readonly field: Field;
  readonly isMarked: (word: string) => boolean;
  /** Restricts highlighting to runs of `length` consecutive words that each fit their position. */
  readonly phrase?: { readonly length: number; readonly fits: (word: string, at: number) => boolean };
  /** Whole values to highlight. */
  readonly isWhole?: (text: string) => boolean;
}

/** For each row, a number that its score does not exceed, and at least 0. */
export type ScoreLimits = (table: Table, rows: Rows) => Float64Array;

/** {@link NO_MATCH}, or how well the document matches. `limits` saves calling it for rows that cannot be among the best. */
export type Score = ((document: Document) => number) & { readonly limits?: ScoreLimits | undefined };

/** Limits of a score that combines others. `combine` must round as the score does, and never fall when a part rises. */
export function withLimits(
  score: Score,
  parts: readonly Score[],
  combine: (sofar: number, part: number) => number,
): Score {
  if (parts.some(({ limits }) => limits === undefined)) return score;
  const limits: ScoreLimits = (table, rows) => {
    const all = new Float64Array(rows.length);
    for (const part of parts) {
      const own = part.limits!(table, rows);
      for (let at = 0; at < all.length; at++) all[at] = combine(all[at]!, own[at]!);
    }
    return all;
  };
  return Object.assign(score, { limits });
}

/** A compiled query, or a part of one. */
export interface Clause {
  readonly score: Score;
  readonly prefilter: Prefilter;
  /** Finds the rows that `score` would accept, a column at a time. See `selectRows`. */
  readonly select?: ((table: Table, rows: Rows) => Rows) | undefined;
  readonly marks: readonly Mark[];
  /** Returns this clause with a `minimum_should_match`. Only lists of clauses have it. */
  readonly withMinimum?: (minimum: string) => Clause;
}

export const NOTHING: Clause = { score: () => NO_MATCH, prefilter: NONE, select: () => NO_ROWS, marks: [] };

export function everything(score = 1): Clause {
  const limits: ScoreLimits = (_, rows) => new Float64Array(rows.length).fill(score);
  return { score: Object.assign(() => score, { limits }), prefilter: ALL, select: (_, rows) => rows, marks: [] };
}

/** The rows that match. */
export function selectRows({ select, score, prefilter }: Clause, table: Table, rows: Rows): Rows {
  if (rows.length === 0) return rows;
  return (
    select?.(table, rows) ?? table.candidates(prefilter, rows).filter((row) => score(table.document(row)) !== NO_MATCH)
  );
}

/** As `selectRows`, or the rows that can match if the table lacks values that decide. */
export function possibleRows(
  clause: Clause,
  table: Table,
  rows: Rows,
): { readonly rows: Rows; readonly isExact: boolean } {
  try {
    return { rows: selectRows(clause, table, rows), isExact: true };
  } catch (error) {
    if (!(error instanceof GapError)) throw error;
    return { rows: table.candidates(clause.prefilter, rows), isExact: false };
  }
}

/** Matches documents in which a value of the field passes the test, with the score 1. */
export function leafClause(field: Field, test: LeafTest, prefilter: Prefilter, marks: readonly Mark[] = []): Clause {
  const plain = plainClause((document) => field.leaves(document).some(test.matches), prefilter, 1, marks);
  const select = (table: Table, rows: Rows): Rows => table.select(field, test, rows, prefilter);
  const limits: ScoreLimits = (table, rows) => valueIn(rows, select(table, rows), 1);
  return { ...plain, score: Object.assign(plain.score, { limits }), select };
}

/** For each row the value if it is among `some` of them, and otherwise 0. */
function valueIn(rows: Rows, some: Rows, value: number): Float64Array {
  const all = new Float64Array(rows.length);
  for (let at = 0, next = 0; next < some.length; at++) {
    if (rows[at] !== some[next]) continue;
    all[at] = value;
    next++;
  }
  return all;
}

/** A clause whose matches all have the same score. */
export function plainClause(
  matches: (document: Document) => boolean,
  prefilter: Prefilter,
  score: number,
  marks: readonly Mark[] = [],
): Clause {
  return { score: (document) => (matches(document) ? score : NO_MATCH), prefilter, marks };
}

export function boosted(clause: Clause, boost: number): Clause {
  if (boost === 1) return clause;
  const score = (document: Document): number => {
    const plain = clause.score(document);
    return plain === NO_MATCH ? NO_MATCH : plain * boost;
  };
  const limited = withLimits(score, [clause.score], (_, part) => part * boost);
  return { score: limited, prefilter: clause.prefilter, select: clause.select, marks: clause.marks };
}

export function withMinimum(clause: Clause, minimum: string | undefined): Clause {
  return minimum === undefined ? clause : (clause.withMinimum?.(minimum) ?? clause);
}
