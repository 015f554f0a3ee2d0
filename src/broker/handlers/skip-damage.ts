import { AclOperation, AclResource, type ApiHandler, CLUSTER_RESOURCE, type RequestContext } from '../../api/index.ts';
import { LogError, type OffsetRange } from '../../log/index.ts';
import { METADATA_TOPIC } from '../../metadata/index.ts';
import {
  type SkipDamageRequest,
  type SkipDamageResponseInput,
  skipDamageApi,
} from '../../protocol/generated/skip-damage.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Partition } from '../../replication/index.ts';
import { leaderError, localPartition } from '../partitions/partition-lookup.ts';
import type { BrokerServices } from '../types.ts';

/**
 * SkipDamage, version 0, which only Chronik has: gives up the damaged records of a partition with one replica. Also
 * after an error, the response names the offsets that were given up before it.
 */
export function skipDamageHandler(services: BrokerServices): ApiHandler<SkipDamageRequest, SkipDamageResponseInput> {
  return {
    api: skipDamageApi,
    minVersion: 0,
    maxVersion: 0,
    access: 'each',
    async handle(context, { topic, partition: index, validateOnly }) {
      const refused = authorize(services, context, topic);
      if (refused !== ErrorCode.NONE) return refusal(refused);
      if (topic === METADATA_TOPIC)
        return refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, 'the metadata would be wrong without some of its records');
      const partition = localPartition(services, topic, index);
      if (typeof partition === 'number') return refusal(partition);
      const { failure } = partition.status;
      if (failure !== undefined) return refusal(ErrorCode.POLICY_VIOLATION, `it is offline: ${failure.message}`);
      const errorCode = leaderError(partition);
      if (errorCode !== ErrorCode.NONE) return refusal(errorCode);
      if (hasOtherReplicas(partition)) return refusal(ErrorCode.POLICY_VIOLATION, OTHER_REPLICAS);
      return await skip(partition, validateOnly);
    },
  };
}

const OTHER_REPLICAS =
  'it has other replicas, which repair damage by themselves. If they lack the records too, first cancel its move, or reassign it to one node';

/** As for DeleteRecords. An internal topic holds the state of all clients. */
function authorize({ metadata }: BrokerServices, context: RequestContext, topic: string): number {
  const refused = context.authorize(AclOperation.Delete, AclResource.Topic, topic);
  if (refused !== ErrorCode.NONE || metadata.topic(topic)?.internal !== true) return refused;
  return context.authorize(AclOperation.Alter, AclResource.Cluster, CLUSTER_RESOURCE);
}

function hasOtherReplicas({ status: { membership, target } }: Partition): boolean {
  return new Set([...membership.voters, ...membership.votersOutgoing, ...membership.learners, ...target]).size > 1;
}

async function skip(partition: Partition, validateOnly: boolean): Promise<SkipDamageResponseInput> {
  const ranges: { firstOffset: number; lastOffset: number }[] = [];
  const add = (found: readonly OffsetRange[]): void => {
    for (const { fromOffset, toOffset } of found) ranges.push({ firstOffset: fromOffset, lastOffset: toOffset - 1 });
    ranges.sort((a, b) => a.firstOffset - b.firstOffset);
  };
  const isCompacted = partition.settings.cleanupCompact;
  try {
    if (validateOnly) add(await partition.damage.find());
    else await partition.damage.skip(add);
    return { errorCode: ErrorCode.NONE, isCompacted, ranges };
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: error.message, isCompacted, ranges };
  }
}

function refusal(errorCode: number, errorMessage: string | null = null): SkipDamageResponseInput {
  return { errorCode, errorMessage, ranges: [] };
}
