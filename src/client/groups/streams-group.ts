import type { StreamsGroupDescribeResponse } from '../../protocol/generated/streams-group-describe.ts';
import { type GroupState, stateName } from './group-model.ts';

type Described = StreamsGroupDescribeResponse['groups'][number];

/** Converts a Kafka Streams group (KIP-1071). `countOf` returns a topic's partition count; 0 if it does not exist. */
export function streamsGroup(described: Described, countOf: (topic: string) => number): GroupState {
  const inputs = streamsInputs(described);
  return {
    state: stateName(described.groupState),
    type: 'streams',
    protocol: described.assignorName,
    protocolType: 'streams',
    members: described.members.map((each) => ({
      member: each.memberId,
      instance: each.instanceId,
      client: each.clientId,
      host: each.clientHost,
      rack: each.rackId,
      // Task N reads partition N of each input topic that has such a partition.
      assigned: each.assignment.activeTasks.flatMap(({ subtopologyId, partitions }) =>
        (inputs.get(subtopologyId) ?? []).flatMap((topic) =>
          partitions.filter((partition) => partition < countOf(topic)).map((partition) => ({ topic, partition })),
        ),
      ),
      subscribed: [...inputs.values()].flat(),
    })),
  };
}

/** The topics that each subtopology reads. */
export function streamsInputs({ topology }: Described): Map<string, readonly string[]> {
  const subtopologies = topology?.subtopologies ?? [];
  return new Map(
    subtopologies.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  );
}
