import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../api/index.ts';
import { LINK_SOURCE } from '../../metadata/index.ts';
import { createPartitionsApi } from '../../protocol/generated/create-partitions.ts';
import {
  type CreatePartitionsRequest,
  type CreatePartitionsRequestCreatePartitionsTopic,
  type CreatePartitionsResponseCreatePartitionsTopicResultInput,
  type CreatePartitionsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { refusalOf, withinTimeout } from '../requests/api-errors.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import { QUOTA_EXCEEDED } from '../security/client-quotas.ts';
import type { HandlerServices } from '../types.ts';

type Result = CreatePartitionsResponseCreatePartitionsTopicResultInput;

/** CreatePartitions, versions 0 to 3: adds partitions to topics. Their number cannot be reduced. */
export function createPartitionsHandler(
  services: HandlerServices,
): ApiHandler<CreatePartitionsRequest, CreatePartitionsResponseInput> {
  return {
    api: createPartitionsApi,
    minVersion: 0,
    maxVersion: 3,
    access: 'each',
    async handle(context, request) {
      const duplicates = duplicatesOf(request.topics.map(({ name }) => name));
      const single = request.topics.filter(({ name }) => !duplicates.has(name));
      const results = await Promise.all(single.map((topic) => grow(services, context, request, topic)));
      const refused = [...duplicates].map((name): Result => {
        return { name, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Duplicate topic name.' };
      });
      return { results: [...results, ...refused] };
    },
  };
}

async function grow(
  services: HandlerServices,
  context: RequestContext,
  request: CreatePartitionsRequest,
  { name, count, assignments }: CreatePartitionsRequestCreatePartitionsTopic,
): Promise<Result> {
  const refused = context.authorize(AclOperation.Alter, AclResource.Topic, name);
  if (refused !== ErrorCode.NONE) return { name, errorCode: refused, errorMessage: null };
  const { timeoutMs, validateOnly } = request;
  const { clientQuotas, metadata } = services;
  if (metadata.topic(name)?.configs.has(LINK_SOURCE) === true) {
    const errorMessage = `${name} is the copy of a link: add the partitions at the source, or promote the topic first.`;
    return { name, errorCode: ErrorCode.POLICY_VIOLATION, errorMessage };
  }
  const added = validateOnly ? 0 : Math.max(0, count - (metadata.topic(name)?.partitions.length ?? count));
  if (clientQuotas.claimPartitions(context, added) !== ErrorCode.NONE)
    return { name, errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED, errorMessage: QUOTA_EXCEEDED };
  const replicas = assignments?.map(({ brokerIds }) => brokerIds) ?? null;
  const problem = await refusalOf(() =>
    withinTimeout(services, timeoutMs, services.controller.createPartitions(name, count, replicas, { validateOnly })),
  );
  if (problem !== undefined) clientQuotas.claimPartitions(context, -added);
  return { name, ...(problem ?? { errorCode: ErrorCode.NONE, errorMessage: null }) };
}
