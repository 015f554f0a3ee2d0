import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { type Clock, systemClock, type Timer } from '../../base/index.ts';

/** Limit for lines that wait for a slow reader. Above it, the oldest lines are dropped. */
const WAITING_BYTES_MAX = 1_048_576;
const RETRY_INTERVAL_MS = 50;
/** How long `flush` waits until the last lines of a process are written. */
const LAST_WAIT_MS = 1_000;
const LAST_WAIT_STEP_MS = 10;
const neverWoken = new Int32Array(new SharedArrayBuffer(4));

export interface LogOutputOptions {
  /** Writes some of the bytes and returns how many. Throws EAGAIN instead of waiting. */
  readonly write: (bytes: Buffer) => number;
  readonly clock?: Clock;
  /** Default 1 MiB. */
  readonly waitingBytesMax?: number;
}

/**
 * Writes log lines without waiting for their reader: a line is written before `write` returns, or it is queued in
 * memory, up to a limit. Lines that cannot be written are dropped and counted.
 */
export class LogOutput {
  /** Called with the number of dropped lines once the queued lines are written. */
  onRecovered: (droppedLines: number) => void = () => {};
  readonly #options: LogOutputOptions;
  readonly #clock: Clock;
  readonly #waitingBytesMax: number;
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** The first queued line is partly written. */
  #isFirstBegun = false;
  #dropped = 0;
  #reported = 0;
  #retry: Timer | undefined;

  constructor(options: LogOutputOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#waitingBytesMax = options.waitingBytesMax ?? WAITING_BYTES_MAX;
  }

  /** Lines dropped since the start. */
  get droppedLines(): number {
    return this.#dropped;
  }

  write(line: string): void {
    const bytes = Buffer.from(line);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    // While lines are queued, only the timer retries, not each new line.
    if (this.#retry === undefined) this.#drain();
    while (this.#waitingBytes > this.#waitingBytesMax && this.#waiting.length > 1)
      this.#drop(this.#isFirstBegun ? 1 : 0);
  }

  /** Blocks the process for up to a second until the queued lines are written. For the end of the process. */
  flush(): void {
    const untilMs = this.#clock.monotonicMs() + LAST_WAIT_MS;
    this.#drain();
    while (this.#waiting.length > 0 && this.#clock.monotonicMs() < untilMs) {
      Atomics.wait(neverWoken, 0, 0, LAST_WAIT_STEP_MS);
      this.#drain();
    }
  }

  #drain(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    while (this.#waiting.length > 0) {
      const [line] = this.#waiting as [Buffer];
      let written: number;
      try {
        written = this.#options.write(line);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'EAGAIN') {
          this.#retry = this.#clock.setTimer(RETRY_INTERVAL_MS, () => this.#drain());
          return;
        }
        // The reader has ended or the disk is full. A log that cannot be written must not stop the server.
        this.#drop(0);
        continue;
      }
      this.#waitingBytes -= written;
      this.#isFirstBegun = written < line.length;
      if (this.#isFirstBegun) this.#waiting[0] = line.subarray(written);
      else this.#waiting.shift();
      this.#report();
    }
  }

  #drop(place: number): void {
    const [line] = this.#waiting.splice(place, 1);
    this.#waitingBytes -= line!.length;
    if (place === 0) this.#isFirstBegun = false;
    this.#dropped++;
  }

  #report(): void {
    const lines = this.#dropped - this.#reported;
    if (lines === 0 || this.#waiting.length > 0) return;
    this.#reported = this.#dropped;
    this.onRecovered(lines);
  }
}

/** Output to standard output (1) or standard error (2). */
export function standardOutput(descriptor: 1 | 2): LogOutput {
  let own: number | undefined;
  return new LogOutput({
    write: (bytes) => {
      own ??= withoutWaiting(descriptor);
      return writeSync(own, bytes);
    },
  });
}

/**
 * Returns a descriptor for the same pipe, terminal or socket whose writes fail with EAGAIN instead of blocking. Pipes
 * and terminals are opened again, because the mode of a descriptor applies to all processes that have inherited it.
 */
function withoutWaiting(descriptor: 1 | 2): number {
  const kind = fstatSync(descriptor);
  if (kind.isFIFO() || kind.isCharacterDevice()) {
    try {
      const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
      return openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
    } catch {
      // Not Linux, or a pipe of another user.
    }
  }
  // Node's stream makes the descriptor of a pipe or socket non-blocking, and blocking again when the process exits.
  // Files never wait for a reader.
  if (!kind.isFile()) void (descriptor === 1 ? process.stdout : process.stderr);
  return descriptor;
}
