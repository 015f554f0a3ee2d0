import { HttpError } from '../../base/index.ts';
import { memoryPlan } from '../../config/index.ts';
import { isObject, parseJson, toJson } from '../../decoding/index.ts';
import type { WebHost, WebServices } from '../api/index.ts';
import { sharedReadPool } from '../read/index.ts';
import {
  chosenTopics,
  dailyNames,
  idOfState,
  type Search as Prepared,
  partsOf,
  SearchEngine,
} from '../search/index.ts';
import type { NewRecords } from './new-records.ts';

/** The records that a run reads: all, those of a period, or those of some offsets. */
export interface Scope {
  readonly window?: { readonly fromMs: number; readonly toMs: number } | undefined;
  readonly records?: NewRecords | undefined;
}

export interface Search extends Scope {
  readonly topics: string;
  /** In the console's syntax. */
  readonly search: string;
  readonly timeZone?: string | undefined;
  /** Further conditions, in Elasticsearch's query language. */
  readonly filters?: readonly object[];
}

export interface Source {
  readonly timestamp: number;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly value: unknown;
}

export interface Hit {
  readonly _source: Source;
  readonly sort: readonly unknown[];
}

export interface Found {
  readonly hits: { readonly total?: { readonly value: number }; readonly hits: readonly Hit[] };
  readonly aggregations?: object;
  readonly warnings?: readonly string[];
}

/** A total order of records, which is the same backwards. */
export const inOrder = (order: 'asc' | 'desc'): object[] =>
  ['_timestamp', '_index', '_partition', '_offset'].map((field) => ({ [field]: order }));

/** Leaves out the advice that costs further searches: to an alert, a search without matches is the usual result. */
class QuietEngine extends SearchEngine {
  override run(search: Prepared, signal: AbortSignal): Promise<void> {
    const { running, startMs } = search;
    // The advice also refuses a query with a mistake.
    return super.run(running.request.typed.some(({ problem }) => problem) ? search : { running, startMs }, signal);
  }
}

const createEngine = (host: WebHost) => new QuietEngine(host.shared.get(sharedReadPool), memoryPlan(host.config).scale);

/** Returns the complete answer to a search, whose numbers keep their digits. Throws if it would be incomplete. */
export async function find(
  services: WebServices,
  search: Search,
  options: object,
  signal: AbortSignal,
): Promise<Found> {
  const { topics, search: query, window, records, filters = [] } = search;
  const filter = [
    ...(query.trim() === '' ? [] : [{ chronik_query: { query, time_zone: search.timeZone } }]),
    ...(window === undefined ? [] : [{ range: { _timestamp: { gte: window.fromMs, lt: window.toMs } } }]),
    ...filters,
  ];
  const body = {
    query: { bool: { filter } },
    source_form: 'record',
    track_total_hits: false,
    timeout: `${services.config.number('query.timeout.secs')}s`,
    ...(records !== undefined && { pit: { id: idOfState(records) } }),
    ...options,
  };
  const engine = services.host.shared.get(createEngine);
  const choice = { needsAll: true, needsTopic: true };
  const text = await engine.answer(services, records ? '' : topics, parseJson(toJson(body)), signal, choice);
  signal.throwIfAborted();
  return parseJson(text) as Found;
}

/** The topics of an expression that the user may read; at least one. */
export async function topicsOf({ kafka }: WebServices, expression: string): Promise<string[]> {
  const [daily] = await dailyNames(kafka, partsOf(expression));
  if (daily !== undefined) throw new HttpError(400, `${daily.name} stands for days: name the topic ${daily.topic}`);
  return (await chosenTopics(kafka, expression, { needsRead: true, needsTopic: true })).map(({ name }) => name!);
}

/** The value of a field, whose name may have dots. */
export function fieldOf(value: unknown, name: string): unknown {
  if (!isObject(value)) return undefined;
  if (Object.hasOwn(value, name)) return value[name];
  const dot = name.indexOf('.');
  return dot < 0 ? undefined : fieldOf(fieldOf(value, name.slice(0, dot)), name.slice(dot + 1));
}

export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : toJson(value ?? null);
}
