import { type FetchResponsePartitionData, fetchApi } from '../../../src/protocol/generated/fetch.ts';
import {
  batchHeader,
  ControlType,
  ErrorCode,
  iterateBatches,
  readControlRecord,
  readRecords,
  validateBatch,
} from '../../../src/protocol/index.ts';
import { check } from '../../run/violation.ts';
import { NoAnswer } from '../broker-connection.ts';
import { errorName } from '../error-name.ts';
import type { ClusterHistory } from '../history.ts';
import type { KafkaClient, TopicView } from '../kafka-client.ts';
import { RETRIABLE_FETCH_ERRORS } from '../reader.ts';
import { identityOf, keyOf } from '../record-identity.ts';
import { withoutSkipped } from '../restored-end.ts';
import type { Input } from './ledger.ts';

const FETCH_VERSION = 16;
const READ_COMMITTED = 1;
const UNCOMPRESSED_BYTES_MAX = 1 << 24;

/**
 * A read_committed consumer's position in a partition that is only written in transactions. Like Kafka's consumer, it
 * leaves out the records of the aborted transactions that the response names.
 */
export class CommittedCursor {
  readonly topic: TopicView;
  readonly partition: number;
  readonly place: string;
  position: number;
  /** Whether the latest response ended at the high watermark, so that no transaction is open. */
  isAtEnd = false;
  /** If records share keys: the offset of the newest committed one that was read, by key. */
  readonly held = new Map<string, number>();
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly reader: string;

  constructor(
    client: KafkaClient,
    history: ClusterHistory,
    topic: TopicView,
    partition: number,
    position = 0,
    reader = client.name,
  ) {
    this.client = client;
    this.history = history;
    this.topic = topic;
    this.partition = partition;
    this.place = `${topic.name}-${partition}`;
    this.position = position;
    this.reader = reader;
  }

  /**
   * Fetches once from a replica. Returns the committed records that were read; undefined: an error after which the
   * consumer looks for the leader again.
   */
  async fetch(nodeId: number, maxWaitMs: number, bytesMax: number): Promise<Input[] | undefined> {
    const { client, topic, partition, position } = this;
    this.isAtEnd = false;
    const partitions = [{ partition, fetchOffset: position, partitionMaxBytes: bytesMax }];
    const request = {
      maxWaitMs,
      minBytes: 1,
      maxBytes: bytesMax,
      isolationLevel: READ_COMMITTED,
      topics: [{ topicId: topic.topicId, partitions }],
    };
    try {
      const timeoutMs = maxWaitMs + client.terms.requestTimeoutMs;
      const purpose = `committed-${this.place}`;
      const response = await client.call(nodeId, fetchApi, FETCH_VERSION, request, { purpose, timeoutMs });
      const answer = response.responses[0]?.partitions[0];
      if (response.errorCode !== ErrorCode.NONE || answer === undefined) return undefined;
      return this.accept(answer, nodeId);
    } catch (error) {
      if (error instanceof NoAnswer) return undefined;
      throw error;
    }
  }

  private accept(answer: FetchResponsePartitionData, nodeId: number): Input[] | undefined {
    const { errorCode, highWatermark, lastStableOffset, records } = answer;
    const from = this.position;
    const describe = (): string => `${this.reader} of ${this.place} at ${from} from n${nodeId}`;
    if (errorCode !== ErrorCode.NONE) {
      this.history.note(this.reader, 'fetch-error', nodeId, from, errorCode, () => {
        return `${describe()}: ${errorName(errorCode)}`;
      });
      // A follower that is behind does not know the offset yet.
      check(
        RETRIABLE_FETCH_ERRORS.has(errorCode) || errorCode === ErrorCode.OFFSET_OUT_OF_RANGE,
        'service after healing',
        () => {
          return `${describe()}: ${errorName(errorCode)}, after which no client tries again`;
        },
      );
      return undefined;
    }
    const inputs = records === null ? [] : this.readAll(records, answer, `${this.reader} from n${nodeId}`);
    check(lastStableOffset <= highWatermark, 'transactions are visible whole or not at all', () => {
      return `${describe()}: last stable offset ${lastStableOffset} above the high watermark ${highWatermark}`;
    });
    check(
      this.position === from || this.position <= lastStableOffset,
      'transactions are visible whole or not at all',
      () => {
        return `${describe()}: given records up to ${this.position}, beyond the last stable offset ${lastStableOffset}`;
      },
    );
    this.isAtEnd = this.position === highWatermark;
    this.history.note(this.reader, 'fetch', nodeId, from, this.position, () => {
      return `${describe()}: up to ${this.position}, stable to ${lastStableOffset} of ${highWatermark}`;
    });
    return inputs;
  }

  private readAll(bytes: Buffer, answer: FetchResponsePartitionData, reader: string): Input[] {
    const { ledger } = this.history;
    const shown: Input[] = [];
    const aborted = [...(answer.abortedTransactions ?? [])].sort((a, b) => a.firstOffset - b.firstOffset);
    /** Producers whose records are left out until the marker that aborts them. */
    const ignored = new Set<number>();
    for (const at of iterateBatches(bytes)) {
      validateBatch(bytes, at, bytes.length);
      const [last, producerId] = [batchHeader.lastOffset(bytes, at), batchHeader.producerId(bytes, at)];
      while (aborted.length > 0 && aborted[0]!.firstOffset <= last) ignored.add(aborted.shift()!.producerId);
      this.skipTo(batchHeader.baseOffset(bytes, at), reader);
      // Compaction keeps the last batch of a producer without its records.
      if (batchHeader.isControl(bytes, at) && batchHeader.recordsCount(bytes, at) > 0) {
        if (readControlRecord(bytes, at).type === ControlType.Abort) ignored.delete(producerId);
        if (last >= this.position) ledger.marker(this.place, last, this.reader);
        this.position = Math.max(this.position, last + 1);
      } else {
        const isShown = !ignored.has(producerId);
        for (const record of readRecords(bytes, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX })) {
          if (record.offset < this.position) continue;
          this.skipTo(record.offset, reader);
          const identity = identityOf(record);
          ledger.read(this.place, record.offset, identity, isShown, reader);
          this.position = record.offset + 1;
          if (isShown && ledger.compaction === 'shared keys') this.held.set(keyOf(identity!), record.offset);
          if (isShown) shown.push({ partition: this.partition, offset: record.offset });
        }
      }
      this.skipTo(last + 1, reader);
    }
    return shown;
  }

  private skipTo(offset: number, reader: string): void {
    if (offset <= this.position) return;
    if (withoutSkipped(offset) > this.position) {
      this.history.ledger.skipped(this.place, this.position, withoutSkipped(offset), reader);
      this.history.trace.reach('compaction removes records of a transaction');
    }
    this.position = offset;
  }
}
