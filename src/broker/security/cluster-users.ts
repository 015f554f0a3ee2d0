import { randomBytes } from 'node:crypto';
import type { Controller, MetadataView } from '../../metadata/index.ts';
import {
  isScramPassword,
  readCredential,
  type ScramCredential,
  type ScramName,
  SecurityResource,
  writeCredential,
} from '../../security/index.ts';

/** The resource with what all nodes have in common. No user has an empty name. */
const COMMON = '';
const SECRET = 'secret';

/** The users of the cluster with their passwords, salted, which are part of its metadata. */
export class ClusterUsers {
  readonly #metadata: MetadataView;
  readonly #controller: Controller;
  readonly #ownSecret = randomBytes(32);
  readonly #configured = new Map<string, ReadonlyMap<string, string>>();

  constructor({ metadata, controller }: { readonly metadata: MetadataView; readonly controller: Controller }) {
    this.#metadata = metadata;
    this.#controller = controller;
  }

  /** A secret that is identical on all nodes once there is a user; see ScramOptions. */
  get secret(): Buffer {
    const common = this.#metadata.dynamicConfigs(SecurityResource.User, COMMON).get(SECRET);
    return common === undefined ? this.#ownSecret : Buffer.from(common, 'base64');
  }

  names(): string[] {
    return this.#metadata.configuredResources(SecurityResource.User).filter((name) => name !== COMMON);
  }

  credential(user: string, mechanism: ScramName): ScramCredential | undefined {
    if (user === COMMON) return undefined;
    const text = this.#metadata.dynamicConfigs(SecurityResource.User, user).get(mechanism);
    return text === undefined ? undefined : readCredential(text);
  }

  /** Sets a password, or deletes it with null. Rejects with ApiError. */
  async change(user: string, mechanism: ScramName, credential: ScramCredential | null): Promise<void> {
    if (this.#metadata.dynamicConfigs(SecurityResource.User, COMMON).size === 0) {
      const secret = new Map([[SECRET, this.#ownSecret.toString('base64')]]);
      // Another node may do the same now: the first one counts.
      const basis = new Map([[SECRET, null]]);
      await this.#controller.alterConfigs(SecurityResource.User, COMMON, secret, { validateOnly: false, basis });
    }
    const changes = new Map([[mechanism, credential === null ? null : writeCredential(credential)]]);
    await this.#controller.alterConfigs(SecurityResource.User, user, changes, { validateOnly: false });
  }

  /** Notes the users of a listener's JAAS entry. For PLAIN, their passwords there come before those of the cluster. */
  noteConfigured(listener: string, passwords: ReadonlyMap<string, string>): void {
    this.#configured.set(listener, passwords);
  }

  /** Whether the cluster, or a JAAS entry of this node, has a password for `user`. */
  hasPassword(user: string): boolean {
    const isStored = user !== COMMON && this.#metadata.dynamicConfigs(SecurityResource.User, user).size > 0;
    return isStored || [...this.#configured.values()].some((passwords) => passwords.has(user));
  }

  /** A secret text that changes with each password that `user` has on a listener. Undefined if there is none. */
  passwordsOf(user: string, listener: string): string | undefined {
    const stored = user === COMMON ? [] : [...this.#metadata.dynamicConfigs(SecurityResource.User, user).values()];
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
