import type { BalancerStatus, Symptom, Uuid } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { LogManager } from '../../log/index.ts';
import {
  ApiError,
  type Controller,
  isMajority,
  type Member,
  type Metadata,
  type PartitionImage,
} from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import { RpcError } from '../../transport/index.ts';
import type { Hello } from '../members/bootstrap.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { ReplicaReconciler } from '../replicas/replica-reconciler.ts';
import type {
  ClusterStatus,
  ImpairedPartition,
  MemberState,
  MemberStatus,
  ReassignmentProgress,
} from './admin-types.ts';
import { canSpareNode, expectedFactors, minInsyncOf } from './redundancy.ts';
import { joinStorage, type StorageStatus, storageStatus, UNKNOWN_STORAGE } from './storage-status.ts';

const LAGS_TIMEOUT_MS = 2_000;
/** Maximum number of lagging followers that one node reports, the furthest behind first. */
const LAGS_MAX = 10_000;
const SILENT: Symptom = { kind: 'silent', detail: `no answer within ${LAGS_TIMEOUT_MS} ms`, peerId: -1 };

export interface StatusReporterOptions {
  readonly metadata: Metadata;
  readonly controller: Pick<Controller, 'listReassignments'>;
  readonly calls: NodeCalls;
  readonly config: LiveConfig;
  readonly reconciler: ReplicaReconciler;
  /** `__meta`-0. */
  readonly partition: Partition;
  readonly logs: Pick<LogManager, 'space' | 'damage'>;
  /** See OutdatedMetadata. */
  readonly isOutdated: () => boolean;
}

/** The lag of the follower on `nodeId`. */
type Lag = readonly [topicId: Uuid, partition: number, nodeId: NodeId, lagEntries: number, lagMs: number];
/** The lags that each node reported; undefined for one that did not respond. */
type Lags = ReadonlyMap<NodeId, readonly Lag[] | undefined>;

/** A status as JSON, which has no maps. */
interface SentStatus extends Omit<ClusterStatus, 'reassignments'> {
  readonly reassignments: readonly (Omit<ReassignmentProgress, 'lagEntries'> & {
    readonly lagEntries: readonly (readonly [NodeId, number | null | undefined])[];
  })[];
}

type NamedPartition = PartitionImage & { readonly topic: string; readonly replicasMin: number };

/** Describes the cluster: from the metadata of this node, and from the lags of followers that their leaders report. */
export class StatusReporter {
  readonly #options: StatusReporterOptions;

