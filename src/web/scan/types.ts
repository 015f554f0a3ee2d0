import type { ClusterAddress } from '../../client/index.ts';

/** All that is needed to read records. Plain data, so that it can be sent to any thread or process. */
export interface ScanSource {
  /** A bootstrap broker, with the user's credentials. */
  readonly address: ClusterAddress;
  /** Folder of the logs on this machine; null if there are none. */
  readonly dataDir: string | null;
  /** The node that owns `dataDir`. */
  readonly nodeId: number;
  /**
   * For each partition of the topic that this node has: its records before this offset are in segment files. See
   * `scanSource`. Without it, the newest segment is read through the leader.
   */
  readonly flushedOffsets?: Readonly<Record<number, number>>;
  /** See `heldIn`. Without it, reading ends at the last stable offset. */
  readonly held?: ReadonlyMap<number, Held> | undefined;
}

export type OffsetSpan = readonly [from: number, to: number];

/** The offsets from the last stable offset to the high watermark at one moment, and those not committed by then. */
export interface Held {
  readonly from: number;
  readonly to: number;
  readonly open: readonly OffsetSpan[];
  readonly aborted: readonly OffsetSpan[];
}

/** Offsets [from, to) of a partition. */
export interface ScanRange {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
  /** See `RangeOptions.passesOpen`. */
  readonly held?: Held | undefined;
}

export interface ScanRequest extends Pick<ScanSource, 'held'> {
  readonly topic: string;
  /** At most one for each partition; see resolveRange. Missing and uncommitted records are skipped. */
  readonly ranges: readonly ScanRange[];
  /** Offsets within the ranges that are known to have no hits. They count as scanned. */
  readonly skips?: readonly ScanRange[] | undefined;
  /** By time over all partitions, as long as the times within each partition ascend. */
  readonly order: 'newest' | 'oldest';
  /** A program (workerFile) whose default export is a MakeMatcher. Without it every record is a hit. */
  readonly matcher?: { readonly program: URL; readonly parameter: unknown } | undefined;
  /** The scan is complete with this many hits. May be Infinity. */
  readonly hitsMax: number;
  /** By partition: records before this offset are not needed. The caller may raise them between events. */
  readonly starts?: ReadonlyMap<number, number> | undefined;
  /** Includes records of open and aborted transactions. */
  readonly readUncommitted?: boolean | undefined;
}

export interface ScanHit {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
  /** The extra value that the matcher returned for this hit. */
  readonly extra?: unknown;
}

export interface ScanProgress {
  /** Number of offsets scanned, out of `totalRecords`. Offsets without a record count too. */
  readonly scannedRecords: number;
  /** Size of the batches that were read. */
  readonly scannedBytes: number;
  readonly totalRecords: number;
  readonly hits: number;
  /** The last scanned record. */
  readonly place: { readonly partition: number; readonly offset: number; readonly timestampMs: number } | null;
  /** Number of undecodable batches, with position and reason of the first. Consumers fail at these batches. */
  readonly unreadable?: {
    readonly count: number;
    readonly partition: number;
    readonly offset: number;
    readonly reason: string;
  };
}

export interface ScanEvent {
  /** New hits since the last event, in the requested order. */
  readonly hits: readonly ScanHit[];
  readonly progress: ScanProgress;
  /** Newest summary of each worker's matcher, if matchers have one. */
  readonly summaries?: readonly unknown[];
  /** True in the last event. */
  readonly isComplete: boolean;
}
