import { AclOperation, type AclResource } from '../../api/index.ts';
import { type IpNetwork, isInNetwork, readIpNetwork } from '../ip-network.ts';
import { AclPermission, type AclRule, aclKey, PatternType, WILDCARD } from './acl.ts';
import { isEarlierName } from './earlier-spelling.ts';

const USER = 'User:';
const EVERYONE = 'User:*';
/** Stands for the groups of a user whose provider has not sent them. The Deny rules of all groups apply to it. */
export const UNKNOWN_GROUPS = '(unknown)';
const { All, Read, Write, Delete, Alter, Describe, DescribeConfigs, AlterConfigs } = AclOperation;

/** The operations that imply another one. Applies only to Allow: a principal that is denied Read may still describe. */
const IMPLIED_BY: ReadonlyMap<number, readonly AclOperation[]> = new Map([
  [Describe, [Describe, Read, Write, Delete, Alter]],
  [DescribeConfigs, [DescribeConfigs, AlterConfigs]],
]);

/** `none`: no ACL of any principal matches the resource. */
export type Verdict = 'allowed' | 'denied' | 'none';

interface AccessRequest {
  readonly principal: string;
  /** The user's groups, as in `Group:billing`. */
  readonly groups?: readonly string[] | undefined;
  readonly host: string;
  readonly operation: AclOperation;
}

/** A rule with its host parsed as a network; undefined for `*` and for hosts that are not IP addresses. */
type Entry = AclRule & { readonly network: IpNetwork | undefined };
type ParsedRequest = AccessRequest & { readonly address: IpNetwork | undefined };

/** The ACLs of one kind of resource. */
class ResourceAcls {
  readonly literal = new Map<string, Entry[]>();
  readonly prefixed = new Map<string, Entry[]>();
  /** The prefix lengths in use; only these prefixes of a name need to be looked up. */
  readonly prefixLengths = new Map<number, number>();

  *about(name: string): Iterable<readonly Entry[]> {
    const exact = this.literal.get(name);
    if (exact !== undefined) yield exact;
    const all = name === WILDCARD ? undefined : this.literal.get(WILDCARD);
    if (all !== undefined) yield all;
    for (const length of this.prefixLengths.keys()) {
      const rules = length <= name.length ? this.prefixed.get(name.slice(0, length)) : undefined;
      if (rules !== undefined) yield rules;
    }
  }
}

/** ACLs, indexed so that a decision examines only those that match its resource. */
export class AclSet {
  readonly #keys = new Set<string>();
  readonly #byResource = new Map<AclResource, ResourceAcls>();

  get size(): number {
    return this.#keys.size;
  }

  has(acl: AclRule): boolean {
    return this.#keys.has(aclKey(acl));
  }

  add(acl: AclRule): void {
    const key = aclKey(acl);
    if (this.#keys.has(key)) return;
    this.#keys.add(key);
    const resource = this.#byResource.getOrInsertComputed(acl.resourceType, () => new ResourceAcls());
    const isPrefix = acl.patternType === PatternType.Prefixed;
    const rules = isPrefix ? resource.prefixed : resource.literal;
    const entry = { ...acl, network: readIpNetwork(acl.host) };
    const present = rules.get(acl.resourceName);
    if (present !== undefined) {
      present.push(entry);
      return;
    }
    rules.set(acl.resourceName, [entry]);
    if (isPrefix) count(resource.prefixLengths, acl.resourceName.length, 1);
  }

  delete(acl: AclRule): void {
    const key = aclKey(acl);
    if (!this.#keys.delete(key)) return;
    const resource = this.#byResource.get(acl.resourceType)!;
    const isPrefix = acl.patternType === PatternType.Prefixed;
    const rules = isPrefix ? resource.prefixed : resource.literal;
    const left = rules.get(acl.resourceName)!.filter((each) => aclKey(each) !== key);
    if (left.length > 0) {
      rules.set(acl.resourceName, left);
      return;
    }
    rules.delete(acl.resourceName);
    if (isPrefix) count(resource.prefixLengths, acl.resourceName.length, -1);
  }

  /** Authorizes access to one resource as Kafka's StandardAuthorizer does: Deny takes precedence over Allow. */
  decide(question: AccessRequest, resource: AclResource, name: string): Verdict {
    const asked = { ...question, address: readIpNetwork(question.host) };
    let isAllowed = false;
    let isNamed = false;
    for (const rules of this.#byResource.get(resource)?.about(name) ?? []) {
      isNamed = true;
      for (const rule of rules) {
        if (!applies(rule, asked)) continue;
        if (rule.permission === AclPermission.Deny) return 'denied';
        isAllowed = true;
      }
    }
    if (isAllowed) return 'allowed';
    return isNamed ? 'denied' : 'none';
  }

  /**
   * Whether there is any resource of the kind, existing or not, for which the operation is allowed. As in Kafka,
   * implied operations do not count here.
   */
  allowsAny(question: AccessRequest, resource: AclResource): boolean {
    const asked = { ...question, address: readIpNetwork(question.host) };
    const acls = this.#byResource.get(resource);
    if (acls === undefined) return false;
    const has = (rules: readonly Entry[] | undefined, permission: AclPermission): boolean =>
      rules?.some(
        (rule) =>
          rule.permission === permission &&
          isAbout(rule, asked) &&
          (rule.operation === asked.operation || rule.operation === All),
      ) === true;
    const { Allow, Deny } = AclPermission;
    if (has(acls.literal.get(WILDCARD), Deny)) return false;
    if (has(acls.literal.get(WILDCARD), Allow)) return true;
    const isPrefixDenied = (name: string): boolean =>
      [...acls.prefixLengths.keys()].some(
        (length) => length <= name.length && has(acls.prefixed.get(name.slice(0, length)), Deny),
      );
    for (const [name, rules] of acls.literal)
      if (has(rules, Allow) && !has(rules, Deny) && !isPrefixDenied(name)) return true;
    for (const [prefix, rules] of acls.prefixed) if (has(rules, Allow) && !isPrefixDenied(prefix)) return true;
    return false;
  }
}

function count(counts: Map<number, number>, key: number, change: number): void {
  const next = (counts.get(key) ?? 0) + change;
  if (next === 0) counts.delete(key);
  else counts.set(key, next);
}

function isAbout(rule: Entry, { principal, groups, host, address }: ParsedRequest): boolean {
  const isNamed = rule.principal === principal || rule.principal === EVERYONE;
  if (!isNamed && !isAboutGroups(rule, groups) && !deniesEarlierName(rule, principal)) return false;
  if (rule.host === WILDCARD || rule.host === host) return true;
  return address !== undefined && rule.network !== undefined && isInNetwork(address, rule.network);
}

function deniesEarlierName({ principal, permission }: Entry, asking: string): boolean {
  if (permission !== AclPermission.Deny || !principal.startsWith(USER) || !asking.startsWith(USER)) return false;
  return isEarlierName(principal.slice(USER.length), asking.slice(USER.length));
}

function isAboutGroups({ principal, permission }: Entry, groups: readonly string[] = []): boolean {
  if (groups.includes(principal)) return true;
  return (
    permission === AclPermission.Deny && principal.startsWith('Group:') && groups.includes(`Group:${UNKNOWN_GROUPS}`)
  );
}

function applies(rule: Entry, asked: ParsedRequest): boolean {
  const { operation } = asked;
  if (!isAbout(rule, asked)) return false;
  if (rule.operation === operation || rule.operation === All) return true;
  return rule.permission === AclPermission.Allow && IMPLIED_BY.get(operation)?.includes(rule.operation) === true;
}
