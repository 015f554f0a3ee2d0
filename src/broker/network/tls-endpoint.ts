import type { Socket } from 'node:net';
import type { Server, TLSSocket, TlsOptions } from 'node:tls';
import { setCertificates } from '../../security/index.ts';

/** The caller closes connections that take too long. */
const NO_TIMEOUT = 2 ** 31 - 1;

interface Handshake {
  readonly resolve: (socket: TLSSocket) => void;
  readonly reject: (error: Error) => void;
}

/** Encrypts the connections of a listener. Handshakes run beside each other. */
export class TlsEndpoint {
  /** Never listens: it gets the accepted connections. */
  readonly #server: Server;
  readonly #handshakes = new Map<string, Handshake>();

  constructor(options: TlsOptions) {
    // Loaded here, because most servers never need it.
    const { createServer } = process.getBuiltinModule('node:tls');
    this.#server = createServer({ ...options, handshakeTimeout: NO_TIMEOUT, allowHalfOpen: true });
    this.renew(options);
    this.#server.on('secureConnection', (socket) => this.#settle(keyOf(socket))?.resolve(socket));
    this.#server.on('tlsClientError', (error, socket) => this.#settle(keyOf(socket))?.reject(error));
  }

  /** Uses other certificates for new connections. */
  renew(options: TlsOptions): void {
    setCertificates(this.#server, options);
  }

  /** Resolves with the encrypted connection when the handshake is complete; rejects if it fails. */
  secure(socket: Socket): Promise<TLSSocket> {
    const key = keyOf(socket);
    return new Promise((resolve, reject) => {
      this.#handshakes.set(key, { resolve, reject });
      socket.once('close', () => this.#settle(key)?.reject(new Error('the connection ended during the handshake')));
      this.#server.emit('connection', socket);
    });
  }

  #settle(key: string): Handshake | undefined {
    const handshake = this.#handshakes.get(key);
    this.#handshakes.delete(key);
    return handshake;
  }
}

/** No two open connections of a listener have the same address and port. */
function keyOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
