import { setImmediate } from 'node:timers/promises';

/** Other requests get their turn after this much work. */
const TURN_MS = 10;
/** The clock is read once for this many records. */
const RECORDS_PER_READING = 16;

/** Divides the work on a request's records: `if (turns.isOver()) await turns.next()` after each record. */
export class Turns {
  #count = 0;
  #startMs = performance.now();

  isOver(): boolean {
    return ++this.#count % RECORDS_PER_READING === 0 && performance.now() - this.#startMs >= TURN_MS;
  }

  async next(): Promise<void> {
    await setImmediate();
    this.#startMs = performance.now();
  }
}
