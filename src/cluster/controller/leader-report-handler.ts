import type { Clock, KeyedQueue, Logger, Timer, Uuid } from '../../base/index.ts';
import { epochBefore } from '../../log/index.ts';
import type { LeaderTuple, Metadata, MetadataEvent } from '../../metadata/index.ts';
import {
  ApiError,
  type Assignment,
  assignmentKey,
  awaitedReplicas,
  forgetFolder,
  holds,
  isMajority,
  type PartitionImage,
  reassigned,
  sameOrder,
  sameSet,
  standInsOf,
  wantedMembers,
  withDamaged,
  without,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { NodeId, Term } from '../../raft/index.ts';
import type { DamagedReplica } from '../replicas/damage-reporter.ts';
import type { LeaderReports } from '../replicas/leader-reports.ts';
import type { ControllerTask } from './controller-election.ts';

/** Delay before a step is written again that was rejected because too many metadata changes were waiting. */
const RETRY_MS = 1_000;

/** The latest report of a group's leader. */
interface KnownGroup {
  readonly leaderEpoch: Term;
  readonly isr: readonly NodeId[];
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly joint: boolean;
  readonly target: readonly NodeId[];
  readonly epoch: number;
  /** End offset of the metadata that the leader had applied. */
  readonly appliedEnd: number;
}

export interface LeaderReportHandlerOptions {
  readonly metadata: Metadata;
  /** Shared with the other components that change assignments of partitions. */
  readonly queue: KeyedQueue;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Handles leader reports on the controller: writes new leaders and ISRs to the metadata, and completes reassignments
 * when the group has the members that it should have. All other state is in memory only, since leaders send everything
 * again to a new controller.
 */
export class LeaderReportHandler implements ControllerTask {
  readonly #metadata: Metadata;
  readonly #queue: KeyedQueue;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #groups = new Map<string, KnownGroup>();
  /**
   * Offset of the latest assignment change by partition. A report of a leader that had not applied this change may
   * refer to an earlier target, so it completes nothing.
   */
  readonly #changes = new Map<string, number>();
  /** Partitions whose next step is being written or queued. */
  readonly #inProgress = new Set<string>();
  /** Partitions whose next step could not be written. It is retried, since no further report may arrive. */
  readonly #postponed = new Map<string, readonly [Uuid, number]>();
  #retry: Timer | undefined;
  #stopListening: (() => void) | undefined;

  constructor({ metadata, queue, clock, logger }: LeaderReportHandlerOptions) {
    this.#metadata = metadata;
    this.#queue = queue;
    this.#clock = clock;
    this.#logger = logger;
  }

  begin(): void {
    this.#stopListening = this.#metadata.onChange((change) => {
      if (change.kind === 'partition-moved') {
        this.#changes.set(groupKey(change.topic.id, change.partition), this.#metadata.appliedEnd);
        this.#advance(change.topic.id, change.partition);
      } else if (change.kind === 'topic-deleted') {
        for (const { partition } of change.topic.partitions) this.#forget(groupKey(change.topic.id, partition));
      }
    });
  }

  end(): void {
    this.#stopListening?.();
    this.#groups.clear();
    this.#changes.clear();
    this.#inProgress.clear();
    this.#postponed.clear();
    this.#retry?.cancel();
    this.#retry = undefined;
  }

  /** Handles the reports of a node. Resolves when all changes are in the metadata. */
  async handle(from: NodeId, { reports, leaderless = [], appliedEnd }: LeaderReports): Promise<void> {
    const { state } = this.#metadata;
    const news = new Map<Uuid, LeaderTuple[]>();
    const add = (topicId: Uuid, leader: LeaderTuple): void => {
      const ofTopic = news.getOrInsertComputed(topicId, () => []);
      ofTopic.push(leader);
    };
    for (const [topicId, partition, leaderEpoch, isr, voters, learners, joint, target, epoch = 0] of reports) {
      const image = state.topicById(topicId)?.partitions[partition];
      const key = groupKey(topicId, partition);
      const known = this.#groups.get(key);
      if (image === undefined || leaderEpoch < image.leaderEpoch || leaderEpoch < (known?.leaderEpoch ?? 0)) continue;
      this.#groups.set(key, { leaderEpoch, isr, voters, learners, joint, target, epoch, appliedEnd });
      // An earlier report with another ISR may still be on its way into the metadata. So a changed ISR is always
      // written.
      const isKnownIsr = known === undefined || sameOrder(known.isr, isr);
      if (isKnownIsr && !differs(image, from, leaderEpoch, isr)) continue;
      add(topicId, [partition, from, leaderEpoch, isr]);
    }
    for (const [topicId, partition, term] of leaderless) {
      const image = state.topicById(topicId)?.partitions[partition];
      if (image?.leaderId === from && image.leaderEpoch <= term) {
        add(topicId, [partition, -1, image.leaderEpoch, image.isr]);
      }
    }
    if (news.size > 0) {
      const topics = [...news].map(([id, partitions]) => ({ id, partitions }));
      await this.#metadata.propose([{ kind: 'leaders-changed', topics }]);
    }
    for (const [topicId, partition] of reports) this.#advance(topicId, partition);
  }

  /**
   * Makes the group of a partition remove the node's damaged replica. Rejects with ApiError if the group cannot do
   * without it, now or ever: then the replica must stay as it is, since repairing the disk may be the only way to
   * recover the data.
   */
  async removeDamaged(nodeId: NodeId, { topicId: id, partition }: DamagedReplica): Promise<void> {
    const topic = this.#metadata.state.topicById(id)?.name;
    if (topic === undefined) return;
    await this.#queue.run(assignmentKey({ topic, partition }), () => this.#removeDamaged(nodeId, id, partition));
  }

  async #removeDamaged(nodeId: NodeId, id: Uuid, partition: number): Promise<void> {
    const { state } = this.#metadata;
    const assignment = state.assignment(id, partition);
    if (assignment === undefined || !holds(assignment, nodeId)) return;
    const group = this.#groups.get(groupKey(id, partition));
    // The group from before a restart of the partition has nothing to refill the replica with.
    const isCurrent = group !== undefined && group.leaderEpoch > epochBefore(state.firstHead(id, partition));
    const { voters = [], isr = [] } = isCurrent ? group : {};
    const serving = isr.filter((node) => state.brokers.has(node));
    if (isMajority(without(serving, [...assignment.lost, nodeId]), voters)) {
      const events = damageEvents(id, partition, assignment, nodeId);
      await this.#metadata.propose([...forgetFolder(state, nodeId, id, partition), ...events]);
    }
    if (state.assignment(id, partition)?.lost.includes(nodeId) === false) {
      const message = 'Its group has no leader with a majority of replicas in sync without this one.';
      throw new ApiError(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, message);
    }
  }

  /** Writes the next step of a reassignment, or of the replacement of a lost replica, if the group is ready for it. */
  #advance(id: Uuid, partition: number): void {
    const key = groupKey(id, partition);
    if (this.#inProgress.has(key) || this.#nextStep(id, partition) === undefined) return;
    this.#inProgress.add(key);
    this.#write(id, partition).catch((error: unknown) => {
      if (!(error instanceof ApiError)) throw error;
      this.#logger.debug({ topicId: id, partition, err: error }, 'cannot write the next step of a reassignment');
      // Leaders report again only to a new controller, and a transfer that refuses writes may fail.
      if (this.#groups.has(key)) this.#retryLater(id, partition);
    });
  }

  #retryLater(id: Uuid, partition: number): void {
    this.#postponed.set(groupKey(id, partition), [id, partition]);
    this.#retry ??= this.#clock.setTimer(RETRY_MS, () => {
      this.#retry = undefined;
      const postponed = [...this.#postponed.values()];
      this.#postponed.clear();
      for (const each of postponed) this.#advance(...each);
    });
  }

  #forget(key: string): void {
    this.#groups.delete(key);
    this.#changes.delete(key);
  }

  async #write(id: Uuid, partition: number): Promise<void> {
    const topic = this.#metadata.state.topicById(id)!.name;
    try {
      await this.#queue.run(assignmentKey({ topic, partition }), async () => {
        // Check again: a client may have changed or cancelled the reassignment while this was queued.
        const step = this.#nextStep(id, partition);
        if (step !== undefined) await this.#metadata.propose([step]);
      });
    } finally {
      this.#inProgress.delete(groupKey(id, partition));
    }
    // The reassignment may have waited only until the lost replica had left the group.
    this.#advance(id, partition);
  }

  #nextStep(id: Uuid, partition: number): MetadataEvent | undefined {
    const key = groupKey(id, partition);
    const group = this.#groups.get(key);
    const assignment = this.#metadata.state.assignment(id, partition);
    if (group === undefined || assignment === undefined) return undefined;
    if (group.appliedEnd <= (this.#changes.get(key) ?? -1)) return undefined;
    return nextStep(id, partition, assignment, group);
  }
}

