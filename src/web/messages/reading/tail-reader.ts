import {
  eachRecord,
  existingTopics,
  type Fetched,
  Fetcher,
  type KafkaClient,
  KafkaError,
  visibleRecords,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { type Gap, gapOf, resolveRange } from '../../scan/index.ts';
import { type FoundRecord, memoryBytes } from './found-record.ts';

const FETCH_LIMITS = { maxBytes: 2 * 1024 * 1024, partitionMaxBytes: 512 * 1024 };
/** Of the decoded records of one read. The rest of a fetch is fetched again. */
const READ_BYTES_MAX = 4 * 1024 * 1024;
/** A reader that lags by more offsets for this long continues near the end of the partition. */
const BEHIND_OFFSETS_MAX = 10_000;
const BEHIND_MS_MAX = 1_000;
const CONTINUE_BEFORE_END = 100;
/** How often to look for new and offline partitions. */
const METADATA_MS = 10_000;

export interface TailRead {
  /** By time. */
  readonly records: readonly FoundRecord[];
  /** Offsets that were left out, because the reader is too slow for the topic. */
  readonly skipped: number;
}

/**
 * Follows the end of a topic. Nothing is read ahead: a slow reader takes no memory, but falls behind, until a part is skipped. Needs a client
 * of its own, because its requests wait in the broker and would hold up others.
 */
export class TailReader {
  readonly #kafka: KafkaClient;
  readonly #topic: string;
  readonly #partitions: readonly number[] | undefined;
  readonly #positions: Map<number, number>;
  readonly #behindMsMax: number;
  readonly #readUncommitted: boolean;
  readonly #fetcher: Fetcher;
  /** Since when a partition is too far ahead. */
  readonly #behindSince = new Map<number, number>();
  readonly #startedMs = Date.now();
  /** Partitions that have been offline since the start, and so have no position. */
  #unplaced: readonly Gap[];
  #leaderless: readonly Gap[] = [];
  #topicId: string | undefined;
  #describedMs = Number.NEGATIVE_INFINITY;

  /** `positions`: where to begin in each partition. `partitions`: only these; else also those that are added later. */
  constructor(
    kafka: KafkaClient,
    topic: string,
    positions: Map<number, number>,
    partitions?: readonly number[],
    { behindMsMax = BEHIND_MS_MAX, readUncommitted = false, unplaced = [] as readonly Gap[] } = {},
  ) {
    this.#unplaced = unplaced;
    this.#behindMsMax = behindMsMax;
    this.#readUncommitted = readUncommitted;
    this.#kafka = kafka;
    // A partition without a leader is read when it has one again.
    this.#fetcher = new Fetcher(kafka, { readUncommitted, retryTimeoutMs: Number.POSITIVE_INFINITY });
    this.#topic = topic;
    this.#positions = positions;
    this.#partitions = partitions;
  }

  /** That of the positions; undefined before the first read. */
  get topicId(): string | undefined {
    return this.#topicId;
  }

  get positions(): ReadonlyMap<number, number> {
    return this.#positions;
  }

  /** The partitions that could not be read at the last look. */
  get gaps(): readonly Gap[] {
    return [...this.#unplaced, ...this.#leaderless];
  }

  /** Waits a moment for records. Throws KafkaError if the topic cannot be read any longer. */
  async next(): Promise<TailRead> {
    if (performance.now() - this.#describedMs > METADATA_MS) await this.#describe();
    const records: FoundRecord[] = [];
    let skipped = 0;
    let bytes = 0;
    for (const fetched of await this.#poll()) {
      const { partition } = fetched.position;
      let { nextOffset } = fetched;
      for (const record of eachRecord(visibleRecords(fetched))) {
        if (bytes > READ_BYTES_MAX) {
          nextOffset = record.offset;
          break;
        }
        records.push({ partition, record });
        bytes += memoryBytes(record);
      }
      skipped += Math.max(0, fetched.logStartOffset - fetched.offset) + this.#advance({ ...fetched, nextOffset });
    }
    return { records: records.sort((a, b) => a.record.timestamp - b.record.timestamp), skipped };
  }

  async #poll(): Promise<readonly Fetched[]> {
    const place = { topic: this.#topic, topicId: this.#topicId };
    const positions = [...this.#positions].map(([partition, offset]) => ({ ...place, partition, offset }));
    try {
      return await this.#fetcher.poll(positions, FETCH_LIMITS);
    } catch (error) {
      if (!(error instanceof KafkaError && error.is(ErrorCode.UNKNOWN_TOPIC_ID))) throw error;
      await this.#describe();
      return [];
    }
  }

  /** Adds new partitions. A topic that was created again is read from its start. */
  async #describe(): Promise<void> {
    const { topicId, partitions } = (await existingTopics(this.#kafka, [this.#topic]))[0]!;
    if (this.#topicId !== undefined && this.#topicId !== topicId) this.#positions.clear();
    if (this.#unplaced.length > 0) await this.#place();
    const unplaced = new Set(this.#unplaced.map(({ partition }) => partition));
    for (const partition of this.#partitions ?? partitions.keys())
      if (!this.#positions.has(partition) && !unplaced.has(partition)) this.#positions.set(partition, 0);
    this.#leaderless = partitions
      .filter(({ partitionIndex, leaderId }) => leaderId < 0 && this.#positions.has(partitionIndex))
      .map((each) => gapOf(each));
    this.#topicId = topicId;
    this.#describedMs = performance.now();
  }

  /** A partition that has come back is read from the time at which the tail began. */
  async #place(): Promise<void> {
    const unplaced: Gap[] = [];
    const ranges = await resolveRange(this.#kafka, this.#topic, {
      partitions: this.#unplaced.map(({ partition }) => partition),
      from: { timestampMs: this.#startedMs },
      readUncommitted: this.#readUncommitted,
      onGap: (gap) => unplaced.push(gap),
      patienceMs: 0,
    });
    for (const { partition, from } of ranges) this.#positions.set(partition, from);
    this.#unplaced = unplaced;
  }

  /** Returns how many offsets are skipped to catch up. */
  #advance({ position: { partition }, nextOffset: next, lastStableOffset, highWatermark, bytes }: Fetched): number {
    const endOffset = this.#readUncommitted ? highWatermark : lastStableOffset;
    this.#positions.set(partition, next);
    if (bytes.length === 0 || endOffset - next <= BEHIND_OFFSETS_MAX) {
      this.#behindSince.delete(partition);
      return 0;
    }
    const sinceMs = this.#behindSince.getOrInsertComputed(partition, () => performance.now());
    if (performance.now() - sinceMs < this.#behindMsMax) return 0;
    const continued = endOffset - CONTINUE_BEFORE_END;
    this.#positions.set(partition, continued);
    return continued - next;
  }
}
