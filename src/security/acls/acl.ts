import { AclOperation, AclResource, CLUSTER_RESOURCE, type Principal } from '../../api/index.ts';
import { readIpNetwork } from '../ip-network.ts';

/** How an ACL names its resources, with Kafka's codes (PatternType). */
export const PatternType = { Literal: 3, Prefixed: 4 } as const;
export type PatternType = (typeof PatternType)[keyof typeof PatternType];

/** Kafka's codes (AclPermissionType). */
export const AclPermission = { Deny: 2, Allow: 3 } as const;
export type AclPermission = (typeof AclPermission)[keyof typeof AclPermission];

/** The wildcard for resource names and hosts. */
export const WILDCARD = '*';
/** The code that matches any value, in every enumeration of a filter. */
const ANY = 1;
/** Filter pattern type that selects all patterns that apply to a name: literal, prefixed and wildcard. */
export const MATCH = 2;

/** One rule: who may, or may not, do what with which resources. */
export interface AclRule {
  readonly resourceType: AclResource;
  readonly patternType: PatternType;
  readonly resourceName: string;
  /** As in `User:alice`; `User:*` is everyone. */
  readonly principal: string;
  /** An IP address, a network such as `10.0.0.0/8`, or `*`. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly permission: AclPermission;
}

/** The fields of a new ACL as a client sends them, with unvalidated codes. */
export type AclFields = { readonly [Field in keyof AclRule]: AclRule[Field] extends number ? number : string };

/** Null and the code 1 match everything. */
export interface AclFilter {
  readonly resourceType: number;
  readonly patternType: number;
  readonly resourceName: string | null;
  readonly principal: string | null;
  readonly host: string | null;
  readonly operation: number;
  readonly permission: number;
}

const isOneOf = (values: object, value: number): boolean => Object.values(values).includes(value);

/** Returns what is wrong with a new ACL, in a sentence; undefined if nothing is. */
export function problemOf(acl: AclFields): string | undefined {
  if (!isOneOf(AclResource, acl.resourceType)) return `Invalid resourceType ${acl.resourceType}`;
  if (!isOneOf(PatternType, acl.patternType)) return `Invalid patternType ${acl.patternType}`;
  if (!isOneOf(AclOperation, acl.operation)) return `Invalid operation ${acl.operation}`;
  if (!isOneOf(AclPermission, acl.permission)) return `Invalid permissionType ${acl.permission}`;
  if (acl.resourceName === '') return 'Invalid empty resource name';
  if (acl.resourceType === AclResource.Cluster && acl.resourceName !== CLUSTER_RESOURCE)
    return `The only valid name for the CLUSTER resource is ${CLUSTER_RESOURCE}`;
  if (!acl.principal.includes(':'))
    return `expected a string in format principalType:principalName but got ${acl.principal}`;
  if (!isAclHost(acl.host))
    return `Invalid host "${acl.host}": it must be an IP address, a network such as 10.0.0.0/8, or *`;
  return undefined;
}

/** Whether the filter's codes are known: a client could otherwise delete more than it intends. */
export function isValidFilter({ resourceType, patternType, operation, permission }: AclFilter): boolean {
  const isKnown = (values: object, code: number): boolean => code === ANY || isOneOf(values, code);
  return (
    isKnown(AclResource, resourceType) &&
    (patternType === MATCH || isKnown(PatternType, patternType)) &&
    isKnown(AclOperation, operation) &&
    isKnown(AclPermission, permission)
  );
}

export function matchesFilter(acl: AclRule, filter: AclFilter): boolean {
  const fits = (wanted: number | string | null, value: number | string): boolean =>
    wanted === null || wanted === ANY || wanted === value;
  return (
    fits(filter.resourceType, acl.resourceType) &&
    matchesPattern(acl, filter) &&
    fits(filter.principal, acl.principal) &&
    fits(filter.host, acl.host) &&
    fits(filter.operation, acl.operation) &&
    fits(filter.permission, acl.permission)
  );
}

function matchesPattern({ patternType, resourceName }: AclRule, filter: AclFilter): boolean {
  const { patternType: wanted, resourceName: name } = filter;
  if (wanted !== ANY && wanted !== MATCH && wanted !== patternType) return false;
  if (name === null) return true;
  if (wanted !== MATCH) return name === resourceName;
  return patternType === PatternType.Prefixed
    ? name.startsWith(resourceName)
    : resourceName === name || resourceName === WILDCARD;
}

/** Two ACLs with the same key are the same one: creating it again changes nothing. */
export function aclKey(acl: AclRule): string {
  const { resourceType, patternType, resourceName, principal, host, operation, permission } = acl;
  return JSON.stringify([resourceType, patternType, resourceName, principal, host, operation, permission]);
}

/** As in `User:alice`. */
export function principalName({ type, name }: Principal): string {
  return `${type}:${name}`;
}

/** Whether the host of an ACL is valid: the wildcard, an IP address or a network. */
export function isAclHost(host: string): boolean {
  return host === WILDCARD || readIpNetwork(host) !== undefined;
}
