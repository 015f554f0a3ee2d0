import { lookup as lookupName } from 'node:dns';
import { connect as connectSocket, createServer, type LookupFunction, Socket } from 'node:net';
import {
  type Connection,
  type ConnectionEvents,
  listenOn,
  type Network,
  type NetworkAddress,
  type NetworkListener,
} from '../base/index.ts';

/** Size of the buffer that all connections share for reading, unless the reader names its own (`readTarget`). */
const READ_BYTES = 128 * 1024;
/** After this many bytes it is known whether an accepted connection stays here or is detached. */
const SNIFFED_BYTES = 24;
/** Errors that mean that this machine has no route, for example to an IPv6 address in an IPv4 network. */
const NO_ROUTE: ReadonlySet<string> = new Set(['ENETUNREACH', 'EHOSTUNREACH', 'EADDRNOTAVAIL', 'EAFNOSUPPORT']);

type SystemError = Error & { readonly code?: string };

/**
 * TCP of the operating system. `lookup` resolves the host name for every connection, and all its addresses are tried in
 * turn. TLS could be another implementation of Network that wraps the sockets created and accepted here.
 */
export function createNodeNetwork(lookup: LookupFunction = lookupName): Network {
  const shared = Buffer.allocUnsafeSlow(READ_BYTES);
  return {
    listen: (address, accept) => listen(address, accept, shared),
    connect: (address, events) => new NodeConnection(shared, address.host).connecting(address, lookup, events),
    afterTurn: (callback) => {
      setImmediate(callback);
    },
  };
}

async function listen(
  wanted: NetworkAddress,
  accept: (connection: Connection) => ConnectionEvents,
  shared: Buffer,
): Promise<NetworkListener> {
  const { address, close } = await listenOn(wanted, () =>
    createServer({ noDelay: true, allowHalfOpen: false }, (socket) =>
      new NodeConnection(shared, socket.remoteAddress ?? '').accepted(socket, accept),
    ),
  );
  return { port: address.port, close: () => void close() };
}

class NodeConnection implements Connection {
  readonly remoteAddress: string;
  readonly #shared: Buffer;
  #socket!: Socket;
  #events: ConnectionEvents | undefined;
  /** The buffer that the socket currently reads into. */
  #inUse: Buffer | undefined;
  /** Still connecting: the socket may go on to the next address of the host. */
  #isChoosing = false;
  #sniffedBytes = 0;

  constructor(shared: Buffer, remoteAddress: string) {
    this.#shared = shared;
    this.remoteAddress = remoteAddress;
  }

  connecting({ host, port }: NetworkAddress, lookup: LookupFunction, events: ConnectionEvents): this {
    this.#events = events;
    this.#isChoosing = true;
    const socket = connectSocket({ host, port, lookup, noDelay: true, onread: this.#onRead() });
    this.#attach(socket);
    socket.once('connect', () => {
      this.#isChoosing = false;
      this.#events?.connected?.();
    });
    return this;
  }

  /** Reads with `data` events at first, so that the socket can still be detached. */
  accepted(socket: Socket, accept: (connection: Connection) => ConnectionEvents): void {
    this.#attach(socket);
    const events = accept(this);
    if (socket.destroyed) return;
    this.#events = events;
    socket.on('data', this.#onData);
  }

  write(bytes: Buffer, done?: () => void): boolean {
    return this.#socket.write(bytes, done);
  }

  cork(): void {
    this.#socket.cork();
  }

  uncork(): void {
    this.#socket.uncork();
  }

  close(): void {
    this.#events = undefined;
    this.#socket.destroy();
  }

  detach(head: Buffer): object | undefined {
    const socket = this.#socket;
    this.#events = undefined;
    this.#release(socket);
    socket.pause();
    socket.unshift(head);
    return socket;
  }

  #attach(socket: Socket): void {
    this.#socket = socket;
    socket.on('drain', this.#onDrain);
    socket.on('error', this.#onError);
    socket.on('end', this.#onEnd);
    socket.on('close', this.#onClose);
  }

  #release(socket: Socket): void {
    socket.off('data', this.#onData);
    socket.off('drain', this.#onDrain);
    socket.off('error', this.#onError);
    socket.off('end', this.#onEnd);
    socket.off('close', this.#onClose);
  }

  /**
   * Switches an accepted socket to reading into the buffers that `readTarget` names. `net` supports this (`onread`)
   * only for sockets it creates, so the handle moves to a new Socket, as when a socket is passed between processes.
   */
  #readInto(accepted: Socket): void {
    const holder = accepted as unknown as { _handle: object | null };
    const handle = holder._handle;
    // Buffered data would be lost with the former socket; in that case `data` events continue.
    if (handle === null || handle === undefined || accepted.writableLength > 0 || accepted.readableLength > 0) return;
    if (accepted.isPaused()) return;
    this.#release(accepted);
    holder._handle = null;
    const options = { handle, readable: true, writable: true, onread: this.#onRead() };
    this.#attach(new Socket(options as unknown as ConstructorParameters<typeof Socket>[0]));
    this.#socket.resume();
  }

  #onRead(): { buffer: () => Uint8Array; callback: (length: number, buffer: Uint8Array) => boolean } {
    return {
      // Node calls this for each address it tries and after each read. Undefined keeps the current buffer, but a new
      // address has none yet.
      buffer: () => {
        const wanted = this.#events?.readTarget?.() ?? this.#shared;
        if (wanted === this.#inUse && !this.#isChoosing) return undefined as unknown as Uint8Array;
        this.#inUse = wanted;
        return wanted;
      },
      callback: (length) => {
        this.#events?.data(this.#inUse!.subarray(0, length));
        return true;
      },
    };
  }

  readonly #onData = (bytes: Buffer): void => {
    this.#sniffedBytes += bytes.length;
    this.#events?.data(bytes);
    if (this.#sniffedBytes >= SNIFFED_BYTES && this.#events !== undefined) this.#readInto(this.#socket);
  };

  readonly #onDrain = (): void => this.#events?.drain();

  readonly #onError = (error: Error): void => this.#closed(error);

  readonly #onEnd = (): void => {
    this.#socket.destroy();
    this.#closed(undefined);
  };

  readonly #onClose = (): void => this.#closed(undefined);

  /**
   * Reports the end at once, before other received data is processed: clients get different responses when a peer may
   * be down.
   */
  #closed(error: SystemError | undefined): void {
    const events = this.#events;
    this.#events = undefined;
    events?.closed(error === undefined ? undefined : asOne(error));
  }
}

/**
 * Reduces the errors of several addresses to one. The connection counts as refused only if every address refused it or
 * has no route.
 */
function asOne(error: SystemError): SystemError {
  if (!(error instanceof AggregateError)) return error;
  const errors = error.errors as SystemError[];
  const told = errors.filter(({ code }) => code !== 'ECONNREFUSED' && !NO_ROUTE.has(code ?? ''));
  return told[0] ?? errors.find(({ code }) => code === 'ECONNREFUSED') ?? errors[0] ?? error;
}
