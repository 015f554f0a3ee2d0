import { AclOperation, AclResource, CLUSTER_RESOURCE, type Principal } from '../../api/index.ts';
import { readIpNetwork } from '../ip-network.ts';
import { AclPermission, type AclRule, MATCH, matchesFilter, PatternType, WILDCARD } from './acl.ts';
import { AclAuthorizer } from './acl-authorizer.ts';
import type { AclPolicy } from './acl-policy.ts';
import { AclSet } from './acl-set.ts';

const METADATA_TOPIC = '__meta';

/** Operations for which a client must first find the topic or coordinator. They imply Describe, but an ACL can deny that. */
const NEED_DESCRIBE: Partial<Record<AclResource, readonly AclOperation[]>> = {
  [AclResource.Topic]: [AclOperation.Read, AclOperation.Write, AclOperation.Delete],
  [AclResource.Group]: [AclOperation.Read, AclOperation.Delete],
  [AclResource.TransactionalId]: [AclOperation.Write],
};

/** A request to check whether a principal may perform an operation on a resource. */
export interface AccessQuestion {
  /** As in `User:alice`. */
  readonly principal: string;
  /** The client's IP address. Without one, only ACLs for all hosts count. */
  readonly host?: string | undefined;
  readonly operation: AclOperation;
  readonly resourceType: AclResource;
  readonly resourceName: string;
}

export interface AccessDecision {
  readonly isAllowed: boolean;
  /** A clause that follows "because". */
  readonly reason: string;
  /** The ACL that decides, if one does. */
  readonly acl: AclRule | undefined;
  /** ACLs that would reverse the decision for members of their `Group:` or, if no host is given, for their host. */
  readonly exceptions: readonly AclRule[];
}

/** Returns why an access check is invalid, as a sentence; undefined if it is valid. */
export function questionProblem({ principal, host, operation }: AccessQuestion): string | undefined {
  if (!principal.includes(':')) return `the principal must have a type, as in User:${principal}`;
  if (operation === AclOperation.All) return 'ask about single operations: no request needs All';
  if (host !== undefined && (host.includes('/') || readIpNetwork(host) === undefined))
    return `the host "${host}" must be an IP address`;
  return undefined;
}

/**
 * Checks access with the brokers' own authorizer. Finds the deciding ACL by testing ACLs singly, so that no matching
 * rule is duplicated here. An undefined policy means that the brokers have no authorizer.
 */
export function checkAccess(
  question: AccessQuestion,
  acls: readonly AclRule[],
  policy: AclPolicy | undefined,
): AccessDecision {
  if (policy === undefined)
    return { isAllowed: true, reason: 'the brokers have no authorizer', acl: undefined, exceptions: [] };
  const decision = decide(question, acls, policy);
  const related = acls.filter((acl) => alternativesOf(question).some((each) => isAboutResource(acl, each)));
  const opposite = ({ isAllowed, acl }: Decided): AclRule[] =>
    isAllowed === decision.isAllowed || acl === undefined ? [] : [acl];
  const hosts = new Set(question.host === undefined ? related.map(({ host }) => host) : []);
  const groups = new Set(
    related.map(({ principal }) => principal).filter((principal) => principal.startsWith('Group:')),
  );
  const exceptions = [
    ...[...hosts].flatMap((host) => opposite(decide({ ...question, host }, related, policy))),
    ...[...groups].flatMap((group) => {
      // For a member, the ACLs of the group count as its own.
      const own = related.map((acl) => (acl.principal === group ? { ...acl, principal: question.principal } : acl));
      return opposite(decide(question, own, policy)).map((acl) => related[own.indexOf(acl)]!);
    }),
  ];
  return { ...decision, exceptions: [...new Set(exceptions)] };
}

/** Whether the pattern of an ACL includes a resource. */
export function isAboutResource(
  acl: AclRule,
  { resourceType, resourceName }: Pick<AclRule, 'resourceType' | 'resourceName'>,
): boolean {
  const others = { principal: null, host: null, operation: acl.operation, permission: acl.permission };
  return matchesFilter(acl, { resourceType, resourceName, patternType: MATCH, ...others });
}

function decide(question: AccessQuestion, acls: readonly AclRule[], policy: AclPolicy): Decided {
  const authorizer = authorizerOf(acls, policy);
  const decisions = alternativesOf(question).map((each) => explain(each, authorizer, acls, policy));
  const allowed = decisions.find(({ isAllowed }) => isAllowed);
  if (allowed === undefined) return decisions[0]!;
  if (NEED_DESCRIBE[question.resourceType]?.includes(question.operation) !== true) return allowed;
  const { isAllowed, acl } = explain({ ...question, operation: AclOperation.Describe }, authorizer, acls, policy);
  if (isAllowed || acl === undefined) return allowed;
  return { isAllowed, reason: 'an ACL denies Describe, without which clients cannot find it', acl };
}

type Decided = Omit<AccessDecision, 'exceptions'>;

/** The permissions of which a broker requires at least one for this request. */
function alternativesOf(question: AccessQuestion): readonly AccessQuestion[] {
  const { operation, resourceType, resourceName } = question;
  if (resourceType !== AclResource.Topic) return [question];
  const onCluster = { ...question, resourceType: AclResource.Cluster, resourceName: CLUSTER_RESOURCE };
  if (operation === AclOperation.Read && resourceName === METADATA_TOPIC)
    return [{ ...onCluster, operation: AclOperation.ClusterAction }];
  return operation === AclOperation.Create ? [question, onCluster] : [question];
}

function explain(
  question: AccessQuestion,
  authorizer: AclAuthorizer,
  acls: readonly AclRule[],
  { superUsers }: AclPolicy,
): Decided {
  const allowsWith = (...rules: readonly AclRule[]): boolean =>
    allows(authorizerOf(rules, { superUsers, allowIfNoAcl: false }), question);
  const { resourceType } = question;
  const first = (permission: AclPermission, decides: (acl: AclRule) => boolean): AclRule | undefined =>
    acls.find((acl) => acl.resourceType === resourceType && acl.permission === permission && decides(acl));
  if (allowsWith()) return { isAllowed: true, reason: 'super.users names the user', acl: undefined };
  if (allows(authorizer, question)) {
    const acl = first(AclPermission.Allow, (each) => allowsWith(each));
    const reason = 'the resource has no ACL, and allow.everyone.if.no.acl.found is true';
    return { isAllowed: true, reason: acl === undefined ? reason : 'an ACL allows it', acl };
  }
  const allowing: AclRule = {
    ...question,
    host: WILDCARD,
    patternType: PatternType.Literal,
    permission: AclPermission.Allow,
  };
  const acl = first(AclPermission.Deny, (each) => !allowsWith(each, allowing));
  return { isAllowed: false, reason: acl === undefined ? 'no ACL allows it' : 'an ACL denies it', acl };
}

function authorizerOf(acls: readonly AclRule[], policy: AclPolicy): AclAuthorizer {
  const set = new AclSet();
  for (const acl of acls) set.add(acl);
  return new AclAuthorizer(set, () => policy);
}

function allows(authorizer: AclAuthorizer, question: AccessQuestion): boolean {
  const { host = WILDCARD, operation, resourceType, resourceName } = question;
  return authorizer.allows({ principal: principalOf(question), host }, operation, resourceType, resourceName);
}

function principalOf({ principal }: AccessQuestion): Principal {
  const at = principal.indexOf(':');
  return { type: principal.slice(0, at), name: principal.slice(at + 1) };
}
