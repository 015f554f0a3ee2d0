import { AclOperation, AclResource } from '../../api/index.ts';
import { type Clock, type Logger, type LogLevels, LogThrottle } from '../../base/index.ts';
import { type Controller, type MetadataView, PrivateResource, PrivateStore } from '../../metadata/index.ts';
import {
  AclAuthorizer,
  type AclFilter,
  AclPermission,
  type AclPolicy,
  type AclRule,
  AclSet,
  entryName,
  hasUnknownAttribute,
  isAclHost,
  isEarlierName,
  matchesFilter,
  patternName,
  principalName,
  readAcls,
  withRespelled,
} from '../../security/index.ts';
import type { Authorizer } from '../requests/authorizer.ts';

/** Lines of the audit log in ten seconds; the next one then says how many are missing. */
const AUDIT_LINES_MAX = 1_000;
const AUDIT_INTERVAL_MS = 10_000;

interface AclServices {
  readonly metadata: MetadataView;
  readonly controller: Controller;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly logLevels: LogLevels;
}

/** The ACLs of the cluster, which are part of its metadata, and the authorizer that follows them. */
export class ClusterAcls {
  readonly authorizer: Authorizer;
  readonly #decisions: AclAuthorizer;
  readonly #store: PrivateStore<string>;
  readonly #services: AclServices;
  readonly #policy: AclPolicy;
  readonly #set = new AclSet();
  /** The ACLs of each pattern, by its name. */
  readonly #patterns = new Map<string, readonly AclRule[]>();
  readonly #stopListening: () => void;

  constructor(services: AclServices, policy: AclPolicy) {
    this.#services = services;
    this.#policy = policy;
    this.#store = PrivateStore.ofText(PrivateResource.Acl, services);
    const { metadata, clock, logLevels } = services;
    const decisions = new AclAuthorizer(this.#set, () => policy);
    const audit = new LogThrottle(logLevels.logger('chronik.audit'), clock, AUDIT_LINES_MAX, AUDIT_INTERVAL_MS);
    this.#decisions = decisions;
    this.authorizer = {
      allows: (client, operation, resource, name) => decisions.allows(client, operation, resource, name),
      onRefused({ principal, host }, operation, resource, name) {
        const user = principalName(principal);
        const [what, kind] = [nameOf(AclOperation, operation), nameOf(AclResource, resource)];
        const message = `refused ${user} from ${host}: ${what} on ${kind} ${name ?? '(any)'}`;
        audit.warn({ principal: user, host, operation: what, resource: kind, name }, message);
      },
    };
    this.#readAll();
    this.#warnOfHosts();
    this.#warnOfAttributes();
    this.#stopListening = metadata.onChange((change) => {
      if (change.kind === 'replaced') this.#readAll();
      else if (change.kind === 'configs-changed' && change.resourceType === PrivateResource.Acl) {
        this.#readPattern(change.resourceName);
        decisions.changed();
      }
    });
  }

  close(): void {
    this.#stopListening();
  }

  /** The ACLs that match the filter, those of one pattern after the other. */
  matching(filter: AclFilter): AclRule[] {
    return [...this.#patterns.values()].flat().filter((acl) => matchesFilter(acl, filter));
  }

  /**
   * Why a user must not log in: a Deny names it as release 0.2 did, and would not apply to its present name. Mapping
   * rules cannot be inverted, so this shows only with the certificate at hand.
   */
  lostDeny(earlier: string | undefined, current: string): string | undefined {
    if (earlier === undefined || earlier === current || isEarlierName(earlier, current)) return undefined;
    const [stored, principal] = [`User:${earlier}`, `User:${current}`];
    const isLost = (acl: AclRule): boolean =>
      acl.principal === stored && acl.permission === AclPermission.Deny && !this.#set.has({ ...acl, principal });
    if (this.#policy.superUsers.has(principal) || !this.#patterns.values().some((acls) => acls.some(isLost)))
      return undefined;
    return `its certificate is now ${principal}, but a Deny names it ${stored}, as release 0.2 did: create each such Deny for ${principal}, or delete it`;
  }

  /** Stores ACLs that are valid; nothing changes for those that exist. Resolves when this node applies them. */
  create(acls: readonly AclRule[]): Promise<void> {
    return this.#change(acls, '');
  }

  /** An ACL in the spelling of release 0.2 is deleted with its copy. */
  delete(acls: readonly AclRule[]): Promise<void> {
    const stored = [...Map.groupBy(acls, patternName)].flatMap(([pattern, ofPattern]) => {
      const entries = new Set(ofPattern.map(entryName));
      return this.#stored(pattern).filter((acl) => withRespelled(acl).some((each) => entries.has(entryName(each))));
    });
    return this.#change([...acls, ...stored], null);
  }

  /** Resolves when this node knows the ACLs that exist now. */
  catchUp(): Promise<void> {
    return this.#services.controller.catchUp();
  }

  async #change(acls: readonly AclRule[], value: '' | null): Promise<void> {
    const patterns = Map.groupBy(acls, patternName);
    await Promise.all(
      [...patterns].map(([name, entries]) => {
        const changes = new Map(entries.map((acl) => [entryName(acl), value]));
        return this.#store.put(name, changes);
      }),
    );
  }

  /** Release 0.2 stored any text as a host. */
  #warnOfHosts(): void {
    const hosts = new Set(
      [...this.#patterns.values()].flat().flatMap(({ host }) => (isAclHost(host) ? [] : [`"${host}"`])),
    );
    if (hosts.size === 0) return;
    const message = `ACLs for ${[...hosts].join(', ')} have no effect: replace these hosts by IP addresses or networks`;
    this.#services.logger.warn({}, message);
  }

  #warnOfAttributes(): void {
    const denied = [...this.#patterns.values()].flat().filter(({ permission }) => permission === AclPermission.Deny);
    for (const principal of new Set(denied.map((acl) => acl.principal))) {
      if (!principal.startsWith('User:') || !hasUnknownAttribute(principal.slice('User:'.length))) continue;
      const message = `the Deny for ${principal} also holds for certificates that have the same value in another attribute: write it in Java's spelling (docs/tls.md)`;
      this.#services.logger.warn({ principal }, message);
    }
  }

  #readAll(): void {
    const names = new Set([...this.#patterns.keys(), ...this.#store.names()]);
    for (const name of names) this.#readPattern(name);
    this.#decisions.changed();
  }

  #stored(pattern: string): AclRule[] {
    return readAcls(pattern, this.#store.texts(pattern).keys());
  }

  #readPattern(name: string): void {
    for (const acl of this.#patterns.get(name) ?? []) this.#set.delete(acl);
    const acls = [
      ...new Map(
        this.#stored(name)
          .flatMap(withRespelled)
          .map((acl) => [entryName(acl), acl]),
      ).values(),
    ];
    for (const acl of acls) this.#set.add(acl);
    if (acls.length === 0) this.#patterns.delete(name);
    else this.#patterns.set(name, acls);
  }
}

/** Kafka's name for a code. */
function nameOf(codes: Readonly<Record<string, number>>, code: number): string {
  return Object.keys(codes).find((name) => codes[name] === code) ?? String(code);
}
