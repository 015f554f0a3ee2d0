import type { Uuid } from '../base/index.ts';
import type { LogSettings } from '../config/index.ts';
import type { Index, Term } from '../raft/index.ts';

export type { LogSettings };

/** A Kafka offset: counts records of a partition from 0. Exact to 2^53. */
export type Offset = number;
/** Milliseconds since the epoch as records carry them; -1 means none. */
export type TimestampMs = number;
/** Kafka's leader epoch; here always the Raft term. */
export type LeaderEpoch = Term;

/** A number up to 2^53 and a bigint above, so that every id is a `Map` key of its own. */
export type ProducerId = number | bigint;

/** Identifies the log of one partition. A topic that is deleted and created again gets a new `topicId`. */
export interface LogId {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** Identifies a log within a node. */
export function logKey(id: LogId): string {
  return `${id.topicId}-${id.partition}`;
}

/**
 * Why an operation failed:
 * - `disk-full`: may pass; see `RaftLogStorage.resume`.
 * - `io-error`: the node's disk cannot be trusted; the server stops.
 * - `damaged`: this partition is offline.
 * - `diverged`: this partition is offline, but its files are intact and must be kept.
 * - `busy`: not possible at the moment; try again later.
 * - `closed`: the log is no longer open on this node.
 */
export type LogErrorReason =
  'disk-full' | 'io-error' | 'damaged' | 'diverged' | 'offset-out-of-range' | 'busy' | 'closed';

/** An operating error of a log. `message` names file, position, topic and partition. */
export class LogError extends Error {
  override readonly name = 'LogError';
  readonly reason: LogErrorReason;
  constructor(reason: LogErrorReason, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}

/** See PartitionLog.trackedEnd. */
export interface TrackedEnd {
  readonly index: Index;
  readonly offset: Offset;
  /** The log start that is committed up to there. */
  readonly startOffset: Offset;
}
