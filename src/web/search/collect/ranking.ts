// Finds the rows of a table that can be among the best hits, without a sort value for each row.
import type { SearchRequest } from '../request/search-request.ts';
import { comparePlaces, type Ranked, type SortKey, type SortValue } from '../request/sort.ts';
import { firstFrom, intersection, NO_ROWS, type Rows, scratch, union, without } from '../table/rows.ts';
import type { Table } from '../table/table.ts';

/** The matches of a table. */
export interface Matches {
  readonly table: Table;
  readonly rows: Rows;
  /** For each of `rows`, if the request has scores. */
  readonly scores: Float32Array | undefined;
}

/** Returns the rows of `some` that rank above `hit`, and perhaps others. */
export function rowsAbove({ sort }: SearchRequest, matches: Matches, some: Rows, hit: Ranked): Rows {
  let [better, tied] = [NO_ROWS, some];
  for (const [at, key] of sort.keys.entries()) {
    const notWorse = aboveByKey(key, matches, tied, hit.sort[at]!, true);
    if (notWorse === undefined) return union(better, tied);
    const above = aboveByKey(key, matches, notWorse, hit.sort[at]!, false)!;
    [better, tied] = [union(better, above), without(notWorse, above)];
  }
  // Many lines of a log have equal scores or levels, and then their places decide.
  const { table } = matches;
  const { topic, partition } = table.source;
  if (topic !== hit.topic || partition !== hit.partition)
    return comparePlaces(sort, { topic, partition, offset: 0 }, hit) < 0 ? union(better, tied) : better;
  const earlier = sort.time === 'newest' ? table.rowsIn(hit.offset, Infinity) : table.rowsIn(0, hit.offset);
  return union(better, intersection(tied, earlier));
}

/** Leaves out the matches of earlier pages whose first sort value shows it. */
export function rowsAfter({ sort, after }: SearchRequest, matches: Matches): Rows {
  const earlier = after && aboveByKey(sort.keys[0]!, matches, matches.rows, after.sort[0]!, false);
  return without(matches.rows, earlier ?? NO_ROWS);
}

function aboveByKey(key: SortKey, matches: Matches, some: Rows, limit: SortValue, orEqual: boolean): Rows | undefined {
  if (some.length === 0) return some;
  if (key.name !== '_score') return key.rowsAbove?.(matches.table, some, limit, orEqual);
  if (typeof limit !== 'number') return undefined;
  const { rows } = matches;
  const scores = matches.scores!;
  const sign = key.isDescending ? 1 : -1;
  const found = scratch(some.length);
  let count = 0;
  for (let index = 0, at = firstFrom(rows, some[0]!); index < some.length; index++) {
    while (rows[at] !== some[index]) at++;
    const lead = sign * (scores[at]! - limit);
    found[count] = some[index]!;
    count += Number(lead > 0) | Number(orEqual && lead === 0);
  }
  return found.slice(0, count);
}
