import { createHash } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { WebHost, WebLogin } from '../../api/index.ts';
import { userServices } from '../services.ts';
import { ClusterLogin } from './cluster-login.ts';
import { type Credentials, credentialsOf } from './credentials.ts';
import { Session } from './session.ts';

const SESSIONS_MAX = 64;
/** Logins that wait for the brokers, which delay the refusal of a wrong password. */
const LOGINS_MAX = 64;
/** Deleted users and changed passwords take effect within this time. */
const CHECK_MS = 60_000;
const IDLE_MS_MAX = 600_000;
const RETRY_SECONDS = 2;

type Login = Session | 'refused' | 'full';

/** The users who have logged in. Each has the permissions of the Kafka user of that name. */
export class Sessions {
  readonly #host: WebHost;
  readonly #cluster: ClusterLogin;
  readonly #sessions = new Map<string, Session>();
  readonly #logins = new Map<string, Promise<Login>>();
  readonly #timer: NodeJS.Timeout;

  constructor(host: WebHost, login: WebLogin) {
    this.#host = host;
    this.#cluster = new ClusterLogin(host.facts, login, host.config);
    this.#timer = setInterval(() => void this.#checkAll(), CHECK_MS).unref();
  }

  get isBusy(): boolean {
    return [...this.#sessions.values()].some(({ isBusy }) => isBusy);
  }

  /** A hook that gives a request the services of its user, or answers it with a refusal. */
  async authenticate(request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply | undefined> {
    const credentials = credentialsOf(request.headers.authorization);
    if (credentials === undefined) return refuse(reply, 401, 'log in with the name and password of a Kafka user');
    let session: Login;
    try {
      session = await this.#find(credentials);
    } catch (error) {
      this.#host.logger.warn({ err: error }, 'cannot check the login of a console user');
      return refuse(reply, 503, `no broker can check the login: ${(error as Error).message}`);
    }
    if (session === 'refused')
      return refuse(
        reply,
        401,
        'token' in credentials ? 'the access token is refused' : 'the name or the password is wrong',
      );
    if (session === 'full')
      return refuse(reply, 503, `${SESSIONS_MAX} users are active or logging in: try again in a moment`);
    session.track(reply);
    request.services = session.services;
    return undefined;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all([...this.#sessions.keys()].map((key) => this.#end(key)));
  }

  /** Rejects if no broker can be asked. */
  async #find(credentials: Credentials): Promise<Login> {
    const key = keyOf(credentials);
    const known = this.#sessions.get(key) ?? this.#logins.get(key);
    if (known !== undefined) return known;
    if (this.#logins.size >= LOGINS_MAX) return 'full';
    const login = this.#logIn(key, credentials).finally(() => this.#logins.delete(key));
    this.#logins.set(key, login);
    return login;
  }

  async #logIn(key: string, credentials: Credentials): Promise<Login> {
    const address = await this.#cluster.check(credentials);
    if (address === undefined) return 'refused';
    if (this.#sessions.size >= SESSIONS_MAX) {
      const idle = [...this.#sessions].filter(([, session]) => !session.isBusy);
      const [longest] = idle.sort(([, a], [, b]) => b.idleMs - a.idleMs);
      if (longest === undefined) return 'full';
      void this.#end(longest[0]);
    }
    const session = new Session(credentials, userServices(this.#host, this.#cluster.userOf(credentials), address));
    this.#sessions.set(key, session);
    return session;
  }

  async #checkAll(): Promise<void> {
    for (const [key, session] of this.#sessions)
      if (session.idleMs > IDLE_MS_MAX || (await this.#isRefused(session.credentials))) await this.#end(key);
  }

  /** Without an answer the user stays: the brokers refuse every request anyway. */
  async #isRefused(credentials: Credentials): Promise<boolean> {
    try {
      return (await this.#cluster.check(credentials)) === undefined;
    } catch {
      return false;
    }
  }

  async #end(key: string): Promise<void> {
    const session = this.#sessions.get(key);
    this.#sessions.delete(key);
    await session?.close().catch((error: unknown) => {
      this.#host.logger.warn({ err: error }, 'cannot close the session of a console user');
    });
  }
}

function keyOf(credentials: Credentials): string {
  return createHash('sha256').update(JSON.stringify(credentials)).digest('base64');
}

function refuse(reply: FastifyReply, status: number, error: string): FastifyReply {
  // The password belongs to one cluster; browsers keep it for this address and realm.
  if (status === 401) reply.header('www-authenticate', 'Basic realm="Chronik", charset="UTF-8"');
  else reply.header('retry-after', RETRY_SECONDS);
  return reply.code(status).header('cache-control', 'no-store').send({ error, status });
}
