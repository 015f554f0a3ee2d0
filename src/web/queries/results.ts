// What a saved query returns for a scope: rows, or the values of an alert.
import { crc32 } from 'node:zlib';
import { HttpError } from '../../base/index.ts';
import { isObject, parseJson, toJson } from '../../decoding/index.ts';
import { ALERTS_TOPIC, type Definition, type Labels, type Measurement } from '../../saved-queries/index.ts';
import type { WebServices } from '../api/index.ts';
import { type SavedRows, type SqlColumn, savedRows } from '../sql/index.ts';
import { find, type Hit, inOrder, type Scope, type Search, textOf, topicsOf } from './searches.ts';
import { countAlone, createSharedCounts } from './shared-counts.ts';

export const GROUPS_MAX = 1_000;
/** The limits of one run's rows, which pass through the node's memory. */
export const RUN_LIMITS = { rowsMax: 100_000, bytesMax: 16 * 1024 * 1024 };
/** The label of records that lack a field of `by`. */
export const NO_LABEL = '(none)';
const PAGE_HITS = 5_000;
const NUMBER_TYPE = /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(.*\)|BOOLEAN)$/;

export interface Run {
  readonly services: WebServices;
  readonly name: string;
  readonly definition: Definition;
  readonly scope: Scope;
  readonly signal: AbortSignal;
  readonly isScheduled?: boolean;
  /** An earlier run of this definition has succeeded. */
  readonly hasWorked?: boolean;
}

export type Result = Omit<SavedRows, 'columns'>;

/** A pattern leaves out the topic that the schedule writes. */
export function searchOf({ definition: { topics, search, every, into = ALERTS_TOPIC }, scope }: Run): Search {
  const own = every !== undefined && topics!.includes('*') ? `,-${into}` : '';
  return { topics: topics + own, search: search!, ...scope };
}

export function sqlRows(run: Run, limits: typeof RUN_LIMITS, isDescription = false): Promise<SavedRows> {
  const { services, name, definition, scope, signal, isScheduled } = run;
  const ranges = scope.records && Map.groupBy(scope.records.ranges, ({ topic }) => topic);
  const saved = { name, window: scope.window, ranges, isScheduled, isDescription };
  return savedRows(services, definition.sql!, saved, limits, signal);
}

/** The rows of a schedule. Those of a search are the values of its matches, the oldest first. */
export async function rowsOf(run: Run): Promise<Result> {
  if (run.definition.sql !== undefined) return sqlRows(run, RUN_LIMITS);
  const topics = await topicsIn(run);
  const rows: string[] = [];
  let bytes = 0;
  for (let last: Hit | undefined; ;) {
    const options = { size: PAGE_HITS, sort: inOrder('asc'), search_after: last?.sort, _source: ['value'] };
    const { hits, warnings = [] } = await find(run.services, searchOf(run), options, run.signal);
    for (const { _source: source } of hits.hits) {
      rows.push(toJson(isObject(source.value) ? source.value : { value: source.value ?? null }));
      bytes += Buffer.byteLength(rows.at(-1)!);
    }
    const isTruncated = rows.length > RUN_LIMITS.rowsMax || bytes > RUN_LIMITS.bytesMax;
    if (isTruncated || hits.hits.length < PAGE_HITS) return { rows, isTruncated, topics, warnings };
    last = hits.hits.at(-1);
  }
}

