import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { alterClientQuotasApi } from '../../protocol/generated/alter-client-quotas.ts';
import {
  type AlterClientQuotasRequest,
  type AlterClientQuotasRequestEntryData,
  type AlterClientQuotasResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { entityOf, quotaProblem } from '../../security/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { type Refusal, refusalOf } from '../requests/api-errors.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import type { ClientQuotas } from '../security/client-quotas.ts';
import type { HandlerServices } from '../types.ts';

/** AlterClientQuotas, versions 0 and 1: sets and deletes quotas, each entity's by itself. */
export function alterClientQuotasHandler({
  clientQuotas,
}: HandlerServices): ApiHandler<AlterClientQuotasRequest, AlterClientQuotasResponseInput> {
  return {
    api: alterClientQuotasApi,
    minVersion: 0,
    maxVersion: 1,
    access: onCluster(AclOperation.AlterConfigs, (errorCode, { entries }) => ({
      entries: entries.map(({ entity }) => ({ errorCode, errorMessage: null, entity })),
    })),
    async handle(_, { entries, validateOnly }) {
      const changes = entries.map(async (entry) => {
        return { entity: entry.entity, ...(await apply(clientQuotas, entry, validateOnly)) };
      });
      return { entries: await Promise.all(changes) };
    },
  };
}

async function apply(
  quotas: ClientQuotas,
  { entity: parts, ops }: AlterClientQuotasRequestEntryData,
  validateOnly: boolean,
): Promise<Refusal> {
  const refuse = (errorMessage: string): Refusal => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
  const entity = entityOf(parts);
  if (typeof entity === 'string') return refuse(entity);
  const [twice] = duplicatesOf(ops.map(({ key }) => key));
  if (twice !== undefined) return refuse(`Duplicate quota key ${twice}`);
  for (const { key, value, remove } of ops) {
    const problem = remove ? undefined : quotaProblem(entity, key, value);
    if (problem !== undefined) return refuse(problem);
  }
  const values = new Map(ops.map(({ key, value, remove }) => [key, remove ? null : value]));
  const failure = await refusalOf(() => quotas.change(entity, values, validateOnly));
  return failure ?? { errorCode: ErrorCode.NONE, errorMessage: null };
}
