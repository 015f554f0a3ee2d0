import type { TransferableBuffer } from '../base/index.ts';
import type { AclOperation, AclResource } from './acl.ts';
import type { Login } from './login.ts';

/** The identity of a client. Without authentication it is User:ANONYMOUS, as in Kafka. */
export interface Principal {
  readonly type: string;
  readonly name: string;
  /** How release 0.2 spelled the name in the certificate, if that differs. ACLs, quotas and super.users for it apply too. */
  readonly formerName?: string;
  /** It has logged in with a delegation token or a console session, with which it cannot get a delegation token. */
  readonly hasToken?: boolean;
  /** The groups of a console user at the single sign-on provider. ACLs and super.users for `Group:name` apply too. */
  readonly groups?: readonly string[];
}

/** What a handler knows about a request besides its body. */
export interface RequestContext {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  /** '' when the client sent null. */
  readonly clientId: string;
  readonly clientHost: string;
  readonly connectionId: string;
  /** A WeakMap key for what a handler keeps about the connection. Undefined for a request of another node. */
  readonly connection?: object;
  readonly principal: Principal;
  /** Undefined on a listener where clients do not log in. */
  readonly login?: Login | undefined;
  readonly listener: string;
  /** From ApiVersions v3+ on this connection; '' before. */
  readonly clientSoftwareName: string;
  readonly clientSoftwareVersion: string;
  /**
   * Returns NONE if the client may perform the operation on the resource, or else the error code for it, such as
   * TOPIC_AUTHORIZATION_FAILED. To be called before anything about the resource is looked up: the response must not
   * reveal whether it exists. `name` null stands for any resource of the kind.
   */
  readonly authorize: (operation: AclOperation, resource: AclResource, name: string | null) => number;
  /**
   * Whether `authorize` would allow it. For choosing what a response lists: a refusal is not an attempt that belongs into the audit
   * log.
   */
  readonly permits: (operation: AclOperation, resource: AclResource, name: string | null) => boolean;
  /** The operations that the client may perform on the resource, as a bit field (KIP-430). */
  readonly authorizedOperations: (resource: AclResource, name: string) => number;
  /** Aborted when the client stops sending, the connection closes or the server shuts down, to end long waits. */
  readonly signal: AbortSignal;
  /** Closes the connection, without an answer to what it still sends. */
  readonly disconnect?: () => void;
  /**
   * The memory of the request, which a handler may take over if it keeps nearly all of it. Undefined if it can't be
   * taken over.
   */
  readonly buffer?: TransferableBuffer | undefined;
  /**
   * Lets the next request of the connection begin before this one is answered, if it is for the same API. For Produce,
   * whose batches have their place in the log then.
   */
  readonly letNextBegin: () => void;
  /**
   * Registers `release`, which is called once: when the operating system has the response, or when it will not be sent.
   * For responses that refer to memory which must stay until then (Fetch).
   */
  readonly onSent: (release: () => void) => void;
}
