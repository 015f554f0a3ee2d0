import { isDeepStrictEqual } from 'node:util';
import { LRUCache } from 'lru-cache';
import { batchRecords, eachRecord, type KafkaClient, mayRead } from '../../../client/index.ts';
import type { TimeFields } from '../../../config/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import { iterateBatches } from '../../../protocol/index.ts';
import type { SchemaSource } from '../../../schemas/index.ts';
import {
  type Gap,
  heldIn,
  READABLE_ONLY,
  readBatches,
  resolveRange,
  type ScanRange,
  type ScanSource,
} from '../../scan/index.ts';
import { queryError } from '../sql-error.ts';
import type { Bounds } from './bounds.ts';
import { NO_SCHEMAS, type TopicSchemas, topicSchemas } from './topic-schemas.ts';
import { TopicTable } from './topic-table.ts';

/** Lifetime of the cached topic names. */
const NAMES_MS = 2_000;
/** Interval after which the newest records are sampled again for new fields. */
const SAMPLE_MS = 5_000;
/** Sample sizes for each partition. */
const NEWEST_RECORDS = 200;
const OLDEST_RECORDS = 50;
/** A topic with at most this many records is sampled completely. */
const SMALL_RECORDS = 2_000;
const SAMPLE_BYTES = 4 * 1024 * 1024;
const SAMPLED_PARTITIONS_MAX = 8;
/** Maximum number of cached tables. */
const TABLES_MAX = 1_000;
const SAMPLED = { ...READABLE_ONLY, passesOpen: true };

interface Topic {
  readonly name: string;
  readonly id: string;
  readonly format?: 'connect';
  /** The table has only the current record of each key. */
  readonly isCurrent?: true;
}

/** Finds topics by the names of their tables, and knows the columns of those that were used. */
export class Catalog {
  readonly #kafka: KafkaClient;
  readonly #findSource: (topic: string) => Promise<ScanSource>;
  readonly #decoder: Decoder;
  readonly #schemas: SchemaSource;
  readonly #timeFieldsOf: (topic: string) => Promise<TimeFields>;
  readonly #tables = new LRUCache<string, TopicTable>({ max: TABLES_MAX });
  #topics: readonly Topic[] = [];
  #askedMs = Number.NEGATIVE_INFINITY;

  constructor(
    kafka: KafkaClient,
    findSource: (topic: string) => Promise<ScanSource>,
    decoder: Decoder,
    schemas: SchemaSource,
    timeFieldsOf: (topic: string) => Promise<TimeFields>,
  ) {
    this.#timeFieldsOf = timeFieldsOf;
    this.#schemas = schemas;
    this.#kafka = kafka;
    this.#findSource = findSource;
    this.#decoder = decoder;
  }

  async topicNames(): Promise<string[]> {
    if (performance.now() - this.#askedMs > NAMES_MS) {
      const { topics } = await this.#kafka.metadata(null);
      this.#topics = topics.map(({ name, topicId }) => ({ name: name ?? '', id: topicId }));
      this.#askedMs = performance.now();
    }
    return this.#topics.map(({ name }) => name);
  }

