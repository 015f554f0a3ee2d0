import type { Decoder } from '../../decoding/index.ts';
import type { KafkaRecord } from '../../protocol/index.ts';
import type { Matcher, ScanRange } from '../scan/index.ts';
import type { LogReader } from './log-reader.ts';
import type { PartReader } from './part-reader.ts';

/** Computes one thread's share of a result. Each offset reaches one collector: in a part, or as a record. */
export interface Collector<Result> extends Pick<Matcher, 'canSkip'> {
  /** Takes what it can from the parts. The offsets that it does not cover are the *rest*. May throw StartAgain. */
  addParts?(reader: PartReader): Promise<void>;
  /** Takes a record of the rest, which is valid until the result is settled. Without it, the rest is the caller's. */
  addRecord?(record: KafkaRecord, partition: number): unknown;
  /** Reads what else the result needs, such as the records of hits. Not called in the threads of a scan. */
  finish?(log: LogReader, rest: readonly ScanRange[]): Promise<void>;
  /** The result so far, which must be cloneable between threads. */
  result(): Result;
}

export interface CollectorContext {
  readonly decoder: Decoder;
  /** Maximum size of the columns that the thread may keep. */
  readonly cacheBytes: number;
}

/** The default export of a collector's program. It is called again for the same task when a read starts again. */
export type MakeCollector<Task, Result> = (
  task: Task,
  context: CollectorContext,
) => Collector<Result> | Promise<Collector<Result>>;

/** What a thread of the pool has read. */
export interface Collected<Result> {
  readonly result: Result;
  /** The offsets that are left to a scan. */
  readonly rest: readonly ScanRange[];
  /** Those of them for which this node has no part, so that another replica may do better. */
  readonly unindexed: readonly ScanRange[];
  /** The numbers of offsets that came from parts, and from the log. */
  readonly indexedRecords: number;
  readonly scannedRecords: number;
  readonly scannedBytes: number;
  /** `Decoded.unresolved` of some schema of the parts. */
  readonly unresolved: string | undefined;
}
