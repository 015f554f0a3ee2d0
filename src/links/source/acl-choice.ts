import { AclResource } from '../../api/index.ts';
import { AclPermission, type AclRule, aclKey, PatternType } from '../../security/index.ts';
import { anyPattern, type Finding, type Scope } from './scope.ts';
import { aclText } from './source-access.ts';

/** The topics of this cluster. */
export interface TopicsHere {
  /** The link's topics. */
  readonly copies: readonly string[];
  readonly others: readonly string[];
  /** The link's promoted topics, whose ACLs no longer follow the source. */
  readonly promoted?: readonly string[];
}

/** The names of one type of resource that belong to a link. */
interface Names extends TopicsHere {
  readonly patterns: readonly string[];
}

export interface AclChoice {
  /** The ACLs to add to this cluster, denials first. */
  readonly copied: readonly AclRule[];
  /** The ACLs that concern the link, but are left out or narrowed. */
  readonly findings: readonly Finding[];
}

const LEFT_OUT = 'only ACLs for topics, groups and transactional ids are copied: add it with "chronik acl add"';
const NARROWED =
  'it also covers names outside the link, and is not copied for those: add it with "chronik acl add" if it should apply to them';
const PROMOTED = 'which is promoted: add it with "chronik acl add" if it should apply there';
const MAY_BE_NEEDED =
  'the source no longer has it, but clients of promoted topics may need it here: "chronik acl remove" removes it';

/**
 * Limits the source's ACLs to the link's topics and groups. Cluster ACLs are never mirrored, since the source's
 * administrators would then administer this cluster. ACLs that are already in `ours` are skipped.
 */
export function chooseAcls(
  theirs: readonly AclRule[],
  ours: readonly AclRule[],
  scope: Scope,
  topics: TopicsHere,
): AclChoice {
  // Ignore internal topics, which have the same meaning in both clusters.
  const others = topics.others.filter((name) => !name.startsWith('__'));
  const byType = new Map<number, Names>([
    [AclResource.Topic, { ...topics, patterns: scope.topics, others }],
    [AclResource.Group, { patterns: scope.groups, copies: [], others: [] }],
    [AclResource.TransactionalId, { patterns: ['*'], copies: [], others: [] }],
  ]);
  const present = new Set(ours.map(aclKey));
  const copied = new Map<string, AclRule>();
  const findings: Finding[] = [];
  for (const acl of theirs) {
    const names = byType.get(acl.resourceType);
    if (present.has(aclKey(acl)) || (names !== undefined && !overlaps(acl, names))) continue;
    const parts = names === undefined ? [] : narrowed(acl, names);
    if (parts[0] !== acl)
      findings.push({ kind: 'acl', subject: aclText(acl), message: names === undefined ? LEFT_OUT : NARROWED });
    const { copies = [], promoted = [] } = names ?? {};
    for (const part of parts.filter((each) => !present.has(aclKey(each)))) {
      const spared = promoted.filter((name) => covers(part, name));
      if (spared.length > 0)
        findings.push({
          kind: 'acl',
          subject: aclText(acl),
          message: `it is not copied for ${spared[0]}, ${PROMOTED}`,
        });
      const rest =
        spared.length === 0
          ? [part]
          : copies.filter((name) => covers(part, name) && !spared.includes(name)).map((name) => literal(part, name));
      for (const each of rest) if (!present.has(aclKey(each))) copied.set(aclKey(each), each);
    }
  }
  return { copied: [...copied.values()].sort((a, b) => Number(isDenial(b)) - Number(isDenial(a))), findings };
}

/**
 * Finds the ACLs that the link has `added`, and would not add now. Applications that have moved lose their rights at the
 * source and need them here, so `remainders` replace the revoked ones for promoted topics.
 */
