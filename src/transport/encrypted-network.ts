import { lookup as lookupName } from 'node:dns';
import { once } from 'node:events';
import { connect, createServer, isIP, type Socket } from 'node:net';
import type { ConnectionOptions, Server, TLSSocket } from 'node:tls';
import {
  type Connection,
  type ConnectionEvents,
  formatAddress,
  type Logger,
  listenOn,
  type Network,
  type NetworkAddress,
  type NetworkListener,
} from '../base/index.ts';
import { type NodeEncryption, setCertificates } from '../security/index.ts';
import { SocketConnection } from './socket-connection.ts';

/** Time limit for the TLS handshake. */
const HANDSHAKE_MS_MAX = 10_000;
/** First byte of a connection that is encrypted. */
const TLS_HANDSHAKE = 0x16;

/** TCP with mutual TLS: both ends present a node certificate. */
export function createEncryptedNetwork(encryption: NodeEncryption, logger: Logger): Network {
  /** Addresses to try without TLS next. A failed attempt with or without TLS makes the next attempt use the other. */
  const isPlain = new Set<string>();
  const options = renewed(encryption, () => encryption.client(), logger);
  return {
    listen: (address, accept) => listen(address, accept, encryption, logger),
    connect(address, events) {
      const key = formatAddress(address.host, address.port);
      const encrypts = !encryption.isOptional || !isPlain.has(key);
      const socket = open(address, encrypts ? options() : undefined);
      const connection = new SocketConnection(socket, address.host).listening(events);
      if (encryption.isOptional) {
        onTlsMismatch(socket, encrypts, () => void (encrypts ? isPlain.add(key) : isPlain.delete(key)));
      }
      socket.once(encrypts ? 'secureConnect' : 'connect', () => connection.connected());
      return connection;
    },
    afterTurn: (callback) => {
      setImmediate(callback);
    },
  };
}

function open({ host, port }: NetworkAddress, options: ConnectionOptions | undefined): Socket {
  if (options === undefined) return connect({ host, port, lookup: lookupName, noDelay: true });
  const servername = isIP(host) === 0 ? { servername: host } : {};
  const tls = process.getBuiltinModule('node:tls');
  return tls.connect({ host, port, lookup: lookupName, ...servername, ...options }).setNoDelay(true);
}

/** Calls `report` if the peer closes the connection because only one side uses TLS. */
function onTlsMismatch(socket: Socket, encrypts: boolean, report: () => void): void {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
  };
  // On a mismatch, a TLS node sends nothing to a plaintext one, and a plaintext node never completes the handshake.
  socket.once(encrypts ? 'secureConnect' : 'data', settle);
  socket.once('error', ({ code }: NodeJS.ErrnoException) => {
    if (code === 'ECONNREFUSED') settle();
  });
  socket.once('close', () => {
    if (!isSettled) report();
  });
}

/**
 * Caches the result of `read`, and reloads it when the certificate files change. A failed reload keeps the old value.
 */
function renewed<Value>(encryption: NodeEncryption, read: () => Value, logger: Logger): () => Value {
  let version = encryption.version();
  let value = read();
  return () => {
    const found = encryption.version();
    if (found === version) return value;
    version = found;
    try {
      value = read();
    } catch (error) {
      logger.warn({}, `${(error as Error).message} The connections between nodes keep their certificate.`);
    }
    return value;
  };
}

async function listen(
  wanted: NetworkAddress,
  accept: (connection: Connection) => ConnectionEvents,
  encryption: NodeEncryption,
  logger: Logger,
): Promise<NetworkListener> {
  // Admin clients negotiate h2 with ALPN; nodes send no protocol name.
  const limits = { handshakeTimeout: HANDSHAKE_MS_MAX, ALPNProtocols: ['h2'] };
  const options = renewed(encryption, () => encryption.server(), logger);
  let used = options();
  const tls = process.getBuiltinModule('node:tls').createServer({ ...used, ...limits });
  setCertificates(tls, used);
  const serve = (socket: Socket): void => {
    const connection = new SocketConnection(socket, socket.remoteAddress ?? '');
    const events = accept(connection);
    if (!socket.destroyed) connection.listening(events);
  };
  const refuse = (socket: Socket, reason: string): void => {
    const { remoteAddress: from } = socket;
    // A client that disconnected during the handshake has no address any more, and was not refused.
    if (from !== undefined) logger.warn({ from }, `refused a connection from ${from}: ${reason}`);
    socket.destroy();
  };
  tls.on('tlsClientError', (error: Error & { reason?: string }, socket) =>
    refuse(socket, error.reason ?? error.message),
  );
  tls.on('secureConnection', (socket: TLSSocket) => {
    const refusal = encryption.refusal(socket);
    if (refusal === undefined) serve(socket);
    else refuse(socket, refusal);
  });
  const onConnection = (socket: Socket): void => {
    if (options() !== used) {
      used = options();
      setCertificates(tls, used);
    }
    if (encryption.isOptional) void acceptEither(socket, tls, serve);
    else tls.emit('connection', socket);
  };
  const { address, close } = await listenOn(wanted, () => createServer({ noDelay: true }, onConnection));
  return { port: address.port, close: () => void close() };
}

/** Peeks at the first byte to tell whether the peer uses TLS. */
async function acceptEither(socket: Socket, tls: Server, serve: (socket: Socket) => void): Promise<void> {
  socket.setTimeout(HANDSHAKE_MS_MAX, () => socket.destroy());
  try {
    const [bytes] = (await once(socket, 'data')) as [Buffer];
    socket.pause();
    socket.setTimeout(0);
    socket.unshift(bytes);
    if (bytes[0] === TLS_HANDSHAKE) tls.emit('connection', socket);
    else serve(socket);
  } catch {
    // The connection has broken.
  }
}
