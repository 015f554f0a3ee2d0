import { LogError, type Offset } from '../types.ts';

/** The offsets [fromOffset, toOffset). */
export interface OffsetRange {
  readonly fromOffset: Offset;
  readonly toOffset: Offset;
}

/** Some records of a segment cannot be read. Unlike after other damage, the log stays in service. */
export class DamagedRecordsError extends LogError {
  constructor(message: string) {
    super('damaged', message);
  }
}

/** Returns the first whole batches of a range from another copy of the log; undefined if it has none at the moment. */
export type BatchSource = (range: OffsetRange) => Promise<Buffer | undefined>;

/** The damaged records in the segments of a log, as far as reads have met them since the start. */
export interface LogDamage {
  /** Oldest first. */
  readonly ranges: readonly OffsetRange[];
  /** Size of the largest damaged segment. A repair needs that much room. */
  readonly sizeBytes: number;
  /** How many reads have failed on them, not counting those of scrubbing. */
  readonly refusedReads: number;
  /**
   * Replaces damaged batches by the same ones from memory, the object store or `sources`, segment by segment. Calls
   * `onMissing` for a segment when none of them had the batch last asked for. Resolves with whether all are repaired.
   * Rejects with LogError.
   */
  repair(sources: readonly BatchSource[], onMissing?: () => void): Promise<boolean>;
  /** For the repair of another replica: the first batches of a range; empty if they are gone. Rejects with LogError. */
  supply(range: OffsetRange): Promise<Buffer>;
  /** Returns the ranges that are damaged now. Reads all segments if none is known. Rejects with LogError. */
  find(): Promise<readonly OffsetRange[]>;
  /**
   * Gives up the records that `find` returns and `repair` cannot restore, so that readers pass over them. Only for a log
   * without other replicas. `onSkipped` gets the ranges of each segment that is finished. Rejects with LogError.
   */
  skip(onSkipped: (ranges: readonly OffsetRange[]) => void): Promise<void>;
  /** Takes the log offline, so that it is rebuilt. Does nothing if no damage is left. */
  giveUp(): void;
}

/** Names offsets as people do, with the last one included. */
export function describeOffsets(ranges: readonly OffsetRange[]): string {
  const [first] = ranges;
  if (ranges.length === 1 && first!.toOffset === first!.fromOffset + 1) return `offset ${first!.fromOffset}`;
  const named = ranges.slice(0, 5).map(({ fromOffset, toOffset }) => `${fromOffset} to ${toOffset - 1}`);
  return `offsets ${named.join(', ')}${ranges.length > named.length ? ' and more' : ''}`;
}
