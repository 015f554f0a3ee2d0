import type { Leaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { NO_MATCH, type UnitScores, unitScores } from '../score/unit-scores.ts';
import { areFew, NO_ROWS, type Rows } from '../table/rows.ts';
import { GapError, type Table } from '../table/table.ts';
import type { LeafTest } from '../table/vector.ts';
import { ALL, maybe, NONE, type Prefilter, UNKNOWN } from './prefilter.ts';

export { NO_MATCH };

/** Words to highlight. */
export interface Mark {
  readonly field: Field;
  readonly isMarked: (word: string) => boolean;
  /** Restricts highlighting to runs of `length` consecutive words that each fit their position. */
  readonly phrase?: { readonly length: number; readonly fits: (word: string, at: number) => boolean };
  /** Whole values to highlight. */
  readonly isWhole?: (text: string) => boolean;
}

/** Computes the scores of a table's rows without their documents. */
export interface ColumnScore {
  /** The score of each of the rows, which must all match. The caller may change the result. */
  readonly ofRows: (table: Table, rows: Rows) => Float64Array;
  /** `ofRows` also takes rows that do not match, and gives them {@link NO_MATCH}. */
  readonly findsMatches?: boolean;
  /** Exactly the matches of the whole table. Undefined unless postings give them. */
  readonly ofUnits?: (table: Table) => UnitScores | undefined;
  /** No row of the table has a higher score. {@link NO_MATCH} only if none matches. */
  readonly ceiling: (table: Table) => number;
  /** At least the ceiling, and cheaper. */
  readonly bound?: (table: Table) => number;
  /** Those of the rows whose score is above 0 and at least `least`, and perhaps others. Undefined if they are many. */
  readonly contenders?: (table: Table, rows: Rows, least: number) => Rows | undefined;
}

/** {@link NO_MATCH}, or how well the document matches. `columns` must give the same scores. */
export type Score = ((document: Document) => number) & { readonly columns?: ColumnScore | undefined };

export function withColumns(score: (document: Document) => number, columns: ColumnScore): Score {
  return Object.assign(score, { columns });
}

function constantScore(matches: (document: Document) => boolean, score: number): Score {
  return withColumns((document) => (matches(document) ? score : NO_MATCH), {
    ofRows: (_, rows) => new Float64Array(rows.length).fill(score),
    ceiling: () => score,
  });
}

/** A compiled query, or a part of one. */
export interface Clause {
  readonly score: Score;
  readonly prefilter: Prefilter;
  /** Finds the rows that `score` would accept, a column at a time. See `selectRows`. */
  readonly select?: ((table: Table, rows: Rows) => Rows) | undefined;
  /** The number of the rows that `select` finds, for a clause without `field`. See `countRows`. */
  readonly count?: ((table: Table, rows: Rows) => number) | undefined;
  /** Set if the clause tests only the values of this field. Its prefilter can then be evaluated for each text of a column. */
  readonly field?: Field | undefined;
  readonly marks: readonly Mark[];
  /** Returns this clause with a `minimum_should_match`. Only lists of clauses have it. */
  readonly withMinimum?: (minimum: string) => Clause;
}

export const NOTHING: Clause = {
  score: constantScore(() => false, NO_MATCH),
  prefilter: NONE,
  select: () => NO_ROWS,
  marks: [],
};

export function everything(score = 1): Clause {
  return { score: constantScore(() => true, score), prefilter: ALL, select: (_, rows) => rows, marks: [] };
}

/** The scores of rows that all match. */
export function scoreMatches({ score }: Clause, table: Table, rows: Rows): Float64Array {
  if (rows.length === 0) return new Float64Array(0);
  return score.columns?.ofRows(table, rows) ?? Float64Array.from(rows, (row) => score(table.document(row)));
}

/** The scores of any rows, with {@link NO_MATCH} for those that do not match. May be undefined if none does. */
export function scoreRows(clause: Clause, table: Table, rows: Rows): Float64Array | undefined {
  table.tick(rows.length >> 6);
  if (clause.score.columns?.findsMatches === true)
    return !areFew(rows, table.rowCount) && ceilingOf(clause, table) === NO_MATCH
      ? undefined
      : scoreMatches(clause, table, rows);
  const found = selectRows(clause, table, rows);
  if (found.length === 0) return undefined;
  const own = scoreMatches(clause, table, found);
  if (found.length === rows.length) return own;
  const all = new Float64Array(rows.length).fill(NO_MATCH);
  for (let at = 0, next = 0; next < found.length; at++) if (rows[at] === found[next]) all[at] = own[next++]!;
  return all;
}

export function unitsOf({ score }: Clause, table: Table): UnitScores | undefined {
  return score.columns?.ofUnits?.(table);
}

export function ceilingOf({ score }: Clause, table: Table): number {
  return score.columns?.ceiling(table) ?? Number.MAX_VALUE;
}

export function boundOf(clause: Clause, table: Table): number {
  return clause.score.columns?.bound?.(table) ?? ceilingOf(clause, table);
}

/** The rows that match. */
export function selectRows({ select, score, prefilter }: Clause, table: Table, rows: Rows): Rows {
  if (rows.length === 0) return rows;
  return (
    select?.(table, rows) ?? table.candidates(prefilter, rows).filter((row) => score(table.document(row)) !== NO_MATCH)
  );
}

/** The number of rows that match. Where terms decide, no list of these rows is made. */
export function countRows(clause: Clause, table: Table, rows: Rows): number {
  if (rows.length === 0) return 0;
  const found = clause.field && table.onlyTexts(clause.field)?.countByTerms(clause.prefilter, rows);
  if (found !== undefined) return found.sure + selectRows(clause, table, found.doubtful).length;
  return clause.count?.(table, rows) ?? selectRows(clause, table, rows).length;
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
export function leafClause(field: Field, given: LeafTest, own: Prefilter, marks: readonly Mark[] = []): Clause {
  // Columns also have the values that such a field leaves out.
  const { keeps } = field;
  const test = keeps === undefined ? given : { matches: (leaf: Leaf) => keeps(leaf) && given.matches(leaf) };
  const prefilter = keeps === undefined ? own : maybe(own);
  return {
    ...plainClause((document) => field.leaves(document).some(given.matches), prefilter, 1, marks),
    select: (table, rows) => table.select(field, test, rows, prefilter),
    field: field.isContent && prefilter !== UNKNOWN ? field : undefined,
  };
}

/** A clause whose matches all have the same score. */
export function plainClause(
  matches: (document: Document) => boolean,
  prefilter: Prefilter,
  score: number,
  marks: readonly Mark[] = [],
): Clause {
  return { score: constantScore(matches, score), prefilter, marks };
}

export function boosted(clause: Clause, boost: number): Clause {
  if (boost === 1) return clause;
  const times = (plain: number): number => (plain === NO_MATCH ? NO_MATCH : plain * boost);
  const score = withColumns((document) => times(clause.score(document)), {
    ofRows: (table, rows) => multiplied(scoreMatches(clause, table, rows), boost),
    findsMatches: clause.score.columns?.findsMatches === true,
    ofUnits(table) {
      const plain = unitsOf(clause, table);
      return plain && unitScores(plain.column, plain.units, multiplied(plain.scores.slice(), boost));
    },
    ceiling: (table) => Math.min(Number.MAX_VALUE, times(ceilingOf(clause, table))),
    bound: (table) => Math.min(Number.MAX_VALUE, times(boundOf(clause, table))),
    contenders: (table, rows, least) => clause.score.columns?.contenders?.(table, rows, least / boost),
  });
  const { prefilter, select, field, marks } = clause;
  return { score, prefilter, select, field, marks };
}

function multiplied(scores: Float64Array, boost: number): Float64Array {
  for (let at = 0; at < scores.length; at++) if (scores[at] !== NO_MATCH) scores[at]! *= boost;
  return scores;
}

export function withMinimum(clause: Clause, minimum: string | undefined): Clause {
  return minimum === undefined ? clause : (clause.withMinimum?.(minimum) ?? clause);
}
