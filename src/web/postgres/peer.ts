import type { Socket } from 'node:net';
import { errorResponse } from './backend.ts';
import { type Frame, Frames } from './frontend.ts';

/** Reading and writing pause beyond this many bytes, unless a message needs more. */
const BUFFERED_BYTES_MAX = 64 * 1024;
/** A client has this long to read the last message. */
const LINGER_MS = 2_000;

/** The client's end of a connection: messages in both directions, with backpressure. */
export class Peer {
  readonly socket: Socket;
  readonly #frames = new Frames();
  readonly #closed = new AbortController();
  #unsent: Uint8Array[] = [];
  #unsentBytes = 0;
  #wake = (): void => {};
  readonly #onData = (chunk: Buffer): void => {
    this.#frames.push(chunk);
    if (this.#frames.length > BUFFERED_BYTES_MAX) this.socket.pause();
    this.#wake();
  };

  constructor(socket: Socket) {
    this.socket = socket;
    const close = (): void => {
      this.#closed.abort(new Error('the connection is closed'));
      this.#wake();
    };
    socket.on('data', this.#onData).on('drain', () => this.#wake());
    socket.on('error', close).on('close', close).resume();
    socket.on('end', () => socket.destroy());
    if (socket.destroyed) close();
  }

  /** Aborts when the client has left. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Rejects with SqlError for an invalid length, and with the reason of `closed`. */
  async read(hasType: boolean, bytesMax: number): Promise<Frame> {
    for (;;) {
      const frame = this.#frames.take(hasType, bytesMax);
      if (frame !== undefined) return frame;
      this.socket.resume();
      await this.#event();
    }
  }

  /** Waits for the first byte, and leaves it unread. */
  async firstByte(): Promise<number> {
    while (this.#frames.length === 0) await this.#event();
    return this.#frames.unread()[0]!;
  }

  /** Stops reading, so that TLS can take over the socket. False if there are bytes that it will read first. */
  release(): boolean {
    this.socket.off('data', this.#onData).pause();
    if (this.#frames.length > 0) this.socket.unshift(this.#frames.unread());
    return this.#frames.length === 0;
  }

  write(bytes: Uint8Array): void {
    this.#unsent.push(bytes);
    this.#unsentBytes += bytes.length;
  }

  /** Sends what has been written, and waits while the client is behind. */
  async flush(): Promise<void> {
    this.closed.throwIfAborted();
    const unsent = this.#unsent;
    [this.#unsent, this.#unsentBytes] = [[], 0];
    if (unsent.length > 0) this.socket.write(unsent.length === 1 ? unsent[0]! : Buffer.concat(unsent));
    while (this.socket.writableNeedDrain) await this.#event();
  }

  async flushIfFull(): Promise<void> {
    if (this.#unsentBytes >= BUFFERED_BYTES_MAX) await this.flush();
  }

  /** Tells the client why the connection ends, and closes it. */
  fail(error: unknown): void {
    if (this.closed.aborted) return;
    this.#closed.abort(error);
    this.#wake();
    // Closing with unread data resets the connection, and the client might never see the error.
    this.socket.off('data', this.#onData).resume();
    this.socket.end(Buffer.concat([...this.#unsent.splice(0), errorResponse(error, 'FATAL')]));
    setTimeout(() => this.socket.destroy(), LINGER_MS).unref();
  }

  async #event(): Promise<void> {
    this.closed.throwIfAborted();
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
  }
}
