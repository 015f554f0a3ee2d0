import type { Server } from 'node:tls';
import { HttpError } from '../../../base/index.ts';
import { readCredential } from '../../../security/index.ts';
import type { PortLogins, PortUser, Proof, WebHost, WebLogin } from '../../api/index.ts';
import type { LoginParts } from './authentication.ts';
import { httpsOptions, renewCertificate } from './certificate.ts';
import { clientHost } from './credentials.ts';
import type { Visit } from './session.ts';

/** A session ends this long after its last connection. Many clients connect anew for each query. */
const UNUSED_MS = 60_000;

interface Shared {
  readonly secret: string;
  /** From then on, new connections get a new session, so that none begins shortly before its end. */
  readonly renewMs: number;
  connections: number;
  timer?: NodeJS.Timeout;
}

/**
 * Logins for PostgreSQL's port. With SCRAM, this process never learns the password, so it acts for a user through a
 * session like a browser's. The connections of a user share one.
 */
export class ConnectionLogins implements PortLogins {
  readonly tls: PortLogins['tls'];
  readonly #host: WebHost;
  readonly #parts: LoginParts;
  readonly #shared = new Map<string, Promise<Shared>>();
  #renewal: NodeJS.Timeout | undefined;

  constructor(host: WebHost, { isEncrypted, listener }: WebLogin, parts: LoginParts) {
    this.#host = host;
    this.#parts = parts;
    const renew = (server: Server): void => {
      this.#renewal = renewCertificate(server, host, listener);
    };
    this.tls = isEncrypted ? { options: httpsOptions(host, listener), renew } : undefined;
  }

  async scramCredential(user: string): ReturnType<PortLogins['scramCredential']> {
    const { credentials, isUsable } = await this.#host.ownNode.ask('scramCredential', user);
    return { credentials: credentials.map(readCredential), isUsable };
  }

  async logIn(address: string | undefined, user: string, given: string | Proof): Promise<PortUser | undefined> {
    const { failures, audit, sessions } = this.#parts;
    const host = clientHost(address);
    // Right proofs all differ, but those of a pool that connects at once are one guess.
    const password = typeof given === 'string' ? given : given.isRight ? '' : given.proof;
    const check = async (): Promise<true | undefined> =>
      (typeof given === 'string' ? await sessions.isAccepted({ user, password }, host) : given.isRight) || undefined;
    const isRight = await failures.attempt(address, { user, password }, check);
    if (isRight === undefined) return void audit.failedPostgresLogin(address, user);
    const known = this.#shared.get(user);
    const shared = await known?.catch(() => undefined);
    const found = shared !== undefined && Date.now() < shared.renewMs ? await this.#join(shared, host) : undefined;
    if (found !== undefined) return found;
    if (this.#shared.get(user) === known) this.#shared.set(user, this.#open(user));
    const joined = await this.#join(await this.#shared.get(user)!, host);
    if (joined === undefined) throw new HttpError(503, 'the password has just changed: connect again');
    return joined;
  }

  close(): void {
    clearInterval(this.#renewal);
  }

  async #open(name: string): Promise<Shared> {
    const secret = await this.#parts.browsers.open({ name, groups: [], displayName: name, method: 'password' });
    return {
      secret,
      renewMs: Date.now() + this.#host.config.number('console.session.lifetime.ms') / 2,
      connections: 0,
    };
  }

  /** Undefined if the session has ended. */
  async #join(shared: Shared, host: string): Promise<PortUser | undefined> {
    const { browsers, sessions } = this.#parts;
    const { secret } = shared;
    const release = (): void => {
      if (--shared.connections > 0) return;
      const end = (): Promise<unknown> => Promise.all([sessions.end(secret), browsers.end(secret)]);
      // If the node does not answer, the session expires by itself.
      shared.timer = setTimeout(() => void end().catch(() => {}), UNUSED_MS).unref();
    };
    shared.connections++;
    clearTimeout(shared.timer);
    let visit: Visit | undefined;
    try {
      const signedIn = await browsers.find(secret);
      visit = signedIn && (await sessions.find(signedIn.credentials, host, secret))?.at(host);
    } finally {
      if (visit === undefined) release();
    }
    if (visit === undefined) return undefined;
    const ended = new AbortController();
    const forget = visit.hold(() => ended.abort());
    return {
      services: visit.services,
      ended: ended.signal,
      async check() {
        if ((await browsers.find(secret)) === undefined) await sessions.end(secret);
      },
      release() {
        forget();
        release();
      },
    };
  }
}
