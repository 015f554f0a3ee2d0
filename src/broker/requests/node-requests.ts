import {
  type AclResource,
  type AnyApiHandler,
  type ApiHandler,
  NodeRequestError,
  type NodeRequests,
  operationBits,
  type RequestContext,
} from '../../api/index.ts';
import { assert } from '../../base/index.ts';
import { type Api, ErrorCode, Reader, Writer } from '../../protocol/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';

/** The name of the calls between nodes: API key and version as int16, and the body of the Kafka request. */
const METHOD = 'kafka-request';
const HEADER_BYTES = 4;

/**
 * Kafka requests between the nodes of a cluster, over the transport instead of Kafka's port. A request to this node
 * takes the same path without the network.
 */
export class TransportRequests implements NodeRequests {
  readonly #nodeId: number;
  readonly #transport: Transport | undefined;
  readonly #writer = new Writer();
  #handlers: ReadonlyMap<number, ApiHandler<unknown, unknown>> | undefined;

  constructor(nodeId: number, transport: Transport | undefined) {
    this.#nodeId = nodeId;
    this.#transport = transport;
  }

  /** Starts to serve requests from this node and others. */
  serve(handlers: readonly AnyApiHandler[]): void {
    assert(this.#handlers === undefined, 'the handlers are given once');
    this.#handlers = new Map(handlers.map((handler) => [handler.api.apiKey, handler as ApiHandler<unknown, unknown>]));
    this.#transport?.serve(METHOD, (from, payload) => this.#answer(from, payload));
  }

  async send<Request, Response>(
    nodeId: number,
    api: Api<unknown, Request, Response>,
    version: number,
    request: Request,
    timeoutMs: number,
  ): Promise<Response> {
    const payload = this.#encode((writer) => {
      writer.int16(api.apiKey);
      writer.int16(version);
      api.writeRequest(writer, request, version);
    });
    const answer = await this.#exchange(nodeId, payload, timeoutMs);
    return api.readResponse(new Reader(answer), version);
  }

  #encode(write: (writer: Writer) => void): Buffer {
    try {
      write(this.#writer);
      return this.#writer.takeBuffer();
    } catch (error) {
      this.#writer.discard();
      throw error;
    }
  }

  async #exchange(nodeId: number, payload: Buffer, timeoutMs: number): Promise<Buffer> {
    try {
      if (nodeId === this.#nodeId) return await this.#answer(nodeId, payload);
      if (this.#transport === undefined) throw new RpcError('refused', `node ${nodeId} is not known`);
      return await this.#transport.call(nodeId, METHOD, payload, { timeoutMs });
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      throw new NodeRequestError(error.message, error.code === 'refused', { cause: error });
    }
  }

  async #answer(from: number, payload: Buffer): Promise<Buffer> {
    const apiKey = payload.readInt16BE(0);
    const version = payload.readInt16BE(2);
    const handler = this.#handlers?.get(apiKey);
    if (handler === undefined || version < handler.minVersion || version > handler.maxVersion) {
      throw new RpcError('refused', `this node does not handle version ${version} of the API ${apiKey} now`);
    }
    const { api } = handler;
    const request = api.readRequest(new Reader(payload, { position: HEADER_BYTES }), version);
    const releases: (() => void)[] = [];
    const response = await handler.handle(contextOf(from, apiKey, version, releases), request);
    const answer = this.#encode((writer) => api.writeResponse(writer, response, version));
    for (const release of releases) release();
    return answer;
  }
}

const ALL_OPERATIONS = (resource: AclResource): number => operationBits(resource, () => true);
/** Other nodes set a timeout for each request, so that none is cancelled. */
const NEVER = new AbortController().signal;

/** The context of a request from another node, which may do everything. */
function contextOf(from: number, apiKey: number, apiVersion: number, releases: (() => void)[]): RequestContext {
  const name = `node-${from}`;
  return {
    apiKey,
    apiVersion,
    correlationId: 0,
    clientId: name,
    clientHost: name,
    connectionId: name,
    principal: { type: 'User', name },
    listener: '',
    clientSoftwareName: 'chronik',
    clientSoftwareVersion: '',
    authorize: () => ErrorCode.NONE,
    permits: () => true,
    authorizedOperations: ALL_OPERATIONS,
    signal: NEVER,
    letNextBegin: () => {},
    onSent: (release) => releases.push(release),
  };
}
