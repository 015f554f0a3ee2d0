import {
  EARLIEST,
  existingTopics,
  groupByLeader,
  type KafkaClient,
  KafkaError,
  offsetsAt,
  partitionKey,
  type TopicPartition,
} from '../../../client/index.ts';
import { type FetchResponsePartitionData, fetchApi } from '../../../protocol/generated/fetch.ts';
import { batchHeader, ErrorCode, iterateBatches, readRecords } from '../../../protocol/index.ts';
import { VisibleBatches } from '../../scan/index.ts';
import type { FoundRecord } from './found-record.ts';

/** A quiet topic answers after so long. With several leaders a quiet one holds up the others, so it is shorter. */
const WAIT_MS = 500;
const WAIT_WITH_OTHERS_MS = 100;
const FETCH_BYTES = 2 * 1024 * 1024;
const PARTITION_BYTES = 512 * 1024;
const UNCOMPRESSED_BYTES_MAX = 64 * 1024 * 1024;
/** The last version that names topics instead of their ids. */
const FETCH_VERSION_MAX = 12;
const READ_COMMITTED = 1;
/** Who is further behind in a partition for so long continues near its end. */
const BEHIND_OFFSETS_MAX = 10_000;
const BEHIND_MS_MAX = 1_000;
const CONTINUE_BEFORE_END = 100;
/** Leaders change, and partitions are added. */
const METADATA_MS = 10_000;

export interface TailRead {
  /** By time. */
  readonly records: readonly FoundRecord[];
  /** Offsets that were left out, because the reader is too slow for the topic. */
  readonly skipped: number;
}

type Leaders = Awaited<ReturnType<typeof groupByLeader<TopicPartition>>>;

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
  readonly #visible = new Map<number, VisibleBatches>();
  /** Since when a partition is too far ahead. */
  readonly #behindSince = new Map<number, number>();
  #leaders: Leaders | undefined;
  #leadersMs = 0;

  /** `positions`: where to begin in each partition. `partitions`: only these; else also those that are added later. */
  constructor(
    kafka: KafkaClient,
    topic: string,
    positions: Map<number, number>,
    partitions?: readonly number[],
    behindMsMax = BEHIND_MS_MAX,
  ) {
    this.#behindMsMax = behindMsMax;
    this.#kafka = kafka;
    this.#topic = topic;
    this.#positions = positions;
    this.#partitions = partitions;
  }

  get positions(): ReadonlyMap<number, number> {
    return this.#positions;
  }

  /** Waits a moment for records. Throws KafkaError if the topic cannot be read any longer. */
  next(): Promise<TailRead> {
    return this.#kafka.retry(async () => {
      const leaders = await this.#findLeaders();
      const waitMs = leaders.size > 1 ? WAIT_WITH_OTHERS_MS : WAIT_MS;
      try {
        const reads = await Promise.all([...leaders].map(([leader, led]) => this.#fetch(leader, led, waitMs)));
        const records = reads.flatMap((read) => read.records);
        records.sort((a, b) => a.record.timestamp - b.record.timestamp);
        return { records, skipped: reads.reduce((sum, read) => sum + read.skipped, 0) };
      } catch (error) {
        this.#leaders = undefined;
        throw error;
      }
    });
  }

  async #findLeaders(): Promise<Leaders> {
    if (this.#leaders !== undefined && performance.now() - this.#leadersMs < METADATA_MS) return this.#leaders;
    const [description] = await existingTopics(this.#kafka, [this.#topic]);
    for (const { partitionIndex } of this.#partitions === undefined ? description!.partitions : [])
      if (!this.#positions.has(partitionIndex)) this.#positions.set(partitionIndex, 0);
    const partitions = [...this.#positions.keys()].map((partition) => ({ topic: this.#topic, partition }));
    // Those without a leader are read when they have one.
    this.#leaders = await groupByLeader(this.#kafka, partitions, () => {});
    this.#leadersMs = performance.now();
    if (this.#leaders.size === 0) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, undefined, this.#topic);
    return this.#leaders;
  }

  async #fetch(
    leader: { readonly host: string; readonly port: number },
    led: readonly TopicPartition[],
    maxWaitMs: number,
  ): Promise<{ readonly records: FoundRecord[]; readonly skipped: number }> {
    const partitions = led.map(({ partition }) => ({
      partition,
      fetchOffset: this.#positions.get(partition)!,
      partitionMaxBytes: PARTITION_BYTES,
    }));
    const request = {
      maxWaitMs,
      minBytes: 1,
      maxBytes: FETCH_BYTES,
      isolationLevel: READ_COMMITTED,
      topics: [{ topic: this.#topic, partitions }],
      forgottenTopicsData: [],
    };
    const answer = await (await this.#kafka.broker(leader)).ask(fetchApi, request, FETCH_VERSION_MAX);
    if (answer.errorCode !== ErrorCode.NONE) throw new KafkaError(answer.errorCode);
    const records: FoundRecord[] = [];
    let skipped = 0;
    for (const found of answer.responses[0]?.partitions ?? []) {
      const isLost = found.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
      skipped += isLost ? await this.#restart(found.partitionIndex) : this.#take(found, records);
    }
    return { records, skipped };
  }

  /** The records at its position are deleted, or the topic was created anew: goes on with the oldest ones. */
  async #restart(partition: number): Promise<number> {
    const place = { topic: this.#topic, partition };
    const start = (await offsetsAt(this.#kafka, [place], EARLIEST)).get(partitionKey(place))!;
    if (start instanceof KafkaError) throw start;
    const skipped = Math.max(0, start - this.#positions.get(partition)!);
    this.#positions.set(partition, start);
    return skipped;
  }

  /** Returns how many offsets are skipped. */
  #take(found: FetchResponsePartitionData, records: FoundRecord[]): number {
    const { partitionIndex: partition, errorCode, lastStableOffset } = found;
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, `${this.#topic}-${partition}`);
    const position = this.#positions.get(partition)!;
    let next = position;
    const bytes = found.records ?? Buffer.alloc(0);
    for (const at of iterateBatches(bytes)) next = batchHeader.lastOffset(bytes, at) + 1;
    const visible = this.#visible.get(partition) ?? new VisibleBatches();
    this.#visible.set(partition, visible);
    for (const batches of visible.of(bytes, found.abortedTransactions ?? [], position, next)) {
      for (const at of iterateBatches(batches)) {
        for (const record of readRecords(batches, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX }))
          if (record.offset >= position) records.push({ partition, record });
      }
    }
    this.#positions.set(partition, next);
    if (lastStableOffset - next <= BEHIND_OFFSETS_MAX) {
      this.#behindSince.delete(partition);
      return 0;
    }
    const sinceMs = this.#behindSince.get(partition) ?? performance.now();
    this.#behindSince.set(partition, sinceMs);
    if (performance.now() - sinceMs < this.#behindMsMax) return 0;
    const continued = lastStableOffset - CONTINUE_BEFORE_END;
    this.#positions.set(partition, continued);
    return continued - next;
  }
}
