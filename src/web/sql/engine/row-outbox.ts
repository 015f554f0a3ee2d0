import type { FromEngine } from '../messages.ts';

/** Maximum number of pieces in flight. */
const PIECES_MAX = 4;

export interface Piece {
  readonly bytes: Uint8Array;
  readonly rowCount: number;
}

/** Sends the rows of one query to the web process, with backpressure. */
export class RowOutbox {
  readonly #send: (message: FromEngine) => void;
  readonly #signal: AbortSignal;
  readonly #waiting: (() => void)[] = [];

  constructor(send: (message: FromEngine) => void, signal: AbortSignal) {
    this.#send = send;
    this.#signal = signal;
    signal.addEventListener('abort', () => {
      for (const resolve of this.#waiting.splice(0)) resolve();
    });
  }

  /** Resolves when the piece is taken, or the query is cancelled. */
  send({ bytes, rowCount }: Piece): Promise<void> {
    if (this.#signal.aborted) return Promise.resolve();
    this.#send({ kind: 'rows', bytes, rowCount });
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  async sendAll(pieces: Iterable<Piece> | AsyncIterable<Piece>): Promise<void> {
    const underWay: Promise<void>[] = [];
    for await (const piece of pieces) {
      if (underWay.push(this.send(piece)) >= PIECES_MAX) await underWay.shift();
      this.#signal.throwIfAborted();
    }
  }

  taken(): void {
    this.#waiting.shift()?.();
  }
}
