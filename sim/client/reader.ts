import { type FetchResponsePartitionData, fetchApi } from '../../src/protocol/generated/fetch.ts';
import { batchHeader, ErrorCode, iterateBatches, readRecords, validateBatch } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';
import { type BrokerConnection, NoAnswer } from './broker-connection.ts';
import { errorName } from './error-name.ts';
import type { ClusterHistory } from './history.ts';
import type { KafkaClient, TopicView } from './kafka-client.ts';
import { LEADER_MOVED } from './leader-moved.ts';
import type { BatchPrint, PartitionHistory } from './record-history.ts';
import { identityOf, keyOf } from './record-identity.ts';
import { withoutSkipped } from './restored-end.ts';

const FETCH_VERSION_BY_NAME = 12;
const FETCH_VERSION_BY_ID = 16;
const UNCOMPRESSED_BYTES_MAX = 1 << 24;
const NO_DIVERGENCE = -1;

/** Errors after which a consumer looks for the leader again. */
export const RETRIABLE_FETCH_ERRORS: ReadonlySet<number> = new Set([
  ...LEADER_MOVED,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.OFFSET_NOT_AVAILABLE,
]);

export interface FetchTerms {
  readonly maxWaitMs: number;
  readonly bytesMax: number;
  /** Whether requests name topics by id. */
  readonly byTopicId: boolean;
  /** Selects a separate connection, because a long poll delays the responses behind it. */
  readonly purpose: string;
  /** The reader's rack, if it reports one. */
  readonly rack?: string;
}

/**
 * Result of a fetch: success, with or without records; a temporary error; or an offset that the replica does not have.
 */
export type FetchOutcome = 'fetched' | 'retry' | 'out-of-range';

/** A consumer's position in one partition. It only moves forward, over records that were read from any replica. */
export class PartitionCursor {
  readonly topic: TopicView;
  readonly partition: number;
  readonly reader: string;
  position: number;
  /** The high watermark in the latest response. */
  highWatermark = -1;
  /** The replica that the leader named in its latest response as the one to read from; -1: the leader itself. */
  preferredReplica = -1;
  /** Hash over the headers of all batches read, to compare replicas. */
  digest = 0;
  /** For a compacted partition: the offset of the newest record read, by key. */
  readonly held = new Map<string, number>();
  private leaderEpoch = -1;
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly records: PartitionHistory;
  private lastConnection: BrokerConnection | undefined;

  constructor(
    client: KafkaClient,
    history: ClusterHistory,
    topic: TopicView,
    partition: number,
    position = 0,
    reader?: string,
  ) {
    this.client = client;
    this.history = history;
    this.topic = topic;
    this.partition = partition;
    this.position = position;
    this.reader = reader ?? client.name;
    this.records = history.partition(topic, partition);
  }

  /** Whether everything acknowledged so far has been read. */
  get isCaughtUp(): boolean {
    return this.position >= this.records.floor;
  }

  /**
   * Fetches once from a node. `asLeader`: the client considers the node the leader and sends its last fetched epoch,
   * which the broker verifies.
   */
  async fetch(nodeId: number, asLeader: boolean, terms: FetchTerms): Promise<FetchOutcome> {
    const { client, topic, partition, position } = this;
    const connection = client.connection(nodeId, terms.purpose);
    const request = {
      maxWaitMs: terms.maxWaitMs,
      minBytes: 1,
      maxBytes: terms.bytesMax,
      rackId: terms.rack ?? '',
      topics: [
        {
          ...(terms.byTopicId ? { topicId: topic.topicId } : { topic: topic.name }),
          partitions: [
            {
              partition,
              fetchOffset: position,
              partitionMaxBytes: terms.bytesMax,
              currentLeaderEpoch: client.partition(topic.name, partition).leaderEpoch,
              lastFetchedEpoch: asLeader ? this.leaderEpoch : -1,
            },
          ],
        },
      ],
    };
    try {
      const version = terms.byTopicId ? FETCH_VERSION_BY_ID : FETCH_VERSION_BY_NAME;
      const timeoutMs = terms.maxWaitMs + client.terms.requestTimeoutMs;
      const response = await connection.call(fetchApi, version, request, timeoutMs);
      const answer = response.responses[0]?.partitions[0];
      if (response.errorCode !== ErrorCode.NONE || answer === undefined) return 'retry';
      return this.accept(answer, connection, asLeader);
    } catch (error) {
      if (error instanceof NoAnswer) return 'retry';
      throw error;
    }
  }

