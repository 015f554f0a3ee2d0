import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { createAclsApi } from '../../protocol/generated/create-acls.ts';
import {
  type CreateAclsRequest,
  type CreateAclsRequestAclCreation,
  type CreateAclsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { type AclFields, type AclRule, problemOf } from '../../security/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { refusalOf } from '../requests/api-errors.ts';
import { NO_AUTHORIZER } from '../security/no-authorizer.ts';
import type { HandlerServices } from '../types.ts';

/** CreateAcls, versions 1 to 3. ACLs that exist already count as created. */
export function createAclsHandler({ acls }: HandlerServices): ApiHandler<CreateAclsRequest, CreateAclsResponseInput> {
  const refuse = (errorCode: number, { creations }: CreateAclsRequest, errorMessage: string | null = null) => ({
    results: creations.map(() => ({ errorCode, errorMessage })),
  });
  return {
    api: createAclsApi,
    minVersion: 1,
    maxVersion: 3,
    access: onCluster(AclOperation.Alter, refuse),
    async handle(_, request) {
      if (acls === undefined) return refuse(ErrorCode.SECURITY_DISABLED, request, NO_AUTHORIZER);
      const creations = request.creations.map(fieldsOf);
      const problems = creations.map(problemOf);
      const valid = creations.filter((_acl, index) => problems[index] === undefined) as AclRule[];
      const failure = await refusalOf(() => acls.create(valid));
      return {
        results: problems.map((problem) => {
          if (problem !== undefined) return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: problem };
          return failure ?? { errorCode: ErrorCode.NONE, errorMessage: null };
        }),
      };
    },
  };
}

function fieldsOf(acl: CreateAclsRequestAclCreation): AclFields {
  const { resourceType, resourceName, resourcePatternType, principal, host, operation, permissionType } = acl;
  return {
    resourceType,
    patternType: resourcePatternType,
    resourceName,
    principal,
    host,
    operation,
    permission: permissionType,
  };
}
