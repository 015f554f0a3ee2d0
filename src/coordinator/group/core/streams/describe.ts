import type { ByRole, StreamsMemberRecord, StreamsTopology, TaskIds } from '../../records/streams-model.ts';
import { type DescribedGroup, describedGroup, failedGroup } from '../describe.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import type { TopologyDescription } from './derived-types.ts';
import { descriptionOf } from './description.ts';
import type { StreamsGroup } from './group.ts';
import type { StreamsMember } from './member.ts';
import { NO_OFFSETS, type TaskOffsets } from './task-offsets.ts';
import { tasksOf } from './tasks.ts';

export interface DescribedStreamsMember extends StreamsMemberRecord {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly restored: TaskOffsets;
  readonly assignment: ByRole<TaskIds>;
  readonly targetAssignment: ByRole<TaskIds>;
}

export interface DescribedStreamsGroup extends DescribedGroup<DescribedStreamsMember> {
  readonly topology: StreamsTopology | null;
  /** null if no member has sent it yet. */
  readonly topologyDescription: TopologyDescription | null;
}

/** Describes a streams group; GROUP_ID_NOT_FOUND for an absent one or one of another protocol. */
export function describeStreamsGroup(core: GroupCore, groupId: string): DescribedStreamsGroup {
  const group = core.streamsGroup(groupId);
  if (group === undefined) {
    const errorMessage = core.groups.has(groupId)
      ? `Group ${groupId} is not a streams group.`
      : `Group ${groupId} not found.`;
    return failedStreamsDescription(groupId, ErrorCode.GROUP_ID_NOT_FOUND, errorMessage);
  }
  const describe = ({ memberId, facts, current }: StreamsMember): DescribedStreamsMember => ({
    ...facts,
    memberId,
    memberEpoch: current.memberEpoch,
    restored: group.taskOffsets.get(memberId) ?? NO_OFFSETS,
    assignment: tasksOf(current.assigned),
    targetAssignment: group.target(memberId),
  });
  return {
    ...describedGroup(group, [...group.members.values()].map(describe)),
    topology: describedTopology(core, group),
    topologyDescription: descriptionOf(group) ?? null,
  };
}

/** Once the group can run, its internal topics have their real partition counts, where clients leave them open with 0. */
function describedTopology(core: GroupCore, { topology, configured }: StreamsGroup): StreamsTopology | null {
  if (topology === undefined || configured === undefined || configured.result.problem !== undefined)
    return topology ?? null;
  const counted = <Topic extends { readonly name: string; readonly partitions: number }>(topic: Topic): Topic => ({
    ...topic,
    partitions: core.env.topics.byName(topic.name)?.partitionCount ?? topic.partitions,
  });
  const subtopologies = topology.subtopologies.map((each) => ({
    ...each,
    stateChangelogTopics: each.stateChangelogTopics.map(counted),
    repartitionSourceTopics: each.repartitionSourceTopics.map(counted),
  }));
  return { ...topology, subtopologies };
}

export function failedStreamsDescription(
  groupId: string,
  errorCode: number,
  errorMessage: string | null,
): DescribedStreamsGroup {
  return { ...failedGroup(groupId, errorCode, errorMessage), topology: null, topologyDescription: null };
}