export function revokedAcls(
  theirs: readonly AclRule[],
  ours: readonly AclRule[],
  added: readonly AclRule[],
  scope: Scope,
  topics: TopicsHere,
) {
  const { promoted = [] } = topics;
  // A topic that was promoted or created here since does not take back what the source still grants.
  const views = [topics, { ...topics, promoted: [] }, { copies: topics.copies, others: [] }];
  const wanted = new Set(views.flatMap((view) => chooseAcls(theirs, [], scope, view).copied).map(aclKey));
  const known = new Set([...wanted, ...added.map(aclKey)]);
  const ownPermissions = ours.filter((acl) => !isDenial(acl) && !known.has(aclKey(acl)));
  const [revoked, remainders, findings] = [[] as AclRule[], [] as AclRule[], [] as Finding[]];
  for (const acl of added.filter((each) => !wanted.has(aclKey(each)))) {
    if (acl.resourceType !== AclResource.Topic && promoted.length > 0) {
      findings.push({ kind: 'acl', subject: aclText(acl), message: MAY_BE_NEEDED });
      continue;
    }
    const limited = isDenial(acl) ? ownPermissions.find((each) => mayMeet(each, acl)) : undefined;
    if (limited !== undefined) {
      const message = `the source no longer has it, but it limits ${aclText(limited)}, which only this cluster has: "chronik acl remove" removes either`;
      findings.push({ kind: 'acl', subject: aclText(acl), message });
      continue;
    }
    const spared = promoted.filter((name) => covers(acl, name));
    if (spared.length > 0 && prefixOf(acl) === undefined) continue;
    revoked.push(acl);
    for (const name of spared) remainders.push(literal(acl, name));
  }
  return { revoked, remainders, findings };
}

export function isDenial({ permission }: AclRule): boolean {
  return permission === AclPermission.Deny;
}

/** Returns the prefix that an ACL matches; undefined for an ACL of a single name. */
function prefixOf({ patternType, resourceName }: AclRule): string | undefined {
  if (patternType === PatternType.Prefixed) return resourceName;
  return resourceName === '*' ? '' : undefined;
}

function covers(acl: AclRule, name: string): boolean {
  const prefix = prefixOf(acl);
  return prefix === undefined ? name === acl.resourceName : name.startsWith(prefix);
}

/** Whether two ACLs can apply to the same user and resource. */
function mayMeet(one: AclRule, other: AclRule): boolean {
  const sharesUser = one.principal === other.principal || [one.principal, other.principal].includes('User:*');
  const sharesName = covers(one, other.resourceName) || covers(other, one.resourceName);
  return one.resourceType === other.resourceType && sharesUser && sharesName;
}

function literal(acl: AclRule, resourceName: string): AclRule {
  return { ...acl, patternType: PatternType.Literal, resourceName };
}

/** Whether the ACL can apply to a name of the link, now or later. */
function overlaps(acl: AclRule, { patterns, copies }: Names): boolean {
  const prefix = prefixOf(acl);
  if (prefix === undefined) return copies.includes(acl.resourceName) || anyPattern(patterns)(acl.resourceName);
  return [...patterns, ...copies].some((pattern) => {
    const head = pattern.split('*')[0]!;
    return head.startsWith(prefix) || (head !== pattern && prefix.startsWith(head));
  });
}

/**
 * Returns the ACL itself if it stays within the link, else narrower ACLs for prefixes and names. A permission never
 * covers one of `others`. A denial covers all that a pattern can match, and more if no prefix expresses that, so that
 * no mirrored permission bypasses it.
 */
function narrowed(acl: AclRule, { patterns, copies, others }: Names): AclRule[] {
  const avoided = isDenial(acl) ? [] : others;
  const prefix = prefixOf(acl);
  if (prefix === undefined) return avoided.includes(acl.resourceName) ? [] : [acl];
  const prefixes = patterns.flatMap((pattern) => {
    const [head = '', ...rest] = pattern.split('*');
    if (rest.length === 0 || (rest.join('') !== '' && !isDenial(acl))) return [];
    const [shorter, longer] = head.length < prefix.length ? [head, prefix] : [prefix, head];
    return longer.startsWith(shorter) && !avoided.some((name) => name.startsWith(longer)) ? [longer] : [];
  });
  if (prefixes.includes(prefix)) return [acl];
  const names = [
    ...patterns.filter((pattern) => !pattern.includes('*') && !avoided.includes(pattern)),
    ...copies,
  ].filter((name) => name.startsWith(prefix) && !prefixes.some((each) => name.startsWith(each)));
  return [
    ...prefixes.map((resourceName) => ({ ...acl, patternType: PatternType.Prefixed, resourceName })),
    ...names.map((name) => literal(acl, name)),
  ];
}
