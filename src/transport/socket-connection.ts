import type { Socket } from 'node:net';
import type { Connection, ConnectionEvents } from '../base/index.ts';

/** A connection over any kind of socket. It reads into the socket's own buffers, unlike that of `createNodeNetwork`. */
export class SocketConnection implements Connection {
  readonly remoteAddress: string;
  readonly #socket: Socket;
  #events: ConnectionEvents | undefined;

  constructor(socket: Socket, remoteAddress: string) {
    this.#socket = socket;
    this.remoteAddress = remoteAddress;
    // Ignore errors before `listening` and after `close`.
    socket.on('error', () => {});
  }

  listening(events: ConnectionEvents): this {
    this.#events = events;
    this.#socket.on('drain', this.#onDrain);
    this.#socket.on('error', this.#onError);
    this.#socket.on('end', this.#onEnd);
    this.#socket.on('close', this.#onEnd);
    // The socket may have been paused to peek at its first bytes.
    this.#socket.on('data', this.#onData).resume();
    return this;
  }

  connected(): void {
    this.#events?.connected?.();
  }

  write(bytes: Buffer, done?: () => void): boolean {
    return this.#socket.write(bytes, done);
  }

  cork(): void {
    this.#socket.cork();
  }

  uncork(): void {
    this.#socket.uncork();
  }

  close(): void {
    this.#events = undefined;
    this.#socket.destroy();
  }

  detach(head: Buffer): object {
    const socket = this.#socket;
    this.#events = undefined;
    socket.off('drain', this.#onDrain).off('error', this.#onError).off('data', this.#onData);
    socket.off('end', this.#onEnd).off('close', this.#onEnd);
    socket.pause();
    socket.unshift(head);
    return socket;
  }

  readonly #onData = (bytes: Buffer): void => this.#events?.data(bytes);

  readonly #onDrain = (): void => this.#events?.drain();

  readonly #onError = (error: Error): void => this.#closed(error);

  readonly #onEnd = (): void => {
    this.#socket.destroy();
    this.#closed(undefined);
  };

  #closed(error: Error | undefined): void {
    const events = this.#events;
    this.#events = undefined;
    events?.closed(error);
  }
}
