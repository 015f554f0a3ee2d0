import { restoreRecordsApi } from '../../protocol/generated/restore-records.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { Fetcher } from '../reading/fetcher.ts';
import type { AbortedTransaction } from '../reading/transaction-batches.ts';
import { findOffsets, groupByLeader, LATEST, type TopicPartition } from './partition-offsets.ts';

const RESTORE_TIMEOUT_MS = 30_000;
const UNSUPPORTED_VERSION = 35;

const { NONE, OFFSET_OUT_OF_RANGE } = ErrorCode;

export type AbortedProducer = AbortedTransaction;

export interface RawBatches {
  /** Whole batches as stored, including control batches. The first may begin before the requested offset. */
  readonly bytes: Buffer;
  /** Aborted transactions with records in these batches, or in those that follow. */
  readonly aborted: readonly AbortedProducer[];
  readonly lastStableOffset: number;
}

/** Reads and restores the raw batches of one partition. Caches its leader until an error occurs. */
export class RawPartition {
  readonly #client: KafkaClient;
  readonly #partition: TopicPartition;
  readonly #topicId: string;
  readonly #committed: Fetcher;
  readonly #uncommitted: Fetcher;
  #leader: KafkaConnection | undefined;

  constructor(client: KafkaClient, partition: TopicPartition, topicId: string) {
    this.#client = client;
    this.#partition = partition;
    this.#topicId = topicId;
    const options = { returnsEmpty: true, replicaId: client.replicaId };
    this.#committed = new Fetcher(client, options);
    this.#uncommitted = new Fetcher(client, { ...options, readUncommitted: true });
  }

  /**
   * Fetches about `maxBytes`, or one batch, from an offset; nothing at the end of the log. `isStable`: only batches
   * whose transactions have ended.
   */
  async fetch(offset: number, maxBytes: number, isStable = true): Promise<RawBatches> {
    const { topic, partition } = this.#partition;
    const fetcher = isStable ? this.#committed : this.#uncommitted;
    const {
      bytes,
      aborted = [],
      lastStableOffset,
      nextOffset,
    } = await fetcher.read({ topic, topicId: this.#topicId, partition, offset }, { maxBytes });
    // A copy must not skip records that were deleted meanwhile.
    if (bytes.length === 0 && nextOffset > offset) this.#check(OFFSET_OUT_OF_RANGE, null);
    return { bytes, aborted, lastStableOffset };
  }

  /** The last stable offset. */
  async stableEnd(): Promise<number> {
    const { topic, partition } = this.#partition;
    return (await findOffsets(this.#client, topic, [partition], LATEST, false)).get(partition)!.offset;
  }

  /**
   * Appends batches with their original offsets to a log that ends at `logEndOffset`, and sets its start to
   * `logStartOffset`. Returns the new end. Throws KafkaError with OFFSET_OUT_OF_RANGE if the log ends elsewhere.
   */
  async restore(records: Buffer, logStartOffset: number, logEndOffset: number): Promise<number> {
    const { topic, partition } = this.#partition;
    const sent = { topic, partition, logStartOffset, timeoutMs: RESTORE_TIMEOUT_MS };
    let rest = records;
    let end = logEndOffset;
    let isRepeated = false;
    return this.#ask(async (leader) => {
      requireRestore(leader);
      for (;;) {
        const mayHaveArrived = isRepeated;
        isRepeated = true;
        const answer = await leader.ask(restoreRecordsApi, { ...sent, logEndOffset: end, records: rest });
        // An earlier attempt whose response was lost may have appended some or all batches.
        const at = mayHaveArrived && answer.errorCode === OFFSET_OUT_OF_RANGE ? endOf(rest, answer.logEndOffset) : -1;
        if (at < 0) {
          this.#check(answer.errorCode, answer.errorMessage);
          return answer.logEndOffset;
        }
        rest = rest.subarray(at);
        end = answer.logEndOffset;
      }
    });
  }

  #ask<Result>(work: (leader: KafkaConnection) => Promise<Result>): Promise<Result> {
    return this.#client.retry(async () => {
      try {
        if (this.#leader?.isOpen !== true) this.#leader = await this.#findLeader();
        return await work(this.#leader);
      } catch (error) {
        this.#leader = undefined;
        throw error;
      }
    });
  }

  async #findLeader(): Promise<KafkaConnection> {
    const leaders = await groupByLeader(this.#client, [this.#partition], (_, { code }) => this.#check(code, null));
    return this.#client.broker([...leaders.keys()][0]!);
  }

  #check(errorCode: number, message: string | null): void {
    const { topic, partition } = this.#partition;
    if (errorCode !== NONE) throw new KafkaError(errorCode, message, `${topic}-${partition}`);
  }
}

/** Throws ExplainedError unless the broker can restore records with their original offsets. */
export function requireRestore(broker: KafkaConnection): void {
  if (broker.versionOf(restoreRecordsApi) !== undefined) return;
  throw new ExplainedError(
    UNSUPPORTED_VERSION,
    `${broker.address} cannot restore records with their offsets: only Chronik can, from release 0.2 on`,
  );
}

/** The position after the batch that ends before this offset; -1 if there is none. */
function endOf(batches: Buffer, offset: number): number {
  for (let at = 0; at < batches.length;) {
    const next = batchHeader.lastOffset(batches, at) + 1;
    at += batchHeader.sizeBytes(batches, at);
    if (next === offset) return at;
  }
  return -1;
}
