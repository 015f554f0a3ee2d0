import type { AclOperation, AclResource, Login, Principal, RequestContext } from '../../api/index.ts';
import type { SharedBuffer } from '../../base/index.ts';
import type { Reader } from '../../protocol/index.ts';
import type { Client } from './client.ts';
import type { Route } from './routes.ts';

/** One request of a connection, from its frame to its response. Serves as the handler's context. */
export class Request implements RequestContext {
  readonly client: Client;
  readonly route: Route;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string;
  readonly sizeBytes: number;
  readonly receivedMs: number;
  /** Positioned at the first byte of the body; undefined once the request has begun. */
  body: Reader | undefined;
  /** The request was handled. If `response` is undefined then, no response is sent. */
  isDone = false;
  response: unknown;
  /** See RequestContext. */
  forwardedFor: string | undefined;
  /** See RequestContext. */
  statedAddress: string | undefined;
  /** How long its handler has kept the event loop busy before it first waited; 0 if nobody asks. */
  busyMs = 0;
  /** See RequestContext.letNextBegin. */
  letsNextBegin = false;
  /** Called by {@link letNextBegin}. */
  onLetNextBegin: (() => void) | undefined;
  /** See RequestContext. The request holds it until {@link returnFrame}. */
  memory: SharedBuffer | undefined;
  #release: (() => void) | undefined;

  constructor(
    client: Client,
    route: Route,
    apiVersion: number,
    correlationId: number,
    body: Reader,
    sizeBytes: number,
    receivedMs: number,
  ) {
    this.client = client;
    this.route = route;
    this.apiVersion = apiVersion;
    this.correlationId = correlationId;
    this.clientId = client.id;
    this.body = body;
    this.sizeBytes = sizeBytes;
    this.receivedMs = receivedMs;
  }

  get apiKey(): number {
    return this.route.apiKey;
  }
  get clientHost(): string {
    return this.client.host;
  }
  get connectionId(): string {
    return this.client.connectionId;
  }
  get connection(): object {
    return this.client;
  }
  get principal(): Principal {
    return this.client.principal;
  }
  get login(): Login | undefined {
    return this.client.login;
  }
  get disconnect(): () => void {
    return this.client.disconnect;
  }
  get listener(): string {
    return this.client.listener;
  }
  get clientSoftwareName(): string {
    return this.client.softwareName;
  }
  get clientSoftwareVersion(): string {
    return this.client.softwareVersion;
  }
  get signal(): AbortSignal {
    return this.client.signal;
  }

  authorize(operation: AclOperation, resource: AclResource, name: string | null): number {
    return this.client.authorize(operation, resource, name);
  }

  permits(operation: AclOperation, resource: AclResource, name: string | null): boolean {
    return this.client.permits(operation, resource, name);
  }

  authorizedOperations(resource: AclResource, name: string): number {
    return this.client.authorizedOperations(resource, name);
  }

  /** Call this after the request was handled. */
  returnFrame(): void {
    this.memory?.release();
    this.memory = undefined;
  }

  letNextBegin(): void {
    this.letsNextBegin = true;
    this.onLetNextBegin?.();
  }

  onSent(release: () => void): void {
    const earlier = this.#release;
    this.#release =
      earlier === undefined
        ? release
        : () => {
            earlier();
            release();
          };
  }

  /** Returns the callback to run after the response was sent, and forgets it. Undefined if there is none. */
  takeRelease(): (() => void) | undefined {
    const release = this.#release;
    this.#release = undefined;
    return release;
  }
}
