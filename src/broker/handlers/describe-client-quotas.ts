import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { describeClientQuotasApi } from '../../protocol/generated/describe-client-quotas.ts';
import {
  type DescribeClientQuotasRequest,
  type DescribeClientQuotasResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import type { QuotaEntity } from '../../security/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import type { HandlerServices } from '../types.ts';

const Match = { Exact: 0, Default: 1, Any: 2 } as const;
const TYPES = ['user', 'client-id', 'ip'];

/** DescribeClientQuotas, versions 0 and 1: the quotas of the entities that match all components. */
export function describeClientQuotasHandler({
  clientQuotas,
}: HandlerServices): ApiHandler<DescribeClientQuotasRequest, DescribeClientQuotasResponseInput> {
  const refuse = (errorCode: number, errorMessage: string | null) => ({ errorCode, errorMessage, entries: null });
  return {
    api: describeClientQuotasApi,
    minVersion: 0,
    maxVersion: 1,
    access: onCluster(AclOperation.DescribeConfigs, (errorCode) => refuse(errorCode, null)),
    handle(_, request) {
      const unknown = request.components.find(({ entityType }) => !TYPES.includes(entityType));
      if (unknown !== undefined)
        return refuse(ErrorCode.UNSUPPORTED_VERSION, `Unsupported entity type ${unknown.entityType}`);
      const problem = problemOf(request);
      if (problem !== undefined) return refuse(ErrorCode.INVALID_REQUEST, problem);
      const found = [...clientQuotas.all()].filter(({ entity }) => matches(entity, request));
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: null,
        entries: found.map(({ entity, values }) => ({
          entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
          values: [...values].map(([key, value]) => ({ key, value })),
        })),
      };
    },
  };
}

function problemOf({ components }: DescribeClientQuotasRequest): string | undefined {
  const types = components.map(({ entityType }) => entityType);
  const twice = types.find((type, index) => types.indexOf(type) < index);
  if (twice !== undefined) return `Entity type ${twice} cannot appear more than once in the filter.`;
  if (types.includes('ip') && types.length > 1)
    return 'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.';
  for (const { matchType, match } of components) {
    if (!(Object.values(Match) as number[]).includes(matchType)) return `Unknown match type ${matchType}`;
    if ((matchType === Match.Exact) !== (match !== null))
      return `Match type ${matchType} and its name do not fit together.`;
  }
  return undefined;
}

function matches(entity: QuotaEntity, { components, strict }: DescribeClientQuotasRequest): boolean {
  if (strict && Object.keys(entity).length !== components.length) return false;
  return components.every(({ entityType, matchType, match }) => {
    const name = entity[entityType as keyof QuotaEntity];
    return name !== undefined && (matchType === Match.Any || name === match);
  });
}
