import type { Uuid } from '../../../../base/index.ts';
import type { PartitionsByTopic } from '../../records/assignment.ts';
import type { ShareStateTopic } from '../../records/share-model.ts';
import { Changes } from '../consumer/changes.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { ShareGroup } from './group.ts';
import { tooManyShareGroups } from './limit.ts';
import { endStateChange, numbersOf, recordInitializing } from './states.ts';
import { bumpShareEpoch } from './target.ts';

/** The next operation for the share-state coordinator, or the error that prevents it. */
export interface StatesPlan {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  /** Undefined with an error. */
  readonly group: ShareGroup | undefined;
  /** The epoch for states that are initialized again. */
  readonly stateEpoch: number;
  readonly partitions: PartitionsByTopic;
}

/**
 * Prepares new start offsets for partitions of a group without members, which need not exist yet. The new group epoch
 * makes their leaders read the state again. The caller starts the states and then calls `endInitialization`.
 */
export function planShareReset(
  core: GroupCore,
  groupId: string,
  topics: ReadonlyMap<Uuid, ShareStateTopic>,
  reply: (plan: StatesPlan) => void,
): void {
  const found = core.groups.has(groupId) ? emptyGroup(core, groupId) : newGroup(core, groupId);
  if ('errorCode' in found) {
    reply(found);
    return;
  }
  const changes = new Changes(core);
  bumpShareEpoch(core, changes, found);
  const group = core.shareGroup(groupId)!;
  recordInitializing(core, changes, group, topics);
  group.isResetting = true;
  begin(changes, group, numbersOf(topics), reply);
}

/**
 * Prepares the deletion of the states of some topics, or of all with null, of a group without members. The result has
 * the partitions whose states exist or may exist. After their deletion the caller calls {@link endShareDeletion}.
 */
export function planShareDeletion(
  core: GroupCore,
  groupId: string,
  topicIds: ReadonlySet<Uuid> | null,
  reply: (plan: StatesPlan) => void,
): void {
  const found = emptyGroup(core, groupId);
  if ('errorCode' in found) {
    reply(found);
    return;
  }
  const { initializing, initialized, deleting } = found.states;
  const isChosen = (topicId: Uuid): boolean => topicIds?.has(topicId) ?? true;
  const kept = (topics: ReadonlyMap<Uuid, ShareStateTopic>) => new Map([...topics].filter(([id]) => !isChosen(id)));
  const names = [...initializing, ...initialized].map(([topicId, { name }]) => [topicId, name] as const);
  const leaving = new Map([...names.filter(([topicId]) => isChosen(topicId)), ...deleting]);
  const partitions = new Map<Uuid, readonly number[]>();
  for (const topicId of leaving.keys()) {
    if (!isChosen(topicId)) continue;
    // The metadata of this node may be older than the group's records.
    const recorded = [initializing, initialized].flatMap((topics) => topics.get(topicId)?.partitions ?? []);
    const count = core.env.topics.byId(topicId)?.partitionCount ?? 0;
    partitions.set(topicId, [...new Set([...Array(count).keys(), ...recorded])]);
  }
  const changes = new Changes(core);
  if (leaving.size > 0) {
    const value = { initializing: kept(initializing), initialized: kept(initialized), deleting: leaving };
    changes.add({ kind: 'share-states', groupId, value });
  }
  begin(changes, found, partitions, reply);
}

/** Records that the states of these topics are deleted. */
export function endShareDeletion(
  core: GroupCore,
  group: ShareGroup,
  topicIds: ReadonlySet<Uuid>,
  reply: (errorCode: number) => void,
): void {
  endStateChange(core, group, reply, (changes) => {
    if (topicIds.size === 0) return;
    const deleting = new Map([...group.states.deleting].filter(([topicId]) => !topicIds.has(topicId)));
    changes.add({ kind: 'share-states', groupId: group.groupId, value: { ...group.states, deleting } });
  });
}

function begin(
  changes: Changes,
  group: ShareGroup,
  partitions: PartitionsByTopic,
  reply: (plan: StatesPlan) => void,
): void {
  group.isChangingStates = true;
  const stateEpoch = group.groupEpoch;
  // A failed write unloads the coordinator, which ends the change.
  changes.commit((errorCode) =>
    reply(
      errorCode === ErrorCode.NONE
        ? { errorCode, errorMessage: null, group, stateEpoch, partitions }
        : refusedPlan(errorCode),
    ),
  );
}

function newGroup(core: GroupCore, groupId: string): ShareGroup | StatesPlan {
  const message = tooManyShareGroups(core);
  return message === undefined ? new ShareGroup(groupId) : refusedPlan(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
}

function emptyGroup(core: GroupCore, groupId: string): ShareGroup | StatesPlan {
  const group = core.shareGroup(groupId);
  if (group === undefined) return refusedPlan(ErrorCode.GROUP_ID_NOT_FOUND, `Share group ${groupId} not found.`);
  if (!group.isDeletable) {
    return refusedPlan(ErrorCode.NON_EMPTY_GROUP, `Group ${groupId} has members: stop its consumers first.`);
  }
  return group.isChangingStates ? refusedPlan(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) : group;
}

export function refusedPlan(errorCode: number, errorMessage: string | null = null): StatesPlan {
  return { errorCode, errorMessage, group: undefined, stateEpoch: 0, partitions: new Map() };
}
