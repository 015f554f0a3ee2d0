import type { Uuid } from '../../../../base/index.ts';
import type { PartitionsByTopic } from '../../records/assignment.ts';
import type { ShareStatesRecord, ShareStateTopic } from '../../records/share-model.ts';
import { Changes } from '../consumer/changes.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import type { ShareGroup } from './group.ts';
import { bumpShareEpoch } from './target.ts';

type Topics = ReadonlyMap<Uuid, ShareStateTopic>;

/** Lower than any group epoch, so that a state is created only where there is none. */
const FIRST_STATE_EPOCH = 0;
/** The start offset that leaves the choice to `share.auto.offset.reset`. */
const UNDECIDED = -1;

/** Partitions that are to get a state in the share-state coordinator, before members can consume them. */
export interface Initialization {
  readonly group: ShareGroup;
  /** By topic. */
  readonly stateEpochs: ReadonlyMap<Uuid, number>;
  readonly partitions: PartitionsByTopic;
  readonly startOffsetOf: (topicId: Uuid, partition: number) => number;
}

/**
 * Returns the partitions of subscribed topics that have no state yet, and records that they get one. The caller asks
 * the share-state coordinator and then calls {@link endInitialization}. Undefined if there are none, or while other
 * states are being changed.
 */
export function beginInitialization(core: GroupCore, changes: Changes, group: ShareGroup): Initialization | undefined {
  if (group.isChangingStates) return undefined;
  const missing = new Map<Uuid, ShareStateTopic>();
  for (const name of group.subscribedTopics) {
    const topic = core.env.topics.byName(name);
    if (topic === undefined) continue;
    const known = new Set(group.states.initialized.get(topic.id)?.partitions);
    if (known.size >= topic.partitionCount) continue;
    const partitions = Array.from({ length: topic.partitionCount }, (_, partition) => partition);
    missing.set(topic.id, { name, partitions: partitions.filter((partition) => !known.has(partition)) });
  }
  if (missing.size === 0) return undefined;
  group.isChangingStates = true;
  recordInitializing(core, changes, group, missing);
  // A state that the group does not know is its progress if its log has lost records, and is kept. Only what an
  // interrupted deletion has left is replaced.
  const epochOf = (topicId: Uuid): number =>
    group.states.deleting.has(topicId) ? group.groupEpoch : FIRST_STATE_EPOCH;
  const stateEpochs = new Map([...missing.keys()].map((topicId) => [topicId, epochOf(topicId)]));
  // A partition that was added later is read from its beginning: producers may be faster than the group (KAFKA-20742).
  const original = new Map([...group.states.initializing].map(([id, { partitions }]) => [id, new Set(partitions)]));
  const startOffsetOf = (topicId: Uuid, partition: number): number =>
    original.get(topicId)?.has(partition) === true ? UNDECIDED : 0;
  return { group, stateEpochs, partitions: numbersOf(missing), startOffsetOf };
}

/**
 * Records all present partitions of those topics that are new to the group. Partitions that are added later are not
 * recorded until they have a state, which tells them apart also after a failure.
 */
export function recordInitializing(core: GroupCore, changes: Changes, group: ShareGroup, topics: Topics): void {
  const { initializing, initialized, deleting } = group.states;
  const fresh = new Map<Uuid, ShareStateTopic>();
  for (const [topicId, { name }] of topics) {
    if ((initializing.has(topicId) || initialized.has(topicId)) && !deleting.has(topicId)) continue;
    const count = core.env.topics.byId(topicId)?.partitionCount ?? 0;
    fresh.set(topicId, { name, partitions: [...Array(count).keys()] });
  }
  const value = { ...group.states, initializing: union(initializing, without(fresh, initialized)) };
  changes.add({ kind: 'share-states', groupId: group.groupId, value });
}

/**
 * Records that partitions have got their state, so that the next assignment contains them. Those without success are
 * tried again with a later heartbeat.
 */
export function endInitialization(
  core: GroupCore,
  group: ShareGroup,
  done: PartitionsByTopic,
  reply: (errorCode: number) => void,
): void {
  endStateChange(core, group, reply, (changes) => {
    const { initializing, initialized, deleting } = group.states;
    // Meanwhile, a topic may have been deleted.
    const moved = new Map<Uuid, ShareStateTopic>();
    for (const [topicId, partitions] of done) {
      const topic = initializing.get(topicId) ?? initialized.get(topicId);
      if (topic !== undefined) moved.set(topicId, { name: topic.name, partitions });
    }
    if (moved.size === 0) return;
    const all = union(initialized, moved);
    const hasOldStates = (topicId: Uuid): boolean =>
      all.get(topicId)?.partitions.length !== core.env.topics.byId(topicId)?.partitionCount;
    const value = {
      initializing: without(initializing, moved),
      initialized: all,
      deleting: new Map([...deleting].filter(([topicId]) => hasOldStates(topicId))),
    };
    changes.add({ kind: 'share-states', groupId: group.groupId, value });
    bumpShareEpoch(core, changes, group);
  });
}

/** Records the result of a change of states, unless the coordinator that began it has been unloaded. */
export function endStateChange(
  core: GroupCore,
  group: ShareGroup,
  reply: (errorCode: number) => void,
  record: (changes: Changes) => void,
): void {
  if (!group.isChangingStates) {
    reply(ErrorCode.NOT_COORDINATOR);
    return;
  }
  group.isChangingStates = false;
  group.isResetting = false;
  const changes = new Changes(core);
  record(changes);
  changes.commit(reply);
}

/** Forgets the partitions of deleted topics in all share groups. Yields after each group. */
export function* forgetDeletedTopics(core: GroupCore, gone: Iterable<{ readonly id: Uuid }>): Generator<void> {
  const ids = new Set([...gone].map(({ id }) => id));
  const kept = <Value>(topics: ReadonlyMap<Uuid, Value>) => new Map([...topics].filter(([id]) => !ids.has(id)));
  for (const group of core.groups.values()) {
    if (group.kind === 'share' && refersTo(group.states, ids)) {
      const { initializing, initialized, deleting } = group.states;
      const value = { initializing: kept(initializing), initialized: kept(initialized), deleting: kept(deleting) };
      core.persist([{ kind: 'share-states', groupId: group.groupId, value }], () => {});
    }
    yield;
  }
}

function refersTo({ initializing, initialized, deleting }: ShareStatesRecord, ids: ReadonlySet<Uuid>): boolean {
  return [initializing, initialized, deleting].some((topics) => [...topics.keys()].some((id) => ids.has(id)));
}

/** The partitions without the names of their topics. */
export function numbersOf(topics: Topics): PartitionsByTopic {
  return new Map([...topics].map(([topicId, { partitions }]) => [topicId, partitions]));
}

function union(one: Topics, other: Topics): Topics {
  const all = new Map(one);
  for (const [topicId, { name, partitions }] of other) {
    const numbers = new Set([...(all.get(topicId)?.partitions ?? []), ...partitions]);
    all.set(topicId, { name, partitions: [...numbers].sort((a, b) => a - b) });
  }
  return all;
}

function without(topics: Topics, removed: Topics): Topics {
  const rest = new Map<Uuid, ShareStateTopic>();
  for (const [topicId, { name, partitions }] of topics) {
    const gone = new Set(removed.get(topicId)?.partitions);
    const left = partitions.filter((partition) => !gone.has(partition));
    if (left.length > 0) rest.set(topicId, { name, partitions: left });
  }
  return rest;
}
