import type {
  AppendWork,
  Entry,
  EntryLoad,
  Index,
  MembershipConfig,
  Snapshot,
  Storage,
  Term,
} from '../../../src/raft/index.ts';
import type { Excuse } from '../../run/excuses.ts';
import type { RareState } from '../../run/rare-states.ts';
import type { Machine } from '../../world/machine.ts';
import type { RotPlace, SlowWork, UnsyncedFate } from '../plan/faults.ts';
import type { EntryLog } from './entry-log.ts';

/** The state of a machine's disk, set by faults. */
export interface DiskCondition {
  /** Additional delay of every write and sync. */
  delayUs: number;
  /** Nothing completes while this is true. */
  isHung: boolean;
  /** The next sync fails, and the data that it covers is lost. */
  failsNextSync: boolean;
  /** Writes fail. */
  isFull: boolean;
  /** Also writes that need no room fail, as on a file system that copies on write. */
  refusesOverwrites?: boolean;
  /** The next operation of this work waits so long. */
  stall?: { readonly work: SlowWork; readonly forUs: number } | undefined;
}

/** Progress of a write. A fault may stop the machine at any of these stages. */
export type WriteStage = 'before-write' | 'before-sync' | 'after-sync';

export interface AppendListener {
  /**
   * Reports that a write is at `stage`. Returns false if this stopped the machine; the storage must then not continue.
   */
  reached(stage: WriteStage): boolean;
  durable(work: AppendWork): void;
  failed(): void;
  /** Requests a new snapshot, because the newest one is too old to tell a new member of its own membership. */
  snapshotWanted(): void;
  /** Index at which the newest configuration was applied. */
  readonly configuredIndex: Index;
  readonly applied: Index;
  readonly isLeader: boolean;
  reach(state: RareState): void;
  /** See Trace.excuse. */
  excuse(excuse: Excuse): true;
  /** The state after applying everything up to `index`, for storage whose log is the state itself. */
  stateAt(index: Index): Buffer;
}

/** A replica's access to its disk, from one start to the next stop. */
export interface ReplicaStorage {
  /** The storage as the core sees it. */
  readonly forCore: Storage;
  /** Everything that the storage received so far, durable or not. The checker uses it as the core's log. */
  readonly handedOut: EntryLog;
  /** The newest durable snapshot, from which the state machine starts. */
  readonly startSnapshot: Snapshot;
  /**
   * True: the core need not apply what `startSnapshot` covers. False: it applies it again, from the log's first entry
   * on.
   */
  readonly startsApplied: boolean;
  /** Membership changes that `startSnapshot` covers but its membership does not include. */
  readonly startChanges: readonly Entry[];
  /** The Kafka offset of the next batch; 0 if entries have no offsets. */
  readonly nextOffset: number;
  append(work: AppendWork): void;
  /** The core has committed up to `index`, or further. */
  committed(index: Index): void;
  /** A membership change at `index` was applied. */
  configured(index: Index, membership: MembershipConfig): void;
  /** Whether a restart would find all membership changes committed that were applied. */
  readonly isMembershipDurable: boolean;
  /** False: accept no more requests for now. */
  readonly hasRoom: boolean;
  /** Compares what a consumer would read from `fromOffset` on with what was committed: in one read, or to the end. */
  verifyReads(committed: CommittedBatches, fromOffset: number, bytesMax: number, toEnd: boolean): void;
  /** Stores a snapshot of the applied state and removes the log before it, except for `keepEntries`. */
  compact(snapshot: Snapshot, keepEntries: number): void;
  /** Applies retention to the oldest segment, if the storage has segments. */
  expireOldest?(): void;
  load(load: EntryLoad, done: (entries: readonly Entry[] | undefined) => void): void;
}

/** What was committed, as consumers should see it. */
export interface CommittedBatches {
  /** Offset after the last committed record. */
  readonly nextOffset: number;
  /**
   * Throws unless `bytes` are the committed batches from the one that contains `offset` up to `nextOffset`, with none
   * beyond `endOffset`.
   */
  compare(nodeId: number, bytes: Buffer, offset: number, nextOffset: number, endOffset: number): void;
}

/** What remains when a machine is switched off. */
export interface ReplicaDisk {
  readonly condition: DiskCondition;
  /** What recovery would find if power failed now and all unsynced data was lost. */
  readonly durable: EntryLog;
  /** Index of the last entry that was flushed to a segment, if the disk has real logs. */
  readonly flushedIndex?: Index;
  /**
   * Recovers the storage. Calls `done` once, with undefined if the disk is damaged beyond what the node may repair
   * alone.
   */
  open(machine: Machine, listener: AppendListener, done: (storage: ReplicaStorage | undefined) => void): void;
  /** Cuts the power of the machine. */
  crash(fate: UnsyncedFate): void;
  /** Cuts the power within one of the next operations, then calls `onCrash`. False or absent: not supported. */
  crashSoon?(onCrash: () => void): boolean;
  /** Closes the storage in order, then calls `done`. Absent: there is nothing to close. */
  close?(done: () => void): void;
  /** Creates the log of another partition, if the disk has real logs. */
  addNeighbour?(): void;
  /** Replaces the log of a stopped replica by an empty one, which begins in `term`. */
  erase(term: Term): void;
  /** Flips stored bits, which the next recovery finds. Returns false if the place has no data. */
  rot(place: RotPlace | 'last-write'): boolean;
}
