import { createAclsApi } from '../../protocol/generated/create-acls.ts';
import { deleteAclsApi } from '../../protocol/generated/delete-acls.ts';
import { describeAclsApi } from '../../protocol/generated/describe-acls.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { AclFilter, AclRule } from '../../security/index.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';

const ANY = 1;

/** The ACLs that match; a field that is left out matches everything. */
export async function listAcls(client: KafkaClient, filter: Partial<AclFilter> = {}): Promise<AclRule[]> {
  const { errorCode, errorMessage, resources } = await client.ask(describeAclsApi, requestOf(filter));
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
  return resources.flatMap(({ resourceType, resourceName, patternType, acls }) =>
    acls.map(({ permissionType, ...acl }) => {
      return { resourceType, resourceName, patternType, ...acl, permission: permissionType } as AclRule;
    }),
  );
}

export async function createAcls(client: KafkaClient, acls: readonly AclRule[]): Promise<void> {
  const creations = acls.map(({ patternType, permission, ...acl }) => {
    return { ...acl, resourcePatternType: patternType, permissionType: permission };
  });
  const { results } = await client.ask(createAclsApi, { creations });
  const refused = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (refused !== undefined) throw new KafkaError(refused.errorCode, refused.errorMessage);
}

/** Returns how many ACLs were deleted. */
export async function deleteAcls(client: KafkaClient, filter: Partial<AclFilter>): Promise<number> {
  const { filterResults } = await client.ask(deleteAclsApi, { filters: [requestOf(filter)] });
  const { errorCode, errorMessage, matchingAcls } = filterResults[0]!;
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
  return matchingAcls.length;
}

function requestOf({
  resourceType = ANY,
  patternType = ANY,
  resourceName = null,
  principal = null,
  host = null,
  operation = ANY,
  permission = ANY,
}: Partial<AclFilter>) {
  return {
    resourceTypeFilter: resourceType,
    patternTypeFilter: patternType,
    resourceNameFilter: resourceName,
    principalFilter: principal,
    hostFilter: host,
    operation,
    permissionType: permission,
  };
}
