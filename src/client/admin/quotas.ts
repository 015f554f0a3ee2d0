import { alterClientQuotasApi } from '../../protocol/generated/alter-client-quotas.ts';
import { describeClientQuotasApi } from '../../protocol/generated/describe-client-quotas.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { QuotaEntity } from '../../security/index.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';

export interface QuotaEntry {
  readonly entity: QuotaEntity;
  readonly values: ReadonlyMap<string, number>;
}

export async function listQuotas(client: KafkaClient): Promise<QuotaEntry[]> {
  const answer = await client.ask(describeClientQuotasApi, { components: [], strict: false });
  if (answer.errorCode !== ErrorCode.NONE) throw new KafkaError(answer.errorCode, answer.errorMessage);
  return (answer.entries ?? []).map(({ entity, values }) => ({
    entity: Object.fromEntries(entity.map(({ entityType, entityName }) => [entityType, entityName])),
    values: new Map(values.map(({ key, value }) => [key, value])),
  }));
}

/** Sets quotas; null deletes one. */
export async function changeQuotas(
  client: KafkaClient,
  entity: QuotaEntity,
  values: ReadonlyMap<string, number | null>,
): Promise<void> {
  const parts = Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));
  const ops = [...values].map(([key, value]) => ({ key, value: value ?? 0, remove: value === null }));
  const request = { entries: [{ entity: parts, ops }], validateOnly: false };
  const { errorCode, errorMessage } = (await client.ask(alterClientQuotasApi, request)).entries[0]!;
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
}
