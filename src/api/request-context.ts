import type { SharedBuffer } from '../base/index.ts';
import type { AclOperation, AclResource } from './acl.ts';
import type { Login } from './login.ts';

/** The identity of a client. Without authentication it is User:ANONYMOUS, as in Kafka. */
export interface Principal {
  readonly type: string;
  readonly name: string;
  /** The client authenticated with a delegation token or a console session, and so cannot create delegation tokens. */
  readonly hasToken?: boolean;
  /** The groups of a console user at the single sign-on provider. ACLs and super.users for `Group:name` apply too. */
  readonly groups?: readonly string[];
}

/** The context of a request, passed to its handler with the body. */
export interface RequestContext {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  /** '' when the client sent null. */
  readonly clientId: string;
  /** For a request of a web process, the address of its user. */
  readonly clientHost: string;
  /** For whom the client claims to act; see AuditActor. */
  readonly forwardedFor?: string | undefined;
  /** Unchecked; see Login. */
  readonly statedAddress?: string | undefined;
  readonly connectionId: string;
  /** A WeakMap key for what a handler keeps about the connection. Undefined for a request of another node. */
  readonly connection?: object;
  readonly principal: Principal;
  /** Undefined on a listener without SASL authentication. */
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
  /** Like `authorize`, but does not write a denial to the audit log. Use it to filter what a response lists. */
  readonly permits: (operation: AclOperation, resource: AclResource, name: string | null) => boolean;
  /** The operations that the client may perform on the resource, as a bit field (KIP-430). */
  readonly authorizedOperations: (resource: AclResource, name: string) => number;
  /** Aborted when the client stops sending, the connection closes or the server shuts down, to end long waits. */
  readonly signal: AbortSignal;
  /** Closes the connection without responding to further requests. */
  readonly disconnect?: () => void;
  /** The buffer of a request that appends records. It is reused after the response, unless the handler retains it. */
  readonly memory?: SharedBuffer | undefined;
  /**
   * Lets the connection's next request for the same API begin before this one has its response. Produce calls it once
   * its batches have their position in the log.
   */
  readonly letNextBegin: () => void;
  /**
   * Registers `release`, which is called once: when the operating system has the response, or when it will not be sent.
   * For responses that refer to memory which must stay until then (Fetch).
   */
  readonly onSent: (release: () => void) => void;
}
