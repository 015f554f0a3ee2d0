import type { ChannelMessage, LogFields } from '../../base/index.ts';
import type { ClusterAddress, ConnectionSecurity } from '../../client/index.ts';
import type { RemoteUser } from './session-questions.ts';

/** Authentication of the console: users log in with the names and passwords of Kafka clients. */
export interface WebLogin {
  /** The listener against which the web process checks credentials, and whose settings apply. */
  readonly listener: string;
  /** The listener uses TLS, and so does the console. */
  readonly isEncrypted: boolean;
  /** Local addresses of this node's event loops, used if their advertised addresses are unreachable from here. */
  readonly detours?: ConnectionSecurity['detours'];
  /** Signs the addresses of users for the brokers. It must not leave the web process. */
  readonly addressKey: string;
}

/** Information about the server that started the web process. */
export interface NodeFacts {
  readonly nodeId: number;
  readonly clusterId: string;
  /** Address of the server's Kafka listener, either local or advertised. */
  readonly kafka: ClusterAddress;
  /** Undefined if everyone may use the console. */
  readonly login?: WebLogin | undefined;
  readonly advertisedHost: string;
  /** Folder of the logs; null if they are in memory. */
  readonly dataDir: string | null;
  /** Port of /metrics; null if it is off. */
  readonly metricsPort: number | null;
  /** Port for PostgreSQL's clients, if there is one. */
  readonly postgresPort?: number | undefined;
  /** Warnings about security settings that admit more clients than they appear to. */
  readonly alerts?: readonly string[];
  /** The static broker settings, by name. */
  readonly settings: readonly (readonly [string, string])[];
}

/** What the port of a connection speaks. */
export type WebProtocol = 'http' | 'postgres';

/** Messages from the server to the web process. A `connection` message carries a client's socket. */
export type ToWeb =
  /** Without connections and work for `idleMs`, the process reports that it is idle. */
  | { readonly kind: 'start'; readonly facts: NodeFacts; readonly idleMs: number }
  | { readonly kind: 'connection'; readonly protocol: WebProtocol }
  | ChannelMessage;

/** Server methods that the web process calls: a request of `NodeQuestions`, for a user or for the process itself. */
export interface ServerMethods {
  readonly ask: (question: {
    readonly name: string;
    readonly parameter: unknown;
    readonly user?: RemoteUser | undefined;
  }) => unknown;
}

export type LogSeverity = 'debug' | 'info' | 'warn' | 'error';

/** Messages of the web process to the server. */
export type FromWeb =
  /** The web process accepts connections. */
  | { readonly kind: 'ready' }
  /**
   * The web process is idle, and exits when the server closes the channel. `connections`: the number it has received.
   */
  | { readonly kind: 'idle'; readonly connections: number }
  | ChannelMessage
  | { readonly kind: 'log'; readonly severity: LogSeverity; readonly fields: LogFields; readonly message: string };
