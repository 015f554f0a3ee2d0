import { firstNumbers, newTextSet, textsInSet } from '../../store/index.ts';
import type { Document } from '../document/document.ts';
import { SearchError } from '../request/search-error.ts';
import { add, bytesOfUnits, gather, NO_UNITS, orZero, sumOfUnits, type UnitScores } from '../score/unit-scores.ts';
import { areFew, NO_ROWS, type Rows, union, unionOf, without } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import {
  boundOf,
  type Clause,
  type ColumnScore,
  ceilingOf,
  countRows,
  everything,
  NO_MATCH,
  NOTHING,
  scoreMatches,
  scoreRows,
  selectRows,
  unitsOf,
  withColumns,
} from './clause.ts';
import { boundOfSum, CLAUSES_MAX, contendersOf, contendersOfSum } from './contenders.ts';
import { ALL, and, not, or, type Prefilter } from './prefilter.ts';

type Select = NonNullable<Clause['select']>;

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
  const isAll = min === clauses.length;
  const prefilter: Prefilter =
    min === 0 ? ALL : isAll ? and(prefilters) : min === 1 ? or(prefilters) : { kind: 'atLeast', min, of: prefilters };
  const select: Select = (table, rows) => {
    if (isAll) return allOf(clauses, table, rows);
    return min === 1 ? anyOf(clauses, table, rows) : someOf(clauses, min, table, rows);
  };
  // The same list can have another minimum in another clause.
  const own = [...clauses];
  const sumIn = (table: Table): UnitScores | undefined => sumOfClauses(own, Math.max(1, min), table);
  const columns: ColumnScore = {
    ofRows(table, rows) {
      const areLookedUp = clauses.length <= CLAUSES_MAX && areFew(rows, table.rowCount);
      const sum = areLookedUp ? undefined : sumIn(table);
      if (sum === undefined) return sumOf(clauses, isAll ? scoreMatches : scoreRows, table, rows, areLookedUp);
      const scores = new Float64Array(rows.length);
      gather(scores, table, rows, sum, add);
      return scores;
    },
    // Without a minimum, the other rows match too.
    ofUnits: (table) => (min === 0 ? undefined : sumIn(table)),
    ceiling(table) {
      const sum = sumIn(table);
      if (sum !== undefined) return min === 0 ? orZero(sum.max) : sum.max;
      const ceilings = clauses.map((clause) => ceilingOf(clause, table)).filter((each) => each !== NO_MATCH);
      return ceilings.length < min ? NO_MATCH : ceilings.reduce((sum, each) => sum + each, 0);
    },
    bound: (table) => boundOfSum(clauses, table),
    contenders: (table, rows, least) => contendersOfSum(clauses, table, rows, least),
  };
  return {
    score: withColumns(score, columns),
    prefilter,
    ...(min === 0 ? { select: (_, rows) => rows } : byTerms(clauses, prefilter, select)),
    marks: clauses.flatMap((clause) => clause.marks),
  };
}

/**
 * Clauses on one column are combined as sets of its texts, so that only their result is turned into rows. `select`
 * does the same for rows, and gets those that the terms leave in doubt.
 */
function byTerms(clauses: readonly Clause[], prefilter: Prefilter, select: Select): Pick<Clause, 'select' | 'field'> {
  const { field } = clauses[0]!;
  const isSame = ({ field: other }: Clause): boolean =>
    other?.name === field!.name && other.isSingle === field!.isSingle;
  if (field === undefined || !clauses.every(isSame)) return { select };
  // Then it does not matter that a row can have several texts, in a list or under several names.
  const isOfOneText =
    prefilter.kind === 'or' && prefilter.of.every(({ kind }) => kind === 'words' || kind === 'pattern');
  return {
    field,
    select(table, rows) {
      const found = table.onlyTexts(field)?.selectByTerms(prefilter, rows);
      if (found !== undefined)
        return found.doubtful.length === 0 ? found.sure : union(found.sure, select(table, found.doubtful));
      const vectors = isOfOneText && !table.lacks(field) ? table.vectorsOf(field) : undefined;
      if (vectors?.every(({ hasTerms }) => hasTerms) !== true) return select(table, rows);
      return unionOf(vectors.map((vector) => vector.selectByTerms(prefilter, rows).sure));
    },
  };
}

function allOf(clauses: readonly Clause[], table: Table, rows: Rows): Rows {
  return clauses.reduce((left, clause) => selectRows(clause, table, left), rows);
}