  constructor(options: StatusReporterOptions) {
    this.#options = options;
    options.calls.serve('cluster.lags', () => this.#ownLags());
    options.calls.serve('cluster.storage', () => storageStatus(options.logs));
    options.calls.serve('cluster.is-informed', () => this.#isInformed());
    options.calls.serve('cluster.status', async (): Promise<SentStatus> => {
      const status = await this.#ownStatus();
      const reassignments = status.reassignments.map((move) => ({ ...move, lagEntries: [...move.lagEntries] }));
      return { ...status, reassignments };
    });
  }

  /** A node that has lost touch with the controller would report an outage that may not exist, so it asks another. */
  async status(): Promise<ClusterStatus> {
    if (this.#isInformed()) return this.#ownStatus();
    const [own, other] = await Promise.all([this.#ownStatus(), this.#statusOfInformed()]);
    return other ?? own;
  }

  #isInformed(): boolean {
    const { metadata, partition, isOutdated } = this.#options;
    return metadata.controllerId !== -1 && partition.status.leaderId !== -1 && !isOutdated();
  }

  async #statusOfInformed(): Promise<ClusterStatus | undefined> {
    // Learners hold no elections, so they still name a controller that has lost its majority.
    const { voters } = this.#options.partition.status.membership;
    const answers = await this.#askAll<boolean>([...voters], 'cluster.is-informed');
    const [informed] = [...answers].find(([, isInformed]) => isInformed === true) ?? [];
    if (informed === undefined) return undefined;
    const status = await this.#ask<SentStatus>(informed, 'cluster.status', 3 * LAGS_TIMEOUT_MS);
    if (status === undefined) return undefined;
    const reassignments = status.reassignments.map((move) => ({
      ...move,
      lagEntries: new Map(move.lagEntries.map(([nodeId, lag]) => [nodeId, lag ?? undefined])),
    }));
    return { ...status, reassignments };
  }

  async #ownStatus(): Promise<ClusterStatus> {
    const { metadata, partition } = this.#options;
    const { members, featureLevel } = metadata.state;
    const nodes = [...members.keys()];
    const [lags, storage, symptoms, balancer] = await Promise.all([
      this.#askAll<readonly Lag[]>(nodes, 'cluster.lags'),
      this.#askAll<StorageStatus>(nodes, 'cluster.storage'),
      this.#askAll<readonly Symptom[]>(nodes, 'cluster.symptoms'),
      metadata.controllerId === -1
        ? undefined
        : this.#ask<BalancerStatus | null>(metadata.controllerId, 'cluster.balancer'),
    ]);
    const lost = await this.#nodesWithoutMetadata(nodes.filter((nodeId) => lags.get(nodeId) === undefined));
    const partitions = this.#partitions(lags);
    const isSilent = ({ nodeId, fenced, draining }: Member): boolean =>
      !fenced && !draining && lags.get(nodeId) === undefined;
    const withoutSpare = this.#countWithoutSpare();
    return {
      clusterId: metadata.clusterId,
      controllerId: metadata.controllerId,
      controllerEpoch: partition.status.leaderEpoch,
      featureLevel,
      members: byNode(
        (nodeId) => metadata.state.ownerOf(nodeId),
        [...members.values()]
          .sort((a, b) => a.nodeId - b.nodeId)
          .map((member) => ({
            ...this.#member(member, lags),
            ...(storage.get(member.nodeId) ?? UNKNOWN_STORAGE),
            ...distinct(isSilent(member) ? [SILENT] : (symptoms.get(member.nodeId) ?? [])),
            hasLostMetadata: lost.includes(member.nodeId),
            partitions: partitions.filter(({ replicas }) => replicas.includes(member.nodeId)).length,
            partitionsLed: partitions.filter(({ leaderId }) => leaderId === member.nodeId).length,
          })),
      ),
      topics: metadata.topics().length,
      partitions: partitions.length,
      underReplicated: partitions
        .filter(
          ({ leaderId, isr, replicas, replicasMin }) =>
            leaderId !== -1 && isr.length < Math.max(replicas.length, replicasMin),
        )
        .map(impaired),
      leaderless: partitions.filter(({ leaderId }) => leaderId === -1).map(impaired),
      reassignments: this.#reassignments(lags),
      ...(withoutSpare > 0 && { withoutSpare }),
      ...(balancer ? { balancer } : {}),
    };
  }

  #countWithoutSpare(): number {
    const { metadata, config } = this.#options;
    return metadata.topics().reduce((sum, topic) => {
      const minInsyncReplicas = minInsyncOf(topic, config);
      return sum + topic.partitions.filter((image) => !canSpareNode(image, minInsyncReplicas)).length;
    }, 0);
  }

  #partitions(lags: Lags): readonly NamedPartition[] {
    const { metadata } = this.#options;
    const factorOf = expectedFactors(metadata.state);
    return metadata.topics().flatMap((topic) =>
      topic.partitions.map((image) => {
        const leaderId = metadata.controllerId === -1 ? this.#probableLeader(topic.id, image, lags) : image.leaderId;
        // Without a leader, nobody reports that a replica which lost its data has left the ISR.
        const lost = image.leaderId === -1 ? metadata.state.assignment(topic.id, image.partition)?.lost : undefined;
        const isr = lost === undefined ? image.isr : image.isr.filter((node) => !lost.includes(node));
        const replicasMin = factorOf(topic, image.partition);
        return { topic: topic.name, ...image, isr, replicasMin, leaderId };
      }),
    );
  }

