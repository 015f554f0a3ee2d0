import type { HardState, Index, ReplicaId, Term } from '../../raft/index.ts';
import type { LogId, Offset } from '../types.ts';
import type { MembershipImage } from './membership-record.ts';
import type { ProducerFactsById } from './producer-state.ts';
import type { RemoteImage } from './remote-record.ts';
import type { SegmentImage } from './segment-image.ts';
import type { TermStart } from './term-history.ts';
import type { TransactionsImage } from './transaction-table.ts';

/**
 * State of a log, without its producers, at a moment when all flushed entries were synced. Later changes are in the
 * write-ahead log.
 */
export interface LogFacts {
  readonly number: number;
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** Missing if 0. */
  readonly replicaId?: ReplicaId | undefined;
  readonly hardState: HardState;
  readonly firstIndex: Index;
  readonly logStartOffset: Offset;
  /** See PartitionLog.deletedOffset. Missing in checkpoints of release 0.1. */
  readonly deletedOffset?: Offset;
  /** Last entry in segments, its term, and the offset after the last record in segments. */
  readonly flushedIndex: Index;
  readonly flushedTerm: Term;
  readonly flushedOffset: Offset;
  /**
   * Entries were truncated, and their replacements were not on disk yet: the write-ahead log may have the last of the
   * truncated ones without the first. Stays set after a start until `committedIndex` is committed. Missing if false.
   */
  readonly isReplacing?: boolean | undefined;
  readonly terms: readonly TermStart[];
  readonly segments: readonly SegmentImage[];
  /** Producers and transactions include the entries up to this index. */
  readonly committedIndex: Index;
  readonly transactions: TransactionsImage;
  /** Missing in checkpoints of release 0.1. */
  readonly membership?: MembershipImage | undefined;
  /** The partition's contents in the object store; missing if there are none. */
  readonly remote?: RemoteImage | undefined;
  /** The log is compacted below this offset, and dirty from here on. */
  readonly cleanOffset: Offset;
  /** Number of compactions so far, which is part of the file names that compaction uses. */
  readonly cleanCount: number;
  /**
   * Number of snapshots installed so far, which is part of the names of their files. Missing in
   * checkpoints of release 0.1.
   */
  readonly installCount?: number;
  /**
   * Damage that cannot be found again by reading, because the WAL file that had it was reused; null if there is none.
   */
  readonly failure: string | null;
}

/** The whole state of a log in a checkpoint. */
export interface LogImage extends LogFacts {
  readonly producers: ProducerFactsById;
}

/** The state of an empty log. */
export function emptyLogImage(id: LogId, number: number, replicaId?: ReplicaId): LogImage {
  return {
    number,
    topic: id.topic,
    topicId: id.topicId,
    partition: id.partition,
    replicaId,
    hardState: { term: 0, vote: 0, commit: 0 },
    firstIndex: 1,
    logStartOffset: 0,
    flushedIndex: 0,
    flushedTerm: 0,
    flushedOffset: 0,
    terms: [],
    segments: [],
    committedIndex: 0,
    producers: new Map(),
    transactions: { open: [], aborted: [] },
    cleanOffset: 0,
    cleanCount: 0,
    installCount: 0,
    failure: null,
  };
}
