import type { AssignmentSettings } from '../../records/streams-model.ts';
import type { Changes } from '../consumer/changes.ts';
import { isAssignmentDue } from '../consumer/target.ts';
import type { GroupCore } from '../group-core.ts';
import { assignTasks } from './assignor/index.ts';
import { configuredTopology } from './configure.ts';
import type { ConfiguredTopology } from './derived-types.ts';
import type { StreamsGroup } from './group.ts';
import { NO_TASKS, sameTasks } from './tasks.ts';
import { topicsOf } from './topology.ts';

/** Groups start with epoch 2, as in Kafka: epoch 1 is for members that wait for the first assignment. */
const FIRST_GROUP_EPOCH = 2;
const WAITING_EPOCH = 1;

/** Records the group with the next epoch, because the target assignment is outdated. */
export function bumpGroupEpoch(core: GroupCore, changes: Changes, group: StreamsGroup): void {
  const { hash, result } = configuredTopology(core, group);
  changes.add({
    kind: 'streams-group',
    groupId: group.groupId,
    value: {
      epoch: Math.max(group.groupEpoch + 1, FIRST_GROUP_EPOCH),
      metadataHash: hash,
      validatedTopologyEpoch: validatedEpoch(group, result),
      assignmentSettings: assignmentSettings(core, group.groupId),
    },
  });
}

/** Whether the topics or settings have changed since the last group epoch, so that tasks may have to be reassigned. */
export function isOutdated(core: GroupCore, group: StreamsGroup): boolean {
  const { hash, result } = configuredTopology(core, group);
  const settings = assignmentSettings(core, group.groupId);
  const last = new Map(group.assignmentSettings.map(({ key, value }) => [key, value]));
  return (
    hash !== group.metadataHash ||
    validatedEpoch(group, result) !== group.validatedTopologyEpoch ||
    settings.length !== last.size ||
    settings.some(({ key, value }) => last.get(key) !== value)
  );
}

function validatedEpoch({ topology }: StreamsGroup, { problem }: ConfiguredTopology): number {
  return problem === undefined ? (topology?.epoch ?? -1) : -1;
}

/** The settings that affect the assignment. They have Kafka's names, since they are part of a record. */
function assignmentSettings(core: GroupCore, groupId: string): AssignmentSettings {
  const { streams } = core.env.settings;
  const rackTags = streams.rackTags(groupId);
  const settings = [{ key: 'num.standby.replicas', value: String(streams.standbyReplicas(groupId)) }];
  if (rackTags.length > 0) settings.push({ key: 'rack.aware.assignment.tags', value: rackTags.join(',') });
  return settings;
}

/**
 * The first assignment of a group waits for more members, so that the tasks do not have to move when these join.
 * Returns the milliseconds that are left; 0 if the group need not wait.
 */
export function assignmentDelayMs(core: GroupCore, group: StreamsGroup): number {
  const leftMs = group.delayedUntilMs - core.env.wallMs();
  // A wall clock that was set back must not extend the delay.
  return leftMs > 0 && leftMs <= core.env.settings.streams.initialRebalanceDelayMs(group.groupId) ? leftMs : 0;
}

/**
 * Computes the target assignment for the group epoch if it is older and may be computed now, and records what has
 * changed.
 */
export function updateTargetAssignment(core: GroupCore, changes: Changes, group: StreamsGroup): void {
  if (group.groupEpoch <= group.assignmentEpoch) return;
  if (assignmentDelayMs(core, group) > 0) {
    if (group.assignmentEpoch < WAITING_EPOCH) setAssignmentEpoch(core, changes, group, WAITING_EPOCH);
    return;
  }
  const { groupEpoch, assignmentEpoch, assignmentTimestampMs, members, topology } = group;
  const subscribedTopics = new Set(topology === undefined ? [] : topicsOf(topology));
  if (isAssignmentDue(core, { groupEpoch, assignmentEpoch, assignmentTimestampMs, members, subscribedTopics })) {
    assign(core, changes, group);
  }
}

/** Records that the group is empty; the timestamp shows since when. */
export function recordEmptyAssignment(core: GroupCore, changes: Changes, group: StreamsGroup): void {
  setAssignmentEpoch(core, changes, group, group.groupEpoch);
}

function assign(core: GroupCore, changes: Changes, group: StreamsGroup): void {
  const { groupId } = group;
  const { streams } = core.env.settings;
  const targets = assignTasks({
    // A member with an older topology cannot know the tasks of the present one.
    members: [...group.members.values()]
      .filter(({ facts }) => facts.topologyEpoch === group.topology?.epoch)
      .map(({ memberId, facts }) => ({
        memberId,
        processId: facts.processId,
        clientTags: facts.clientTags,
        previous: group.target(memberId),
        restored: group.taskOffsets.get(memberId)?.offsets ?? [],
      })),
    subtopologies: configuredTopology(core, group).result.subtopologies,
    standbyReplicas: streams.standbyReplicas(groupId),
    rackTags: streams.rackTags(groupId),
  });
  for (const memberId of group.members.keys()) {
    const target = targets.get(memberId) ?? NO_TASKS;
    if (group.targets.has(memberId) && sameTasks(target, group.target(memberId))) continue;
    changes.add({ kind: 'streams-target-member', groupId, memberId, value: target });
  }
  setAssignmentEpoch(core, changes, group, group.groupEpoch);
}

function setAssignmentEpoch(core: GroupCore, changes: Changes, group: StreamsGroup, assignmentEpoch: number): void {
  // The group has no assignment yet while it waits, so the next one is not too early.
  const assignmentTimestampMs = assignmentEpoch === WAITING_EPOCH ? 0 : core.env.wallMs();
  changes.add({
    kind: 'streams-target-metadata',
    groupId: group.groupId,
    value: { assignmentEpoch, assignmentTimestampMs },
  });
}
