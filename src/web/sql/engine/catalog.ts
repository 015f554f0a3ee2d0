import { batchRecords, eachRecord, type KafkaClient } from '../../../client/index.ts';
import { iterateBatches } from '../../../protocol/index.ts';
import type { SchemaSource } from '../../api/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import { readBatches, resolveRange, type ScanRange, type ScanSource } from '../../scan/index.ts';
import { queryError } from '../sql-error.ts';
import type { Bounds } from './bounds.ts';
import { TopicTable } from './topic-table.ts';

/** The names of topics are asked for again after this long. */
const NAMES_MS = 2_000;
/** The newest records are looked at again after this long, for fields that are new. */
const SAMPLE_MS = 5_000;
/** Of each partition. */
const NEWEST_RECORDS = 200;
const OLDEST_RECORDS = 50;
/** A topic with no more records is its own sample. */
const SMALL_RECORDS = 2_000;
const SAMPLE_BYTES = 4 * 1024 * 1024;
const SAMPLED_PARTITIONS_MAX = 8;
/** Tables that are remembered. */
const TABLES_MAX = 1_000;

interface Topic {
  readonly name: string;
  readonly id: string;
}

/** Finds topics by the names of their tables, and knows the columns of those that were used. */
export class Catalog {
  readonly #kafka: KafkaClient;
  readonly #findSource: (topic: string) => Promise<ScanSource>;
  readonly #decoder: Decoder;
  readonly #schemas: SchemaSource;
  readonly #tables = new Map<string, TopicTable>();
  #topics: readonly Topic[] = [];
  #askedMs = Number.NEGATIVE_INFINITY;

  constructor(
    kafka: KafkaClient,
    findSource: (topic: string) => Promise<ScanSource>,
    decoder: Decoder,
    schemas: SchemaSource,
  ) {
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

  /** Asks for the topics again unless it knows all of these, which may be new, or deleted and created again. */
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
   * The topic that a table name means: the one with exactly this name, else the only one that differs in capitals, or in characters that
   * are no letters and digits, for which `_` may stand. `orders_hot` and `orders_cold` are other names of `orders`.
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
    const tier = /^(.+)_(hot|cold)$/.exec(name);
    return capitals[0] ?? (tier === null ? undefined : this.find(tier[1]!));
  }

  /** The table of a topic, after a look at some of its records; `isFresh`: also if there was one a moment ago. */
  async table({ name, id }: Topic, isFresh: boolean, signal: AbortSignal): Promise<TopicTable> {
    let table = this.#tables.get(name);
    if (table === undefined || table.topicId !== id) {
      table = new TopicTable(name, id, this.#decoder, this.#schemas);
      if (this.#tables.size >= TABLES_MAX) this.#tables.delete(this.#tables.keys().next().value!);
      this.#tables.set(name, table);
    }
    if (!isFresh && performance.now() - table.sampledMs < SAMPLE_MS) return table;
    const all = (await resolveRange(this.#kafka, name, {})).filter(({ from, to }) => from < to);
    const first = all.slice(0, SAMPLED_PARTITIONS_MAX);
    const isNew = table.sampledMs < 0;
    const oldest = first.map((range) => ({ ...range, to: Math.min(range.to, range.from + OLDEST_RECORDS) }));
    const newest = first.map((range) => ({ ...range, from: Math.max(range.from, range.to - NEWEST_RECORDS) }));
    const isSmall = (isNew || isFresh) && offsetsIn(all) <= SMALL_RECORDS;
    const ranges = isSmall ? all : [...(isNew ? oldest : []), ...newest];
    await this.learn(table, ranges, signal, { bytesMax: SAMPLE_BYTES });
    table.sampledMs = performance.now();
    return table;
  }

  /** Looks at records. `bytesMax` is that of each range. */
  async learn(
    table: TopicTable,
    ranges: readonly ScanRange[],
    signal: AbortSignal,
    { bytesMax = Number.POSITIVE_INFINITY, wanted }: { bytesMax?: number; wanted?: ReadonlySet<string> } = {},
  ): Promise<void> {
    const { topic } = table;
    const source = await this.#findSource(topic);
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

  /** Looks at the newest `count` records, for fields that the sample does not have. True if these are all. */
  async search(table: TopicTable, count: number, wanted: ReadonlySet<string>, signal: AbortSignal): Promise<boolean> {
    const all = await resolveRange(this.#kafka, table.topic, {});
    const isAll = offsetsIn(all) <= count;
    const share = isAll ? count : Math.ceil(count / all.filter(({ from, to }) => from < to).length);
    const ranges = all.map((range) => ({ ...range, from: Math.max(range.from, range.to - share) }));
    await this.learn(table, ranges, signal, { wanted });
    return isAll;
  }

  /** What there is to read in a topic now, within the bounds. */
  async ranges(topic: string, { partitions, fromOffset, toOffset, fromMs }: Bounds): Promise<ScanRange[]> {
    const from = fromMs > 0 ? { timestampMs: fromMs } : 'earliest';
    const ranges = await resolveRange(this.#kafka, topic, { from, partitions: partitions && [...partitions] });
    return ranges
      .map(({ partition, from, to }) => ({ partition, from: Math.max(from, fromOffset), to: Math.min(to, toOffset) }))
      .filter(({ from, to }) => from < to);
  }
}

function offsetsIn(ranges: readonly ScanRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** The name of a topic's table that needs no quotes. */
function tableName(topic: string): string {
  return topic.replaceAll(/[^A-Za-z0-9_]/g, '_').toLowerCase();
}

function sameLetters(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}
