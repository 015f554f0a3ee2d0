import { displayText } from './display-text.ts';
import { note } from './output.ts';
import { terminal } from './terminal.ts';

/** How often the line is redrawn, milliseconds. */
const INTERVAL_MS = 200;

/** A progress counter on standard error, drawn only on a terminal and only if the work takes longer than a moment. */
export class Progress {
  readonly #verb: string;
  readonly #startMs = performance.now();
  #lastMs = this.#startMs;
  #count = 0;
  #drawn = false;

  constructor(verb: string) {
    this.#verb = verb;
  }

  count(more: number): void {
    this.#count += more;
    const nowMs = performance.now();
    const { stderr } = terminal();
    if (stderr.isTTY !== true || nowMs - this.#lastMs < INTERVAL_MS) return;
    this.#lastMs = nowMs;
    this.#drawn = true;
    const perSecond = Math.round((this.#count / (nowMs - this.#startMs)) * 1_000);
    stderr.write(`\r\u001b[K${this.#verb} ${this.#count} records, ${perSecond} a second`);
  }

  /** Removes the line. */
  end(): void {
    if (this.#drawn) terminal().stderr.write('\r\u001b[K');
    this.#drawn = false;
  }
}

const BAR_WIDTH = 24;

/** The steps of something that takes time, on standard error: a bar on a terminal, else a line for each new message. */
export class StepProgress {
  #last = '';
  #drawn = false;

  step({ message, done, total }: { readonly message: string; readonly done: number; readonly total: number }): void {
    const { stderr } = terminal();
    if (stderr.isTTY !== true) {
      if (message !== this.#last) note(message);
      this.#last = message;
      return;
    }
    const filled = total === 0 ? 0 : Math.round((Math.min(done, total) / total) * BAR_WIDTH);
    const bar = `${'#'.repeat(filled)}${'.'.repeat(BAR_WIDTH - filled)}`;
    const line = `[${bar}] ${displayText(message)}`;
    stderr.write(`\r\u001b[K${line.slice(0, (stderr.columns ?? 80) - 1)}`);
    this.#drawn = true;
  }

  /** Leaves the last step on the screen. */
  end(): void {
    if (this.#drawn) terminal().stderr.write('\n');
    this.#drawn = false;
  }
}
