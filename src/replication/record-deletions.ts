import { type Clock, holdsWithin, sleep } from '../base/index.ts';
import type { Offset } from '../log/index.ts';
import type { NodeId, Term } from '../raft/index.ts';
import type { GroupId, Transport } from '../transport/index.ts';
import type { DiskPressure } from './group/disk-pressure.ts';
import type { RaftPartition } from './raft-partition.ts';
import type { ReplicaDirectory } from './replica-directory.ts';

const METHOD = 'replication.log-start';
const TIMEOUT_MS = 2_000;
/** A follower may learn the commit index only from the next heartbeat, which comes late on a node with many groups. */
const COMMIT_WAIT_MS = 1_500;
/** A busy follower refuses a call while it has committed entries that are not on its disk. */
const REPEAT_MS = 50;

interface DeletionRequest extends GroupId {
  readonly offset: Offset;
  readonly leaderEpoch: number;
  /** See Deletion. */
  readonly neededEnd: Offset;
}

export interface RecordDeletionsOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly directory: Pick<ReplicaDirectory, 'find' | 'all'>;
  readonly disks: Pick<DiskPressure, 'isFullHere' | 'isAtReserve' | 'isAnyPeerFull'>;
  readonly isInternal: (topic: string) => boolean;
}

/** The newest deletion in a partition, and the nodes that are known to have applied it. */
interface Deletion {
  readonly offset: Offset;
  /** A replica needs the records up to here first. In internal topics, a snapshot behind `offset` replaces the others. */
  readonly neededEnd: Offset;
  /** The epoch in which `told` is valid: a replica may have been rebuilt since. */
  leaderEpoch: Term;
  /**
   * The nodes that were informed, with their role at that time. A rebuilt replica starts as a learner, so a learner
   * that was informed as a voter must be informed again.
   */
  readonly informed: Map<NodeId, 'voter' | 'learner'>;
  /** The calls that are under way. */
  readonly calls: Map<NodeId, Promise<void>>;
  isProposed: boolean;
}

/**
 * Sends DeleteRecords by calls to replicas that cannot get it as an entry: where a full disk
 * holds up the log. Members that are unreachable or join later are informed again by the leader of that time, and a
 * new leader is informed by the members that know. The leader commits the entry as soon as it can, which ends all that.
 */
export class RecordDeletions {
  readonly #options: RecordDeletionsOptions;
  /** Entries are removed when the partition is closed on this node, or all members have the entry. */
  readonly #deletions = new Map<RaftPartition, Deletion>();

  constructor(options: RecordDeletionsOptions) {
    this.#options = options;
    options.transport.serve(
      METHOD,
      async (from, payload) => await this.#apply(from, JSON.parse(payload.toString()) as DeletionRequest),
    );
  }

  /**
   * Called when a partition was opened: members that were unreachable when its records were deleted may not have been
   * informed before this node stopped.
   */
  opened(partition: RaftPartition): void {
    const { deletedOffset, logStartOffset, hasStore } = partition.log;
    // Beside a store, retention may have stored this replica's own start as a deletion, and the others may have to keep more.
    if (hasStore) return;
    if (deletedOffset > committedOffsetOf(partition) && deletedOffset === logStartOffset)
      this.#remember(partition, deletedOffset);
  }

  /**
   * Tells the followers, and waits until all connected ones have responded or failed. Resolves with false if the
   * deletion has not reached a majority within `TIMEOUT_MS`.
   */
  async share(partition: RaftPartition, offset: Offset): Promise<boolean> {
    const deadlineMs = this.#options.clock.monotonicMs() + TIMEOUT_MS;
    const deletion = this.#remember(partition, offset);
    for (;;) {
      await Promise.all(uninformed(partition, deletion).map((id) => this.#send(partition, deletion, id)));
      if (offset <= committedOffsetOf(partition) || hasMajority(partition, deletion)) return true;
      if (this.#options.clock.monotonicMs() >= deadlineMs) return false;
      await sleep(this.#options.clock, REPEAT_MS);
    }
  }

  /** Periodic task: tells the members that have not confirmed the deletion yet. */
  retry(): void {
    if (this.#options.disks.isAnyPeerFull)
      for (const partition of this.#options.directory.all()) this.#rememberForFull(partition);
    for (const [partition, deletion] of this.#deletions) {
      const isCommitted = deletion.offset <= committedOffsetOf(partition);
      const isOver = isCommitted && partition.group.members.every(({ id }) => hasEntry(partition, deletion, id));
      if (isOver || this.#options.directory.find(partition) !== partition) {
        this.#deletions.delete(partition);
        continue;
      }
      if (!isCommitted) void this.#propose(partition, deletion);
      for (const id of uninformed(partition, deletion)) void this.#send(partition, deletion, id);
    }
  }

  /** A full follower refuses the records before the entry, so it gets the committed start only by a call. */
  #rememberForFull(partition: RaftPartition): void {
    const start = partition.isLeader ? partition.log.committedStart : undefined;
    if (start === undefined) return;
    const isLacking = partition.group.members.some(
      ({ id, match }) => match < start.index && this.#options.disks.isAtReserve(id),
    );
    if (isLacking) this.#remember(partition, start.offset);
  }

  async #propose(partition: RaftPartition, deletion: Deletion): Promise<void> {
    const { isLeader, log } = partition;
    if (deletion.isProposed || !isLeader || !log.commitsStart || log.isDiskFull) return;
    deletion.isProposed = true;
    deletion.isProposed = await partition.proposeStart(deletion.offset);
  }

  #remember(partition: RaftPartition, offset: Offset): Deletion {
    const known = this.#deletions.get(partition);
    if (known !== undefined && known.offset >= offset) return known;
    const { leaderEpoch, topic, log } = partition;
    const neededEnd = this.#options.isInternal(topic) ? log.logEndOffset : offset;
    const deletion = { offset, neededEnd, leaderEpoch, informed: new Map(), calls: new Map(), isProposed: false };
    this.#deletions.set(partition, deletion);
    return deletion;
  }

  /** Joins a call that is under way for this deletion. */
  #send(partition: RaftPartition, deletion: Deletion, to: NodeId): Promise<void> {
    const { calls } = deletion;
    const call = calls.get(to) ?? this.#call(partition, deletion, to).finally(() => calls.delete(to));
    calls.set(to, call);
    return call;
  }

  async #call(partition: RaftPartition, { offset, neededEnd, informed }: Deletion, to: NodeId): Promise<void> {
    if (this.#options.transport.peer(to).state !== 'up') return;
    const role = roleOf(partition, to);
    const start: DeletionRequest = {
      topicId: partition.topicId,
      partition: partition.partition,
      offset,
      neededEnd,
      leaderEpoch: partition.leaderEpoch,
    };
    try {
      const answer = await this.#options.transport.call(to, METHOD, Buffer.from(JSON.stringify(start)), {
        timeoutMs: TIMEOUT_MS,
      });
      const { reached } = JSON.parse(answer.toString()) as { readonly reached: Offset };
      if (reached >= offset && partition.leaderEpoch === start.leaderEpoch) informed.set(to, role);
    } catch {
      // The next periodic task tries again.
    }
  }

