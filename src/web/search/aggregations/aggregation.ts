import type { Document } from '../document/document.ts';
import type { JsonObject } from '../request/json-object.ts';
import type { Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Entries } from './entries.ts';

/** Within a bucket, fewer rows are added as documents, because work on a column has a fixed cost. */
const BULK_ROWS = 12;

/**
 * Aggregates documents. Each thread of a search has its own state, which is plain data, so that the states can be sent
 * between threads and merged.
 */
export interface Aggregation {
  readonly start: () => unknown;
  readonly add: (state: unknown, document: Document) => void;
  /** Adds rows to the state from their columns. Returns false, with the state unchanged, if columns do not suffice. */
  readonly addRows?: (state: unknown, table: Table, rows: Rows) => boolean;
  readonly merge: (into: unknown, from: unknown) => void;
  /** Returns the result in Elasticsearch's format. */
  readonly finish: (state: unknown) => Readonly<Record<string, unknown>>;
}

/** Lets the implementations know the type of their state. */
export function aggregation<State>(parts: {
  readonly start: () => State;
  readonly add: (state: State, document: Document) => void;
  readonly addRows?: (state: State, table: Table, rows: Rows) => boolean;
  readonly merge: (into: State, from: State) => void;
  readonly finish: (state: State) => Readonly<Record<string, unknown>>;
}): Aggregation {
  return parts as unknown as Aggregation;
}

/** Computes with the finished buckets of the histogram around it. */
export interface Pipeline {
  readonly name: string;
  readonly meta?: unknown;
  /** What it reads of each bucket, such as `_count` or `price.max`. */
  readonly path: string;
  readonly gapPolicy: 'skip' | 'insert_zeros' | 'keep_values';
  /** The result for each bucket, if it has one. A value is NaN in a gap, and undefined if the bucket lacks it. */
  readonly run: (
    values: readonly (number | undefined)[],
    keys: readonly number[],
  ) => readonly (JsonObject | undefined)[];
}

/** With `min_doc_count` 0, the values of records that do not match have buckets too. Another search finds them. */
export interface AllValues {
  /** The options of `terms` for that search. */
  readonly terms: JsonObject;
  /** Set to the state of that aggregation. */
  found?: unknown;
}

export type NamedAggregations = readonly (readonly [
  name: string,
  aggregation: Aggregation,
  type: string,
  within: Aggregations,
])[];

/** Several aggregations as one. */
export class Aggregations {
  /** A histogram around these aggregations runs them. */
  readonly pipelines: readonly Pipeline[];
  /** What the `terms` at any depth need besides the matches; only in top-level aggregations. */
  readonly allValues: readonly AllValues[];
  readonly #all: NamedAggregations;
  readonly #entries: Entries | undefined;

  /** `entries` is the memory budget of the whole search; only top-level aggregations get it. */
  constructor(
    all: NamedAggregations,
    pipelines: readonly Pipeline[],
    entries?: Entries,
    allValues: readonly AllValues[] = [],
  ) {
    this.pipelines = pipelines;
    this.allValues = allValues;
    this.#all = all;
    this.#entries = entries;
  }

  get isEmpty(): boolean {
    return this.#all.length === 0;
  }

  /** Estimated memory of the state that was started last. */
  get bytes(): number {
    return this.#entries?.bytes ?? 0;
  }

  typeOf([name, ...rest]: readonly string[]): string | undefined {
    const [, , type, within] = this.#all.find(([own]) => own === name) ?? [];
    return rest.length === 0 ? type : within?.typeOf(rest);
  }

  start(): unknown[] {
    this.#entries?.reset();
    return this.#all.map(([, each]) => each.start());
  }

  add(states: readonly unknown[], document: Document): void {
    for (let at = 0; at < this.#all.length; at++) this.#all[at]![1].add(states[at], document);
  }

  addRows(states: readonly unknown[], table: Table, rows: Rows): void {
    for (const [at, [, { add, addRows }]] of this.#all.entries()) {
      if (rows.length >= (this.#entries === undefined ? BULK_ROWS : 1) && addRows?.(states[at], table, rows) === true)
        continue;
      for (const row of rows) add(states[at], table.document(row));
    }
  }

  merge(into: readonly unknown[], from: readonly unknown[]): void {
    for (const [at, [, each]] of this.#all.entries()) each.merge(into[at], from[at]);
  }

  finish(states: readonly unknown[]): Readonly<Record<string, unknown>> {
    return Object.fromEntries(this.#all.map(([name, each], at) => [name, each.finish(states[at])]));
  }
}

/** A group of documents, with the state of its sub-aggregations. */
export interface Bucket {
  count: number;
  readonly parts: unknown[];
}

export class Buckets {
  readonly #within: Aggregations;
  readonly #entries: Entries;

  constructor(within: Aggregations, entries: Entries) {
    this.#within = within;
    this.#entries = entries;
  }

  /** Whether buckets have nothing but their counts. */
  get areBare(): boolean {
    return this.#within.isEmpty;
  }

  get pipelines(): readonly Pipeline[] {
    return this.#within.pipelines;
  }

  /** The type of the sub-aggregation with this path of names. */
  typeOf(names: readonly string[]): string | undefined {
    return this.#within.typeOf(names);
  }

  create(key?: unknown): Bucket {
    const parts = this.#within.start();
    this.#entries.take(key, parts.length);
    return { count: 0, parts };
  }

  add(bucket: Bucket, document: Document): void {
    bucket.count++;
    this.#within.add(bucket.parts, document);
  }

  addTo<Key>(all: Map<Key, Bucket>, key: Key, document: Document): void {
    this.add(this.#bucketOf(all, key), document);
  }

  addRows(bucket: Bucket, table: Table, rows: Rows): void {
    bucket.count += rows.length;
    this.#within.addRows(bucket.parts, table, rows);
  }

  addRowsTo<Key>(all: Map<Key, Bucket>, key: Key, table: Table, rows: Rows): void {
    this.addRows(this.#bucketOf(all, key), table, rows);
  }

  merge(into: Bucket, from: Bucket): void {
    into.count += from.count;
    this.#within.merge(into.parts, from.parts);
  }

  mergeMaps<Key>(into: Map<Key, Bucket>, from: ReadonlyMap<Key, Bucket>): void {
    for (const [key, bucket] of from) this.merge(this.#bucketOf(into, key), bucket);
  }

  finish(bucket: Bucket | undefined): Readonly<Record<string, unknown>> {
    const { count, parts } = bucket ?? this.create();
    return { doc_count: count, ...this.#within.finish(parts) };
  }

  #bucketOf<Key>(all: Map<Key, Bucket>, key: Key): Bucket {
    const known = all.get(key);
    if (known !== undefined) return known;
    const bucket = this.create(key);
    all.set(key, bucket);
    return bucket;
  }
}
