/** A server that acknowledges records and stores nothing, which shows the limit of the client. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { apiVersionsApi } from '../../src/protocol/generated/api-versions.ts';
import { initProducerIdApi } from '../../src/protocol/generated/init-producer-id.ts';
import { metadataApi } from '../../src/protocol/generated/metadata.ts';
import { produceApi } from '../../src/protocol/generated/produce.ts';
import { type Api, Reader, Writer, writeResponseHeader } from '../../src/protocol/index.ts';

const HOST = '127.0.0.1';
const SIZE_BYTES = 4;
const FLEXIBLE_HEADER = 2;
/** Versions without topic ids, so that the server needs no state. */
const VERSIONS = [
  { apiKey: apiVersionsApi.apiKey, minVersion: 0, maxVersion: apiVersionsApi.maxVersion },
  { apiKey: initProducerIdApi.apiKey, minVersion: 0, maxVersion: 4 },
  { apiKey: metadataApi.apiKey, minVersion: 0, maxVersion: 9 },
  { apiKey: produceApi.apiKey, minVersion: 3, maxVersion: 9 },
];

/** Every topic exists. Its name is its number of partitions. */
export class Sink {
  readonly #servers: Server[] = [];
  readonly #ports: number[] = [];
  readonly #writer = new Writer();

  /** Listens on one port for each node, because a producer has requests in flight to each. */
  static async start(nodes: number): Promise<Sink> {
    const sink = new Sink();
    for (let node = 0; node < nodes; node++) {
      const server = createServer({ noDelay: true }, (socket) => sink.#serve(socket));
      await once(server.listen(0, HOST), 'listening');
      sink.#servers.push(server);
      sink.#ports.push((server.address() as AddressInfo).port);
    }
    return sink;
  }

  get bootstrap(): string {
    return this.#ports.map((port) => `${HOST}:${port}`).join(',');
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  #serve(socket: Socket): void {
    let chunks: Buffer[] = [];
    let received = 0;
    let needed = SIZE_BYTES;
    // A client that is killed resets its connections.
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      received += chunk.length;
      if (received < needed) return;
      let bytes: Buffer = chunks.length === 1 ? chunk : Buffer.concat(chunks);
      const responses: Buffer[] = [];
      for (;;) {
        needed = SIZE_BYTES + (bytes.length < SIZE_BYTES ? 0 : bytes.readInt32BE(0));
        if (bytes.length < needed) break;
        try {
          responses.push(this.#respond(new Reader(bytes.subarray(SIZE_BYTES, needed))));
        } catch (error) {
          console.error(`the server that stores nothing closes a connection: ${(error as Error).message}`);
          socket.destroy();
          return;
        }
        bytes = bytes.subarray(needed);
      }
      chunks = bytes.length === 0 ? [] : [bytes];
      received = bytes.length;
      if (responses.length > 0) socket.write(Buffer.concat(responses));
    });
  }

  #respond(reader: Reader): Buffer {
    const [apiKey, version, correlationId] = [reader.int16(), reader.int16(), reader.int32()];
    reader.nullableString();
    const answer = <Request, RequestInput, Response, ResponseInput>(
      api: Api<Request, RequestInput, Response, ResponseInput>,
      respond: (request: Request) => NoInfer<ResponseInput>,
    ): Buffer => {
      if (api.requestHeaderVersion(version) >= FLEXIBLE_HEADER) reader.skipTags();
      const response = respond(api.readRequest(reader, version));
      writeResponseHeader(this.#writer, api, version, correlationId);
      api.writeResponse(this.#writer, response, version);
      // Copied, because the writer uses its memory again.
      return Buffer.concat(this.#writer.takeFrame());
    };
    switch (apiKey) {
      case produceApi.apiKey:
        return answer(produceApi, ({ topicData }) => ({
          responses: topicData.map(({ name, partitionData }) => ({
            name,
            partitionResponses: partitionData.map(({ index }) => ({ index, errorCode: 0, baseOffset: 0 })),
          })),
        }));
      case metadataApi.apiKey:
        return answer(metadataApi, ({ topics }) => ({
          brokers: this.#ports.map((port, nodeId) => ({ nodeId, host: HOST, port })),
          clusterId: 'sink',
          topics: (topics ?? []).map(({ name }) => ({
            errorCode: 0,
            name,
            partitions: Array.from({ length: Number(name) }, (_, partitionIndex) => {
              const leaderId = partitionIndex % this.#ports.length;
              return { errorCode: 0, partitionIndex, leaderId, replicaNodes: [leaderId], isrNodes: [leaderId] };
            }),
          })),
        }));
      case initProducerIdApi.apiKey:
        return answer(initProducerIdApi, () => ({ errorCode: 0, producerId: 1, producerEpoch: 0 }));
      case apiVersionsApi.apiKey:
        return answer(apiVersionsApi, () => ({ errorCode: 0, apiKeys: VERSIONS }));
      default:
        throw new Error(`the API with the key ${apiKey} is not supported`);
    }
  }
}
