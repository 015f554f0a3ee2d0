import { AclOperation, AclResource, OPERATIONS_NOT_ASKED } from '../../api/index.ts';
import { type KafkaClient, KafkaError, listAcls, listUsers } from '../../client/index.ts';
import { describeClusterApi } from '../../protocol/generated/describe-cluster.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { AclPermission, type AclRule, PatternType } from '../../security/index.ts';
import type { Finding } from './scope.ts';

const { SECURITY_DISABLED, UNSUPPORTED_VERSION } = ErrorCode;

/** Lists the ACLs; undefined if the cluster has no authorizer. */
export function aclsOf(client: KafkaClient): Promise<AclRule[] | undefined> {
  return unlessMissing(listAcls(client));
}

/** Awaits a request; undefined if the cluster does not have the feature. */
export function unlessMissing<Result>(asked: Promise<Result>): Promise<Result | undefined> {
  return asked.catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(SECURITY_DISABLED, UNSUPPORTED_VERSION)) return undefined;
    throw error;
  });
}

/** Whether the client has a right on the cluster. True if the cluster is too old to say. */
export async function mayOnCluster(client: KafkaClient, operation: AclOperation): Promise<boolean> {
  const answer = await unlessMissing(client.ask(describeClusterApi, { includeClusterAuthorizedOperations: true }));
  const bits = answer?.clusterAuthorizedOperations ?? OPERATIONS_NOT_ASKED;
  return bits === OPERATIONS_NOT_ASKED || (bits & (1 << operation)) !== 0;
}

export function aclsWithoutAuthorizer(count: number): Finding {
  const message = `${count} of the source are not copied: this cluster has no authorizer (authorizer.class.name)`;
  return { kind: 'acl', subject: 'ACLs', message };
}

/** Formats an ACL, such as `Allow User:ann Read on Topic shop.*`. */
export function aclText(acl: AclRule): string {
  const nameOf = (codes: Readonly<Record<string, number>>, code: number): string =>
    Object.keys(codes).find((name) => codes[name] === code) ?? String(code);
  const name = `${acl.resourceName}${acl.patternType === PatternType.Prefixed ? '*' : ''}`;
  const who = `${acl.principal}${acl.host === '*' ? '' : ` from ${acl.host}`}`;
  const what = `${nameOf(AclOperation, acl.operation)} on ${nameOf(AclResource, acl.resourceType)} ${name}`;
  return `${nameOf(AclPermission, acl.permission)} ${who} ${what}`;
}

/** The SCRAM users that only the source has. Kafka's protocol does not give out their credentials. */
export async function missingUsers(source: KafkaClient, here: KafkaClient): Promise<Finding[]> {
  const theirs = (await unlessMissing(listUsers(source))) ?? [];
  const ours = new Set(theirs.length === 0 ? [] : (await listUsers(here)).map(({ name }) => name));
  const message = 'passwords cannot be copied: create the user with "chronik user set"';
  return theirs.filter(({ name }) => !ours.has(name)).map(({ name }) => ({ kind: 'user', subject: name, message }));
}

export const groupsNotListed: Finding = {
  kind: 'rights',
  subject: 'cluster',
  message: 'the login at the source lacks Describe on the cluster, so only the groups that it may describe are copied',
};
