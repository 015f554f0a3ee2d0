import type { AclOperation, AclResource, Principal } from '../../api/index.ts';
import { principalName } from './acl.ts';
import type { AclPolicy } from './acl-policy.ts';
import type { AclSet } from './acl-set.ts';

interface AclClient {
  readonly principal: Principal;
  readonly host: string;
}

/** A client's cached decisions since the ACLs last changed. */
interface Decisions {
  readonly principal: Principal;
  readonly version: number;
  readonly known: Map<string, boolean>;
}

/** Maximum number of cached decisions for a client; its cache is cleared at the limit. */
const DECISIONS_MAX = 10_000;
/** An arbitrary resource name, used to test whether the client is a super user or everything is allowed. */
const SOME_NAME = 'hardcode';

/** Authorizes clients by ACLs. Caches decisions, because a client repeats the same few checks. */
export class AclAuthorizer {
  readonly #acls: AclSet;
  readonly #policy: () => AclPolicy;
  readonly #decisions = new WeakMap<AclClient, Decisions>();
  #version = 0;

  constructor(acls: AclSet, policy: () => AclPolicy) {
    this.#acls = acls;
    this.#policy = policy;
  }

  /** To be called after a change of the ACLs or of the policy. Open connections are affected at once. */
  changed(): void {
    this.#version++;
  }

  /** `name` null: whether there is any resource of the kind for which the client has permission. */
  allows(client: AclClient, operation: AclOperation, resource: AclResource, name: string | null): boolean {
    const known = this.#knownFor(client);
    const key = `${operation} ${resource} ${name ?? ''}`;
    let isAllowed = known.get(key);
    if (isAllowed === undefined) {
      isAllowed = this.#decide(client, operation, resource, name);
      if (known.size >= DECISIONS_MAX) known.clear();
      known.set(key, isAllowed);
    }
    return isAllowed;
  }

  #knownFor(client: AclClient): Map<string, boolean> {
    const { principal } = client;
    const decisions = this.#decisions.get(client);
    if (decisions?.version === this.#version && decisions.principal === principal) return decisions.known;
    const known = new Map<string, boolean>();
    this.#decisions.set(client, { principal, version: this.#version, known });
    return known;
  }

  #decide(client: AclClient, operation: AclOperation, resource: AclResource, name: string | null): boolean {
    const { superUsers, allowIfNoAcl } = this.#policy();
    const principal = principalName(client.principal);
    const groups = client.principal.groups?.map((group) => `Group:${group}`) ?? [];
    if ([principal, ...groups].some((each) => superUsers.has(each))) return true;
    const question = { principal, groups, host: client.host, operation };
    const verdict = this.#acls.decide(question, resource, name ?? SOME_NAME);
    const isAllowed = verdict === 'allowed' || (verdict === 'none' && allowIfNoAcl);
    return isAllowed || (name === null && this.#acls.allowsAny(question, resource));
  }
}
