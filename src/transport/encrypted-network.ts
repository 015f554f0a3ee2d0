import { lookup as lookupName } from 'node:dns';
import { once } from 'node:events';
import { connect, createServer, isIP, type Socket } from 'node:net';
import type { ConnectionOptions, Server, TLSSocket } from 'node:tls';
import {
  type Connection,
  type ConnectionEvents,
  formatAddress,
  type Logger,
  type Network,
  type NetworkAddress,
  type NetworkListener,
} from '../base/index.ts';
import { type NodeEncryption, setCertificates } from '../security/index.ts';
import { SocketConnection } from './socket-connection.ts';

/** A node has this long to complete the handshake. */
const HANDSHAKE_MS_MAX = 10_000;
/** First byte of a connection that is encrypted. */
const TLS_HANDSHAKE = 0x16;

/** TCP with TLS, where both ends show the certificate of a node. */
export function createEncryptedNetwork(encryption: NodeEncryption, logger: Logger): Network {
  /** Nodes that did not understand the last attempt to encrypt, or to do without: the next attempt does the other. */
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
        onMisunderstanding(socket, encrypts, () => void (encrypts ? isPlain.add(key) : isPlain.delete(key)));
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

/** Calls `report` if the other end closes the connection because it expects encryption, or the lack of it. */
function onMisunderstanding(socket: Socket, encrypts: boolean, report: () => void): void {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
  };
  // A node that encrypts answers nothing to one that does not; a node that does not is no partner for a handshake.
  socket.once(encrypts ? 'secureConnect' : 'data', settle);
  socket.once('error', ({ code }: NodeJS.ErrnoException) => {
    if (code === 'ECONNREFUSED') settle();
  });
  socket.once('close', () => {
    if (!isSettled) report();
  });
}

/** What `read` returns. It is read again after the files have changed; if that fails, the former value remains. */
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
  { host, port }: NetworkAddress,
  accept: (connection: Connection) => ConnectionEvents,
  encryption: NodeEncryption,
  logger: Logger,
): Promise<NetworkListener> {
  // Commands name their protocol (h2) in the handshake; nodes name none.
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
    // Who has gone in the middle of the handshake has no address any more, and was not refused.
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
  const server = createServer({ noDelay: true }, (socket) => {
    if (options() !== used) {
      used = options();
      setCertificates(tls, used);
    }
    if (encryption.isOptional) void acceptEither(socket, tls, serve);
    else tls.emit('connection', socket);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    // Without a host, Node listens on all IPv4 and IPv6 addresses that the system has.
    server.listen(host === '*' ? { port } : { host, port }, resolve);
  });
  server.removeAllListeners('error');
  // An error while accepting one connection must not stop the listener.
  server.on('error', () => {});
  const address = server.address();
  return { port: typeof address === 'object' && address !== null ? address.port : port, close: () => server.close() };
}

/** Looks at the first byte, which says whether the other end encrypts. */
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
