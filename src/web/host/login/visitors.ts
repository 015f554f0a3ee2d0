import { createHash } from 'node:crypto';
import type { Logger } from '../../../base/index.ts';
import type { ClusterAddress } from '../../../client/index.ts';
import type { Credentials } from './credentials.ts';
import type { Visitor } from './visitor.ts';

const VISITORS_MAX = 32;
/** Logins that wait for the brokers, which delay the refusal of a wrong password. */
const LOGINS_MAX = 32;
/** A user who is deleted, or has another password, is here for so long at most. */
const CHECK_MS = 60_000;
const IDLE_MS_MAX = 600_000;

interface Entry {
  readonly credentials: Credentials;
  readonly visitor: Visitor;
}

export interface VisitorsOptions {
  /** Resolves with undefined if the name or the password is wrong; rejects if nobody can tell. */
  readonly logIn: (credentials: Credentials) => Promise<ClusterAddress | undefined>;
  readonly create: (user: string, cluster: ClusterAddress) => Promise<Visitor>;
  readonly logger: Logger;
}

/** Those who have logged in. */
export class Visitors {
  readonly #options: VisitorsOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #logins = new Map<string, Promise<Visitor | 'refused' | 'full'>>();
  readonly #timer: NodeJS.Timeout;

  constructor(options: VisitorsOptions) {
    this.#options = options;
    this.#timer = setInterval(() => void this.#checkAll(), CHECK_MS).unref();
  }

  get isBusy(): boolean {
    return [...this.#entries.values()].some(({ visitor }) => visitor.isBusy);
  }

  /** Rejects if no broker can be asked. */
  async find(credentials: Credentials): Promise<Visitor | 'refused' | 'full'> {
    const key = keyOf(credentials);
    const known = this.#entries.get(key);
    if (known !== undefined) return known.visitor;
    const pending = this.#logins.get(key);
    if (pending !== undefined) return pending;
    if (this.#logins.size >= LOGINS_MAX) return 'full';
    const login = this.#logIn(key, credentials).finally(() => this.#logins.delete(key));
    this.#logins.set(key, login);
    return login;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all([...this.#entries.keys()].map((key) => this.#end(key)));
  }

  async #logIn(key: string, credentials: Credentials): Promise<Visitor | 'refused' | 'full'> {
    const cluster = await this.#options.logIn(credentials);
    if (cluster === undefined) return 'refused';
    if (this.#entries.size >= VISITORS_MAX) {
      const [longest] = [...this.#entries].toSorted(([, a], [, b]) => b.visitor.idleMs - a.visitor.idleMs);
      if (longest![1].visitor.isBusy) return 'full';
      void this.#end(longest![0]);
    }
    const visitor = await this.#options.create(credentials.user, cluster);
    this.#entries.set(key, { credentials, visitor });
    return visitor;
  }

  async #checkAll(): Promise<void> {
    for (const [key, { credentials, visitor }] of this.#entries) {
      const isOver = visitor.idleMs > IDLE_MS_MAX || (await this.#isRefused(credentials));
      if (isOver) await this.#end(key);
    }
  }

  /** Without an answer the user stays: the brokers refuse every request anyway. */
  async #isRefused(credentials: Credentials): Promise<boolean> {
    try {
      return (await this.#options.logIn(credentials)) === undefined;
    } catch {
      return false;
    }
  }

  async #end(key: string): Promise<void> {
    const entry = this.#entries.get(key);
    this.#entries.delete(key);
    await entry?.visitor.close().catch((error: unknown) => {
      this.#options.logger.warn({ err: error }, 'a visitor of the console did not leave in order');
    });
  }
}

/** The same for the same name and password. */
function keyOf({ user, password }: Credentials): string {
  return createHash('sha256')
    .update(JSON.stringify([user, password]))
    .digest('base64');
}
