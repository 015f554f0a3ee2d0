import { setTimeout as sleep } from 'node:timers/promises';
import {
  batchRecords,
  type Fetched,
  Fetcher,
  type KafkaClient,
  type KafkaConnection,
  KafkaError,
  type ReadNetwork,
  visibleBatches,
} from '../../../client/index.ts';
import { createTopicsApi } from '../../../protocol/generated/create-topics.ts';
import { produceApi } from '../../../protocol/generated/produce.ts';
import { batchHeader, buildBatch, ErrorCode, iterateBatches, type KafkaRecord } from '../../../protocol/index.ts';
import { errors, RegistryError } from '../errors.ts';
import { type Change, encodeChange, type KeyAndValue, type Origin } from './records.ts';

/**
 * The producer id shared by all schema registries of a cluster ("REGIST" as a number). Brokers allocate ids from 0 and
 * never reach this value.
 */
const REGISTRY_PRODUCER_ID = 0x52_45_47_49_53_54;

const ACKS_ALL = -1;
const FETCH_BYTES = 4 * 1024 * 1024;
/** The last version that names topics instead of their ids. */
const API_VERSION_MAX = 12;
const TIMEOUT_MS = 15_000;
/** How long a batch of another registry may be in the log without being committed, before its producer is fenced. */
const REFUSED_MS_MAX = 1_000;
const REFUSED_PAUSE_MS = 20;

/** Write position: producer epoch and sequence of the next write. */
export interface Turn {
  readonly epoch: number;
  readonly sequence: number;
  /** Offset up to which the log was read. */
  readonly readTo: number;
}

export interface LogReader {
  /** Called when the topic was deleted or replaced. */
  reset(): void;
  apply(key: Buffer | null, value: Buffer | null, origin: Origin): void;
  /** Called when all records before `offset` were applied. */
  reach(offset: number): void;
}

/**
 * The topic _schemas. Every node reads all of it and may write.
 *
 * The rule that keeps nodes consistent: each change has a number, one more than that of the change before it, and a
 * registry may only write the change that follows those it has read. The number is the producer's sequence number,
 * which the partition's leader checks: of two nodes that write the same number it stores the first batch. The other
 * node finds a different batch with that number when it reads on, and decides again. So a change is always based on all
 * changes before it, whoever made them and wherever the leader was.
 */
export class SchemaLog {
  readonly #topic: string;
  readonly #reader: LogReader;
  readonly #fetcher: Fetcher;
  #topicId: string | undefined;
  #nextOffset = 0;
  /** Counts how often reading began anew, after which earlier offsets may belong to another topic. */
  #resets = 0;
  #next = { epoch: 0, sequence: 0 };
  #reading: Promise<void> | undefined;
  #readingNext: Promise<void> | undefined;
  /** The change that this node is writing; `isFirst` is set once a batch with its sequence is read. */
  #own: { readonly turn: Turn; readonly records: readonly KeyAndValue[]; isFirst: boolean | undefined } | undefined;

  constructor(network: ReadNetwork, topic: string, reader: LogReader) {
    this.#fetcher = new Fetcher(network);
    this.#topic = topic;
    this.#reader = reader;
  }

