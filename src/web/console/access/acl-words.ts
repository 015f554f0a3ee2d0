import { AclOperation, AclResource } from '../../../api/index.ts';
import { AclPermission, type AclRule, PatternType } from '../../../security/index.ts';

/** An ACL with names instead of Kafka's codes, as the console sends and gets it. */
export interface NamedAcl {
  /** The principal, with or without the prefix `User:`. */
  readonly principal: string;
  readonly host: string;
  readonly operation: keyof typeof AclOperation;
  readonly permission: keyof typeof AclPermission;
  readonly resourceType: keyof typeof AclResource;
  readonly resourceName: string;
  readonly patternType: keyof typeof PatternType;
}

const text = { type: 'string', minLength: 1, maxLength: 1_000 } as const;

/** JSON schemas of the fields. */
export const aclProperties = {
  principal: { ...text, description: 'User:NAME; User:* is everyone' },
  host: { ...text, default: '*', description: 'IP address or network of clients; * is all' },
  operation: { enum: Object.keys(AclOperation) },
  permission: { enum: Object.keys(AclPermission), default: 'Allow' },
  resourceType: { enum: Object.keys(AclResource) },
  resourceName: { ...text, description: '* is all' },
  patternType: { enum: Object.keys(PatternType), default: 'Literal' },
} as const;

export function principalOf(text: string): string {
  return text.includes(':') ? text : `User:${text}`;
}

export function ruleOf(acl: NamedAcl): AclRule {
  return {
    principal: principalOf(acl.principal),
    host: acl.host,
    operation: AclOperation[acl.operation],
    permission: AclPermission[acl.permission],
    resourceType: AclResource[acl.resourceType],
    resourceName: acl.resourceName,
    patternType: PatternType[acl.patternType],
  };
}

export function named(rule: AclRule): NamedAcl {
  return {
    principal: rule.principal,
    host: rule.host,
    operation: nameOf(AclOperation, rule.operation),
    permission: nameOf(AclPermission, rule.permission),
    resourceType: nameOf(AclResource, rule.resourceType),
    resourceName: rule.resourceName,
    patternType: nameOf(PatternType, rule.patternType),
  };
}

function nameOf<Codes extends Readonly<Record<string, number>>>(codes: Codes, code: number): keyof Codes {
  return Object.keys(codes).find((name) => codes[name] === code)!;
}

/** Formats a name for sentences: TransactionalId becomes `Transactional id`. */
function spoken(name: string): string {
  return name.replaceAll(/([a-z])([A-Z])/g, '$1 $2').toLowerCase();
}

/** Names a principal in a sentence: "alice", "everyone". */
export function whoIs(principal: string): string {
  return principal === 'User:*' ? 'everyone' : principal.replace(/^User:/, '');
}

/** Names a resource in a sentence: "the topic orders", "all topics that begin with log-". */
export function whatIs({ resourceType, resourceName, patternType }: AclRule): string {
  const kind = spoken(nameOf(AclResource, resourceType));
  if (resourceType === AclResource.Cluster) return 'the cluster';
  if (patternType === PatternType.Prefixed) return `all ${kind}s that begin with ${resourceName}`;
  return resourceName === '*' ? `all ${kind}s` : `the ${kind} ${resourceName}`;
}

/** The verb for an operation in a sentence: "read", "do everything with". */
export function verbOf(operation: AclOperation): string {
  const words: Partial<Record<AclOperation, string>> = {
    [AclOperation.All]: 'do everything with',
    [AclOperation.Read]: 'read',
    [AclOperation.Write]: 'write to',
    [AclOperation.ClusterAction]: 'act as a broker of',
    [AclOperation.DescribeConfigs]: 'see the settings of',
    [AclOperation.AlterConfigs]: 'change the settings of',
    [AclOperation.IdempotentWrite]: 'write without duplicates to',
    [AclOperation.CreateTokens]: 'create delegation tokens of',
    [AclOperation.DescribeTokens]: 'see delegation tokens of',
  };
  return words[operation] ?? nameOf(AclOperation, operation).toLowerCase();
}
