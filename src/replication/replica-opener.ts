import {
  encodeRemoteHead,
  epochBefore,
  LogError,
  type LogId,
  type LogManager,
  type PartitionLog,
  type RemoteHead,
} from '../log/index.ts';
import {
  type Entry,
  EntryKind,
  type HardState,
  initialLog,
  NO_NODE,
  type NodeId,
  type ReplicaId,
  replicaIdOf,
  type Term,
} from '../raft/index.ts';
import type { GroupContext } from './group/group-types.ts';
import type { HeldMessages } from './group/held-messages.ts';
import { type Losses, lostVoterOf, removalEntry } from './members/lost-voter.ts';
import type { MembershipTarget } from './members/membership-plan.ts';
import type { PeriodicTasks } from './periodic-tasks.ts';
import { RaftPartition } from './raft-partition.ts';
import type { RecordDeletions } from './record-deletions.ts';
import type { ReplicaDirectory } from './replica-directory.ts';
import type { ReplicationSettings } from './settings.ts';
import type { SnapshotSource } from './snapshots/snapshot-types.ts';
import type { PartitionSettings } from './types.ts';

export interface ReplicaOpenerOptions {
  readonly logs: LogManager;
  readonly directory: ReplicaDirectory;
  readonly context: GroupContext;
  /** Messages for partitions that are not open yet. */
  readonly held: HeldMessages;
  /** See PeriodicTasksOptions.active. */
  readonly activeTasks: Set<PeriodicTasks>;
  readonly snapshots: SnapshotSource | undefined;
  readonly deletions: RecordDeletions | undefined;
  readonly replication: () => ReplicationSettings;
}

/** What the metadata knows of a partition besides its replicas. */
export interface OpenDetails extends Pick<MembershipTarget, 'standIns' | 'holders' | 'twins' | 'replicaIds' | 'epoch'> {
  /** Larger than the number of replicas while one that lost its data is left out. */
  readonly replicationFactor?: number;
  /** What an object store has of the partition before a new log begins; see RemoteHead.beginAt. */
  readonly firstHead?: RemoteHead | undefined;
  /**
   * The term with which an empty log waits for its leader. The node may have deleted an earlier log, and a deposed
   * leader may still count it as a voter.
   */
  readonly leaderEpoch?: Term;
  /** The metadata may be from before a recovery, which can keep a log that had a successor. So its id proves nothing. */
  readonly mayBeOutdated?: boolean;
  /** The first voters, also by outdated metadata. They only complete a log that has some of its first entries. */
  readonly founders?: readonly NodeId[];
  /** Lets one of two voters remove the other, if that is lost. */
  readonly losses?: Losses | undefined;
}

/** Opens the replicas of a node: their logs, and their Raft groups. */
export class ReplicaOpener {
  readonly #options: ReplicaOpenerOptions;
  #closed = false;

  constructor(options: ReplicaOpenerOptions) {
    this.#options = options;
  }

  /** See ReplicaManager.open. */
  async open(
    id: LogId,
    settings: PartitionSettings,
    target: MembershipTarget,
    initialVoters: readonly NodeId[],
    { firstHead, leaderEpoch = 0, mayBeOutdated = false, founders = initialVoters, losses }: OpenDetails,
  ): Promise<RaftPartition> {
    const { logs, directory, context, held, activeTasks, snapshots, deletions, replication } = this.#options;
    const replicaId = replicaIdOf(target, context.nodeId);
    let log = await logs.open(id, settings, replicaId);
    if (isSucceeded(log, mayBeOutdated ? 0 : replicaId, firstHead)) {
      await logs.giveUp(id, 'the partition has a later replica on this node');
      log = await logs.open(id, settings, replicaId);
    }
    if (founders.length === 0 && (await isTornToOneVoter(log, context.nodeId, target))) {
      await this.replaceLog(id, settings, replicaId);
      log = await logs.open(id, settings, replicaId);
    }
    // If the partition was open until now, writes may not be finished, but a new Raft node takes the whole log for
    // durable.
    if (log.failure === undefined && !isDurable(log)) await log.resume();
    // With only some of the first entries, the first voter would take itself for the only one.
    const firstVoters = log.lastIndex === 0 ? initialVoters : founders;
    if (firstVoters.length > 0) await writeInitialVoters(log, firstVoters, target, firstHead);
    else if (log.failure === undefined && log.lastIndex === 0 && log.hardState.term < leaderEpoch) {
      await appendDurably(log, [], { term: leaderEpoch, vote: 0, commit: 0 });
    }
    if (losses !== undefined) await this.#removeLostVoter(log, losses);
    if (this.#closed) throw new LogError('closed', 'the node is stopping');
    const partition = new RaftPartition({
      log,
      settings,
      target,
      context,
      snapshots,
      replication,
      deletions,
      activeTasks,
    });
    directory.add(partition);
    if (log.failure !== undefined) return partition;
    const { group } = partition;
    deletions?.opened(partition);
    context.scheduler.setQuiesced(group, false);
    for (const message of held.take(group.id)) group.step(message, undefined);
    if (group.isAlone) {
      group.campaign();
      await untilLed(partition);
    } else if (initialVoters.length > 0 && group.leaderId === NO_NODE) {
      partition.elections.begin(target.voters[0]!);
    }
    return partition;
  }

  /** Commits the whole log, since the lost voter may have led, and acknowledged any of its entries. */
  async #removeLostVoter(log: PartitionLog, losses: Losses): Promise<void> {
    const { nodeId, logger } = this.#options.context;
    const voter = lostVoterOf(log, nodeId, losses);
    if (voter === undefined) return;
    const entry = removalEntry(log, voter);
    const { term, index } = entry;
    // The mark of write caching stays, so that the next leader skips the offsets of records that a crash has taken.
    await appendDurably(log, [entry], { ...log.hardState, term, vote: 0, commit: log.commitIndex });
    log.commitTo(index);
    const { topic, partition } = log.id;
    logger.warn(
      { event: 'only replica continues', topic, partition, term, index },
      `${topic}-${partition} continues from its only copy, since node ${voter} has lost its replica. Writes with acks=all resume when there is a second one`,
    );
  }

