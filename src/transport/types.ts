import type { BufferPool, Clock, Logger, Network, NetworkAddress, Random, SharedBuffer, Uuid } from '../base/index.ts';
import type { Message, NodeId } from '../raft/index.ts';
import type { Budgets } from './budget.ts';
import type { TransportLimits } from './limits.ts';
import type { TransportMetrics } from './metrics.ts';
import type { NodeCondition } from './ping.ts';

/** The Raft group of one partition. */
export interface GroupId {
  readonly topicId: Uuid;
  readonly partition: number;
}

/** The identity that each side of a connection sends in the handshake. */
export interface NodeIdentity {
  /** '' before the cluster is created. */
  readonly clusterId: string;
  readonly nodeId: NodeId;
  /** Id of the data folder; distinguishes a node that restarted from one that lost its data. */
  readonly directoryId: Uuid;
  readonly founders: readonly NodeId[];
  readonly release: string;
  readonly featureLevel: { readonly min: number; readonly max: number };
}

export interface PeerAddress extends NetworkAddress {
  /** Alternative address, tried if the peer is not at the first. */
  readonly other?: NetworkAddress | undefined;
  /** Data folder of the member. If a peer connects with this folder, the address that it reports is tried too. */
  readonly directoryId?: Uuid;
}

/**
 * - `connecting`: no connection at the moment, reason unknown.
 * - `up`: control and data connections are open, and the peer was heard recently.
 * - `silent`: nothing heard for `silentAfterMs`; the peer may be paused, overloaded or cut off.
 * - `dead`: nothing listens at its address: the process is gone.
 * - `refused`: one of the two nodes does not accept the other; `reason` says why.
 */
export type PeerState = 'connecting' | 'up' | 'silent' | 'dead' | 'refused';

export interface PeerStatus {
  readonly state: PeerState;
  /** On the monotonic clock; 0: never heard. */
  readonly lastHeardMs: number;
  /** When the state last changed from `up` to another one; 0 or missing: never. */
  readonly lastUpMs?: number;
  /** From the latest handshake. */
  readonly identity: NodeIdentity | undefined;
  /** Why the peer is refused, or why the latest connection failed. */
  readonly reason: string | undefined;
  /** The peer's condition in its latest ping. Undefined before the first. */
  readonly condition?: NodeCondition | undefined;
  /**
   * Two data connections in a row have lately broken or timed out. The peer can be `up` all the same: with a wrong MTU,
   * each new connection opens, and hangs at its first large packet. Neither a slow network nor one stall sets this.
   */
  readonly isDataBlocked?: boolean;
}

export interface PeerEvent {
  readonly peer: NodeId;
  readonly state: PeerState;
  readonly reason: string | undefined;
}

/**
 * Handles a received message. Its payloads are views of `memory`, which is reused after the call unless the handler
 * retains or abandons it. `group` is the same object for all messages of a group on one connection.
 */
export type MessageHandler = (group: GroupId, message: Message, memory: SharedBuffer | undefined) => void;

/** Handles a call. The caller receives the message of an error that it throws. The handler owns the payload. */
export type CallHandler = (from: NodeId, payload: Buffer) => Promise<Buffer> | Buffer;

/** Connections to the other nodes of the cluster. */
export interface Transport {
  readonly metrics: TransportMetrics;
  readonly budgets: Budgets;
  /** Starts listening. Rejects if the port is in use. */
  start(): Promise<{ readonly port: number }>;
  /** Closes all connections and rejects calls in progress. */
  stop(): Promise<void>;
  /**
   * Sets the peers to connect to. Peers and addresses may change at any time; this node's own id is ignored. Other
   * nodes may still connect if they are admitted. Connections with a removed peer are closed, and it must be admitted
   * again.
   */
  setPeers(peers: ReadonlyMap<NodeId, PeerAddress>): void;
  /**
   * Queues a Raft message for `message.to`, in order. It is sent at the end of this turn of the event loop. Appends and
   * snapshots have their own connection, so that heartbeats, votes and responses never wait for data. Returns false if
   * the message was dropped because the peer is disconnected or its queue is full. Large payloads (`readsLater`) are sent
   * without a copy and must not change until `done` is called. That happens exactly once; for a dropped message before `send`
   * returns.
   */
  send(group: GroupId, message: Message, done?: () => void): boolean;
  /** Sets the handler of received messages, replacing an earlier one. */
  onMessage(handler: MessageHandler): void;
  /**
   * Calls a method of another node, over a separate connection. See TransportLimits. The timeout includes the wait
   * for earlier calls, and for a peer that is being connected. Rejects with RpcError. `payload` must not
   * change until the call has settled.
   */
  call(peer: NodeId, method: string, payload: Buffer, options: { readonly timeoutMs: number }): Promise<Buffer>;
  /** Registers the handler of `method`; each method can have only one. */
  serve(method: string, handler: CallHandler): void;
  peer(id: NodeId): PeerStatus;
  /** Sets where each ping gets the condition of this node. */
  announce(condition: () => NodeCondition): void;
  /** Reports every change of a peer's state. Returns a function that unsubscribes. */
  onPeer(listener: (event: PeerEvent) => void): () => void;
  /** Sets the handler for a peer that stays `up`, but whose own connections, which carry its messages, have stopped. */
  onMute(handler: (peer: NodeId) => void): void;
}

export interface TransportOptions {
  readonly nodeId: NodeId;
  readonly network: Network;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly listen: { readonly host: string; readonly port: number };
  /** Address of this node for its peers, as far as it knows. It is sent to them. */
  readonly address?: NetworkAddress | undefined;
  /** Read at every handshake, because it changes when the cluster is created. */
  readonly identity: () => NodeIdentity;
  /** Why this peer is refused; undefined: it is admitted. Called on both sides of every handshake. */
  readonly admit: (peer: NodeIdentity) => string | undefined;
  /** Receives the unread sockets of clients that speak HTTP/2. Without it they are closed. */
  readonly onHttp2?: (socket: object) => void;
  /** Pool for large frames, which may be shared with other modules. Default: a separate pool. */
  readonly buffers?: BufferPool;
  /** Largest client request (socket.request.max.bytes), if set higher than the default. */
  readonly requestBytesMax?: number;
  readonly limits?: Partial<TransportLimits>;
}
