import { connect, type Socket } from 'node:net';
import {
  type Api,
  ApiKey,
  type DescribeGroupsResponse,
  ErrorCode,
  type FindCoordinatorResponse,
  loadApi,
  Reader,
  Writer,
} from '../../src/protocol/index.ts';
import { eventually } from './patience.ts';

/** Encodes a request as one frame. */
export async function requestFrame(
  apiKey: number,
  version: number,
  correlationId: number,
  body: unknown,
  clientId = 'test',
): Promise<Buffer> {
  const api = (await loadApi(apiKey)) as Api;
  const writer = new Writer();
  writer.int16(apiKey);
  writer.int16(version);
  writer.int32(correlationId);
  writer.nullableString(clientId);
  if (api.requestHeaderVersion(version) >= 2) writer.uvarint(0);
  api.writeRequest(writer, body, version);
  return Buffer.concat(writer.takeFrame());
}

/** A client that sends exactly what a test tells it to, and returns what it receives frame by frame. */
export class WireClient {
  readonly socket: Socket;
  #chunks: Buffer[] = [];
  #receivedBytes = 0;
  #waiting: (() => void)[] = [];
  #correlationId = 0;
  closed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#receivedBytes += chunk.length;
      this.#wake();
    });
    socket.on('error', () => {});
    socket.on('close', () => {
      this.closed = true;
      this.#wake();
    });
  }

  static async connect(port: number, host = '127.0.0.1'): Promise<WireClient> {
    const socket = connect({ port, host, noDelay: true });
    const client = new WireClient(socket);
    await new Promise<void>((resolve) => socket.once('connect', resolve).once('close', () => resolve()));
    return client;
  }

  write(bytes: Buffer): void {
    this.socket.write(bytes);
  }

  /** Returns the next frame without its size prefix; rejects if the connection is closed first. */
  async frame(): Promise<Buffer> {
    for (;;) {
      const wanted = 4 + (this.#receivedBytes >= 4 ? this.#merge(4).readInt32BE(0) : 0);
      if (this.#receivedBytes >= wanted && wanted > 4) {
        const received = this.#merge(wanted);
        this.#chunks[0] = received.subarray(wanted);
        this.#receivedBytes -= wanted;
        return received.subarray(4, wanted);
      }
      if (this.closed) throw new Error('CONNECTION CLOSED');
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  /** Sends a request without waiting for the response. Returns its correlation id. */
  async send(apiKey: number, version: number, body: unknown): Promise<number> {
    const correlationId = ++this.#correlationId;
    this.write(await requestFrame(apiKey, version, correlationId, body));
    return correlationId;
  }

  /** Receives and decodes the next response. */
  async receive<Response>(apiKey: number, version: number): Promise<{ correlationId: number; body: Response }> {
    const api = (await loadApi(apiKey)) as Api;
    const reader = new Reader(await this.frame());
    const correlationId = reader.int32();
    if (api.responseHeaderVersion(version) >= 1) reader.skipTags();
    const body = api.readResponse(reader, version) as Response;
    reader.expectEnd();
    return { correlationId, body };
  }

  async request<Response>(apiKey: number, version: number, body: unknown): Promise<Response> {
    await this.send(apiKey, version, body);
    return (await this.receive<Response>(apiKey, version)).body;
  }

  /**
   * Waits until the topic of the group's coordinator exists and, if this node leads it, is loaded. A single request waits
   * for neither for long. Returns the coordinator's node id.
   */
  findCoordinator(group: string): Promise<number> {
    return eventually(async () => {
      const found = await this.request<FindCoordinatorResponse>(ApiKey.FindCoordinator, 3, { key: group });
      if (found.errorCode !== ErrorCode.NONE) return undefined;
      const { groups } = await this.request<DescribeGroupsResponse>(ApiKey.DescribeGroups, 5, { groups: [group] });
      return groups[0]!.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? undefined : found.nodeId;
    }, `the coordinator of ${group}`);
  }

  /** Resolves when the other side has closed the connection. */
  async waitForClose(): Promise<void> {
    while (!this.closed) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  close(): void {
    this.socket.destroy();
  }

  /** Returns the first chunk, merged with later ones if it has less than `length` bytes. */
  #merge(length: number): Buffer {
    if (this.#chunks[0]!.length < length) this.#chunks = [Buffer.concat(this.#chunks)];
    return this.#chunks[0]!;
  }

  #wake(): void {
    for (const waiting of this.#waiting.splice(0)) waiting();
  }
}
