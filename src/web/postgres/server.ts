import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type Server as TlsServer } from 'node:tls';
import type { PortLogins, PortUser, WebServices } from '../api/index.ts';
import { int32, message, protocolError, stateError } from '../sql/index.ts';
import { Connection } from './connection.ts';
import { type FirstMessage, parseFirstMessage, STARTUP_BYTES_MAX } from './frontend.ts';
import { logIn } from './login.ts';
import { Peer } from './peer.ts';
import { Session } from './session.ts';
import { Settings } from './settings.ts';
import { SpoolSpace } from './spool.ts';

/** For connections with a session, and as many for those that are opening one or cancel a query. */
const CONNECTIONS_MAX = 200;
/** With logins, one user leaves the rest to others. */
const USER_CONNECTIONS_MAX = 150;
const LOGIN_MS_MAX = 30_000;
const KEEP_ALIVE_MS = 60_000;
/** The first byte of a client that begins with TLS, without asking for it. */
const TLS_HANDSHAKE = 22;
/** Options of the protocol, which a server may ignore if it says so. */
const OPTION = '_pq_.';

/** Serves SQL in PostgreSQL's protocol. See docs/internals/postgres.md. */
export class PostgresServer {
  readonly #anonymous: WebServices;
  readonly #logins: PortLogins | undefined;
  readonly #tls: TlsServer | undefined;
  readonly #space: SpoolSpace;
  /** The oldest first. */
  readonly #opening = new Set<Peer>();
  /** By their cancel keys. */
  readonly #open = new Map<string, Connection>();

  /** `anonymous` serves all connections unless there are `logins`. */
  constructor(anonymous: WebServices, logins: PortLogins | undefined) {
    this.#anonymous = anonymous;
    this.#logins = logins;
    this.#space = new SpoolSpace(anonymous.host);
    if (logins?.tls === undefined) return;
    const options = { ...logins.tls.options, ALPNProtocols: ['postgresql'], handshakeTimeout: LOGIN_MS_MAX };
    this.#tls = createServer(options, (socket) => void this.#serve(new Peer(socket), true));
    this.#tls.on('tlsClientError', (_, socket) => socket.destroy());
    logins.tls.renew(this.#tls);
  }

  accept(socket: Socket): void {
    socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS);
    void this.#serve(new Peer(socket), false);
  }

  close(): void {
    for (const peer of [...this.#opening, ...[...this.#open.values()].map(({ peer }) => peer)])
      peer.fail(stateError('57P01', 'the server is shutting down'));
  }

  async #serve(peer: Peer, isEncrypted: boolean): Promise<void> {
    const late = setTimeout(() => peer.fail(stateError('57P05', 'the login has taken too long')), LOGIN_MS_MAX);
    // Clients that say nothing must not keep others out.
    const [oldest] = this.#opening;
    if (this.#opening.add(peer).size > CONNECTIONS_MAX && this.#opening.delete(oldest!)) oldest!.fail(tooMany());
    const key = randomBytes(8);
    key[0]! &= 0x7f;
    let user: PortUser | undefined;
    try {
      let first: FirstMessage;
      try {
        first = await this.#firstMessage(peer, isEncrypted);
        if (first.kind === 'startup') user = await this.#identify(peer, first, isEncrypted);
      } finally {
        clearTimeout(late);
        this.#opening.delete(peer);
      }
      if (first.kind === 'cancel') {
        this.#open.get(first.key.toString('hex'))?.cancel();
        peer.socket.destroy();
      }
      if (first.kind !== 'startup') return;
      if (this.#open.size >= CONNECTIONS_MAX) throw tooMany();
      const settings = new Settings(first.parameters, this.#anonymous.config);
      const own = this.#open.values().filter(({ userName }) => userName === settings.user);
      if (this.#logins !== undefined && own.toArray().length >= USER_CONNECTIONS_MAX)
        throw stateError('53300', `the limit of ${USER_CONNECTIONS_MAX} connections for one user is reached`);
      const connection = new Connection(peer, new Session(user!, settings, this.#space));
      this.#open.set(key.toString('hex'), connection);
      await connection.serve(key);
    } catch (error) {
      peer.fail(error);
    } finally {
      this.#open.delete(key.toString('hex'));
      user?.release();
    }
  }

  /** Answers the requests for encryption. Returns `tls` only if TLS has taken over the socket. */
  async #firstMessage(peer: Peer, isEncrypted: boolean): Promise<FirstMessage> {
    const asked = new Set<string>(isEncrypted ? ['tls', 'gss'] : []);
    if (this.#tls !== undefined && !isEncrypted && (await peer.firstByte()) === TLS_HANDSHAKE) {
      peer.release();
      this.#tls.emit('connection', peer.socket);
      return { kind: 'tls' };
    }
    for (;;) {
      const first = parseFirstMessage((await peer.read(false, STARTUP_BYTES_MAX)).body);
      if (first.kind !== 'tls' && first.kind !== 'gss') return first;
      if (asked.has(first.kind)) throw protocolError('the client has asked for encryption twice');
      asked.add(first.kind);
      if (first.kind === 'gss' || this.#tls === undefined) {
        peer.socket.write('N');
        continue;
      }
      // Someone on the way may have added them, to have them taken for encrypted.
      if (!peer.release()) throw protocolError('there are unencrypted bytes after the request for TLS');
      peer.socket.write('S');
      this.#tls.emit('connection', peer.socket);
      return first;
    }
  }

  async #identify(peer: Peer, first: FirstMessage & { kind: 'startup' }, isEncrypted: boolean): Promise<PortUser> {
    const options = [...first.parameters.keys()].filter((name) => name.startsWith(OPTION));
    if (first.minorVersion > 0 || options.length > 0)
      peer.write(message('v', int32(3 << 16), int32(options.length), ...options));
    if (this.#tls !== undefined && !isEncrypted)
      throw stateError('28000', 'this server takes only encrypted connections', 'connect with sslmode=verify-full');
    const name = first.parameters.get('user');
    if (!name) throw stateError('28000', 'the client has sent no user name');
    if (this.#logins !== undefined) return logIn(peer, this.#logins, name);
    return { services: this.#anonymous, ended: new AbortController().signal, check: async () => {}, release() {} };
  }
}

function tooMany(): Error {
  return stateError('53300', `the limit of ${CONNECTIONS_MAX} connections is reached`);
}
