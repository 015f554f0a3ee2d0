import type { Clock, Uuid } from '../../base/index.ts';
import { ApiError, type Metadata, type PartitionOutcome, type TopicPartition } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import { RpcError } from '../../transport/index.ts';
import { metadataSatisfies } from '../metadata-condition.ts';
import type { NodeCalls } from '../node-calls.ts';

/** How long to wait until a new leader is in the metadata. After that, clients find it by retrying. */
const LEADER_WAIT_MS = 2_000;
/** Leadership transfers that one ElectLeaders request runs at the same time. */
const ELECTIONS_AT_ONCE = 100;

export interface LeaderElectionsOptions {
  readonly metadata: Metadata;
  readonly calls: NodeCalls;
  /** Returns the replica of this node. */
  readonly replicaOf: (topicId: Uuid, partition: number) => Partition | undefined;
  readonly clock: Clock;
}

interface TransferRequest {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly to: NodeId;
}

/** Elects leaders of partitions on request, by asking the present leader to transfer its leadership. */
export class LeaderElections {
  readonly #options: LeaderElectionsOptions;

  constructor(options: LeaderElectionsOptions) {
    this.#options = options;
    options.calls.serve('cluster.transfer', ({ topicId, partition, to }: TransferRequest) => {
      const replica = options.replicaOf(topicId, partition);
      if (replica === undefined)
        throw new ApiError(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'This node has no replica of the partition.');
      return replica.transferLeadership(to);
    });
  }

  /** See Controller.electLeaders. */
  async electPreferred(
    partitions: readonly TopicPartition[] | null,
    timeoutMs: number,
  ): Promise<readonly PartitionOutcome[]> {
    const wanted = partitions ?? this.#notLedByPreferred();
    const outcomes: PartitionOutcome[] = [];
    for (let from = 0; from < wanted.length; from += ELECTIONS_AT_ONCE) {
      const some = wanted.slice(from, from + ELECTIONS_AT_ONCE);
      outcomes.push(...(await Promise.all(some.map((each) => this.#electOne(each, timeoutMs)))));
    }
    return outcomes;
  }

  /** See Controller.transferLeader. */
  async transferLeader({ topic, partition }: TopicPartition, nodeId: NodeId, timeoutMs: number): Promise<void> {
    const { metadata, calls, clock } = this.#options;
    const topicImage = metadata.topic(topic);
    const image = topicImage?.partitions[partition];
    if (topicImage === undefined || image === undefined) {
      throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no partition ${topic}-${partition}.`);
    }
    if (!image.replicas.includes(nodeId)) {
      throw new ApiError(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        `Node ${nodeId} has no replica of ${topic}-${partition}.`,
      );
    }
    const { leaderId } = image;
    if (leaderId === nodeId) return;
    if (leaderId === -1)
      throw new ApiError(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, `${topic}-${partition} has no leader now.`);
    const { id } = topicImage;
    const request: TransferRequest = { topicId: id, partition, to: nodeId };
    try {
      const isDone = await calls.call<TransferRequest, boolean>(leaderId, 'cluster.transfer', request, timeoutMs);
      if (!isDone) {
        throw new ApiError(
          ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
          `Node ${nodeId} could not become the leader of ${topic}-${partition}: it is down or not in sync.`,
        );
      }
    } catch (error) {
      if (error instanceof RpcError)
        throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, `Node ${leaderId} could not be asked: ${error.message}.`);
      throw error;
    }
    const isLeader = (): boolean => metadata.topicById(id)?.partitions[partition]?.leaderId === nodeId;
    await metadataSatisfies(isLeader, LEADER_WAIT_MS, metadata, clock);
  }

  async #electOne({ topic, partition }: TopicPartition, timeoutMs: number): Promise<PartitionOutcome> {
    const outcome = (errorCode: number, errorMessage: string | null): PartitionOutcome => ({
      topic,
      partition,
      errorCode,
      errorMessage,
    });
    const image = this.#options.metadata.topic(topic)?.partitions[partition];
    if (image === undefined)
      return outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no partition ${topic}-${partition}.`);
    const preferred = image.replicas[0]!;
    if (image.leaderId === preferred)
      return outcome(ErrorCode.ELECTION_NOT_NEEDED, 'The preferred replica is the leader already.');
    if (!image.isr.includes(preferred)) {
      return outcome(
        ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
        `The preferred replica, node ${preferred}, is not in sync.`,
      );
    }
    try {
      await this.transferLeader({ topic, partition }, preferred, timeoutMs);
      return outcome(ErrorCode.NONE, null);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      return outcome(error.code, error.message);
    }
  }

  #notLedByPreferred(): readonly TopicPartition[] {
    return this.#options.metadata
      .topics()
      .flatMap(({ name, partitions }) =>
        partitions
          .filter(({ leaderId, replicas }) => leaderId !== replicas[0])
          .map(({ partition }) => ({ topic: name, partition })),
      );
  }
}
