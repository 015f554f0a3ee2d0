import type { ScanRange, ScanSource } from '../types.ts';
import type { PackedHits } from './hit-pack.ts';

/** Parameters of a scan that a worker needs. */
export interface ScanTask {
  readonly id: number;
  readonly source: ScanSource;
  readonly topic: string;
  readonly topicId: string;
  readonly matcher: { readonly program: string; readonly parameter: unknown } | undefined;
  readonly readUncommitted: boolean;
  readonly isNewestFirst: boolean;
}

/** Looks for up to `hitsMax` hits in a part of a partition: its oldest, or its newest with isNewestFirst. */
export interface SliceOrder {
  readonly task: ScanTask;
  readonly range: ScanRange;
  readonly hitsMax: number;
}

export interface SliceResult {
  /** The completed range; smaller than requested if the slice reached a limit. */
  readonly range: ScanRange;
  /** Oldest first. */
  readonly packed: PackedHits;
  /** Size of the batches as stored, and uncompressed. */
  readonly bytes: number;
  readonly uncompressedBytes: number;
  readonly elapsedMs: number;
  /** Largest timestamps of the first and the last batch; -1 without records. */
  readonly firstTimestampMs: number;
  readonly lastTimestampMs: number;
  /** Set if the slice begins within a batch without records, as a recovery leaves it: the offsets of that batch. */
  readonly gap?: { readonly from: number; readonly to: number };
  /** Set if the matcher has a summary. Only some results carry it. */
  readonly hasSummary?: true;
  readonly summary?: unknown;
  /** Batches that cannot be decoded. */
  readonly unreadable?: { readonly count: number; readonly offset: number; readonly reason: string };
}

export interface ScanMethods {
  /** A slice of a scan. One at a time. */
  scan(order: SliceOrder): Promise<SliceResult>;
  /** The scan has ended: returns the matcher's last summary, and forgets the matcher. */
  finish(taskId: number): Promise<unknown>;
}
