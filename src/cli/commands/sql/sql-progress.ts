import { terminal } from '../../output/terminal.ts';

const MB = 1_000_000;
/** Delay before progress is shown, since quick queries need none. */
const QUIET_MS = 700;
const count = new Intl.NumberFormat('en-US');

/** How much of the topics a query has read, in a line on standard error; only on a terminal. */
export class SqlProgress {
  readonly #startMs = performance.now();
  #isDrawn = false;

  show(progress: {
    readonly scanned_records: number;
    readonly scanned_bytes: number;
    readonly total_records: number;
  }): void {
    const { stderr } = terminal();
    const { scanned_records: scanned, scanned_bytes: bytes, total_records: total } = progress;
    const elapsedMs = performance.now() - this.#startMs;
    if (stderr.isTTY !== true || total === 0 || elapsedMs < QUIET_MS) return;
    const rate = Math.round(bytes / MB / (elapsedMs / 1_000));
    stderr.write(`\r\u001b[K${count.format(scanned)} of ${count.format(total)} records, ${rate} MB a second`);
    this.#isDrawn = true;
  }

  /** Removes the line. */
  end(): void {
    if (this.#isDrawn) terminal().stderr.write('\r\u001b[K');
    this.#isDrawn = false;
  }
}