/** Joins halves, so that few lists of rows exist at a time, and each row is copied only a few times. */
function anyOf(clauses: readonly Clause[], table: Table, rows: Rows): Rows {
  if (clauses.length === 0 || rows.length === 0) return NO_ROWS;
  if (clauses.length === 1) return selectRows(clauses[0]!, table, rows);
  const half = clauses.length >> 1;
  return union(anyOf(clauses.slice(0, half), table, rows), anyOf(clauses.slice(half), table, rows));
}

function someOf(clauses: readonly Clause[], min: number, table: Table, rows: Rows): Rows {
  const counts = new Int32Array(table.rowCount);
  const enough = newTextSet(table.rowCount);
  for (const clause of clauses) countRowsIn(selectRows(clause, table, rows), counts, min, enough);
  return textsInSet(enough);
}

function countRowsIn(found: Rows, counts: Int32Array, min: number, enough: Int32Array): void {
  for (let at = 0; at < found.length; at++) {
    const row = found[at]!;
    enough[row >> 5]! |= Number(++counts[row]! === min) << row;
  }
}

/** Computed once for a table, also if it is read in slices. Its highest score is a far lower ceiling than the sum of theirs. */
function sumOfClauses(clauses: readonly Clause[], min: number, table: Table): UnitScores | undefined {
  const compute = () => [sumOfUnits(table, clauses, (clause) => unitsOf(clause, table), min)];
  return table.remember(clauses, table, compute, ([sum]) => (sum === undefined ? 0 : bytesOfUnits(sum)))[0];
}

/** Adds in the order of the clauses, as the score of a document does. */
function sumOf(
  clauses: readonly Clause[],
  scoresOf: typeof scoreRows,
  table: Table,
  rows: Rows,
  areLookedUp: boolean,
): Float64Array {
  const sums = new Float64Array(rows.length);
  for (const clause of clauses) {
    table.tick(rows.length >> 6);
    const found = areLookedUp ? undefined : unitsOf(clause, table);
    const scores = found === undefined ? scoresOf(clause, table, rows) : undefined;
    if (scores !== undefined) addScores(sums, scores);
    else if (found !== undefined && found.units.length > 0) gather(sums, table, rows, found, add);
  }
  return sums;
}

function addScores(sums: Float64Array, scores: Float64Array): void {
  for (let at = 0; at < sums.length; at++) sums[at]! += orZero(scores[at]!);
}

/** The best score of the matching clauses, plus `tieBreaker` times each other score. */
export function bestOf(clauses: readonly Clause[], tieBreaker = 0): Clause {
  if (clauses.length === 0) return NOTHING;
  if (clauses.length === 1) return clauses[0]!;
  const prefilter = or(clauses.map((clause) => clause.prefilter));
  return {
    score: bestScore(
      () => clauses,
      () => clauses,
      tieBreaker,
    ),
    prefilter,
    ...byTerms(clauses, prefilter, (table, rows) => anyOf(clauses, table, rows)),
    marks: clauses.flatMap(({ marks }) => marks),
  };
}

/** As `bestOf`, for clauses that depend on the fields which a document or a table has. */
export function bestOfFields(
  inDocument: (document: Document) => readonly Clause[],
  inTable: (table: Table) => readonly Clause[],
  tieBreaker: number,
): Pick<Clause, 'score' | 'select'> {
  return {
    score: bestScore(inDocument, inTable, tieBreaker),
    select: (table, rows) => anyOf(inTable(table), table, rows),
  };
}