  /** The position of the next write, assuming that the log was read to its end. */
  get turn(): Turn {
    return { ...this.#next, readTo: this.#nextOffset };
  }

  /** Reads everything that was committed before the call. Concurrent calls share the work. */
  refresh(): Promise<void> {
    if (this.#reading === undefined) {
      this.#reading = this.#readToEnd().finally(() => {
        this.#reading = undefined;
      });
      return this.#reading;
    }
    // The read in progress may have started before the latest change.
    this.#readingNext ??= this.#reading
      .catch(() => {})
      .then(() => {
        this.#readingNext = undefined;
        return this.refresh();
      });
    return this.#readingNext;
  }

  /**
   * Writes changes atomically at position `turn`. Returns false if another node wrote first; its changes have then been
   * read.
   */
  async append(kafka: KafkaClient, changes: readonly Change[], turn: Turn): Promise<boolean> {
    const records = changes.map(encodeChange);
    const own = { turn, records, isFirst: undefined as boolean | undefined };
    this.#own = own;
    const startMs = performance.now();
    try {
      for (;;) {
        const offset = await this.#produce(kafka, records, turn);
        // The leader saw this sequence before, in a batch that is no longer in the log.
        if (offset !== undefined && offset < turn.readTo) return await this.#startOver(kafka);
        await this.refresh();
        // A new leader may need a moment until it knows that the batch is committed.
        while (offset !== undefined && own.isFirst === undefined && this.#nextOffset <= offset) {
          this.#checkTime(startMs);
          await sleep(REFUSED_PAUSE_MS);
          await this.refresh();
        }
        if (own.isFirst !== undefined) return own.isFirst;
        if (offset !== undefined || this.#next.epoch !== turn.epoch || this.#next.sequence !== turn.sequence)
          return false;
        // The leader expects another sequence, but nothing new is committed yet.
        if (performance.now() - startMs > REFUSED_MS_MAX) return await this.#startOver(kafka);
        await sleep(REFUSED_PAUSE_MS);
      }
    } finally {
      this.#own = undefined;
    }
  }

  /**
   * Bumps the producer epoch when the leader knows a sequence that is no longer in the log. The new epoch starts at
   * sequence 0, and fences writes in the old one.
   */
  async #startOver(kafka: KafkaClient): Promise<false> {
    const noop = [encodeChange({ keytype: 'NOOP', value: null })];
    const [startMs, resets] = [performance.now(), this.#resets];
    let offset: number | undefined;
    for (let epoch = this.#next.epoch + 1; offset === undefined; epoch++) {
      this.#checkTime(startMs);
      offset = await this.#produce(kafka, noop, { epoch, sequence: 0 });
    }
    await this.refresh();
    // If the topic was deleted meanwhile, the offset never appears.
    while (this.#nextOffset <= offset && this.#resets === resets) {
      this.#checkTime(startMs);
      await sleep(REFUSED_PAUSE_MS);
      await this.refresh();
    }
    return false;
  }

  /** Ends a write that takes too long, since all other changes of this node wait for it. */
  #checkTime(startMs: number): void {
    if (performance.now() - startMs > TIMEOUT_MS)
      throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, undefined, this.#topic);
  }

  /** Returns the offset, or undefined if the leader expects another sequence. Retries are idempotent. */
  async #produce(
    kafka: KafkaClient,
    records: readonly KeyAndValue[],
    { epoch, sequence }: Omit<Turn, 'readTo'>,
  ): Promise<number | undefined> {
    const timestamp = Date.now();
    const batch = buildBatch(
      records.map((record) => ({ ...record, timestamp })),
      { producerId: REGISTRY_PRODUCER_ID, producerEpoch: epoch, baseSequence: sequence },
    );
    const { INVALID_PRODUCER_EPOCH, OUT_OF_ORDER_SEQUENCE_NUMBER, DUPLICATE_SEQUENCE_NUMBER } = ErrorCode;
    const topicData = [{ name: this.#topic, partitionData: [{ index: 0, records: batch }] }];
    return kafka.retry(async () => {
      const leader = await this.#findLeader(kafka);
      if (leader === undefined) {
        await this.#createTopic(kafka);
        throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE);
      }
      const body = { acks: ACKS_ALL, timeoutMs: TIMEOUT_MS, topicData };
      const { responses } = await leader.ask(produceApi, body, API_VERSION_MAX);
      const { errorCode, errorMessage, baseOffset } = responses[0]!.partitionResponses[0]!;
      if (errorCode === ErrorCode.NONE) return baseOffset;
      const error = new KafkaError(errorCode, errorMessage, this.#topic);
      if (error.is(INVALID_PRODUCER_EPOCH, OUT_OF_ORDER_SEQUENCE_NUMBER, DUPLICATE_SEQUENCE_NUMBER)) return undefined;
      if (error.is(ErrorCode.POLICY_VIOLATION))
        throw errors.notPermitted(
          `The registry is in read-only mode while a link copies ${this.#topic}: change schemas at the source, or run "chronik link promote"`,
        );
      if (error.is(ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE))
        throw new RegistryError(
          42209,
          `The schema is too large: it needs ${batch.length} bytes, more than max.message.bytes of ${this.#topic}`,
        );
      // The leader has not heard of the new topic yet, or it was deleted: the next attempt finds out.
      throw error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) ? new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE) : error;
    }, TIMEOUT_MS);
  }

  #fetch(offset: number): Promise<Fetched> {
    return this.#fetcher.read({ topic: this.#topic, partition: 0, offset }, { maxBytes: FETCH_BYTES, maxWaitMs: 0 });
  }

  async #readToEnd(): Promise<void> {
    const resets = this.#nextOffset > 0 ? this.#resets : undefined;
    for (;;) {
      const offset = this.#nextOffset;
      let fetched: Fetched;
      try {
        fetched = await this.#fetch(offset);
        // Compaction may have removed a tombstone for something that was read long ago.
        if (resets === this.#resets && fetched.topicId === this.#topicId && lacksOffsets(fetched)) {
          await this.#readAgain(fetched.logStartOffset);
          continue;
        }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        if (error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) return this.#reset(0);
        if (!error.is(ErrorCode.OFFSET_OUT_OF_RANGE)) throw error;
        this.#reset(0);
        continue;
      }
      const isOtherTopic = fetched.topicId !== this.#topicId && offset > 0;
      this.#topicId = fetched.topicId;
      if (isOtherTopic) this.#reset(0);
      else if (fetched.logStartOffset > offset) this.#reset(fetched.logStartOffset);
      else {
        this.#read(fetched);
        if (fetched.nextOffset >= fetched.lastStableOffset) return;
      }
    }
  }

  /** Replaces the state in one step, since requests use it meanwhile. Changes nothing if the topic's records are deleted. */
  async #readAgain(startOffset: number): Promise<void> {
    const all: Fetched[] = [];
    for (let offset = startOffset, isAtEnd = false; !isAtEnd;) {
      const fetched = await this.#fetch(offset);
      if (fetched.topicId !== this.#topicId || fetched.logStartOffset > offset) return;
      all.push(fetched);
      offset = fetched.nextOffset;
      isAtEnd = offset >= fetched.lastStableOffset;
    }
    this.#reset(startOffset);
    for (const fetched of all) this.#read(fetched);
  }

  #reset(offset: number): void {
    if (this.#nextOffset !== 0) this.#reader.reset();
    this.#resets++;
    this.#nextOffset = offset;
    this.#next = { epoch: 0, sequence: 0 };
  }

  #read(fetched: Fetched): void {
    for (const bytes of visibleBatches(fetched)) {
      for (const at of iterateBatches(bytes)) {
        const records = [...batchRecords(bytes, at, this.#nextOffset)].flat();
        const isOwn = batchHeader.producerId(bytes, at) === REGISTRY_PRODUCER_ID;
        for (const { key, value, timestamp, offset } of records)
          this.#reader.apply(key, value, { isOwn, timestamp, offset });
        this.#nextOffset = batchHeader.lastOffset(bytes, at) + 1;
        if (isOwn) this.#count(bytes, at, records);
      }
    }
    this.#nextOffset = fetched.nextOffset;
    this.#reader.reach(this.#nextOffset);
  }

  #count(bytes: Buffer, at: number, records: readonly KafkaRecord[]): void {
    const epoch = batchHeader.producerEpoch(bytes, at);
    this.#next = { epoch, sequence: (batchHeader.lastSequence(bytes, at) + 1) & 0x7fffffff };
    const own = this.#own;
    if (own?.isFirst !== undefined || own?.turn.epoch !== epoch) return;
    // An identical batch from another node counts as this node's own.
    if (own.turn.sequence === batchHeader.baseSequence(bytes, at)) own.isFirst = isSame(records, own.records);
  }

  async #createTopic(kafka: KafkaClient): Promise<void> {
    const configs = [{ name: 'cleanup.policy', value: 'compact' }];
    const topic = { name: this.#topic, numPartitions: 1, replicationFactor: -1, assignments: [], configs };
    const controller = await kafka.controller();
    const { topics } = await controller.ask(createTopicsApi, { topics: [topic], timeoutMs: TIMEOUT_MS });
    const { errorCode, errorMessage } = topics[0]!;
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
      throw new KafkaError(errorCode, errorMessage, this.#topic);
  }

  /** Undefined if there is no topic. */
  async #findLeader(kafka: KafkaClient): Promise<KafkaConnection | undefined> {
    const { topics, brokers } = await kafka.metadata([this.#topic]);
    const { errorCode, partitions } = topics[0]!;
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, this.#topic);
    const leader = brokers.find(({ nodeId }) => nodeId === partitions[0]!.leaderId);
    if (leader === undefined) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, undefined, this.#topic);
    return kafka.broker(leader);
  }
}

function lacksOffsets(fetched: Fetched): boolean {
  let count = 0;
  for (const bytes of visibleBatches(fetched))
    for (const at of iterateBatches(bytes)) count += batchHeader.recordsCount(bytes, at);
  return count < fetched.nextOffset - fetched.offset;
}

function isSame(read: readonly KafkaRecord[], written: readonly KeyAndValue[]): boolean {
  const equals = (left: Buffer | null, right: Buffer | null): boolean =>
    left === null || right === null ? left === right : left.equals(right);
  return (
    read.length === written.length &&
    read.every(({ key, value }, index) => equals(key, written[index]!.key) && equals(value, written[index]!.value))
  );
}
