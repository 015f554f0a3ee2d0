import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { deleteAclsApi } from '../../protocol/generated/delete-acls.ts';
import {
  type DeleteAclsRequest,
  type DeleteAclsRequestDeleteAclsFilter,
  type DeleteAclsResponseDeleteAclsFilterResultInput,
  type DeleteAclsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { isValidFilter } from '../../security/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { refusalOf } from '../requests/api-errors.ts';
import { filterOf } from '../security/acl-filter.ts';
import type { ClusterAcls } from '../security/cluster-acls.ts';
import { NO_AUTHORIZER } from '../security/no-authorizer.ts';
import type { HandlerServices } from '../types.ts';

type Result = DeleteAclsResponseDeleteAclsFilterResultInput;

/** DeleteAcls, versions 1 to 3: deletes what matches the filters, and returns it. */
export function deleteAclsHandler({ acls }: HandlerServices): ApiHandler<DeleteAclsRequest, DeleteAclsResponseInput> {
  const refuse = (errorCode: number, { filters }: DeleteAclsRequest, errorMessage: string | null = null) => ({
    filterResults: filters.map(() => ({ errorCode, errorMessage, matchingAcls: [] })),
  });
  return {
    api: deleteAclsApi,
    minVersion: 1,
    maxVersion: 3,
    access: onCluster(AclOperation.Alter, refuse),
    async handle(_, request) {
      if (acls === undefined) return refuse(ErrorCode.SECURITY_DISABLED, request, NO_AUTHORIZER);
      // Another node may have created an ACL a moment ago that the filter means.
      const behind = await refusalOf(() => acls.catchUp());
      if (behind !== undefined) return refuse(behind.errorCode, request, behind.errorMessage);
      return { filterResults: await Promise.all(request.filters.map((filter) => deleteMatching(acls, filter))) };
    },
  };
}

async function deleteMatching(acls: ClusterAcls, request: DeleteAclsRequestDeleteAclsFilter): Promise<Result> {
  const filter = filterOf(request);
  if (!isValidFilter(filter)) {
    const errorMessage = 'The filter has an unknown code.';
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage, matchingAcls: [] };
  }
  const matching = acls.matching(filter);
  const failure = await refusalOf(() => acls.delete(matching));
  if (failure !== undefined) return { ...failure, matchingAcls: [] };
  const success = { errorCode: ErrorCode.NONE, errorMessage: null };
  const matchingAcls = matching.map(({ permission, ...rule }) => ({ ...success, ...rule, permissionType: permission }));
  return { ...success, matchingAcls };
}
