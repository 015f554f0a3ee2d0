/** Waiting pieces make up for this much time that long turns of the event loop have cost them. */
const CREDIT_SECONDS_MAX = 1;

export interface Lane {
  /** Counts a piece of work. Resolves when the earlier pieces are paid for with time, or at once if `signal` aborts. */
  take(bytes: number, signal?: AbortSignal): Promise<void> | undefined;
}

interface Piece {
  readonly bytes: number;
  readonly start: () => void;
}

/** The waiting pieces of one lane. The debt is in bytes, so that a new rate also applies to pieces that already wait. */
export class LaneQueue {
  readonly priority: number;
  readonly isHurried: () => boolean;
  readonly #bytesPerSecond: (nowMs: number) => number;
  readonly #pieces = new Set<Piece>();
  #debtBytes = 0;
  #paidMs = 0;

  constructor(priority: number, bytesPerSecond: (nowMs: number) => number, isHurried: () => boolean) {
    this.priority = priority;
    this.#bytesPerSecond = bytesPerSecond;
    this.isHurried = isHurried;
  }

  get isEmpty(): boolean {
    return this.#pieces.size === 0;
  }

  limitCredit(creditMs: number, nowMs: number): void {
    if (this.delayMs(nowMs) < -creditMs) this.#debtBytes = (-creditMs * this.#bytesPerSecond(nowMs)) / 1_000;
  }

  add(bytes: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const start = (): void => {
        this.#pieces.delete(piece);
        signal?.removeEventListener('abort', start);
        resolve();
      };
      const piece = { bytes, start };
      this.#pieces.add(piece);
      signal?.addEventListener('abort', start);
    });
  }

  /** The time until the next piece is due; 0 or less if it is. */
  delayMs(nowMs: number): number {
    const rate = this.#bytesPerSecond(nowMs);
    const elapsedMs = nowMs - this.#paidMs;
    this.#paidMs = nowMs;
    if (rate === Number.POSITIVE_INFINITY) this.#debtBytes = 0;
    else this.#debtBytes = Math.max(this.#debtBytes - (elapsedMs * rate) / 1_000, -CREDIT_SECONDS_MAX * rate);
    return (this.#debtBytes * 1_000) / rate;
  }

  /** Returns the size of the piece. */
  startNext(): number {
    const [piece] = this.#pieces;
    this.#debtBytes += piece!.bytes;
    piece!.start();
    return piece!.bytes;
  }

  startAll(): void {
    for (const { start } of this.#pieces) start();
  }
}
