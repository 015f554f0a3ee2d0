import { AclOperation, AclResource } from '../../../api/index.ts';
import { type AccessQuestion, AclPermission, type AclRule, PatternType } from '../../../security/index.ts';

/** Formats an ACL or an access check, with names instead of Kafka's codes. */
export function aclRecord(rule: AccessQuestion & Partial<Pick<AclRule, 'permission' | 'patternType'>>) {
  return {
    permission: nameOf(AclPermission, rule.permission ?? AclPermission.Allow),
    principal: rule.principal,
    host: rule.host ?? '*',
    operation: nameOf(AclOperation, rule.operation),
    resource: nameOf(AclResource, rule.resourceType),
    name: rule.resourceName,
    pattern: nameOf(PatternType, rule.patternType ?? PatternType.Literal),
  };
}

function nameOf(codes: Readonly<Record<string, number>>, code: number): string {
  return Object.keys(codes).find((name) => codes[name] === code) ?? String(code);
}
