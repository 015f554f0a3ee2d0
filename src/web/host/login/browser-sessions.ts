import { randomBytes } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { HttpError } from '../../../base/index.ts';
import { type SignedInUser, statusOf, type WebHost } from '../../api/index.ts';
import { Cookie } from './cookies.ts';
import type { Credentials, Password } from './credentials.ts';

/** Begins the secret of a session that only this process knows. */
const LOCAL = 'local.';
const LOCAL_SESSIONS_MAX = 1_000;

/** The session behind a cookie. */
export interface SignedIn {
  readonly owner: SignedInUser;
  readonly credentials: Credentials;
  readonly expiresMs: number;
}

/**
 * The sessions of browsers, by the secret in their cookie. The cluster stores them: see
 * docs/internals/console-sessions.md.
 */
export class BrowserSessions {
  readonly cookie: Cookie;
  readonly #host: WebHost;
  readonly #local = new LRUCache<string, SignedIn>({ max: LOCAL_SESSIONS_MAX });

  constructor(host: WebHost) {
    this.#host = host;
    this.cookie = new Cookie('session', host, 'Strict');
  }

  /** Sessions would end with this process. */
  get isBusy(): boolean {
    return [...this.#local.values()].some(({ expiresMs }) => expiresMs > Date.now());
  }

  /** Resolves with the secret. Rejects with status 403 or 503. */
  open(owner: SignedInUser): Promise<string> {
    return this.#host.ownNode.ask('openSession', owner);
  }

  /**
   * Administrators need the console most when the cluster cannot store anything, so this process then keeps the
   * session.
   */
  async openWithPassword(credentials: Password): Promise<string> {
    const { config, logger } = this.#host;
    const { user: name } = credentials;
    const owner: SignedInUser = { name, groups: [], displayName: name, method: 'password' };
    try {
      return await this.open(owner);
    } catch (error) {
      const { message } = error as Error;
      if (statusOf(error) === 403) throw new HttpError(403, message);
      logger.warn({}, `${name} is signed in to the console of this node only: ${message}`);
    }
    const secret = LOCAL + randomBytes(32).toString('base64url');
    const expiresMs = Date.now() + config.number('console.session.lifetime.ms');
    this.#local.set(secret, { owner, credentials, expiresMs });
    return secret;
  }

  /** Undefined if the session is unknown or has ended. */
  async find(secret: string): Promise<SignedIn | undefined> {
    if (secret.startsWith(LOCAL)) {
      if ((this.#local.get(secret)?.expiresMs ?? 0) <= Date.now()) this.#local.delete(secret);
      return this.#local.get(secret);
    }
    const session = await this.#host.ownNode.ask('findSession', secret);
    return session === null ? undefined : { owner: session.owner, credentials: session, expiresMs: session.expiresMs };
  }

  /** Resolves with the number of the user's sessions. Rejects with status 503. */
  async endAll(user: string): Promise<number> {
    const local = [...this.#local].filter(([, { owner }]) => owner.name === user);
    for (const [secret] of local) this.#local.delete(secret);
    return local.length + (await this.#host.ownNode.ask('endSessionsOf', user));
  }

  /** Resolves with false if other nodes may still accept the session. */
  async end(secret: string): Promise<boolean> {
    if (!secret.startsWith(LOCAL)) return this.#host.ownNode.ask('endSession', secret);
    this.#local.delete(secret);
    return true;
  }
}
