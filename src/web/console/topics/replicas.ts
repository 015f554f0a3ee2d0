import { type KafkaClient, sizeOfReplica } from '../../../client/index.ts';
import { describeLogDirsApi } from '../../../protocol/generated/describe-log-dirs.ts';
import { listOffsetsApi } from '../../../protocol/generated/list-offsets.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { ClusterSnapshot, PartitionSnapshot, TopicSnapshot } from '../snapshot/index.ts';

/** The replica id that makes followers, and not only the leader, return their own offsets. */
const DEBUGGING_REPLICA = -2;
const LATEST = -1;

export interface ReplicaState {
  readonly nodeId: number;
  /** "away": the node does not respond. */
  readonly role: 'leader' | 'follower' | 'away';
  readonly isInSync: boolean;
  /** Committed records that the replica does not yet know to be committed; null if it does not respond. */
  readonly behind: number | null;
  readonly sizeBytes: number | null;
}

interface Told {
  readonly ends: ReadonlyMap<number, number>;
  readonly sizes: ReadonlyMap<number, number>;
}

/** Asks each node about its replicas of a topic, with two requests to each. */
export async function partitionsWithReplicas(client: KafkaClient, topic: TopicSnapshot, snapshot: ClusterSnapshot) {
  const nodes = new Set(topic.partitions.flatMap(({ replicas }) => replicas));
  const told = new Map<number, Told>();
  await Promise.allSettled(
    snapshot.brokers
      .filter(({ nodeId }) => nodes.has(nodeId))
      .map(async (broker) => {
        const held = topic.partitions.filter(({ replicas }) => replicas.includes(broker.nodeId));
        told.set(broker.nodeId, await askNode(client, broker, topic.name, held));
      }),
  );
  return topic.partitions.map((partition) => {
    const ends = partition.replicas.map((nodeId) => told.get(nodeId)?.ends.get(partition.partition));
    // The requests run concurrently, so a follower may report a later offset than the leader.
    const end = Math.max(partition.endOffset ?? 0, ...ends.map((each) => each ?? 0));
    const replicas = partition.replicas.map((nodeId, at): ReplicaState => {
      const own = ends[at];
      return {
        nodeId,
        role: partition.leader === nodeId ? 'leader' : own === undefined ? 'away' : 'follower',
        isInSync: partition.isr.includes(nodeId),
        behind: own === undefined ? null : end - own,
        sizeBytes: told.get(nodeId)?.sizes.get(partition.partition) ?? null,
      };
    });
    return { ...partition, messagesPerSecond: snapshot.rateOf(topic.name, partition.partition) ?? null, replicas };
  });
}

async function askNode(
  client: KafkaClient,
  broker: { readonly host: string; readonly port: number },
  name: string,
  held: readonly PartitionSnapshot[],
): Promise<Told> {
  const connection = await client.broker(broker);
  const indexes = held.map(({ partition }) => partition);
  const asked = indexes.map((partitionIndex) => ({ partitionIndex, timestamp: LATEST }));
  const [offsets, folders] = await Promise.all([
    connection.ask(listOffsetsApi, { replicaId: DEBUGGING_REPLICA, topics: [{ name, partitions: asked }] }),
    connection.ask(describeLogDirsApi, { topics: [{ topic: name, partitions: indexes }] }),
  ]);
  const answered = offsets.topics.flatMap(({ partitions }) => partitions);
  const logs = folders.results.flatMap(({ topics }) => topics).flatMap(({ partitions }) => partitions);
  return {
    ends: new Map(
      answered
        .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
        .map(({ partitionIndex, offset }) => [partitionIndex, offset]),
    ),
    sizes: new Map(logs.map((each) => [each.partitionIndex, sizeOfReplica(each).sizeBytes])),
  };
}
