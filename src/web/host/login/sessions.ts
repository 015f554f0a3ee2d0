import { createHash } from 'node:crypto';
import { HttpError } from '../../../base/index.ts';
import type { ClusterAddress } from '../../../client/index.ts';
import type { WebHost } from '../../api/index.ts';
import { userServices } from '../services.ts';
import type { BrowserSessions } from './browser-sessions.ts';
import type { ClusterLogin } from './cluster-login.ts';
import type { Credentials } from './credentials.ts';
import { longestIdle, Session } from './session.ts';

/** For browsers, and as many for programs, so that people cannot crowd out the clients of the schema registry. */
const SESSIONS_MAX = 64;
/** Maximum number of authentication attempts that wait for the brokers, which delay the refusal of a wrong password. */
const LOGINS_MAX = 64;
/** Deleted users and changed passwords take effect within this time, also for requests in progress. */
const CHECK_MS = 60_000;
const IDLE_MS_MAX = 600_000;

type Cluster = Pick<ClusterLogin, 'check' | 'from' | 'userOf'>;

/** The users who are active in this process, each with Kafka clients that have the user's permissions. */
export class Sessions {
  readonly #host: WebHost;
  readonly #cluster: Cluster;
  readonly #browsers: BrowserSessions;
  readonly #sessions = new Map<string, Session>();
  readonly #logins = new Map<string, Promise<Session | undefined>>();
  readonly #timer: NodeJS.Timeout;
  #checks = 0;

  constructor(host: WebHost, cluster: Cluster, browsers: BrowserSessions) {
    this.#host = host;
    this.#cluster = cluster;
    this.#browsers = browsers;
    this.#timer = setInterval(() => void this.#checkAll(), CHECK_MS).unref();
  }

  get isBusy(): boolean {
    return [...this.#sessions.values()].some(({ isBusy }) => isBusy);
  }

  /**
   * `secret` is that of the browser's session, if any. Undefined if the brokers refuse the credentials. Rejects with
   * HttpError.
   */
  async find(credentials: Credentials, host: string, secret?: string): Promise<Session | undefined> {
    const key = keyOf(secret ?? credentials);
    const known = this.#sessions.get(key) ?? this.#logins.get(key);
    if (known !== undefined) return known;
    const login = this.#logIn(key, credentials, host, secret).finally(() => this.#logins.delete(key));
    this.#logins.set(key, login);
    return login;
  }

  /** Whether the brokers accept these credentials now, whatever they said before. Rejects with HttpError. */
  async isAccepted(credentials: Credentials, host: string): Promise<boolean> {
    return (await this.#check(credentials, host)) !== undefined;
  }

  /** Ends the requests and the background work of a browser's session. */
  end(secret: string): Promise<void> {
    return this.#end(keyOf(secret));
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all([...this.#sessions.keys()].map((key) => this.#end(key)));
  }

  async #logIn(
    key: string,
    credentials: Credentials,
    host: string,
    secret: string | undefined,
  ): Promise<Session | undefined> {
    const address = await this.#check(credentials, host);
    if (address === undefined) return undefined;
    const alike = [...this.#sessions].filter(
      ([, { login }]) => (login.secret === undefined) === (secret === undefined),
    );
    if (alike.length >= SESSIONS_MAX) {
      const longest = longestIdle(alike);
      if (longest === undefined) throw tooMany();
      void this.#end(longest);
    }
    const user = this.#cluster.userOf(credentials);
    const servicesAt = (at: string) => userServices(this.#host, { ...user, host: at }, this.#cluster.from(address, at));
    const session = new Session({ credentials, secret, user }, host, servicesAt, this.#host.logger);
    this.#sessions.set(key, session);
    return session;
  }

  async #check(credentials: Credentials, host: string): Promise<ClusterAddress | undefined> {
    if (this.#checks >= LOGINS_MAX) throw tooMany();
    this.#checks++;
    try {
      return await this.#cluster.check(credentials, host);
    } catch (error) {
      this.#host.logger.warn({ err: error }, 'cannot check the login of a console user');
      throw new HttpError(503, `no broker can check the login: ${(error as Error).message}`);
    } finally {
      this.#checks--;
    }
  }

  async #checkAll(): Promise<void> {
    for (const [key, session] of this.#sessions)
      if (session.idleMs > IDLE_MS_MAX || (await this.#isRefused(session))) await this.#end(key);
      else await session.endIdle(IDLE_MS_MAX);
  }

  /** If the brokers do not respond, the session is kept: the brokers refuse every request anyway. */
  async #isRefused({ login: { credentials, secret }, host }: Session): Promise<boolean> {
    try {
      if (secret !== undefined && (await this.#browsers.find(secret)) === undefined) return true;
      return (await this.#cluster.check(credentials, host)) === undefined;
    } catch {
      return false;
    }
  }

  async #end(key: string): Promise<void> {
    const session = this.#sessions.get(key);
    this.#sessions.delete(key);
    await session?.close();
  }
}

function keyOf(login: Credentials | string): string {
  return createHash('sha256').update(JSON.stringify(login)).digest('base64');
}

function tooMany(): HttpError {
  return new HttpError(503, `${SESSIONS_MAX} users are active or logging in: try again in a moment`);
}
