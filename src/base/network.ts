/**
 * Address to listen on or to connect to. A host name is resolved at every connect, because nodes may move. '*' listens
 * on all addresses.
 */
export interface NetworkAddress {
  readonly host: string;
  readonly port: number;
}

/** One end of a byte stream. Callbacks never run synchronously within one of these methods. */
export interface Connection {
  /** Address of the other end, without port. */
  readonly remoteAddress: string;
  /**
   * Sends `bytes` after those of earlier calls. They must not change until `done`, which is called once, when the
   * network no longer needs them: they were sent, or the connection broke. False: wait for `drain` before writing more.
   */
  write(bytes: Buffer, done?: () => void): boolean;
  /** Writes between `cork` and `uncork` are sent together. */
  cork?(): void;
  uncork?(): void;
  /** Closes the connection at once. Discards what was not sent yet, and does not call `closed`. Idempotent. */
  close(): void;
  /**
   * Hands the operating system's socket, with `head` as its first unread bytes, to code that speaks another protocol;
   * no event is called any more. Undefined if there is no such socket (a simulated network).
   */
  detach?(head: Buffer): object | undefined;
}

/** Callbacks of a connection. */
export interface ConnectionEvents {
  /** The outgoing connection is established. Writing is allowed before that. */
  connected?(): void;
  /** Received bytes, in order. They may change after the call, unless they are in a buffer of `readTarget`. */
  data(bytes: Buffer): void;
  /**
   * Buffer for the next bytes, to avoid a copy; the network may ignore it. Undefined: the network uses its own memory.
   */
  readTarget?(): Buffer | undefined;
  /** There is room for writes again, after `write` returned false. */
  drain(): void;
  /**
   * Called once, but not after `close` of this end. `code` is Node's error code: ECONNREFUSED means that nothing
   * listens there.
   */
  closed(error: (Error & { readonly code?: string }) | undefined): void;
}

/** A listening port. */
export interface NetworkListener {
  readonly port: number;
  /** Stops accepting connections; established ones stay open. */
  close(): void;
}

/** Access to byte streams: those of the operating system in production, simulated ones in tests. */
export interface Network {
  /** `port` 0 selects a free one. Rejects with the system's error (EADDRINUSE). */
  listen(address: NetworkAddress, accept: (connection: Connection) => ConnectionEvents): Promise<NetworkListener>;
  /** Never throws: errors are reported to `closed`. */
  connect(address: NetworkAddress, events: ConnectionEvents): Connection;
  /** Runs `callback` at the end of the current turn of the event loop. */
  afterTurn(callback: () => void): void;
}
