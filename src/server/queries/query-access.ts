import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../api/index.ts';
import { HttpError, KeyedQueue } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { Owner, SavedQuery } from '../../saved-queries/index.ts';
import type { BrowserSession, RemoteUser } from '../../web/api/index.ts';
import { NOBODY, type QueryStore } from './query-store.ts';

const { Read, Write, Alter } = AclOperation;
/** A session that ends sooner than this, or than half of its lifetime, is replaced before a run. */
const RENEW_MS = 600_000;

export interface AccessSources {
  readonly broker: Pick<Broker, 'allows' | 'permits' | 'logins'>;
  readonly metadata: Pick<MetadataView, 'topic'>;
  readonly config: LiveConfig;
  /** The listener whose passwords the console takes; undefined without authentication. */
  readonly listener: () => string | undefined;
}

/** Decides who may see and change saved queries, and lets schedules act for their owners. A missing user has no login. */
export class QueryAccess {
  readonly #sources: AccessSources;
  readonly #store: QueryStore;
  /** The secrets of the owners' sessions. */
  readonly #secrets = new Map<string, string>();
  readonly #queue = new KeyedQueue();

  constructor(store: QueryStore, sources: AccessSources) {
    this.#store = store;
    this.#sources = sources;
  }

  mayChange(user: RemoteUser | undefined, { owner }: SavedQuery): boolean {
    return user?.name === owner.name || this.#isAdministrator(user);
  }

  /** The text and the results of a query tell about its topics. Only a seed file declares one without known topics. */
  maySee(user: RemoteUser | undefined, query: SavedQuery): boolean {
    const mayRead = (topic: string): boolean => this.#sources.broker.permits(user!, Read, AclResource.Topic, topic);
    return this.mayChange(user, query) || (query.reads?.every(mayRead) ?? query.progress.serial === 0);
  }

  /** The owner of a query that `user` saves, or with `name`, saves for somebody else. Throws HttpError. */
  ownerFor(user: RemoteUser | undefined, name: string | undefined): Owner {
    if (name !== undefined && name !== user?.name) {
      if (!this.#isAdministrator(user)) throw new HttpError(403, 'naming another owner needs Alter on the cluster');
      return { name, groups: [], host: user?.host ?? NOBODY.host };
    }
    if (user === undefined) return NOBODY;
    const isExternal = !this.#sources.broker.logins().users.hasPassword(user.name);
    return { name: user.name, groups: user.groups, host: user.host, ...(isExternal && { isExternal }) };
  }

  /** Throws HttpError unless the owner may still read and write the query's topics. */
  checkRights({ owner, reads, definition: { into } }: Pick<SavedQuery, 'owner' | 'reads' | 'definition'>): void {
    const { broker, metadata, listener } = this.#sources;
    if (listener() === undefined) return;
    if (owner.name === NOBODY.name)
      throw new HttpError(403, 'it needs an owner, since users must log in: save it as a user, or name an owner');
    if (this.#basisOf(owner) === undefined)
      throw new HttpError(403, `its owner ${owner.name} cannot log in: a user who can must save the query again`);
    // A pattern would silently leave out a topic that the owner may no longer read.
    const needed = (reads ?? []).flatMap((topic) => (metadata.topic(topic) ? [[Read, topic] as const] : []));
    for (const [operation, topic] of into === undefined ? needed : [...needed, [Write, into] as const])
      if (!broker.allows(owner, operation, AclResource.Topic, topic))
        throw new HttpError(
          403,
          `its owner ${owner.name} needs ${operation === Read ? 'Read' : 'Write'} on the topic ${topic}`,
        );
  }

  /** A session like a browser's, so that the brokers apply the owner's ACLs. It ends with the owner's password. */
  async sessionOf(owner: Owner): Promise<BrowserSession | null> {
    const { broker, config, listener } = this.#sources;
    if (listener() === undefined) return null;
    const { name, groups, isExternal } = owner;
    const key = JSON.stringify([name, groups, isExternal]);
    const { sessions } = broker.logins();
    const find = (secret: string) => sessions.find(secret, () => this.#basisOf(owner));
    const lifetimeMs = config.number('console.session.lifetime.ms');
    return this.#queue.run(key, async () => {
      const known = this.#secrets.has(key) ? await find(this.#secrets.get(key)!) : undefined;
      if (known !== undefined && known.expiresMs - Date.now() > Math.min(RENEW_MS, lifetimeMs / 2)) return known;
      const user = { name, groups, displayName: name, method: isExternal ? 'oidc' : 'password' } as const;
      this.#secrets.set(key, await sessions.open(user, this.#basisOf(owner)!, lifetimeMs));
      const opened = await find(this.#secrets.get(key)!);
      if (opened === undefined) throw new HttpError(503, `the password of ${name} has just changed`);
      return opened;
    });
  }

  /** The cluster learns of an external user's groups only at a login, and of the account's end from an administrator. */
  async updateExternal(name: string, change: Pick<Owner, 'groups'> | Pick<Owner, 'isRevoked'>): Promise<void> {
    for (const { name: query, definition, owner, savedMs } of this.#store.all()) {
      if (owner.name !== name || !owner.isExternal) continue;
      const { isRevoked: _, ...rest } = owner;
      const changed = { ...rest, ...change };
      if (JSON.stringify(changed) !== JSON.stringify(owner))
        await this.#store.change(query, [['saved', { definition, owner: changed, savedMs }]]);
    }
  }

  #basisOf({ name, isExternal, isRevoked }: Owner): string | undefined {
    const { users } = this.#sources.broker.logins();
    if (!isExternal) return users.passwordsOf(name, this.#sources.listener()!);
    // With a password, the name now belongs to another user.
    return isRevoked || users.hasPassword(name) ? undefined : 'schedule';
  }

  #isAdministrator(user: RemoteUser | undefined): boolean {
    return user === undefined || this.#sources.broker.permits(user, Alter, AclResource.Cluster, CLUSTER_RESOURCE);
  }
}
