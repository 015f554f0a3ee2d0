import type { Clock, Limits, Logger } from '../../base/index.ts';
import type { DamageReports } from '../damage-reports.ts';
import type { LogFacts } from '../state/log-image.ts';
import type { EntryMemory } from '../tail/entry-memory.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import type { LogError } from '../types.ts';
import type { WriteCache } from '../wal/write-cache.ts';

/** The parts of a node that an `EntryLog` needs. */
export interface EntryLogContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly damage: DamageReports;
  readonly entryMemory: EntryMemory;
  readonly limits: Limits;
  /** Runs a callback later, in order, never from within the call. */
  readonly defer: (callback: () => void) => void;
  /** Returns the error with which appends would be refused at present, if any. */
  refusal(): LogError | undefined;
  /** The way to the write-ahead log. */
  readonly writeCache: WriteCache;
}

export interface EntryLogEvents {
  /** Unflushed entries were removed from the log. They are listed oldest first. */
  onTruncated(entries: readonly TailEntry[]): void;
  /** More entries are both committed and durable. Called for every commit, so it must be cheap. */
  onFlushable(): void;
}

/** Entries up to an index, and the state as of that index, that a checkpoint stores. */
export type EntryFacts = Pick<
  LogFacts,
  | 'replicaId'
  | 'hardState'
  | 'flushedIndex'
  | 'flushedTerm'
  | 'flushedOffset'
  | 'isReplacing'
  | 'terms'
  | 'committedIndex'
  | 'transactions'
  | 'membership'
  | 'remote'
  | 'failure'
>;
