import type { Clock, Lane, Limits } from '../../base/index.ts';
import { batchHeader, type ScanPace } from '../../protocol/index.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { READ_BYTES_MAX } from '../disk/read-buffers.ts';
import type { Segment } from '../segment/segment.ts';
import { checkBatch, checkedBatchBytes, damaged, expectedAt, readSegment } from '../segment/segment-walk.ts';

/** A step also ends after this time, since the first steps run in code that is not compiled yet. */
const STEP_MS = 2;
const UNIT_SHIFT = 8;
const UNITS_PER_LOOK = 50;

/** Splits background work into steps, which the node's scheduler paces. */
export class StepPace implements ScanPace {
  /** Bytes of the batches that this step has finished. */
  readBytes = 0;
  readonly #clock: Clock;
  readonly #limits: Limits;
  readonly #defer: (callback: () => void) => void;
  readonly #throwIfStopped: () => void;
  readonly #lane: Lane;
  #units = 0;
  #nextLook = 0;
  #startedMs = 0;

  constructor(
    clock: Clock,
    defer: (callback: () => void) => void,
    lane: Lane,
    throwIfStopped: () => void,
    limits: Limits,
  ) {
    this.#limits = limits;
    this.#clock = clock;
    this.#defer = defer;
    this.#lane = lane;
    this.#throwIfStopped = throwIfStopped;
  }

  isDue(bytes: number): boolean {
    this.#units += 1 + (bytes >> UNIT_SHIFT);
    if (this.#units < this.#nextLook) return false;
    this.#nextLook = this.#units + UNITS_PER_LOOK;
    return this.#units >= this.#limits.compactionStepUnits || this.#clock.monotonicMs() - this.#startedMs >= STEP_MS;
  }

  async turn(): Promise<void> {
    const { readBytes } = this;
    this.readBytes = 0;
    await (this.#lane.take(readBytes) ?? new Promise<void>((resolve) => this.#defer(resolve)));
    this.#throwIfStopped();
    this.#units = 0;
    this.#nextLook = UNITS_PER_LOOK;
    this.#startedMs = this.#clock.monotonicMs();
  }
}

/**
 * Checks the CRC of each batch of a segment and visits it, one after the other. A batch's bytes are valid until its
 * visit has resolved. Errors: DiskError, LogError('damaged'), and those of `visit`.
 */
export async function passThrough(
  files: FileCache,
  segment: Segment,
  pace: StepPace,
  visit: (batch: Buffer) => Promise<void> | undefined,
): Promise<void> {
  let buffer = Buffer.allocUnsafeSlow(Math.max(1, Math.min(READ_BYTES_MAX, segment.sizeBytes)));
  let expected = expectedAt(segment, 0);
  for (let position = 0; position < segment.sizeBytes;) {
    const wanted = Math.min(buffer.length, segment.sizeBytes - position);
    const count = await files.use(segment.path, {}, (file) =>
      readSegment(file, segment, { buffer, at: 0 }, position, wanted),
    );
    if (count < wanted || count < batchHeader.HEADER_BYTES)
      throw damaged(segment, position + count, 'the file ends early');
    let at = 0;
    while (at + batchHeader.HEADER_BYTES <= count) {
      const sizeBytes = checkedBatchBytes(segment, buffer, at, position + at, expected);
      if (at + sizeBytes > count) {
        if (sizeBytes > buffer.length) buffer = Buffer.allocUnsafeSlow(sizeBytes);
        break;
      }
      checkBatch(segment, buffer, at, position + at);
      expected = batchHeader.lastOffset(buffer, at) + 1;
      const visited = visit(buffer.subarray(at, at + sizeBytes));
      if (visited !== undefined) await visited;
      at += sizeBytes;
      pace.readBytes += sizeBytes;
      if (pace.isDue(sizeBytes)) await pace.turn();
    }
    position += at;
  }
}
