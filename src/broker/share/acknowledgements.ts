import { AclOperation, type RequestContext } from '../../api/index.ts';
import type { Uuid } from '../../base/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Partition } from '../../replication/index.ts';
import { findPartitionById, leaderError } from '../partitions/partition-lookup.ts';
import type { BrokerServices } from '../types.ts';
import type { ShareConsumer } from './request-checks.ts';
import type { ShareGroups } from './share-groups.ts';
import type { Acknowledgement } from './state/deliveries.ts';
import { AcknowledgeType } from './state/record-state.ts';
import type { StoreOutcome } from './types.ts';

/** The first version in which locks can be renewed (KIP-1222). */
const RENEWAL_VERSION = 2;

/** The acknowledgements of a request, in the layout that ShareFetch and ShareAcknowledge have in common. */
export interface AcknowledgedTopic {
  readonly topicId: Uuid;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly acknowledgementBatches: readonly {
      readonly firstOffset: number;
      readonly lastOffset: number;
      readonly acknowledgeTypes: readonly number[];
    }[];
  }[];
}

/** The result for one partition, known when its state is stored. */
export interface AcknowledgeResult extends StoreOutcome {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  readonly partition: Partition | undefined;
}

/** Applies the acknowledgements of a request, each partition on its own. Partitions without any are left out. */
export function acknowledge(
  services: BrokerServices,
  groups: ShareGroups,
  context: RequestContext,
  consumer: ShareConsumer,
  topics: readonly AcknowledgedTopic[],
  isRenewal: boolean,
): Promise<AcknowledgeResult>[] {
  const results: Promise<AcknowledgeResult>[] = [];
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex, acknowledgementBatches } of partitions) {
      if (acknowledgementBatches.length === 0) continue;
      const acknowledgements = acknowledgementBatches.map(({ firstOffset, lastOffset, acknowledgeTypes }) => {
        return { first: firstOffset, last: lastOffset, types: acknowledgeTypes };
      });
      const found = isWellFormed(acknowledgements, context.apiVersion, isRenewal)
        ? findPartitionById(services, context, AclOperation.Read, topicId, partitionIndex)
        : ErrorCode.INVALID_REQUEST;
      const partition = typeof found === 'number' ? undefined : found;
      const outcome =
        typeof found === 'number' ? refuse(found) : acknowledgeIn(groups, consumer, found, acknowledgements);
      results.push(outcome.then((known) => ({ ...known, topicId, partitionIndex, partition })));
    }
  }
  return results;
}

async function acknowledgeIn(
  groups: ShareGroups,
  { groupId, memberId }: ShareConsumer,
  partition: Partition,
  acknowledgements: readonly Acknowledgement[],
): Promise<StoreOutcome> {
  const errorCode = leaderError(partition);
  if (errorCode !== ErrorCode.NONE) return refuse(errorCode);
  const share = groups.partitions.find(groupId, partition);
  if (share === undefined) return refuse(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const renews = acknowledgements.some(({ types }) => types.includes(AcknowledgeType.Renew));
  if (renews && !groups.settingsOf(groupId).allowsRenewal) {
    return refuse(ErrorCode.INVALID_REQUEST, 'share.renew.acknowledge.enable is false for this group.');
  }
  const outcome = await share.acknowledge(memberId, acknowledgements);
  if (outcome.errorCode === ErrorCode.NONE) count(groups.metrics.acknowledged, acknowledgements);
  return outcome;
}

/**
 * Whether acknowledgements ascend without overlaps, and each has one type, or one for each offset, that this version
 * knows.
 */
function isWellFormed(acknowledgements: readonly Acknowledgement[], apiVersion: number, isRenewal: boolean): boolean {
  const typeMax = apiVersion >= RENEWAL_VERSION && isRenewal ? AcknowledgeType.Renew : AcknowledgeType.Reject;
  let next = 0;
  for (const { first, last, types } of acknowledgements) {
    if (first < next || last < first) return false;
    if (types.length !== 1 && types.length !== last - first + 1) return false;
    if (types.some((type) => type < AcknowledgeType.Gap || type > typeMax)) return false;
    next = last + 1;
  }
  return true;
}

function count(totals: number[], acknowledgements: readonly Acknowledgement[]): void {
  for (const { first, last, types } of acknowledgements) {
    if (types.length === 1) totals[types[0]!]! += last - first + 1;
    else for (const type of types) totals[type]!++;
  }
}

async function refuse(errorCode: number, errorMessage: string | null = null): Promise<StoreOutcome> {
  return { errorCode, errorMessage };
}
