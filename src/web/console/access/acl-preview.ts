import { AclOperation, AclResource } from '../../../api/index.ts';
import { listAcls } from '../../../client/index.ts';
import { AclPermission, type AclRule, AclSet, PatternType } from '../../../security/index.ts';
import type { WebServices } from '../../api/index.ts';
import { counted, type Preview } from '../preview.ts';
import { verbOf, whatIs, whoIs } from './acl-words.ts';

const EVERYONE = 'User:*';

interface Situation {
  readonly acls: readonly AclRule[];
  /** Names of all topics that the user may see. */
  readonly topics: readonly string[];
  /** allow.everyone.if.no.acl.found */
  readonly allowsByDefault: boolean;
}

export async function situationOf({ kafka, config }: WebServices): Promise<Situation> {
  const [acls, { topics }] = await Promise.all([listAcls(kafka), kafka.metadata(null)]);
  const allowsByDefault = config.boolean('allow.everyone.if.no.acl.found');
  return { acls, topics: topics.map(({ name }) => name ?? ''), allowsByDefault };
}

/** Previews the effects of adding an ACL. */
export function previewOfNew(acl: AclRule, { acls, topics, allowsByDefault }: Situation): Preview {
  const before = setOf(acls);
  if (before.has(acl)) return { effects: [] };
  const warnings: string[] = [];
  const isAllowing = acl.permission === AclPermission.Allow;
  const verdict = decide(before, acl);
  if (
    isAllowing &&
    verdict === 'denied' &&
    acls.some((each) => each.permission === AclPermission.Deny && isAbout(each, acl))
  )
    warnings.push('Another ACL denies it, and denying comes first.');
  if (isAllowing && verdict === 'allowed') warnings.push('Other ACLs allow it already.');
  if (allowsByDefault && verdict === 'none')
    warnings.push(
      `So far everyone may use ${whatIs(acl)}, because no ACL is about it. Then only those whom ACLs allow.`,
    );
  return { effects: [`${sentenceOf(acl)}${topicsOf(acl, topics)}`], warnings };
}

/** Previews the effects of deleting an ACL. */
export function previewOfEnd(acl: AclRule, { acls, topics, allowsByDefault }: Situation): Preview {
  const after = setOf(acls);
  after.delete(acl);
  const verdict = decide(after, acl);
  const isAllowed = verdict === 'allowed' || (verdict === 'none' && allowsByDefault);
  const [who, what] = [whoIs(acl.principal), `${verbOf(acl.operation)} ${whatIs(acl)}`];
  const refused = acl.principal === EVERYONE ? `other ACLs say who may ${what}` : `${who} may not ${what}`;
  const result = isAllowed ? `${who} may ${what}` : refused;
  const because = isAllowed && verdict === 'allowed' ? ', because another ACL allows it' : '';
  return { effects: [`The ACL ends. Then ${result}${because}.${topicsOf(acl, topics)}`], warnings: [] };
}

export function sentenceOf(acl: AclRule): string {
  const from = acl.host === '*' ? '' : ` from ${acl.host}`;
  const may = acl.permission === AclPermission.Allow ? 'may' : 'may not';
  return `${whoIs(acl.principal)} ${may} ${verbOf(acl.operation)} ${whatIs(acl)}${from}.`;
}

function setOf(acls: readonly AclRule[]): AclSet {
  const set = new AclSet();
  for (const acl of acls) set.add(acl);
  return set;
}

/**
 * Authorizes the rule's operation on the resource named like its pattern. `All` stands for an operation that only `All`
 * grants.
 */
function decide(set: AclSet, { principal, host, operation, resourceType, resourceName }: AclRule) {
  return set.decide({ principal, host, operation }, resourceType, resourceName);
}

function isAbout(rule: AclRule, { principal, host, operation }: AclRule): boolean {
  return (
    (rule.principal === principal || rule.principal === EVERYONE) &&
    (rule.host === '*' || rule.host === host) &&
    (rule.operation === operation || rule.operation === AclOperation.All)
  );
}

function topicsOf({ resourceType, patternType, resourceName }: AclRule, topics: readonly string[]): string {
  if (resourceType !== AclResource.Topic) return '';
  if (patternType === PatternType.Literal)
    return resourceName === '*' || topics.includes(resourceName) ? '' : ' There is no such topic now.';
  const count = topics.filter((name) => name.startsWith(resourceName)).length;
  return ` That is ${counted(count, 'topic')} now.`;
}
