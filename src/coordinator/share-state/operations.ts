import type { InitializeShareGroupStateRequestPartitionData } from '../../protocol/generated/initialize-share-group-state.ts';
import type { WriteShareGroupStateRequestPartitionData } from '../../protocol/generated/write-share-group-state.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { ShareStateCore, StoredState } from './core.ts';
import type { SharePartition, ShareStateRecord } from './model.ts';
import { mergeBatches } from './state-batches.ts';

/** Share partitions in one partition of the topic. Each takes about 500 bytes of memory. */
const STATES_MAX = 100_000;

/** The leader epoch before any leader has read the state, and the offset that the first one has to choose. */
const UNINITIALIZED = -1;

const NOT_INITIALIZED =
  'This partition is not initialized for the share group. If its state was lost with a node, stop the consumers and run chronik share-group reset.';

export interface Outcome {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

type Reply = (outcome: Outcome) => void;

export const DONE: Outcome = { errorCode: ErrorCode.NONE, errorMessage: null };

export function refuse(errorCode: number, errorMessage: string | null = null): Outcome {
  return { errorCode, errorMessage };
}

/** Starts the state of a share partition, or starts it again from another offset with a newer state epoch. */
export function initializeState(
  core: ShareStateCore,
  key: SharePartition,
  { stateEpoch, startOffset }: Omit<InitializeShareGroupStateRequestPartitionData, 'partition'>,
  reply: Reply,
): void {
  const fault = faultOf(core, key);
  if (fault !== undefined) {
    reply(fault);
    return;
  }
  const found = core.get(key);
  const before = found?.value;
  // A repeated request has the same epoch, and may arrive when a leader uses the state.
  const isInUse = before?.stateEpoch === stateEpoch && before.leaderEpoch !== UNINITIALIZED;
  if (found !== undefined && (found.value.stateEpoch > stateEpoch || isInUse)) {
    const message = `The state has epoch ${found.value.stateEpoch} already. If that lasts, delete the share group first.`;
    // The group continues with this state, which only a write proves to be committed and still there.
    core.persist([updateOf(found, { ...found.value, stateBatches: [] })], (errorCode) =>
      reply(errorCode === ErrorCode.NONE ? refuse(ErrorCode.FENCED_STATE_EPOCH, message) : refuse(errorCode)),
    );
    return;
  }
  if (before === undefined && core.size >= STATES_MAX) {
    const message = `There are ${STATES_MAX} share partitions already: delete share groups that are not used any more.`;
    reply(refuse(ErrorCode.GROUP_MAX_SIZE_REACHED, message));
    return;
  }
  const nowMs = core.env.wallMs();
  const value = {
    snapshotEpoch: before === undefined ? 0 : before.snapshotEpoch + 1,
    stateEpoch,
    leaderEpoch: UNINITIALIZED,
    startOffset,
    // From a known offset on, nothing is finished, so the lag is known as well.
    deliveryCompleteCount: startOffset === UNINITIALIZED ? UNINITIALIZED : 0,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [],
  };
  core.persist([{ kind: 'snapshot', key, value }], (errorCode) => reply(refuse(errorCode)));
}

/**
 * Reads the state for a new leader of the partition, and refuses writes of earlier leaders from then on. It is a write
 * even if the epoch is known, so that a coordinator that has been replaced without noticing cannot respond.
 */
export function readState(
  core: ShareStateCore,
  key: SharePartition,
  leaderEpoch: number,
  reply: (outcome: Outcome, state?: StoredState) => void,
): void {
  const found = stateFor(core, key, leaderEpoch);
  if ('errorCode' in found) {
    reply(found);
    return;
  }
  // By the time of the commit, later requests may have reset or deleted the state.
  core.persist([updateOf(found, { ...found.value, leaderEpoch, stateBatches: [] })], (errorCode) =>
    errorCode === ErrorCode.NONE ? reply(DONE, found) : reply(refuse(errorCode)),
  );
}

/** Stores what the leader of the partition has changed. */
export function writeState(
  core: ShareStateCore,
  key: SharePartition,
  write: Omit<WriteShareGroupStateRequestPartitionData, 'partition'>,
  reply: Reply,
): void {
  const found = stateFor(core, key, write.leaderEpoch);
  if ('errorCode' in found) {
    reply(found);
    return;
  }
  const { stateEpoch, leaderEpoch } = found.value;
  // Epochs begin again after a deletion. If no leader has read this state, the writer has the deleted one.
  if (write.stateEpoch !== stateEpoch || leaderEpoch === UNINITIALIZED) {
    reply(refuse(ErrorCode.FENCED_STATE_EPOCH, 'The state was reset or deleted: read it again.'));
    return;
  }
  const isDue = found.updates >= core.env.updatesPerSnapshot();
  const record = isDue ? snapshotOf(core, found, write) : updateOf(found, write);
  core.persist([record], (errorCode) => reply(refuse(errorCode)));
}

/** Deletes the state. Writes even if there is none, since a successor of this coordinator may have created one. */
export function deleteState(core: ShareStateCore, key: SharePartition, reply: Reply): void {
  core.persist(tombstones(key), (errorCode) => reply(refuse(errorCode)));
}

/** Deletes the states of deleted topics. Yields between its pieces of work. */
export function* deleteStatesOfTopics(
  core: ShareStateCore,
  topics: readonly { readonly id: string }[],
): Generator<void> {
  const ids = new Set(topics.map(({ id }) => id));
  for (const { key } of core.states()) {
    if (ids.has(key.topicId)) core.persist(tombstones(key), () => {});
    yield;
  }
}

function tombstones(key: SharePartition): readonly ShareStateRecord[] {
  return [
    { kind: 'update', key, value: null },
    { kind: 'snapshot', key, value: null },
  ];
}

type Change = Pick<
  WriteShareGroupStateRequestPartitionData,
  'leaderEpoch' | 'startOffset' | 'deliveryCompleteCount' | 'stateBatches'
>;

function snapshotOf(core: ShareStateCore, { key, value }: StoredState, change: Change): ShareStateRecord {
  const startOffset = Math.max(value.startOffset, change.startOffset);
  return {
    kind: 'snapshot',
    key,
    value: {
      ...value,
      snapshotEpoch: value.snapshotEpoch + 1,
      leaderEpoch: change.leaderEpoch,
      startOffset,
      deliveryCompleteCount: change.deliveryCompleteCount,
      writeTimestamp: core.env.wallMs(),
      stateBatches: mergeBatches(value.stateBatches, change.stateBatches, startOffset),
    },
  };
}

/** The start offset only moves forward: a write that was repeated may arrive after a later one. */
function updateOf({ key, value, changes }: StoredState, change: Change): ShareStateRecord {
  const startOffset = Math.max(value.startOffset, change.startOffset);
  return {
    kind: 'update',
    key,
    value: {
      snapshotEpoch: value.snapshotEpoch,
      leaderEpoch: change.leaderEpoch,
      startOffset,
      deliveryCompleteCount: change.deliveryCompleteCount,
      stateBatches: mergeBatches(changes, change.stateBatches, startOffset),
    },
  };
}

/** The state for a request of a partition's leader, or why the request is refused. */
function stateFor(core: ShareStateCore, key: SharePartition, leaderEpoch: number): StoredState | Outcome {
  const fault = faultOf(core, key);
  if (fault !== undefined) return fault;
  const state = core.get(key);
  if (state === undefined) {
    return refuse(ErrorCode.INVALID_REQUEST, NOT_INITIALIZED);
  }
  const known = state.value.leaderEpoch;
  if (known <= leaderEpoch) return state;
  return refuse(ErrorCode.FENCED_LEADER_EPOCH, `The partition has a leader with the newer epoch ${known}.`);
}

function faultOf(core: ShareStateCore, { topicId, partition }: SharePartition): Outcome | undefined {
  if (partition < 0) return refuse(ErrorCode.INVALID_REQUEST, 'The partition must not be negative.');
  if (core.env.hasPartition(topicId, partition)) return undefined;
  return refuse(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic ${topicId} has no partition ${partition}.`);
}