  /**
   * Refreshes the topic names unless all of these are cached with their current ids; a topic may be new or recreated.
   */
  async expect(names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    const ids = new Map(this.#topics.map(({ name, id }) => [name, id]));
    const isKnown =
      names.every((name) => ids.has(name)) &&
      (await this.#kafka.metadata(names)).topics.every(({ name, topicId }) => ids.get(name ?? '') === topicId);
    if (!isKnown) this.#askedMs = Number.NEGATIVE_INFINITY;
    await this.topicNames();
  }

  /**
   * Resolves a table name to a topic: the exact match, otherwise the only topic that differs just in case, or in
   * non-alphanumeric characters written as `_`. `orders_hot` and `orders_cold` are aliases of `orders`,
   * `orders_connect` has it with the types of Kafka Connect, and `orders__current` has the current record of each key.
   */
  async find(name: string): Promise<Topic | undefined> {
    await this.topicNames();
    const exact = this.#topics.find((topic) => topic.name === name);
    if (exact !== undefined) return exact;
    const similar = this.#topics.filter((topic) => tableName(topic.name) === name.toLowerCase());
    const capitals = similar.length > 0 ? similar : this.#topics.filter((topic) => sameLetters(topic.name, name));
    if (capitals.length > 1) {
      const names = capitals.map((topic) => `"${topic.name}"`).join(', ');
      throw queryError(`${name} can mean several topics: ${names}`, {
        hint: 'write the name as it is, in double quotes',
      });
    }
    const [, base, suffix] = /^(.+)_(hot|cold|connect|_current)$/.exec(name) ?? [];
    if (capitals.length > 0 || base === undefined) return capitals[0];
    const topic = await this.find(base);
    if (topic === undefined) return undefined;
    if (suffix === '_current') return { ...topic, isCurrent: true };
    return suffix === 'connect' ? { ...topic, format: suffix } : topic;
  }

  /** Returns a topic's table after sampling its records. `isFresh`: samples even if the last sample is recent. */
  async table({ name, id, format }: Topic, isFresh: boolean, signal: AbortSignal): Promise<TopicTable> {
    const key = `${name} ${format}`;
    let table = this.#tables.get(key);
    const [schemas, times] = await Promise.all([
      topicSchemas(this.#schemas, name, table?.schemas),
      this.#timeFieldsOf(name),
    ]);
    if (!isDeepStrictEqual(table?.timeFields, times)) table = undefined;
    // The types that a schema has given to an empty table must not bind its first records.
    if (table === undefined || table.topicId !== id || table.schemas !== schemas || table.isOnlyDeclared) {
      table = new TopicTable(name, id, this.#decoder, await this.#ifReadable(name, schemas), format, times);
      this.#tables.set(key, table);
    }
    if (!isFresh && performance.now() - table.sampledMs < SAMPLE_MS) return table;
    const all = (await resolveRange(this.#kafka, name, SAMPLED)).filter(({ from, to }) => from < to);
    const first = all.slice(0, SAMPLED_PARTITIONS_MAX);
    const isNew = table.sampledMs < 0;
    const oldest = first.map((range) => ({ ...range, to: Math.min(range.to, range.from + OLDEST_RECORDS) }));
    const newest = first.map((range) => ({ ...range, from: Math.max(range.from, range.to - NEWEST_RECORDS) }));
    const isSmall = (isNew || isFresh) && offsetsIn(all) <= SMALL_RECORDS;
    const ranges = isSmall ? all : [...(isNew ? oldest : []), ...newest];
    await this.learn(table, ranges, signal, { bytesMax: SAMPLE_BYTES });
    if (isNew) await table.declareRest();
    table.sampledMs = performance.now();
    return table;
  }

  /** Sampling an empty topic reads nothing, so no broker would refuse a user who may only describe it. */
  async #ifReadable(topic: string, schemas: TopicSchemas): Promise<TopicSchemas> {
    if (schemas.key === undefined && schemas.value === undefined) return schemas;
    return (await this.#kafka.metadata([topic], true)).topics.every(mayRead) ? schemas : NO_SCHEMAS;
  }

  /** Infers types from the records in the ranges. `bytesMax` applies to each range. */
  async learn(
    table: TopicTable,
    ranges: readonly ScanRange[],
    signal: AbortSignal,
    { bytesMax = Number.POSITIVE_INFINITY, wanted }: { bytesMax?: number; wanted?: ReadonlySet<string> } = {},
  ): Promise<void> {
    const { topic } = table;
    const source = { ...(await this.#findSource(topic)), held: heldIn(ranges) };
    for (const { partition, from, to } of ranges.filter((range) => range.from < range.to)) {
      let bytes = 0;
      for await (const batches of readBatches(source, { topic, partition }, from, to, signal)) {
        for (const at of iterateBatches(batches)) {
          const records = [...eachRecord(batchRecords(batches, at, from, to))].filter((record) => {
            const isWithin = bytes <= bytesMax;
            bytes += record.value?.length ?? 0;
            return isWithin;
          });
          await table.learn(records, wanted);
        }
        if (bytes > bytesMax) break;
      }
    }
  }

  /** Searches the newest `count` records for fields that the sample lacks. Returns true if that covered the topic. */
  async search(table: TopicTable, count: number, wanted: ReadonlySet<string>, signal: AbortSignal): Promise<boolean> {
    const all = await resolveRange(this.#kafka, table.topic, SAMPLED);
    const isAll = offsetsIn(all) <= count;
    const share = isAll ? count : Math.ceil(count / all.filter(({ from, to }) => from < to).length);
    const ranges = all.map((range) => ({ ...range, from: Math.max(range.from, range.to - share) }));
    await this.learn(table, ranges, signal, { wanted });
    return isAll;
  }

  /** Returns the topic's current offset ranges within the bounds. See resolveRange for `onGap`. */
  async ranges(
    topic: string,
    { partitions, fromOffset, toOffset, fromMs }: Bounds,
    onGap?: (gap: Gap) => void,
  ): Promise<ScanRange[]> {
    const from = fromMs > 0 ? { timestampMs: fromMs } : 'earliest';
    const ranges = await resolveRange(this.#kafka, topic, { from, partitions, onGap, passesOpen: true });
    return ranges
      .map((range) => ({ ...range, from: Math.max(range.from, fromOffset), to: Math.min(range.to, toOffset) }))
      .filter(({ from, to }) => from < to);
  }
}

function offsetsIn(ranges: readonly ScanRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** Converts a topic name to a table name that needs no quotes. */
function tableName(topic: string): string {
  return topic.replaceAll(/[^A-Za-z0-9_]/g, '_').toLowerCase();
}

function sameLetters(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}