  /**
   * Applies a deletion when everything before `neededEnd` is known to be committed and is on disk here. A full replica
   * deletes as much as it has, since it needs room for the rest. Internal topics never count as full.
   */
  async #apply(from: NodeId, request: DeletionRequest): Promise<Buffer> {
    const { topicId, partition, offset, leaderEpoch, neededEnd } = request;
    await this.#awaitCommit({ topicId, partition }, neededEnd);
    const mine = this.#options.directory.find({ topicId, partition });
    if (mine === undefined || mine.leaderEpoch > leaderEpoch) return answer(-1);
    const { log } = mine;
    if (log.durableIndex < log.commitIndex || log.committedOffset < neededEnd) {
      const { disks, isInternal } = this.#options;
      if (disks.isFullHere(mine.topic) || (log.isDiskFull && !isInternal(mine.topic)))
        await log.deleteRecordsBefore(Math.min(offset, log.committedOffset));
      return answer(-1);
    }
    await log.deleteRecordsBefore(offset);
    const deletion = this.#remember(mine, offset);
    if (deletion.offset === offset) deletion.informed.set(from, 'voter');
    return answer(log.logStartOffset);
  }

  /** Waits a moment if this node has the records before `offset`, but does not know yet that they are committed. */
  async #awaitCommit(id: GroupId, offset: Offset): Promise<void> {
    const mine = this.#options.directory.find(id);
    if (mine === undefined || mine.leaderId === -1) return;
    if (offset <= mine.log.committedOffset || offset > mine.log.logEndOffset) return;
    const isCommitted = (): boolean => offset <= mine.log.committedOffset;
    await holdsWithin(this.#options.clock, COMMIT_WAIT_MS, isCommitted, (check) => mine.onAdvance(check));
  }
}

function committedOffsetOf({ log }: RaftPartition): Offset {
  return log.committedStart?.offset ?? 0;
}

/** Whether the leader knows that a member has a committed entry that covers the deletion. */
function hasEntry({ log, group }: RaftPartition, { offset }: Deletion, node: NodeId): boolean {
  const start = log.committedStart;
  if (start === undefined || start.offset < offset) return false;
  return group.members.some(({ id, match }) => id === node && match >= start.index);
}

/** Whether this node, which has applied the deletion, and the informed voters are a majority. */
function hasMajority({ group }: RaftPartition, { informed }: Deletion): boolean {
  const { voters } = group.membership;
  return 2 * (1 + voters.filter((id) => informed.has(id)).length) > voters.length;
}

function roleOf({ group }: RaftPartition, node: NodeId): 'voter' | 'learner' {
  return group.members.some(({ id, isLearner }) => id === node && isLearner) ? 'learner' : 'voter';
}

/** The nodes that this node still has to tell: a leader tells all members, a follower tells the leader. */
function uninformed(partition: RaftPartition, deletion: Deletion): readonly NodeId[] {
  const { isLeader, leaderId, leaderEpoch, group } = partition;
  const { informed } = deletion;
  if (deletion.leaderEpoch !== leaderEpoch) {
    deletion.leaderEpoch = leaderEpoch;
    informed.clear();
  }
  const others = isLeader ? group.members.map(({ id }) => id).filter((id) => id !== leaderId) : [leaderId];
  for (const id of informed.keys()) if (!others.includes(id)) informed.delete(id);
  const knows = (id: NodeId): boolean => informed.get(id) === 'learner' || informed.get(id) === roleOf(partition, id);
  return others.filter((id): id is NodeId => id !== -1 && !knows(id) && !hasEntry(partition, deletion, id));
}

function answer(reached: Offset): Buffer {
  return Buffer.from(JSON.stringify({ reached }));
}
