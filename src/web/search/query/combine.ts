import type { Document } from '../document/document.ts';
import { SearchError } from '../request/search-error.ts';
import { NO_ROWS, type Rows, union, without } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import { type Clause, everything, NO_MATCH, NOTHING, selectRows, withLimits } from './clause.ts';
import { ALL, and, maybe, not, or } from './prefilter.ts';

/** All of the clauses must match, or one of them; scores add up. */
export function listClause(clauses: readonly Clause[], isAnd: boolean): Clause {
  return clauses.length === 1 ? clauses[0]! : boolClause(isAnd ? { must: clauses } : { should: clauses });
}

/** At least `min` of the clauses must match; scores of all that do add up. */
function atLeast(clauses: readonly Clause[], min: number): Clause {
  if (min > clauses.length) return NOTHING;
  if (clauses.length === 1 && min === 1) return clauses[0]!;
  const score = (document: Document): number => {
    let sum = 0;
    let count = 0;
    for (let at = 0; at < clauses.length; at++) {
      const each = clauses[at]!.score(document);
      if (each !== NO_MATCH) {
        sum += each;
        count++;
      } else if (count + clauses.length - at - 1 < min) return NO_MATCH;
    }
    return count >= min ? sum : NO_MATCH;
  };
  const prefilters = clauses.map(({ prefilter }) => prefilter);
  const prefilter =
    min === 0 ? ALL : min === clauses.length ? and(prefilters) : min === 1 ? or(prefilters) : maybe(or(prefilters));
  const select: Clause['select'] = (table, rows) => {
    if (min === clauses.length) return allOf(clauses, table, rows);
    return min === 0 ? rows : anyOf(clauses, table, rows);
  };
  const marks = clauses.flatMap((clause) => clause.marks);
  return {
    score: withLimits(score, scoresOf(clauses), sumOf),
    prefilter,
    select: min <= 1 || min === clauses.length ? select : undefined,
    marks,
  };
}

const scoresOf = (clauses: readonly Clause[]): Clause['score'][] => clauses.map(({ score }) => score);
const sumOf = (sum: number, part: number): number => sum + part;

function allOf(clauses: readonly Clause[], table: Table, rows: Rows): Rows {
  return clauses.reduce((left, clause) => selectRows(clause, table, left), rows);
}

function anyOf(clauses: readonly Clause[], table: Table, rows: Rows): Rows {
  return clauses.reduce((found, clause) => union(found, selectRows(clause, table, rows)), NO_ROWS);
}

/** The best score of the matching clauses, plus `tieBreaker` times each other score. */
export function bestOf(clauses: readonly Clause[], tieBreaker = 0): Clause {
  if (clauses.length === 0) return NOTHING;
  if (clauses.length === 1) return clauses[0]!;
  const score = (document: Document): number => {
    let best = NO_MATCH;
    let sum = 0;
    for (const clause of clauses) {
      const each = clause.score(document);
      if (each === NO_MATCH) continue;
      sum += each;
      best = Math.max(best, each);
    }
    return best === NO_MATCH ? NO_MATCH : best + tieBreaker * (sum - best);
  };
  return {
    score: tieBreaker === 0 ? withLimits(score, scoresOf(clauses), Math.max) : score,
    prefilter: or(clauses.map(({ prefilter }) => prefilter)),
    select: (table, rows) => anyOf(clauses, table, rows),
    marks: clauses.flatMap(({ marks }) => marks),
  };
}

export interface BoolParts {
  readonly must?: readonly Clause[];
  /** As `must`, without a score. */
  readonly filter?: readonly Clause[];
  readonly should?: readonly Clause[];
  readonly mustNot?: readonly Clause[];
  /** How many of `should` must match. */
  readonly minimum?: string | undefined;
}

export function boolClause(parts: BoolParts): Clause {
  const { must = [], filter = [], should = [], mustNot = [], minimum } = parts;
  if (must.length + filter.length + should.length + mustNot.length === 0) return everything();
  // Without `must` or `filter`, at least one `should` clause must match, whatever the minimum is.
  const least = must.length + filter.length === 0 && should.length > 0 ? 1 : 0;
  const shouldMin = Math.max(least, minimum === undefined ? 0 : minimumOf(minimum, should.length));
  if (shouldMin > should.length) return NOTHING;
  const wanted = atLeast(should, shouldMin);
  const score = (document: Document): number => {
    for (const clause of filter) if (clause.score(document) === NO_MATCH) return NO_MATCH;
    let sum = 0;
    for (const clause of must) {
      const each = clause.score(document);
      if (each === NO_MATCH) return NO_MATCH;
      sum += each;
    }
    for (const clause of mustNot) if (clause.score(document) !== NO_MATCH) return NO_MATCH;
    if (should.length === 0) return sum;
    const more = wanted.score(document);
    return more === NO_MATCH ? NO_MATCH : sum + more;
  };
  const prefilters = [
    ...must.map(({ prefilter }) => prefilter),
    ...filter.map(({ prefilter }) => prefilter),
    ...mustNot.map(({ prefilter }) => not(prefilter)),
    ...(should.length === 0 ? [] : [wanted.prefilter]),
  ];
  return {
    score: withLimits(score, scoresOf(should.length === 0 ? must : [...must, wanted]), sumOf),
    prefilter: and(prefilters),
    select(table, rows) {
      const found = allOf([...filter, ...must, wanted], table, rows);
      return without(found, anyOf(mustNot, table, found));
    },
    marks: [...must, ...filter, ...should].flatMap(({ marks }) => marks),
    withMinimum: (other) => boolClause({ ...parts, minimum: other }),
  };
}

/** Elasticsearch's `minimum_should_match` for this many clauses: 2, -1, 75%, -25%, or conditions such as 2<75%. */
function minimumOf(setting: string, count: number): number {
  const parts = setting.trim().split(/\s+/).join(' ').replace(/ ?< ?/g, '<').split(' ');
  let result = count;
  for (const part of parts) {
    const conditional = /^(\d+)<(.+)$/.exec(part);
    if (conditional !== null) {
      if (count > Number(conditional[1])) result = amountOf(conditional[2]!, count);
    } else result = amountOf(part, count);
  }
  return Math.max(0, result);
}

function amountOf(text: string, count: number): number {
  const found = /^(-?\d+)(%?)$/.exec(text);
  if (found === null)
    throw new SearchError(`[minimum_should_match] cannot be [${text}]: use a form such as 2, -1 or 75%`);
  const number = Number(found[1]);
  const amount = found[2] === '%' ? Math.trunc((count * number) / 100) : number;
  return number < 0 ? count + amount : amount;
}