function bestScore(
  inDocument: (document: Document) => readonly Clause[],
  inTable: (table: Table) => readonly Clause[],
  tieBreaker: number,
): Clause['score'] {
  const total = (best: number, sum: number): number =>
    best === NO_MATCH ? NO_MATCH : best + tieBreaker * (sum - best);
  const score = (document: Document): number => {
    let best = NO_MATCH;
    let sum = 0;
    for (const clause of inDocument(document)) {
      const each = clause.score(document);
      sum += Math.max(0, each);
      best = Math.max(best, each);
    }
    return total(best, sum);
  };
  // Of the many fields of a record, mostly one has the word. Its scores are then those of all.
  const matchingIn = (table: Table): readonly Clause[] =>
    table.remember(
      score,
      table,
      () => inTable(table).filter((clause) => mayMatch(clause, table)),
      () => 0,
    );
  return withColumns(score, {
    ofRows(table, rows) {
      const clauses = matchingIn(table);
      if (clauses.length === 1) return scoreMatches(clauses[0]!, table, rows);
      const [bests, sums] = [new Float64Array(rows.length), new Float64Array(tieBreaker === 0 ? 0 : rows.length)];
      for (const clause of clauses) {
        const scores = scoreRows(clause, table, rows);
        if (scores === undefined) continue;
        addScores(sums, scores);
        raiseScores(bests, scores);
      }
      addOthers(bests, sums, tieBreaker);
      return bests;
    },
    ofUnits(table) {
      const clauses = matchingIn(table);
      return clauses.length === 0 ? NO_UNITS : clauses.length === 1 ? unitsOf(clauses[0]!, table) : undefined;
    },
    ceiling(table) {
      const ceilings = matchingIn(table).map((clause) => ceilingOf(clause, table));
      const best = ceilings.reduce((most, each) => Math.max(most, each), NO_MATCH);
      if (ceilings.length <= 1 || best === NO_MATCH || tieBreaker <= 0) return best;
      const sum = ceilings.reduce((all, each) => all + Math.max(0, each), 0);
      return tieBreaker <= 1 ? total(best, sum) : tieBreaker * sum;
    },
  });
}

/** False only if no row of the table matches. */
function mayMatch(clause: Clause, table: Table): boolean {
  if (ceilingOf(clause, table) === NO_MATCH) return false;
  if (clause.field === undefined || clause.score.columns?.findsMatches === true) return true;
  return table.candidates(clause.prefilter, firstNumbers(table.rowCount)).length > 0;
}

function raiseScores(bests: Float64Array, scores: Float64Array): void {
  for (let at = 0; at < bests.length; at++) bests[at] = Math.max(bests[at]!, scores[at]!);
}

function addOthers(bests: Float64Array, sums: Float64Array, share: number): void {
  for (let at = 0; at < sums.length; at++) bests[at]! += share * (sums[at]! - bests[at]!);
}

/** The matches of a clause with their scores, and those of another reading of the same text. */
export function orElse(clause: Clause, other: Clause): Clause {
  const either = bestOf([clause, other]);
  const score = (document: Document): number => {
    const own = clause.score(document);
    return own === NO_MATCH ? other.score(document) : own;
  };
  const ofRows: ColumnScore['ofRows'] = (table, rows) => {
    const scores = scoreRows(clause, table, rows);
    if (scores === undefined) return scoreMatches(other, table, rows);
    const others = scoreMatches(
      other,
      table,
      rows.filter((_, at) => scores[at] === NO_MATCH),
    );
    for (let at = 0, next = 0; next < others.length; at++) if (scores[at] === NO_MATCH) scores[at] = others[next++]!;
    return scores;
  };
  return { ...either, score: withColumns(score, { ofRows, ceiling: (table) => ceilingOf(either, table) }) };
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
  const wanted = should.length === 0 ? everything(0) : atLeast(should, shouldMin);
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
  const required = must.length === 0 ? everything(0) : atLeast(must, must.length);
  const scored = should.length === 0 ? required : must.length === 0 ? wanted : atLeast([required, wanted], 2);
  const columns: ColumnScore = {
    ofRows: (table, rows) => scoreMatches(scored, table, rows),
    ofUnits: (table) => (filter.length + mustNot.length === 0 ? unitsOf(scored, table) : undefined),
    ceiling: (table) => ceilingOf(scored, table),
    bound: (table) => boundOf(scored, table),
    contenders: (table, rows, least) => contendersOf(scored, table, rows, least),
  };
  const positive = must.length === 0 && should.length > 0 ? wanted : shouldMin === 0 ? required : scored;
  const needed = must.length + shouldMin === 0 && filter.length > 0 ? filter : [...filter, positive];
  const select: Select = (table, rows) => {
    const found = allOf(needed, table, rows);
    return without(found, anyOf(mustNot, table, found));
  };
  const last = needed.at(-1)!;
  let unwanted: Clause | undefined;
  let excluded: Clause | undefined;
  return {
    score: withColumns(score, columns),
    prefilter: and(prefilters),
    select,
    count(table, rows) {
      const left = allOf(needed.slice(0, -1), table, rows);
      if (mustNot.length === 0) return countRows(last, table, left);
      unwanted ??= atLeast(mustNot, 1);
      excluded ??= atLeast([last, unwanted], 2);
      if (excluded.field !== undefined) return countRows(last, table, left) - countRows(excluded, table, left);
      const found = selectRows(last, table, left);
      return found.length - countRows(unwanted, table, found);
    },
    field: filter.length + mustNot.length === 0 ? positive.field : undefined,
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
