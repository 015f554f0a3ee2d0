import type { LinkQuality } from '../../world/network.ts';
import type { Fault } from './faults.ts';

/**
 * The part of the system that runs: the bare core over entry storage, or the core over the real log on a simulated
 * disk.
 */
export type Layer = 'core' | 'log';

/** Configuration of a group. Times in virtual milliseconds, or in ticks where the core counts in ticks. */
export interface GroupPlan {
  /** The id of the first voter; the other nodes have the next ids. Missing in older plans: 1. */
  readonly firstId?: number;
  readonly voters: number;
  readonly learners: number;
  /** Machines that are empty at first; membership changes add them. */
  readonly spares: number;
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Whether election timeouts grow when elections follow each other quickly. Missing in older plans: they do not. */
  readonly backsOff?: boolean;
  /** Whether a leader stores its writes itself, as a broker does. Missing in older plans: they are in works. */
  readonly storesProposals?: boolean;
  /**
   * How the core learns that its writes are durable: from `onAppended`, or from their responses. `serial` is like
   * `appended`, but takes no Ready during a write, so that the next one combines many events.
   */
  readonly storageMode: 'appended' | 'responses' | 'serial';
  readonly checkQuorum: boolean;
  readonly quiesces: boolean;
  /** Index of the snapshot after which the log begins. */
  readonly startIndex: number;
  readonly persistCommitAlone: boolean;
  readonly messageBytesMax: number;
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
  readonly proposalBytesMax: number;
  readonly applyBytesMax: number;
  readonly pendingReadsMax: number;
  /** A leader whose disk completes nothing for this long steps down. */
  readonly storageStallTicks: number;
  /** A node compacts its log after this many applied entries; 0: only when a fault requests it. */
  readonly compactEveryEntries: number;
  /** Missing: an administrator changes the members, and nodes keep their logs. */
  readonly moves?: MovesPlan;
  /** Missing: there is no write caching. */
  readonly caching?: {
    readonly flushMs: number;
    /** Chance per thousand that an entry must not be cached. */
    readonly syncedPermille: number;
    /** Whether a leader notices at its next tick that a voter cannot be heard. */
    readonly seesGone: boolean;
  };
}

/** Replicas move as in a cluster, and nodes erase the logs that have moved away. */
export interface MovesPlan {
  /** Maximum time for which a running node acts on outdated metadata. */
  readonly metadataLagMsMax: number;
  /** Maximum time for the copy of a snapshot. */
  readonly copyMsMax: number;
  /** When the cluster reaches the feature level with replica ids. Missing: never. */
  readonly identitiesFromMs?: number;
}

export interface StoragePlan {
  readonly writeUs: number;
  readonly syncUs: number;
  readonly syncUsMax: number;
  /** Maximum number of waiting writes that one sync covers. */
  readonly writesPerSyncMax: number;
  readonly applyUs: number;
  /** Whether the core sees its writes before they are durable (both are allowed). */
  readonly showsUnsynced: boolean;
  /** Number of newest entries in memory. Older ones are only on disk and must be loaded. */
  readonly entriesAtHand: number;
  /** Chance per thousand that no snapshot is available when one is requested. */
  readonly snapshotMissingPermille: number;
  /** Whether an applied change of members is stored as committed, as the real log does. Missing: it is not. */
  readonly storesMembership?: boolean;
}

/** Limits of the real log, so small that a run exceeds WAL files, segments and memory. */
export interface LogLimits {
  readonly segmentBytesMax: number;
  readonly indexIntervalBytes: number;
  readonly tailBytesMax: number;
  readonly walSlotBytes: number;
  readonly walSlots: number;
  readonly openFilesMax: number;
  /** Missing: the log's default. */
  readonly raftOnlyEntriesMax?: number | undefined;
  /** The pause between passes of compaction. Missing: the log is not compacted. */
  readonly compactionMs?: number;
}

export interface LoadPlan {
  readonly clients: number;
  /** Approximate time that a client waits between an answer and its next call. */
  readonly thinkMs: number;
  readonly readPermille: number;
  readonly payloadBytes: number;
  /** Clients usually call a node that leads. This is the chance per thousand that they call any node. */
  readonly strayPermille: number;
  readonly timeoutMs: number;
}

/**
 * A complete run as data, with everything that was decided at random in advance. The same plan produces the same run.
 */
export interface Plan {
  readonly seed: number;
  readonly layer: Layer;
  readonly group: GroupPlan;
  readonly storage: StoragePlan;
  readonly limits: LogLimits;
  readonly load: LoadPlan;
  readonly linkQuality: LinkQuality;
  /** Faults occur within this time; then all of them are reverted. */
  readonly chaosMs: number;
  /** Time limit of each check after healing, counted while nothing is applied or flushed anywhere. */
  readonly settleMs: number;
  readonly faults: readonly Fault[];
}