  /** Without a controller the metadata receives no new leaders, and idle replicas may not have noticed a failure. */
  #probableLeader(topicId: Uuid, { partition, leaderId, replicas }: PartitionImage, lags: Lags): NodeId {
    const { metadata, reconciler } = this.#options;
    const responds = (nodeId: NodeId): boolean => lags.get(nodeId) !== undefined;
    const known = reconciler.get(topicId, partition)?.status.leaderId ?? leaderId;
    const voters = metadata.state.assignment(topicId, partition)?.replicas ?? replicas;
    return responds(known) && isMajority(voters.filter(responds), voters) ? known : -1;
  }

  #member(
    member: Member,
    lags: Lags,
  ): Omit<MemberStatus, 'partitions' | 'partitionsLed' | 'hasLostMetadata' | keyof StorageStatus> {
    const { metadata, partition } = this.#options;
    const { nodeId, host, port, raftHost, raftPort, rack, release, fenced, draining } = member;
    const { voters, learners } = partition.status.membership;
    const own = [...lags.values()].flatMap((each) => each ?? []).filter(([, , node]) => node === nodeId);
    const isKnown = [...lags.values()].some((each) => each !== undefined);
    let state: MemberState = 'up';
    // Without a controller no node is fenced in the metadata, so show a node that does not respond as fenced.
    const isSilent = metadata.controllerId === -1 && lags.get(nodeId) === undefined;
    if (draining) state = 'draining';
    else if (fenced || isSilent) state = 'fenced';
    let metadataRole: MemberStatus['metadataRole'] = 'none';
    if (voters.includes(nodeId)) metadataRole = 'voter';
    else if (learners.includes(nodeId)) metadataRole = 'learner';
    return {
      nodeId,
      state,
      host,
      port,
      raftHost,
      raftPort,
      rack,
      release,
      isController: metadata.controllerId === nodeId,
      metadataRole,
      lagEntriesMax: isKnown ? own.reduce((most, [, , , entries]) => Math.max(most, entries), 0) : undefined,
      lagMsMax: isKnown ? own.reduce((most, [, , , , ms]) => Math.max(most, ms), 0) : undefined,
    };
  }

  #reassignments(lags: Lags): readonly ReassignmentProgress[] {
    const { controller, metadata } = this.#options;
    return controller.listReassignments().map((move) => {
      const leader = metadata.topicById(move.topicId)?.partitions[move.partition]?.leaderId ?? -1;
      const reported = lags.get(leader);
      const isOf = ([id, partition, node]: Lag, nodeId: NodeId): boolean =>
        id === move.topicId && partition === move.partition && node === nodeId;
      const lagOf = (nodeId: NodeId): number | undefined => reported?.find((lag) => isOf(lag, nodeId))?.[3];
      return { ...move, lagEntries: new Map(move.addingReplicas.map((node) => [node, lagOf(node)])) };
    });
  }

  /**
   * Returns the members whose replica of the metadata is lost. The metadata contain this only once a majority has
   * written it, so nodes that do not report lags, since they may be waiting for their metadata, are asked as well.
   */
  async #nodesWithoutMetadata(silent: readonly NodeId[]): Promise<readonly NodeId[]> {
    const { metadata, calls } = this.#options;
    const lost = new Set(metadata.state.metadataMembers.lost);
    await Promise.all(
      silent.map(async (nodeId) => {
        try {
          const hello = await calls.call<null, Hello>(nodeId, 'cluster.hello', null, LAGS_TIMEOUT_MS);
          if (hello.settled && hello.hasMetadata === false) lost.add(nodeId);
        } catch (error) {
          if (!(error instanceof RpcError || error instanceof ApiError)) throw error;
        }
      }),
    );
    return [...lost];
  }

  async #askAll<Result>(nodes: readonly NodeId[], method: string): Promise<ReadonlyMap<NodeId, Result | undefined>> {
    return new Map(await Promise.all(nodes.map(async (id) => [id, await this.#ask<Result>(id, method)] as const)));
  }

  /** Undefined if the node does not respond, or does not know the method. */
  async #ask<Result>(nodeId: NodeId, method: string, timeoutMs = LAGS_TIMEOUT_MS): Promise<Result | undefined> {
    try {
      return await this.#options.calls.call<null, Result>(nodeId, method, null, timeoutMs);
    } catch (error) {
      if (error instanceof RpcError || error instanceof ApiError) return undefined;
      throw error;
    }
  }

  /** Includes new replicas without lag, to tell them from those that their leader does not know yet. */
  #ownLags(): readonly Lag[] {
    const { metadata, reconciler } = this.#options;
    const lags: Lag[] = [];
    for (const led of reconciler.led()) {
      const adding = metadata.topicById(led.topicId)?.partitions[led.partition]?.addingReplicas;
      for (const { nodeId, lagEntries, lagMs } of led.followerState()) {
        if (lagEntries > 0 || adding?.includes(nodeId) === true)
          lags.push([led.topicId, led.partition, nodeId, lagEntries, Math.round(lagMs)]);
      }
    }
    return lags.sort((a, b) => b[3] - a[3]).slice(0, LAGS_MAX);
  }
}

/** The event loops of a node as one member. It is up if all of them are, and lags as much as the slowest. */
function byNode(ownerOf: (member: NodeId) => NodeId, members: readonly MemberStatus[]): readonly MemberStatus[] {
  const nodes = new Map<NodeId, MemberStatus>();
  for (const member of members) {
    const owner = ownerOf(member.nodeId);
    const first = nodes.get(owner);
    nodes.set(owner, first === undefined ? member : together(first, member));
  }
  return [...nodes.values()];
}

function together(first: MemberStatus, other: MemberStatus): MemberStatus {
  const most = (a: number | undefined, b: number | undefined): number | undefined =>
    a === undefined || b === undefined ? undefined : Math.max(a, b);
  return {
    ...first,
    ...joinStorage(first, other),
    ...distinct([...(first.symptoms ?? []), ...(other.symptoms ?? [])]),
    // Ignore a draining event loop, which says nothing about the state of the node.
    state: first.state === 'up' && other.state === 'fenced' ? 'fenced' : first.state,
    isController: first.isController || other.isController,
    hasLostMetadata: first.hasLostMetadata || other.hasLostMetadata,
    partitions: first.partitions + other.partitions,
    partitionsLed: first.partitionsLed + other.partitionsLed,
    lagEntriesMax: most(first.lagEntriesMax, other.lagEntriesMax),
    lagMsMax: most(first.lagMsMax, other.lagMsMax),
  };
}

/** The event loops of a node share its machine, and report most symptoms alike. */
function distinct(symptoms: readonly Symptom[]): Pick<MemberStatus, 'symptoms'> {
  const byKind = new Map(symptoms.map((each) => [`${each.kind} ${each.peerId}`, each]));
  return byKind.size === 0 ? {} : { symptoms: [...byKind.values()] };
}

function impaired({ topic, partition, leaderId, replicas, isr }: NamedPartition): ImpairedPartition {
  return { topic, partition, leaderId, replicas, isr };
}
