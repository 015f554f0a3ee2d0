import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type Api, Reader, Writer } from '../../../src/protocol/index.ts';

const SIZE_BYTES = 4;
const FLEXIBLE_HEADER = 2;
const TIMEOUT_MS = 30_000;

interface Call {
  readonly api: Api;
  readonly version: number;
  resolve(response: unknown): void;
  reject(error: Error): void;
}

/**
 * A connection that sends any request as it is, valid or not. Requests may be pipelined; answers come in order. A
 * request without an answer after 30 s closes the connection, and all requests on it fail.
 */
export class Wire {
  readonly #socket: Socket;
  readonly #clientId: string;
  readonly #calls: Call[] = [];
  readonly #writer = new Writer({ passThroughBytesMin: Number.POSITIVE_INFINITY });
  #received: Buffer = Buffer.alloc(0);

  private constructor(socket: Socket, clientId: string) {
    this.#socket = socket;
    this.#clientId = clientId;
    socket.setNoDelay(true);
    socket.setTimeout(TIMEOUT_MS, () => {
      if (this.#calls.length > 0) socket.destroy(new Error(`no answer to ${this.#calls[0]!.api.name}`));
    });
    socket.on('data', (bytes: Buffer) => this.#onData(bytes));
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error('the broker closed the connection')));
  }

  /** `address`: HOST:PORT. */
  static async open(address: string, clientId = 'chronik-compat'): Promise<Wire> {
    const at = address.lastIndexOf(':');
    const socket = connect({ host: address.slice(0, at), port: Number(address.slice(at + 1)) });
    await once(socket, 'connect');
    return new Wire(socket, clientId);
  }

  /** Sends a request and returns the response. Rejects if the broker closes the connection instead. */
  call<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
  ): Promise<Response> {
    const writer = this.#writer;
    writer.int16(api.apiKey);
    writer.int16(version);
    writer.int32(0);
    writer.nullableString(this.#clientId);
    if (api.requestHeaderVersion(version) >= FLEXIBLE_HEADER) writer.uvarint(0);
    api.writeRequest(writer, request, version);
    // Copied, because the writer uses its memory again.
    const frame = Buffer.concat(writer.takeFrame());
    return new Promise<Response>((resolve, reject) => {
      if (this.#socket.destroyed) return reject(new Error('the connection is closed'));
      this.#calls.push({ api: api as Api, version, resolve: resolve as Call['resolve'], reject });
      this.#socket.write(frame);
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #onData(bytes: Buffer): void {
    this.#received = this.#received.length === 0 ? bytes : Buffer.concat([this.#received, bytes]);
    while (this.#received.length >= SIZE_BYTES) {
      const end = SIZE_BYTES + this.#received.readInt32BE(0);
      if (this.#received.length < end) return;
      const reader = new Reader(this.#received.subarray(SIZE_BYTES, end));
      this.#received = this.#received.subarray(end);
      const { api, version, resolve, reject } = this.#calls.shift()!;
      try {
        reader.int32();
        if (api.responseHeaderVersion(version) >= 1) reader.skipTags();
        resolve(api.readResponse(reader, version));
      } catch (error) {
        reject(error as Error);
      }
    }
  }

  #fail(error: Error): void {
    for (const { reject } of this.#calls.splice(0)) reject(error);
  }
}
