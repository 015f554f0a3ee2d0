import type { KafkaClient } from '../../../client/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import { resolveRange, type ScanRange, type ScanSource } from '../../scan/index.ts';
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
const SEARCHED_RECORDS = 10_000;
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
  readonly #tables = new Map<string, TopicTable>();
  #topics: readonly Topic[] = [];
  #askedMs = Number.NEGATIVE_INFINITY;

  constructor(kafka: KafkaClient, findSource: (topic: string) => Promise<ScanSource>, decoder: Decoder) {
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

  /** The table of a topic, after a look at some of its records. */
  async table({ name, id }: Topic, signal: AbortSignal): Promise<TopicTable> {
    let table = this.#tables.get(name);
    if (table === undefined || table.topicId !== id) {
      table = new TopicTable(name, id);
      if (this.#tables.size >= TABLES_MAX) this.#tables.delete(this.#tables.keys().next().value!);
      this.#tables.set(name, table);
    }
    if (performance.now() - table.sampledMs < SAMPLE_MS) return table;
    const isNew = table.sampledMs < 0;
    table.sampledMs = performance.now();
    const source = await this.#findSource(name);
    const [newest, all] = await Promise.all([
      resolveRange(this.#kafka, name, { from: { newest: NEWEST_RECORDS } }),
      isNew ? resolveRange(this.#kafka, name, {}) : [],
    ]);
    const isFull = ({ from, to }: ScanRange): boolean => from < to;
    const oldest = all.map((range) => ({ ...range, to: Math.min(range.to, range.from + OLDEST_RECORDS) }));
    const ranges = [oldest, newest].flatMap((each) => each.filter(isFull).slice(0, SAMPLED_PARTITIONS_MAX));
    await table.sample(source, ranges, this.#decoder, signal);
    return table;
  }

  /** Looks at the records around one that did not fit its column. */
  async learnAround(table: TopicTable, partition: number, offset: number, signal: AbortSignal): Promise<void> {
    const range = { partition, from: offset, to: offset + NEWEST_RECORDS };
    await table.sample(await this.#findSource(table.topic), [range], this.#decoder, signal);
  }

  /** Looks at many more records, for a field that the newest ones do not have. */
  async searchFields(table: TopicTable, signal: AbortSignal): Promise<void> {
    const ranges = await resolveRange(this.#kafka, table.topic, { from: { newest: SEARCHED_RECORDS } });
    await table.sample(await this.#findSource(table.topic), ranges, this.#decoder, signal);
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

/** The name of a topic's table that needs no quotes. */
function tableName(topic: string): string {
  return topic.replaceAll(/[^A-Za-z0-9_]/g, '_').toLowerCase();
}

function sameLetters(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}
