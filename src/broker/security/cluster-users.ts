import { randomBytes } from 'node:crypto';
import {
  ApiError,
  type Controller,
  PrivateResource,
  PrivateStore,
  type PrivateStoreServices,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import {
  isScramPassword,
  madeUpCredential,
  preparedPassword,
  readCredential,
  type ScramCredential,
  type ScramName,
  scramCredentialLater,
  writeCredential,
} from '../../security/index.ts';

/** The resource with what all nodes have in common. No user has an empty name. */
const COMMON = '';
const SECRET = 'secret';
/** A user's key for the credential of PREPARED_MECHANISM. */
const PREPARED = 'SASLprep';

/** The users of the cluster with their passwords, salted, which are part of its metadata. */
export class ClusterUsers {
  readonly #store: PrivateStore<string>;
  readonly #controller: Controller;
  readonly #ownSecret = randomBytes(32);
  readonly #configured = new Map<string, ReadonlyMap<string, string>>();

  constructor(services: PrivateStoreServices & { readonly controller: Controller }) {
    this.#controller = services.controller;
    this.#store = PrivateStore.ofText(PrivateResource.User, services);
  }

  /** A secret that is identical on all nodes once there is a user; see ScramOptions. */
  get secret(): Buffer {
    const common = this.#store.get(COMMON, SECRET);
    return common === undefined ? this.#ownSecret : Buffer.from(common, 'base64');
  }

  names(): string[] {
    return this.#store.names().filter((name) => this.#passwords(name).length > 0);
  }

  credential(user: string, mechanism: ScramName): ScramCredential | undefined {
    if (user === COMMON) return undefined;
    const text = this.#store.get(user, mechanism);
    return text === undefined ? undefined : readCredential(text);
  }

  /**
   * The SCRAM-SHA-256 credentials of a password that a listener with these mechanisms accepts for the user: that of the
   * password as it is, and after SASLprep if that differs.
   */
  async sha256Credentials(user: string, listener: string, mechanisms: readonly string[]): Promise<ScramCredential[]> {
    const name = 'SCRAM-SHA-256';
    const stored = this.#storedSha256(user);
    if (stored.length > 0 && mechanisms.includes(name)) return stored;
    if (!mechanisms.includes('PLAIN')) return [];
    const configured = this.#configured.get(listener)?.get(user);
    if (configured === undefined) return stored;
    const { iterations, salt } = madeUpCredential(this.secret, user);
    const spellings = configured === '' ? [] : [...new Set([configured, preparedPassword(configured)])];
    return Promise.all(spellings.map((password) => scramCredentialLater(name, password, iterations, salt)));
  }

  #storedSha256(user: string): ScramCredential[] {
    const [plain, text] = [this.credential(user, 'SCRAM-SHA-256'), this.#store.get(user, PREPARED)];
    if (plain === undefined) return [];
    const prepared = text === undefined ? undefined : readCredential(text);
    // With another salt it is of a former password, which a node of an earlier release has replaced.
    return prepared?.salt.equals(plain.salt) ? [plain, prepared] : [plain];
  }

  /** A node of an earlier release deletes a SCRAM-SHA-256 credential without the prepared one. */
  #passwords(user: string): string[] {
    if (user === COMMON) return [];
    const texts = this.#store.texts(user);
    return [...texts].filter(([key]) => key !== PREPARED || texts.has('SCRAM-SHA-256')).map(([, text]) => text);
  }

  /** Adds the credential of a password after SASLprep. Rejects with ApiError. */
  async setPrepared(user: string, credential: ScramCredential): Promise<void> {
    const plain = this.credential(user, 'SCRAM-SHA-256');
    if (plain?.salt.equals(credential.salt) !== true || plain.iterations !== credential.iterations)
      throw new ApiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, `The password of ${user} has just changed: set it again`);
    await this.#store.put(user, new Map([[PREPARED, writeCredential(credential)]]));
  }

  /** Sets a password, or deletes it with null. Rejects with ApiError. */
  async change(user: string, mechanism: ScramName, credential: ScramCredential | null): Promise<void> {
    if (this.#store.texts(COMMON).size === 0) {
      // Another node may do the same now: the first one counts.
      await this.#store.swap(COMMON, [[SECRET, null]], [[SECRET, this.#ownSecret.toString('base64')]]);
    }
    const changes = new Map<string, string | null>([
      [mechanism, credential === null ? null : writeCredential(credential)],
    ]);
    if (mechanism === 'SCRAM-SHA-256' && this.#store.get(user, PREPARED) !== undefined) changes.set(PREPARED, null);
    await this.#store.put(user, changes);
  }

  /** Notes the users of a listener's JAAS entry. For PLAIN, their passwords there come before those of the cluster. */
  noteConfigured(listener: string, passwords: ReadonlyMap<string, string>): void {
    this.#configured.set(listener, passwords);
  }

  /** Whether the cluster, or a JAAS entry of this node, has a password for `user`. */
  hasPassword(user: string): boolean {
    const isStored = this.#passwords(user).length > 0;
    return isStored || [...this.#configured.values()].some((passwords) => passwords.has(user));
  }

  /** A secret text that changes with each password that `user` has on a listener. Undefined if there is none. */
  passwordsOf(user: string, listener: string): string | undefined {
    const stored = this.#passwords(user);
    const configured = this.#configured.get(listener)?.get(user);
    return stored.length === 0 && configured === undefined ? undefined : JSON.stringify([configured, stored.sort()]);
  }

  /** The listeners of this node whose JAAS entry has a password for `user` other than that of `credential`. */
  async listenersWithOtherPassword(
    user: string,
    mechanism: ScramName,
    credential: ScramCredential | null,
  ): Promise<string[]> {
    const listeners: string[] = [];
    for (const [listener, passwords] of this.#configured) {
      const password = passwords.get(user);
      if (password === undefined) continue;
      // An empty password lets nobody in.
      const isSame = credential === null ? password === '' : await isScramPassword(mechanism, password, credential);
      if (!isSame) listeners.push(listener);
    }
    return listeners;
  }

  catchUp(): Promise<void> {
    return this.#controller.catchUp();
  }
}
