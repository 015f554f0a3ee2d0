import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { describeAclsApi } from '../../protocol/generated/describe-acls.ts';
import { type DescribeAclsRequest, type DescribeAclsResponseInput, ErrorCode } from '../../protocol/index.ts';
import { isValidFilter, patternName } from '../../security/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { filterOf } from '../security/acl-filter.ts';
import { NO_AUTHORIZER } from '../security/no-authorizer.ts';
import type { HandlerServices } from '../types.ts';

/** DescribeAcls, versions 1 to 3. */
export function describeAclsHandler({
  acls,
}: HandlerServices): ApiHandler<DescribeAclsRequest, DescribeAclsResponseInput> {
  const refuse = (errorCode: number, errorMessage: string | null): DescribeAclsResponseInput => ({
    errorCode,
    errorMessage,
    resources: [],
  });
  return {
    api: describeAclsApi,
    minVersion: 1,
    maxVersion: 3,
    access: onCluster(AclOperation.Describe, (errorCode) => refuse(errorCode, null)),
    handle(_, request) {
      if (acls === undefined) return refuse(ErrorCode.SECURITY_DISABLED, NO_AUTHORIZER);
      const filter = filterOf(request);
      if (!isValidFilter(filter)) return refuse(ErrorCode.INVALID_REQUEST, 'The filter has an unknown code.');
      const patterns = Map.groupBy(acls.matching(filter), patternName);
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: null,
        resources: [...patterns.values()].map((rules) => {
          const { resourceType, patternType, resourceName } = rules[0]!;
          const entries = rules.map(({ permission, ...rule }) => ({ ...rule, permissionType: permission }));
          return { resourceType, patternType, resourceName, acls: entries };
        }),
      };
    },
  };
}
