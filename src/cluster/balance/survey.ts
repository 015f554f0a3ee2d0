import { type Clock, Steps, type Uuid } from '../../base/index.ts';
import type { DiskSpace, LogManager } from '../../log/index.ts';
import {
  ApiError,
  type Assignment,
  addingReplicas,
  factorToRegain,
  type Metadata,
  type TopicImage,
  type TopicPartition,
} from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import { RpcError } from '../../transport/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import { increase, type PlanDisk, type PlanPartition } from './layout.ts';
import type { PlanInput, Work } from './planner.ts';
import { mayTake, type ReplicaCondition } from './replica-condition.ts';

const USAGE_TIMEOUT_MS = 5_000;

/** What a member reports about its storage. */
export interface Usage {
  /** Bytes on its disk, by topic and partition; 0 where it has no replica. */
  readonly sizes: readonly (readonly [topicId: Uuid, bytes: readonly number[]])[];
  readonly disk?: PlanDisk | undefined;
  /** The replicas whose snapshots do not fit, as `topicId:partition`. */
  readonly withoutRoom: readonly string[];
  /** The replicas with damage that is not repaired, as `topic/partition`. */
  readonly damaged: readonly string[];
  /** The partitions of each topic whose replicas have been checked for damage. */
  readonly checked: Readonly<Record<Uuid, readonly number[]>>;
  /** By topic and partition that the member leads: the replicas seen to be in sync. The ISR of a new leader has all. */
  readonly inSync: Readonly<Record<Uuid, Readonly<Record<number, readonly NodeId[]>>>>;
}

export interface SurveyedPartition extends PlanPartition, TopicPartition {
  readonly topicId: Uuid;
  /** False while the replicas of running nodes have no leader: `sizeBytes` may be 0 because they are not open yet. */
  readonly isSizeKnown: boolean;
}

/** The cluster as the planner needs it. A partition that is moving counts as if it had arrived. */
export interface Survey extends Pick<PlanInput, 'members' | 'ownerOf' | 'disks'> {
  readonly partitions: readonly SurveyedPartition[];
  /** Members that serve clients, but did not report their usage. */
  readonly silent: readonly NodeId[];
  readonly conditionOf: (member: NodeId, partition: TopicPartition) => ReplicaCondition;
}

/** Decides what a plan may do with a partition. `lacksRoom`: the member has refused the partition's snapshot. */
export type Restrict = (
  topic: TopicImage,
  partition: number,
  assignment: Assignment,
  lacksRoom: (member: NodeId) => boolean,
) => Pick<PlanPartition, 'freedom' | 'avoid' | 'stuck'>;

export interface SurveyorOptions {
  readonly metadata: Metadata;
  readonly calls: NodeCalls;
  /** Returns the replica of this node. */
  readonly replicaOf: (topicId: Uuid, partition: number) => Partition | undefined;
  readonly space: Pick<DiskSpace, 'status'>;
  readonly damage: LogManager['damage'];
  readonly clock: Clock;
}

/** Collects the input of the planner from the metadata and from all members, and reports the usage of this one. */
export class Surveyor {
  readonly #options: SurveyorOptions;

