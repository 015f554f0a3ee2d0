import { AclOperation, AclResource, CLUSTER_RESOURCE, operationBits, type Principal } from '../../api/index.ts';
import { METADATA_TOPIC } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { SaslLogin } from '../security/sasl-login.ts';
import type { Authorizer } from './authorizer.ts';

const REFUSALS: Readonly<Record<AclResource, number>> = {
  [AclResource.Topic]: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  [AclResource.Group]: ErrorCode.GROUP_AUTHORIZATION_FAILED,
  [AclResource.Cluster]: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  [AclResource.TransactionalId]: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  [AclResource.DelegationToken]: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  [AclResource.User]: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
};

const ALL_OPERATIONS: Readonly<Record<AclResource, number>> = {
  [AclResource.Topic]: operationBits(AclResource.Topic, () => true),
  [AclResource.Group]: operationBits(AclResource.Group, () => true),
  [AclResource.Cluster]: operationBits(AclResource.Cluster, () => true),
  [AclResource.TransactionalId]: operationBits(AclResource.TransactionalId, () => true),
  [AclResource.DelegationToken]: operationBits(AclResource.DelegationToken, () => true),
  [AclResource.User]: operationBits(AclResource.User, () => true),
};

/** The client of one connection: who it is, what it may do, and whether it still waits for responses. */
export class Client {
  readonly connectionId: string;
  /** The address of the other end of the connection. */
  readonly address: string;
  /** The address for ACLs and the audit: `address`, or that of the user for whom a web process has logged in. */
  host: string;
  readonly listener: string;
  /** The client's identity; changes when it authenticates. */
  principal: Principal;
  /** Undefined on a listener where clients do not authenticate. */
  login: SaslLogin | undefined;
  /** Closes the connection. */
  disconnect: () => void = () => {};
  /** Name and version of its software, from ApiVersions v3+ on (KIP-511); '' before. */
  softwareName = '';
  softwareVersion = '';
  /** Client id of the latest request. */
  id = '';
  /** The bytes of `id`. Compared first, because nearly every request has the same one. */
  #idBytes: Buffer = Buffer.alloc(0);
  readonly #authorizer: Authorizer | undefined;
  #gone: AbortController | undefined;
  #isGone = false;

  constructor(
    connectionId: string,
    host: string,
    listener: string,
    principal: Principal,
    authorizer: Authorizer | undefined,
  ) {
    this.connectionId = connectionId;
    this.address = host;
    this.host = host;
    this.listener = listener;
    this.principal = principal;
    this.#authorizer = authorizer;
  }

  /** Reads the client id of a request from `frame`. */
  readId(frame: Buffer, start: number, end: number): void {
    const known = this.#idBytes;
    let isSame = known.length === end - start;
    for (let i = 0; isSame && i < known.length; i++) isSame = known[i] === frame[start + i];
    if (isSame) return;
    this.#idBytes = Buffer.from(frame.subarray(start, end));
    this.id = this.#idBytes.toString('utf8');
  }

  /** There are operations that the client may not perform. */
  get isRestricted(): boolean {
    return this.#authorizer !== undefined;
  }

  /** See RequestContext. */
  authorize(operation: AclOperation, resource: AclResource, name: string | null): number {
    if (this.permits(operation, resource, name)) return ErrorCode.NONE;
    this.#authorizer?.onRefused?.(this, operation, resource, name);
    return REFUSALS[resource];
  }

  /** See RequestContext. */
  permits(operation: AclOperation, resource: AclResource, name: string | null): boolean {
    // There are the salted passwords of all users. As in Kafka, only brokers read the metadata.
    if (name === METADATA_TOPIC && resource === AclResource.Topic && operation === AclOperation.Read)
      return this.permits(AclOperation.ClusterAction, AclResource.Cluster, CLUSTER_RESOURCE);
    return this.#authorizer?.allows(this, operation, resource, name) ?? true;
  }

  /** See RequestContext. */
  authorizedOperations(resource: AclResource, name: string): number {
    if (!this.isRestricted) return ALL_OPERATIONS[resource];
    return operationBits(resource, (operation) => this.permits(operation, resource, name));
  }

  /** See RequestContext. */
  get signal(): AbortSignal {
    if (this.#gone === undefined) {
      this.#gone = new AbortController();
      if (this.#isGone) this.#gone.abort();
    }
    return this.#gone.signal;
  }

  /** To be called when the client stops sending, the connection closes or the server shuts down. Aborts the signal. */
  leave(): void {
    if (this.#isGone) return;
    this.#isGone = true;
    this.#gone?.abort();
  }
}
