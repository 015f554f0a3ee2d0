import { roughly } from '../../base/index.ts';

export const SAMPLE_MS = 250;
/** Older measurements are forgotten. */
const WINDOW_MS = 60_000;

const PAUSE_MS_MIN = 100;
/** A single pause, such as the sleep of a laptop, is over before anyone can act. */
const PAUSES_MIN = 3;
const PAUSED_MS_MIN = 3_000;
/** The symptom ends after this time without a pause. */
const CALM_MS = 20_000;

/** A disk is slow if it takes longer than this for a write, plus the time for its bytes at 20 MB/s. */
const WRITE_MS_MAX = 100;
const BYTES_PER_MS_MIN = 20_000;
/** The latest samples with writes decide. Counting writes would let one fast second outvote a slow minute. */
const DISK_SAMPLES = 40;
const SLOW_SAMPLES_MIN = 3;
const HUNG_MS = 5_000;

/** Totals since the start. */
export interface StallSample {
  readonly nowMs: number;
  /** CPU time of the event loop's thread. */
  readonly cpuMs: number;
  /** Commits of the write-ahead log, and the time that they took. */
  readonly writes: number;
  readonly writeMs: number;
  /** Includes segments, which share the disk. */
  readonly writtenBytes: number;
  /** See LogManager.awaitedCommit. */
  readonly awaitedCommit: number | undefined;
}

/**
 * Tells a slow disk, a paused process and a busy one apart, from samples that are due every SAMPLE_MS. All three make
 * writes look slow, but only the last two delay the sample, and only the last uses CPU time meanwhile.
 */
export class Stalls {
  #last: StallSample;
  #pauses: { readonly atMs: number; readonly ms: number }[] = [];
  #writes: { readonly atMs: number; readonly meanMs: number; readonly isSlow: boolean }[] = [];
  /** The longest delay of a sample during the present write. */
  #lateMs = 0;
  #waitedMs = 0;

  constructor(first: StallSample) {
    this.#last = first;
  }

  add(sample: StallSample): void {
    const last = this.#last;
    this.#last = sample;
    const { nowMs: atMs, awaitedCommit } = sample;
    const lateMs = Math.max(0, atMs - last.nowMs - SAMPLE_MS);
    const pausedMs = lateMs - (sample.cpuMs - last.cpuMs);
    if (pausedMs >= PAUSE_MS_MIN) this.#pauses = [...this.#recent(this.#pauses), { atMs, ms: pausedMs }];

    const isWaiting = awaitedCommit !== undefined && awaitedCommit === last.awaitedCommit;
    this.#waitedMs = isWaiting ? this.#waitedMs + SAMPLE_MS : 0;
    this.#lateMs = Math.max(this.#lateMs, lateMs);
    const writes = sample.writes - last.writes;
    if (writes > 0 && this.#lateMs < WRITE_MS_MAX / 2) {
      const tookMs = sample.writeMs - last.writeMs;
      const allowedMs = writes * WRITE_MS_MAX + (sample.writtenBytes - last.writtenBytes) / BYTES_PER_MS_MIN;
      this.#writes.push({ atMs, meanMs: tookMs / writes, isSlow: tookMs > allowedMs });
      if (this.#writes.length > DISK_SAMPLES) this.#writes.shift();
    }
    if (!isWaiting) this.#lateMs = awaitedCommit === undefined ? 0 : lateMs;
  }

  get pauses(): string | undefined {
    const pauses = this.#recent(this.#pauses);
    const pausedMs = pauses.reduce((sum, { ms }) => sum + ms, 0);
    if (pauses.length < PAUSES_MIN || pausedMs < PAUSED_MS_MIN) return undefined;
    if (this.#last.nowMs - pauses.at(-1)!.atMs > CALM_MS) return undefined;
    return `${pauses.length} times in the last minute, for at least ${roughly(pausedMs)} in total`;
  }

  get slowDisk(): string | undefined {
    if (this.#waitedMs >= HUNG_MS) return `a write has been waiting for ${roughly(this.#waitedMs)}`;
    const writes = this.#recent(this.#writes);
    const slow = writes.filter(({ isSlow }) => isSlow);
    if (slow.length < SLOW_SAMPLES_MIN || 2 * slow.length <= writes.length) return undefined;
    return `a write takes ${Math.round(slow.reduce((sum, { meanMs }) => sum + meanMs, 0) / slow.length)} ms`;
  }

  #recent<Entry extends { readonly atMs: number }>(entries: readonly Entry[]): Entry[] {
    return entries.filter(({ atMs }) => this.#last.nowMs - atMs < WINDOW_MS);
  }
}
