import { createHmac, pbkdf2, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { type Clock, sleep, succeedsWithin } from '../../base/index.ts';
import { ApiError, type Controller, type MetadataView, PrivateResource, PrivateStore } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { SaslError, type SaslMechanism } from '../../security/index.ts';

/** All nodes keep them in memory. */
const SESSIONS_MAX = 5_000;
/** A further session of a user ends the oldest one. */
const USER_SESSIONS_MAX = 10;
/** Maximum number of expired sessions that one login removes. */
const REMOVALS_MAX = 100;
/** The sum of these timeouts is below the time that the web process waits for a response. */
const CATCH_UP_MS_MAX = 2_000;
const WRITE_MS_MAX = 5_000;
const RETRY_MS = 1_000;
/** As many iterations as a stored SCRAM password has. */
const FINGERPRINT_ITERATIONS = 4_096;
/** The setting that holds the session, in the resource with its id. */
const KEY = 'session';

interface Services {
  readonly metadata: Pick<MetadataView, 'dynamicConfigs' | 'configuredResources'>;
  readonly controller: Pick<Controller, 'alterConfigs' | 'catchUp'>;
  readonly clock: Clock;
}

export interface SessionOwner {
  /** The user name as in ACLs, without `User:`. */
  readonly name: string;
  readonly groups: readonly string[];
  readonly displayName: string;
  readonly method: 'password' | 'oidc';
}

/**
 * Returns the value that a user was authenticated against, such as the stored password. A session is valid only while
 * this stays the same.
 */
export type BasisOf = (owner: SessionOwner) => string | undefined;

export interface FoundSession {
  readonly owner: SessionOwner;
  readonly expiresMs: number;
  /** Name and password for the SASL mechanism of sessions. */
  readonly id: string;
  readonly ticket: string;
}

interface StoredSession {
  readonly owner: SessionOwner;
  readonly expiresMs: number;
  readonly salt: string;
  readonly ticketHash: string;
  readonly basisHash: string;
  /** A hash of the basis that a node can check without the secret. Release 0.3 did not store it. */
  readonly fingerprint?: string;
}

/**
 * The sessions of browsers in the console, which are part of the cluster's metadata. The browser has a session's
 * secret, and the metadata has a salt: the ticket for the brokers takes both. See docs/internals/console-sessions.md.
 */
export class ConsoleSessions {
  readonly #store: PrivateStore<StoredSession>;
  readonly #services: Services;
  /** Ids of sessions that have ended on this node, until they are removed from the metadata. */
  readonly #ending = new Set<string>();
  #lastCatchUp: Promise<unknown> = Promise.resolve();
  #nextCatchUp: Promise<void> | undefined;
  #isClosed = false;

  constructor(services: Services) {
    this.#services = services;
    this.#store = PrivateStore.ofJson(PrivateResource.ConsoleSession, services);
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Resolves with the secret of a new session. Rejects with ApiError. */
  async open(owner: SessionOwner, basis: string, lifetimeMs: number): Promise<string> {
    const { clock } = this.#services;
    const [secret, salt] = [randomText(), randomText()];
    const fingerprint = await fingerprintOf(basis, salt);
    const outdated = this.#makeRoom(owner.name);
    const session: StoredSession = {
      owner,
      expiresMs: clock.wallMs() + lifetimeMs,
      salt,
      ticketHash: derive(derive(secret, 'ticket', salt), 'hash'),
      basisHash: derive(secret, 'basis', salt, basis),
      fingerprint,
    };
    const writes = [this.#write(derive(secret, 'id'), session), ...outdated.map((id) => this.#write(id, null))];
    if (!(await succeedsWithin(this.#services.clock, WRITE_MS_MAX, Promise.all(writes)))) throw noController();
    return secret;
  }

  /** Undefined if there is no session with this secret, or it has ended. */
  async find(secret: string, basisOf: BasisOf): Promise<FoundSession | undefined> {
    const id = derive(secret, 'id');
    if (this.#stored(id) === undefined) await this.#catchUp();
    const session = this.#valid(id);
    if (session === undefined) return undefined;
    const { owner, expiresMs, salt, basisHash } = session;
    const basis = basisOf(owner);
    if (basis === undefined || derive(secret, 'basis', salt, basis) !== basisHash) {
      this.#endInBackground(id);
      return undefined;
    }
    return { owner, expiresMs, id, ticket: derive(secret, 'ticket', salt) };
  }

  /** Ends a session on this node at once. Resolves with false if the other nodes cannot be told now. */
  async end(secret: string): Promise<boolean> {
    const id = derive(secret, 'id');
    if (this.#stored(id) === undefined && !(await this.#catchUp())) return false;
    if (this.#stored(id) === undefined) return true;
    if (this.#ending.has(id)) return false;
    this.#ending.add(id);
    return succeedsWithin(this.#services.clock, WRITE_MS_MAX, this.#remove(id));
  }

  /** Ends the sessions whose basis has changed, also if nobody uses them before it is changed back. */
  async endOutdated(basisOf: BasisOf): Promise<void> {
    await this.#catchUp();
    for (const id of this.#store.names()) {
      const session = this.#valid(id);
      if (session?.fingerprint === undefined || this.#isClosed) continue;
      const basis = basisOf(session.owner);
      if (basis === undefined || (await fingerprintOf(basis, session.salt)) !== session.fingerprint)
        this.#endInBackground(id);
    }
  }

  /** Ends all sessions of a user, and resolves with their number. Rejects with ApiError. */
  async endAll(user: string): Promise<number> {
    if (!(await this.#catchUp())) throw noController();
    const all = this.#store.names();
    const ids = all.filter((id) => this.#valid(id)?.owner.name === user);
    const removals = Promise.all(ids.map((id) => this.#write(id, null)));
    if (!(await succeedsWithin(this.#services.clock, WRITE_MS_MAX, removals))) throw noController();
    return ids.length;
  }

  /** Authenticates the web process as the owner of a session. The message has the format of PLAIN. */
  readonly mechanism: SaslMechanism = () => ({
    next: async (message) => {
      const [, id = '', ticket = ''] = message.toString().split('\0');
      if (this.#stored(id) === undefined) await this.#catchUp();
      const session = this.#valid(id);
      if (session === undefined || derive(ticket, 'hash') !== session.ticketHash)
        throw new SaslError('the console session has ended, or its ticket is wrong');
      const { name: user, groups } = session.owner;
      const identity = { user, groups, hasToken: true, hasEnded: () => this.#valid(id) === undefined };
      return { kind: 'done', reply: Buffer.alloc(0), identity };
    },
  });

  /** Returns the ids of the sessions to remove for a new one of `user`. Throws ApiError if there is no room. */
  #makeRoom(user: string): readonly string[] {
    const all = this.#store.names();
    const { valid = [], ended = [] } = Object.groupBy(all, (id) => (this.#valid(id) ? 'valid' : 'ended'));
    const surplus = valid
      .filter((id) => this.#stored(id)!.owner.name === user)
      .sort((a, b) => this.#stored(b)!.expiresMs - this.#stored(a)!.expiresMs)
      .slice(USER_SESSIONS_MAX - 1);
    if (valid.length - surplus.length >= SESSIONS_MAX)
      throw new ApiError(ErrorCode.POLICY_VIOLATION, `the limit of ${SESSIONS_MAX} sessions is reached`);
    return [...surplus, ...ended.slice(0, REMOVALS_MAX)];
  }

  #stored(id: string): StoredSession | undefined {
    return this.#store.get(id, KEY);
  }

  #valid(id: string): StoredSession | undefined {
    const session = this.#stored(id);
    const isValid = session !== undefined && session.expiresMs > this.#services.clock.wallMs() && !this.#ending.has(id);
    return isValid ? session : undefined;
  }

  #endInBackground(id: string): void {
    this.#ending.add(id);
    // The removal fails only when the node stops; its next start finds the session again.
    this.#remove(id).catch(() => {});
  }

  async #remove(id: string): Promise<void> {
    while (this.#stored(id) !== undefined) {
      if (this.#isClosed) throw new Error('the node stops');
      await this.#write(id, null).catch(() => sleep(this.#services.clock, RETRY_MS));
    }
    this.#ending.delete(id);
  }

  #write(id: string, session: StoredSession | null): Promise<unknown> {
    return this.#store.put(id, [[KEY, session]]);
  }

  /**
   * Another node may have opened a session a moment ago. Anyone can ask for an unknown session, so there is one call to
   * the controller at a time, and those who come meanwhile share the next.
   */
  #catchUp(): Promise<boolean> {
    this.#nextCatchUp ??= this.#lastCatchUp.then(() => {
      this.#nextCatchUp = undefined;
      const call = this.#services.controller.catchUp();
      this.#lastCatchUp = call.catch(() => {});
      return call;
    });
    return succeedsWithin(this.#services.clock, CATCH_UP_MS_MAX, this.#nextCatchUp);
  }
}

function noController(): ApiError {
  return new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'the controller of the cluster does not answer');
}

function randomText(): string {
  return randomBytes(32).toString('base64url');
}

/** Slow, because the basis may contain a password. */
async function fingerprintOf(basis: string, salt: string): Promise<string> {
  return (await promisify(pbkdf2)(basis, salt, FINGERPRINT_ITERATIONS, 32, 'sha256')).toString('base64url');
}

/** Results may be compared with `===`: the time that takes tells nothing about a key that would fit. */
function derive(key: string, ...purpose: readonly string[]): string {
  return createHmac('sha256', key).update(JSON.stringify(purpose)).digest('base64url');
}