/** The value of each group. Throws unless the result is complete. */
export async function measure(run: Run): Promise<Pick<Result, 'topics' | 'warnings'> & { values: Measurement[] }> {
  const { sql, by = [] } = run.definition;
  if (sql === undefined) {
    const topics = await topicsIn(run);
    const [{ services, signal, hasWorked = false }, search, aggs] = [run, searchOf(run), groupsAggregation(by)];
    const { counts, warnings } = await (run.isScheduled
      ? services.own.get(createSharedCounts).count(search, aggs, hasWorked, signal)
      : countAlone(services, search, aggs, signal));
    return { topics, warnings, values: groupsIn(counts, by) };
  }
  const { columns, rows, isTruncated, topics, warnings } = await sqlRows(run, { ...RUN_LIMITS, rowsMax: GROUPS_MAX });
  if (isTruncated) throw tooManyGroups();
  const names = labelColumns(columns);
  const values = rows.map((text): Measurement => {
    const row = parseJson(text) as Readonly<Record<string, unknown>>;
    const value = row[columns.at(-1)!.name] ?? null;
    if (value !== null && !Number.isFinite(Number(value))) throw new HttpError(400, `the value is ${textOf(value)}`);
    const labels = Object.fromEntries(names.map((name) => [name, row[name] === null ? NO_LABEL : textOf(row[name])]));
    return { labels, value: value === null ? null : Number(value) };
  });
  if (new Set(values.map(({ labels }) => JSON.stringify(labels))).size < values.length)
    throw new HttpError(400, 'the result has several rows for one group: aggregate them with GROUP BY');
  return { topics, warnings, values: names.length + values.length === 0 ? [{ labels: {}, value: null }] : values };
}

/** The columns that name an alert's group. Throws HttpError if the last column is no value. */
export function labelColumns(columns: readonly SqlColumn[]): string[] {
  const { name, type } = columns.at(-1)!;
  if (NUMBER_TYPE.test(type)) return columns.slice(0, -1).map((each) => each.name);
  throw new HttpError(400, `an alert needs a number in its last column, such as count(*), but ${name} is ${type}`);
}

export function lacking(field: string): object {
  return { bool: { must_not: { exists: { field } } } };
}

/** Selects the records of a search's group, in the console's syntax. */
export function conditionsOf(labels: Labels): string[] {
  return Object.entries(labels).map(([field, label]) =>
    label === NO_LABEL ? `NOT _exists_:${field}` : `${field} == ${JSON.stringify(label)}`,
  );
}

/** A hash of what an alert measures. */
export function subjectOf({ sql, topics, search, by }: Definition): number {
  return crc32(JSON.stringify([sql, topics, search, by]));
}

export function groupsAggregation([field, ...others]: readonly string[]): object | undefined {
  if (field === undefined) return undefined;
  const aggs = groupsAggregation(others);
  // With the option `missing`, `terms` would read each record instead of the field's column.
  return { groups: { terms: { field, size: GROUPS_MAX }, aggs }, others: { filter: lacking(field), aggs } };
}

export interface Bucket {
  readonly key?: unknown;
  readonly key_as_string?: string;
  readonly doc_count: number;
  readonly others?: Bucket;
  readonly groups?: { readonly sum_other_doc_count: number; readonly buckets: readonly Bucket[] };
}

/** Reads the answer to `groupsAggregation`. The number 7 and the text "7" are one group. */
export function groupsIn(root: Bucket, by: readonly string[]): Measurement[] {
  const found = new Map<string, Measurement>();
  const visit = ({ doc_count: count, groups, others }: Bucket, labels: Labels, depth: number): void => {
    if (depth === by.length) {
      const key = JSON.stringify(labels);
      found.set(key, { labels, value: count + (found.get(key)?.value ?? 0) });
    } else if (groups!.sum_other_doc_count > 0) throw tooManyGroups();
    const unnamed = others?.doc_count ? [{ ...others, key: NO_LABEL }] : [];
    for (const each of [...(groups?.buckets ?? []), ...unnamed] as readonly Bucket[])
      visit(each, { ...labels, [by[depth]!]: each.key_as_string ?? textOf(each.key) }, depth + 1);
  };
  visit(root, {}, 0);
  if (found.size > GROUPS_MAX) throw tooManyGroups();
  return [...found.values()];
}

export function tooManyGroups(): HttpError {
  return new HttpError(400, `an alert can watch ${GROUPS_MAX} groups with short names: group by fewer values`);
}

/** The topics of a search. */
export async function topicsIn(run: Run): Promise<string[]> {
  return run.scope.records?.topics.map(({ topic }) => topic) ?? topicsOf(run.services, searchOf(run).topics);
}