/**
 * The events for a damaged replica that its group can do without. Below feature level 8, `replica-damaged` also needs a
 * majority of the target, which a move to one or two replicas lacks. It would never end, so it is cancelled around the event.
 */
function damageEvents(id: Uuid, partition: number, assignment: Assignment, nodeId: NodeId): MetadataEvent[] {
  const { replicas, target } = assignment;
  const damaged = { kind: 'replica-damaged', id, partition, nodeId } as const;
  const takesEffect = (from: Assignment): boolean => withDamaged(from, nodeId) !== from;
  if (target === undefined || takesEffect(assignment) || !takesEffect(reassigned(assignment, replicas)))
    return [damaged];
  const move = { kind: 'partition-reassigned', id, partition } as const;
  return [{ ...move, replicas }, damaged, { ...move, replicas: target }];
}

function nextStep(id: Uuid, partition: number, assignment: Assignment, group: KnownGroup): MetadataEvent | undefined {
  const { lost } = assignment;
  const target = awaitedReplicas(assignment);
  if ((target === undefined && lost.length === 0) || group.joint || group.learners.length > 0) return undefined;
  // An older membership proves nothing: a leader may still change it towards an earlier target.
  if (group.epoch < (assignment.epoch ?? 0)) return undefined;
  const wanted = wantedMembers(assignment);
  if (wanted === undefined || !sameSet(wanted, group.target)) return undefined;
  const standIns = without(standInsOf(assignment), wanted);
  if (!sameSet(wanted, without(group.voters, standIns))) return undefined;
  if (lost.length > 0) return { kind: 'lost-replicas-left', id, partition, nodes: lost };
  return { kind: 'reassignment-completed', id, partition, replicas: target! };
}

function differs(image: PartitionImage, from: NodeId, leaderEpoch: Term, isr: readonly NodeId[]): boolean {
  return image.leaderEpoch !== leaderEpoch || image.leaderId !== from || !sameOrder(image.isr, isr);
}

function groupKey(id: Uuid, partition: number): string {
  return `${id}:${partition}`;
}
