import type { ClusterAddress } from '../../client/index.ts';

/** Enough to read records from any thread or process, and plain data, so that it can be sent there. */
export interface ScanSource {
  /** A broker that tells where the leaders are, with the login of the user. */
  readonly address: ClusterAddress;
  /** Folder of the logs on this machine; null if there are none. */
  readonly dataDir: string | null;
  /** The node whose folder that is. */
  readonly nodeId: number;
  /**
   * For each partition of the topic that this node has: its records before this offset are in segment files. See `scanSource`. Without it,
   * the newest segment is read through the leader.
   */
  readonly flushedOffsets?: Readonly<Record<number, number>>;
}

/** Offsets [from, to) of a partition. */
export interface ScanRange {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

export interface ScanRequest {
  readonly topic: string;
  /** At most one for each partition; see resolveRange. What is not there, or not committed yet, is left out. */
  readonly ranges: readonly ScanRange[];
  /** By time over all partitions, as long as the times within each partition ascend. */
  readonly order: 'newest' | 'oldest';
  /** A program (workerFile) whose default export is a MakeMatcher. Without it every record is a hit. */
  readonly matcher?: { readonly program: URL; readonly parameter: unknown } | undefined;
  /** The scan is complete with this many hits. May be Infinity. */
  readonly hitsMax: number;
  /** By partition: records before this offset are not needed. The caller may raise them between events. */
  readonly starts?: ReadonlyMap<number, number> | undefined;
  /** Also records of transactions that are open or were aborted. */
  readonly readUncommitted?: boolean | undefined;
}

export interface ScanHit {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
  /** What the matcher returned with it. */
  readonly extra?: unknown;
}

export interface ScanProgress {
  /** Offsets that are done, of `totalRecords`. Those without a record count as well. */
  readonly scannedRecords: number;
  /** Size of the batches that were read. */
  readonly scannedBytes: number;
  readonly totalRecords: number;
  readonly hits: number;
  /** The last record that was looked at. */
  readonly place: { readonly partition: number; readonly offset: number; readonly timestampMs: number } | null;
  /** Batches that cannot be decoded, and why the first of them can't. Consumers fail there. */
  readonly unreadable?: {
    readonly count: number;
    readonly partition: number;
    readonly offset: number;
    readonly reason: string;
  };
}

export interface ScanEvent {
  /** Those since the last event, in the order of the request. */
  readonly hits: readonly ScanHit[];
  readonly progress: ScanProgress;
  /** Newest summary of each worker's matcher, if matchers have one. */
  readonly summaries?: readonly unknown[];
  /** True in the last event. */
  readonly isComplete: boolean;
}
