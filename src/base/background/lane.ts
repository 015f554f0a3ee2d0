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

  add(bytes: number, nowMs: number, signal: AbortSignal | undefined): Promise<void> {
    // Idle time earns no credit, which would be spent in a burst.
    if (this.isEmpty && this.delayMs(nowMs) <= 0) this.#debtBytes = 0;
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
    // Credit makes up only for the last wait, which a long turn of the event loop may have stretched.
    if (rate === Number.POSITIVE_INFINITY) this.#debtBytes = 0;
    else if (elapsedMs > 0) this.#debtBytes = Math.max(0, this.#debtBytes) - (elapsedMs * rate) / 1_000;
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
