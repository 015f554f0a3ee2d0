import { type Clock, sleep } from '../../base/index.ts';
import { batchHeader, type ScanPace, STORED_UNCOMPRESSED_BYTES_MAX, scanRecords } from '../../protocol/index.ts';
import type { TimestampOffset } from '../record-log.ts';
import type { Offset, TimestampMs } from '../types.ts';

/** Decompressed bytes that a search reads in one turn of the event loop; about a millisecond with gzip. */
const STEP_BYTES = 256 << 10;
/** Reading a record takes about as long as decompressing this many bytes. */
const RECORD_COST_BYTES = 32;

/** The records that a search accepts: those in [from, to) with a timestamp of at least `least`. */
export interface TimeRange {
  readonly least: TimestampMs;
  readonly from: Offset;
  readonly to: Offset;
}

/**
 * Searches the records of batches by time, in steps, because a batch can expand to hundreds of megabytes. A batch must
 * stay unchanged until its search resolves. Errors: RecordsError.
 */
export class BatchTimes {
  readonly #pace: ScanPace;

  constructor(clock: Clock) {
    let stepBytes = 0;
    this.#pace = {
      isDue: (bytes) => {
        stepBytes += bytes + RECORD_COST_BYTES;
        return stepBytes >= STEP_BYTES;
      },
      turn: () => {
        stepBytes = 0;
        return sleep(clock, 0);
      },
    };
  }

  /** The first accepted record. */
  first(batch: Buffer, range: TimeRange): Promise<TimestampOffset | undefined> {
    return this.#search(batch, range, () => Number.POSITIVE_INFINITY);
  }

  /** The first of the accepted records that have the largest timestamp. */
  latest(batch: Buffer, range: TimeRange): Promise<TimestampOffset | undefined> {
    return this.#search(batch, range, (found) => found + 1);
  }

  /** `nextLeast`: the timestamp that a later record needs to replace one that was found. */
  async #search(
    batch: Buffer,
    { least, from, to }: TimeRange,
    nextLeast: (found: TimestampMs) => TimestampMs,
  ): Promise<TimestampOffset | undefined> {
    const appendTime = batchHeader.isLogAppendTime(batch, 0) ? batchHeader.maxTimestamp(batch, 0) : undefined;
    const leaderEpoch = batchHeader.partitionLeaderEpoch(batch, 0);
    let needed = least;
    let found: TimestampOffset | undefined;
    const options = { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX, pace: this.#pace };
    await scanRecords(batch, 0, options, ({ offset, timestamp: ownTime }) => {
      const timestamp = appendTime ?? ownTime;
      if (timestamp < needed || offset < from || offset >= to) return;
      found = { timestamp, offset, leaderEpoch };
      needed = nextLeast(timestamp);
    });
    return found;
  }
}