  /** Verifies a response for the current position and moves past its records. */
  accept(answer: FetchResponsePartitionData, connection: BrokerConnection, asLeader: boolean): FetchOutcome {
    const { errorCode, highWatermark, divergingEpoch, records } = answer;
    const from = this.position;
    const describe = () =>
      `${this.reader} of ${this.records.name} at ${from} from n${connection.nodeId}${asLeader ? ' (leader)' : ''}`;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      this.history.note(this.reader, 'out-of-range', connection.nodeId, from, highWatermark, describe);
      const { deletedTo } = this.records;
      check(!asLeader || from < deletedTo || this.records.mayHaveExpired(from), 'consumers are never sent back', () => {
        return `${describe()}: out of range, though read up to there`;
      });
      // Continue at the earliest offset that certainly exists, which a consumer would look up.
      if (from < deletedTo) {
        this.position = deletedTo;
        this.leaderEpoch = -1;
      }
      return 'out-of-range';
    }
    if (errorCode !== ErrorCode.NONE) {
      this.history.note(
        this.reader,
        'fetch-error',
        connection.nodeId,
        from,
        errorCode,
        () => `${describe()}: ${errorName(errorCode)}`,
      );
      check(RETRIABLE_FETCH_ERRORS.has(errorCode), 'service after healing', () => {
        return `${describe()}: ${errorName(errorCode)}, after which no client tries again`;
      });
      return 'retry';
    }
    check(divergingEpoch.epoch === NO_DIVERGENCE, 'consumers are never sent back', () => {
      return `${describe()}: told that epoch ${divergingEpoch.epoch} ends at ${divergingEpoch.endOffset}`;
    });
    check(
      connection !== this.lastConnection || highWatermark >= this.highWatermark,
      'high watermark never goes back',
      () => {
        return `${describe()}: high watermark ${highWatermark} after ${this.highWatermark} on one connection`;
      },
    );
    this.lastConnection = connection;
    this.highWatermark = highWatermark;
    this.preferredReplica = answer.preferredReadReplica;
    check(this.preferredReplica !== connection.nodeId, 'answers are whole', () => {
      return `${describe()}: sent on to the node that was asked`;
    });
    if (records !== null) this.readAll(records, connection.nodeId);
    check(this.position <= highWatermark || this.position === from, 'offsets keep their records', () => {
      return `${describe()}: given records up to ${this.position}, beyond the high watermark ${highWatermark}`;
    });
    this.history.note(this.reader, 'fetch', connection.nodeId, from, this.position, () => {
      return `${describe()}: up to ${this.position}, high watermark ${highWatermark}`;
    });
    return 'fetched';
  }

  private mix(bytes: Buffer, at: number): void {
    const { baseOffset, partitionLeaderEpoch, crc } = batchHeader;
    for (const value of [baseOffset(bytes, at), partitionLeaderEpoch(bytes, at), crc(bytes, at)]) {
      this.digest = Math.imul(this.digest ^ value, 0x9e3779b1);
      this.digest ^= this.digest >>> 15;
    }
  }

  private skipTo(offset: number, nodeId: number): void {
    if (offset <= this.position) return;
    const to = withoutSkipped(offset);
    if (to > this.position) this.records.skipped(this.position, to, `${this.reader} from n${nodeId}`);
    this.position = offset;
  }

  private readAll(bytes: Buffer, nodeId: number): void {
    for (const at of iterateBatches(bytes)) {
      validateBatch(bytes, at, bytes.length);
      if (batchHeader.baseOffset(bytes, at) >= this.position) this.mix(bytes, at);
      this.records.readBatch(batchHeader.baseOffset(bytes, at), printOf(bytes, at), `${this.reader} from n${nodeId}`);
      this.leaderEpoch = Math.max(this.leaderEpoch, batchHeader.partitionLeaderEpoch(bytes, at));
      for (const record of readRecords(bytes, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX })) {
        if (record.offset < this.position) continue;
        this.skipTo(record.offset, nodeId);
        const identity = identityOf(record);
        this.records.read(record.offset, identity, `${this.reader} from n${nodeId}`);
        if (this.records.isCompacted) this.held.set(keyOf(identity!), record.offset);
        this.position = record.offset + 1;
      }
      this.skipTo(batchHeader.lastOffset(bytes, at) + 1, nodeId);
    }
  }
}

/** What identifies the batch at `at`. */
export function printOf(bytes: Buffer, at: number): BatchPrint {
  const { partitionLeaderEpoch, crc, batchLength } = batchHeader;
  return { sizeBytes: batchLength(bytes, at), leaderEpoch: partitionLeaderEpoch(bytes, at), crc: crc(bytes, at) };
}
