import type { RareState } from '../../run/rare-states.ts';
import type { LinkQuality } from '../../world/network.ts';

/**
 * The node that a fault affects: its number, counted from 1, or `LEADER` for the leader at the time of the fault. Without a leader, the
 * fault has no effect. Most bugs need the leader to fail at a bad moment, which random ids hit too seldom.
 */
export type Target = number;
export const LEADER: Target = 0;
/** In a fault with `when`: the node that has reached the state. */
export const SUBJECT: Target = -1;

/** When a fault occurs: at `atMs`, or `afterMs` after the first moment from then on at which a node reaches `when`. */
export interface FaultTime {
  readonly atMs: number;
  readonly when?: RareState;
  readonly afterMs?: number;
}

/** What is left of unsynced writes after a power failure. */
export type UnsyncedFate = 'all-lost' | 'prefix-kept' | 'all-kept' | 'torn';

/** The step of its work at which a node crashes. It continues to run until then. */
export type CrashPoint = 'at-once' | 'before-write' | 'before-sync' | 'after-sync' | 'after-apply' | 'in-recovery';

/**
 * Where a bit flips on a disk with real logs: `hard-state` is the write-ahead log, `log` a segment or any file beside it,
 * and `snapshot` the checkpoints and all other files.
 */
export type RotPlace = 'log' | 'segment' | 'index' | 'snapshot' | 'hard-state';

/** Work of the real log that a fault can stall. */
export type SlowWork = 'compaction' | 'snapshot' | 'read' | 'commit' | 'checkpoint';

/** A membership change that an administrator requests from the leader. The running simulation picks suitable nodes. */
export type MembershipRequest =
  | 'add-voter'
  | 'add-learner'
  | 'promote-learner'
  | 'demote-voter'
  | 'remove-voter'
  | 'remove-leader'
  | 'replace-several';

/** A fault as data, so that a schedule can be printed, replayed and minimized. Times in virtual milliseconds. */
export type Fault = FaultTime &
  (
    | {
        readonly kind: 'crash';
        readonly node: Target;
        readonly point: CrashPoint;
        readonly unsynced: UnsyncedFate;
        readonly downMs: number;
      }
    | { readonly kind: 'crash-all'; readonly unsynced: UnsyncedFate; readonly downMs: number }
    /** `downMs`: for each node. Also starts the nodes that were down before. */
    | { readonly kind: 'restart-all'; readonly unsynced: UnsyncedFate; readonly downMs: readonly number[] }
    /** A node is down, or frozen and cut off, until the next `return`. */
    | { readonly kind: 'absence'; readonly node: Target; readonly isFrozen: boolean }
    /** The absent nodes return, but at first reach only each other and the nodes in `with`. */
    | { readonly kind: 'return'; readonly with: readonly Target[]; readonly forMs: number }
    | { readonly kind: 'pause'; readonly node: Target; readonly forMs: number }
    | { readonly kind: 'slow-node'; readonly node: Target; readonly delayMs: number; readonly forMs: number }
    | { readonly kind: 'partition'; readonly side: readonly Target[]; readonly forMs: number }
    | {
        readonly kind: 'one-way';
        readonly from: readonly Target[];
        readonly forMs: number;
        readonly isInbound: boolean;
      }
    /** Cuts the link between one node and the leader, or only the direction to the node. Both still reach all others. */
    | { readonly kind: 'cut-link'; readonly node: Target; readonly forMs: number; readonly isInbound: boolean }
    | { readonly kind: 'bridge'; readonly bridge: Target; readonly side: readonly Target[]; readonly forMs: number }
    | { readonly kind: 'flap'; readonly node: Target; readonly periodMs: number; readonly forMs: number }
    | { readonly kind: 'slow-link'; readonly node: Target; readonly bytesPerMs: number; readonly forMs: number }
    | { readonly kind: 'bad-links'; readonly linkQuality: LinkQuality; readonly forMs: number }
    | { readonly kind: 'slow-disk'; readonly node: Target; readonly delayMs: number; readonly forMs: number }
    | { readonly kind: 'hang-disk'; readonly node: Target; readonly forMs: number }
    | { readonly kind: 'sync-error'; readonly node: Target; readonly downMs: number }
    | {
        readonly kind: 'full-disk';
        readonly node: Target;
        readonly forMs: number;
        readonly refusesOverwrites?: boolean;
      }
    /** The next operation of this work on the disk waits, while all others go on. */
    | { readonly kind: 'stall'; readonly node: Target; readonly work: SlowWork; readonly forMs: number }
    /** Retention removes the oldest segment of a compacted log. */
    | { readonly kind: 'expire'; readonly node: Target }
    /** An orderly stop. */
    | { readonly kind: 'stop'; readonly node: Target; readonly downMs: number; readonly damagesLastWrite: boolean }
    /** The node creates the log of another partition. */
    | { readonly kind: 'new-log'; readonly node: Target }
    /** The leader appends the entry that follows an upload to an object store. */
    | { readonly kind: 'upload' }
    | { readonly kind: 'bit-rot'; readonly node: Target; readonly place: RotPlace }
    | { readonly kind: 'clock-rate'; readonly node: Target; readonly partsPerMillion: number; readonly forMs: number }
    | { readonly kind: 'wall-jump'; readonly node: Target; readonly byMs: number }
    /**
     * `deafMs`: how long the leader receives nothing after it has asked its successor to campaign; 0: it receives
     * everything.
     */
    | { readonly kind: 'transfer'; readonly to: Target; readonly deafMs: number }
    /** `next`: a second change, requested at once, before the first one can be applied. */
    | { readonly kind: 'membership'; readonly change: MembershipRequest; readonly next?: MembershipRequest }
    /** Only in plans with `moves`, like `wipe`. */
    | { readonly kind: 'move'; readonly to: readonly Target[] }
    | { readonly kind: 'wipe'; readonly node: Target; readonly downMs: number }
    /** The last messages from and to a replica that the node has erased arrive now, as over a stalled connection. */
    | { readonly kind: 'echo'; readonly node: Target }
    | { readonly kind: 'compact'; readonly node: Target; readonly keepEntries: number }
    | { readonly kind: 'burst'; readonly writes: number }
  );

export type FaultKind = Fault['kind'];

/** The faults that are drawn one by one. The others are parts of sequences. */
export const FAULT_KINDS = [
  'crash',
  'crash-all',
  'restart-all',
  'pause',
  'slow-node',
  'partition',
  'one-way',
  'cut-link',
  'bridge',
  'flap',
  'slow-link',
  'bad-links',
  'slow-disk',
  'hang-disk',
  'sync-error',
  'full-disk',
  'bit-rot',
  'stall',
  'stop',
  'clock-rate',
  'wall-jump',
  'transfer',
  'membership',
  'compact',
  'burst',
] as const satisfies readonly FaultKind[];

export type SingleFaultKind = (typeof FAULT_KINDS)[number];

/** Formats a fault as one line of a report. */
export function describeFault(fault: { readonly atMs: number; readonly kind: string }): string {
  const { atMs, kind, ...details } = fault;
  return `${atMs} ms ${kind} ${JSON.stringify(details)}`;
}
