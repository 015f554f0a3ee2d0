import { AclOperation, type ApiHandler } from '../../api/index.ts';
import type { PartitionOutcome, TopicPartition } from '../../metadata/index.ts';
import { electLeadersApi } from '../../protocol/generated/elect-leaders.ts';
import { type ElectLeadersRequest, type ElectLeadersResponseInput, ErrorCode } from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { partitionState } from '../partitions/partition-state.ts';
import { asRefusal } from '../requests/api-errors.ts';
import type { HandlerServices } from '../types.ts';

const Election = { preferred: 0, unclean: 1 } as const;

/**
 * ElectLeaders, versions 0 to 2 (KIP-460): transfers leadership to the preferred leaders. There is no unclean election:
 * a replica that lacks committed records is never elected, so a partition without a leader has to wait for a quorum.
 */
export function electLeadersHandler(
  services: HandlerServices,
): ApiHandler<ElectLeadersRequest, ElectLeadersResponseInput> {
  return {
    api: electLeadersApi,
    minVersion: 0,
    maxVersion: 2,
    access: onCluster(AclOperation.Alter, (errorCode, { topicPartitions }) => ({
      errorCode,
      replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage: null })),
      })),
    })),
    async handle({ apiVersion }, request) {
      const { electionType, topicPartitions, timeoutMs } = request;
      if (electionType !== Election.preferred && electionType !== Election.unclean) {
        return { errorCode: apiVersion === 0 ? 0 : ErrorCode.INVALID_REQUEST, replicaElectionResults: [] };
      }
      const asked =
        topicPartitions?.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition }))) ??
        null;
      try {
        const outcomes =
          electionType === Election.preferred
            ? await services.controller.electLeaders('preferred', asked, timeoutMs)
            : (asked ?? allPartitions(services)).map((partition) => electUnclean(services, partition));
        // A request for all partitions returns only those that needed an election.
        const reported = outcomes.filter(
          ({ errorCode }) => asked !== null || errorCode !== ErrorCode.ELECTION_NOT_NEEDED,
        );
        return { errorCode: ErrorCode.NONE, replicaElectionResults: byTopic(reported) };
      } catch (error) {
        return { errorCode: asRefusal(error).errorCode, replicaElectionResults: [] };
      }
    },
  };
}

function allPartitions({ metadata }: HandlerServices): readonly TopicPartition[] {
  return metadata
    .topics()
    .flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })));
}

function electUnclean(services: HandlerServices, { topic: name, partition }: TopicPartition): PartitionOutcome {
  const topic = services.metadata.topic(name);
  const image = topic?.partitions[partition];
  const outcome = (errorCode: number, errorMessage: string): PartitionOutcome => {
    return { topic: name, partition, errorCode, errorMessage };
  };
  if (topic === undefined || image === undefined) {
    return outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The partition ${name}-${partition} does not exist.`);
  }
  const { leaderId } = partitionState(services, topic, image);
  if (leaderId >= 0) {
    return outcome(ErrorCode.ELECTION_NOT_NEEDED, `The partition needs no election: node ${leaderId} leads it.`);
  }
  return outcome(
    ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
    'An election needs a majority of the replicas. There is no unclean election, because it would lose records.',
  );
}

function byTopic(outcomes: readonly PartitionOutcome[]): ElectLeadersResponseInput['replicaElectionResults'] {
  const topics = new Map<string, { partitionId: number; errorCode: number; errorMessage: string | null }[]>();
  for (const { topic, partition: partitionId, errorCode, errorMessage } of outcomes) {
    const results = topics.get(topic) ?? [];
    results.push({ partitionId, errorCode, errorMessage });
    topics.set(topic, results);
  }
  return [...topics].map(([topic, partitionResult]) => ({ topic, partitionResult }));
}