  constructor(options: SurveyorOptions) {
    this.#options = options;
    options.calls.serve('cluster.usage', async (): Promise<Usage> => {
      const replicas = await inSteps(options.clock, this.#ownReplicas());
      // The damage is read last, since the scrubber may find some between two steps.
      const damaged = options.damage
        .list()
        .flatMap(({ topic, partition, state }) => (state === 'repaired' ? [] : [`${topic}/${partition}`]));
      return { ...replicas, damaged, disk: options.space.status() };
    });
  }

  async survey(restrict: Restrict): Promise<Survey> {
    const { metadata, clock } = this.#options;
    const serving = [...metadata.state.brokers.keys()];
    const usages = new Map(await Promise.all(serving.map(async (id) => [id, await this.#usageOf(id)] as const)));
    return inSteps(clock, this.#combine(usages, restrict));
  }

  *#combine(usages: ReadonlyMap<NodeId, Usage | undefined>, restrict: Restrict): Work<Survey> {
    const { state } = this.#options.metadata;
    const ownerOf = (member: NodeId): NodeId => state.ownerOf(member);
    const sizes = new Map<NodeId, ReadonlyMap<Uuid, readonly number[]>>();
    for (const [member, usage] of usages) {
      sizes.set(member, new Map(usage?.sizes ?? []));
      yield;
    }
    const conditionOf: Survey['conditionOf'] = (member, partition) => this.#conditionOf(usages, member, partition);
    const partitions: SurveyedPartition[] = [];
    const uncopied = new Map<NodeId, number>();
    for (const topic of state.topics()) {
      for (const { partition } of topic.partitions) {
        // The topic may have been deleted since the last step.
        const assignment = state.assignment(topic.id, partition);
        if (assignment === undefined) continue;
        const sizeOn = (member: NodeId): number => sizes.get(member)?.get(topic.id)?.[partition] ?? 0;
        const sizeBytes = Math.max(...assignment.holders.map(sizeOn));
        for (const member of addingReplicas(assignment)) {
          increase(uncopied, ownerOf(member), sizeBytes - sizeOn(member));
        }
        const replicas = assignment.target ?? assignment.replicas;
        const lacksRoom = (member: NodeId): boolean =>
          usages.get(member)?.withoutRoom.includes(`${topic.id}:${partition}`) === true;
        const serving = assignment.holders.filter((member) => usages.has(member));
        const limits = restrict(topic, partition, assignment, lacksRoom);
        const replicasMin = factorToRegain(state, topic.id, partition);
        partitions.push({
          topic: topic.name,
          topicId: topic.id,
          partition,
          replicas,
          sizeBytes,
          isSizeKnown:
            serving.length === 0 || serving.some((member) => mayLead(usages.get(member), topic.id, partition)),
          replicasMin,
          mayTake: (member, others) =>
            mayTake(assignment, member, others, (each) => conditionOf(each, { topic: topic.name, partition })),
          ...limits,
        });
        yield;
      }
    }
    const disks = new Map<NodeId, PlanDisk>();
    for (const [member, usage] of usages) {
      const disk = usage?.disk;
      const owner = ownerOf(member);
      if (disk !== undefined) disks.set(owner, { ...disk, freeBytes: disk.freeBytes - (uncopied.get(owner) ?? 0) });
    }
    const members = [...state.members.values()].filter(({ fenced, draining }) => !fenced && !draining);
    const silent = members.map(({ nodeId }) => nodeId).filter((member) => usages.get(member) === undefined);
    return { members, ownerOf, disks, partitions, silent, conditionOf };
  }

  #conditionOf(
    usages: ReadonlyMap<NodeId, Usage | undefined>,
    member: NodeId,
    { topic, partition }: TopicPartition,
  ): ReplicaCondition {
    const { state } = this.#options.metadata;
    const usage = usages.get(member);
    if (usage === undefined) return 'unknown';
    if (usage.damaged.includes(`${topic}/${partition}`)) return 'damaged';
    const id = state.topic(topic)?.id ?? '';
    const replicas = state.assignment(id, partition)?.replicas ?? [];
    const confirms = (each: Usage | undefined): boolean => each?.inSync[id]?.[partition]?.includes(member) === true;
    // A new replica has to catch up anyway before another one leaves.
    if (replicas.includes(member) && ![...usages.values()].some(confirms)) return 'unknown';
    return usage.checked[id]?.includes(partition) ? 'intact' : 'unchecked';
  }

  async #usageOf(member: NodeId): Promise<Usage | undefined> {
    try {
      return await this.#options.calls.call<null, Usage>(member, 'cluster.usage', null, USAGE_TIMEOUT_MS);
    } catch (error) {
      if (error instanceof RpcError || error instanceof ApiError) return undefined;
      throw error;
    }
  }

  *#ownReplicas(): Work<Omit<Usage, 'disk' | 'damaged'>> {
    const { metadata, replicaOf } = this.#options;
    const sizes: (readonly [Uuid, readonly number[]])[] = [];
    const withoutRoom: string[] = [];
    const checked: Record<Uuid, number[]> = {};
    const inSync: Record<Uuid, Record<number, readonly NodeId[]>> = {};
    for (const { id, partitions } of metadata.state.topics()) {
      const bytes: number[] = [];
      const ofTopic: number[] = [];
      for (const { partition } of partitions) {
        const replica = replicaOf(id, partition);
        bytes.push(replica?.status.sizeBytes ?? 0);
        if (replica?.lacksRoomForCopy === true) withoutRoom.push(`${id}:${partition}`);
        if (replica?.isChecked === true) ofTopic.push(partition);
        if (replica?.status.isLeader === true) {
          inSync[id] ??= {};
          inSync[id][partition] = seenInSync(replica);
        }
        yield;
      }
      if (ofTopic.length > 0) checked[id] = ofTopic;
      if (bytes.some((size) => size > 0)) sizes.push([id, bytes]);
    }
    return { sizes, withoutRoom, checked, inSync };
  }
}

function mayLead(usage: Usage | undefined, topicId: Uuid, partition: number): boolean {
  return usage?.inSync[topicId]?.[partition] !== undefined;
}

function seenInSync(leader: Partition): readonly NodeId[] {
  const seen = leader.followerState().filter(({ lastCaughtUpMs }) => lastCaughtUpMs >= 0);
  return leader.status.isr.filter((member) => seen.some(({ nodeId }) => nodeId === member));
}

/** Runs `work` to its end, and lets the event loop run in between. */
export async function inSteps<Result>(clock: Clock, work: Work<Result>): Promise<Result> {
  const steps = new Steps(clock);
  for (;;) {
    const piece = work.next();
    if (piece.done === true) return piece.value;
    if (steps.isOver) await steps.next();
  }
}