  /** See ReplicaManager.rebuild. */
  async replaceLog(id: LogId, settings: PartitionSettings, replicaId: ReplicaId): Promise<void> {
    const { logs } = this.#options;
    const damaged = await logs.open(id, settings);
    const { term, vote } = damaged.hardState;
    await logs.giveUp(id, 'the replica begins again with an empty log');
    const log = await logs.open(id, settings, replicaId);
    if (term > 0) await appendDurably(log, [], { term, vote, commit: 0 });
    if (damaged.failure !== undefined) logs.damage.repaired(id, damaged.failure.message);
  }

  /** Openings in progress fail with LogError('closed'). */
  close(): void {
    this.#closed = true;
  }
}

/**
 * Whether the metadata has given the node a later replica than this log. It does so only after the group has committed
 * the removal of this one, or when an operator has restarted the partition empty. A damaged log may have lost its id.
 */
export function isSucceeded(log: PartitionLog, replicaId: ReplicaId, firstHead: RemoteHead | undefined): boolean {
  if (log.failure === undefined && log.replicaId < replicaId) return true;
  // A restart below feature level 8 changes no id.
  return log.lastIndex > 0 && log.lastTerm <= epochBefore(firstHead);
}

/** Whether a crash has left only the entry that adds this node, which would take itself for the only voter of a larger group. */
async function isTornToOneVoter(log: PartitionLog, nodeId: NodeId, target: MembershipTarget): Promise<boolean> {
  if (log.failure !== undefined || log.firstIndex !== 1 || log.lastIndex !== 1 || target.voters.length < 2)
    return false;
  const read = await log.entries(1, 2, 1);
  const isOwn = read.entries[0]!.data.equals(initialLog([nodeId], [], 1, target.replicaIds).entries[0]!.data);
  read.release();
  return isOwn;
}

/** Writes the first members to a new log, or the rest of them. With other voters, that is durable before they can count on this node. */
export async function writeInitialVoters(
  log: PartitionLog,
  voters: readonly NodeId[],
  { replicaIds }: Pick<MembershipTarget, 'replicaIds'>,
  head?: RemoteHead,
): Promise<void> {
  // All nodes must write the same entries, in whatever order the members are given.
  const { entries, hardState: first } = firstEntries(
    [...voters].sort((a, b) => a - b),
    replicaIds,
    head,
  );
  const isBeginning = log.lastIndex === 0 ? log.hardState.term <= first.term : log.lastTerm === first.term;
  if (log.failure !== undefined || !isBeginning || log.lastIndex >= entries.length) return;
  const missing = entries.slice(log.lastIndex);
  const hardState = log.hardState.term > first.term ? { ...log.hardState, commit: first.commit } : first;
  // A single voter need not wait: it sends no response before later entries are durable, and these are durable then
  // too.
  if (voters.length === 1) log.append(missing, hardState);
  else await appendDurably(log, missing, hardState);
  log.commitTo(hardState.commit);
}

/** The first entries of a log. With `head`, it continues another log, whose epochs are lower than its own. */
function firstEntries(
  voters: readonly NodeId[],
  replicaIds: MembershipTarget['replicaIds'],
  head: RemoteHead | undefined,
): ReturnType<typeof initialLog> {
  const { entries, hardState } = initialLog(voters, [], epochBefore(head) + 1, replicaIds);
  if (head === undefined) return { entries, hardState };
  const index = entries.length + 1;
  const entry = { index, term: hardState.term, kind: EntryKind.Remote, data: encodeRemoteHead(head) };
  return { entries: [...entries, entry], hardState: { ...hardState, commit: index } };
}

function isDurable({ durableIndex, lastIndex, durableHardState, hardState }: PartitionLog): boolean {
  return durableIndex === lastIndex && durableHardState === hardState;
}

function appendDurably(log: PartitionLog, entries: readonly Entry[], hardState: HardState): Promise<void> {
  return new Promise((resolve, reject) => {
    log.setProgressListener({ onWritten: () => {}, onDurable: () => resolve(), onFailed: reject });
    log.append(entries, hardState);
  });
}

/** Resolves when this node leads the partition, or cannot because its log failed. */
function untilLed(partition: RaftPartition): Promise<void> {
  if (partition.isLeader) return Promise.resolve();
  return new Promise((resolve) => {
    const stop = partition.onStateChange(() => {
      if (!partition.isLeader && partition.group.failure === undefined && partition.log.failure === undefined) return;
      stop();
      resolve();
    });
  });
}
