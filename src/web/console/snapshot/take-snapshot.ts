import { counted, listed } from '../../../base/index.ts';
import { CONSUMER_OFFSETS, type KafkaClient, logBytesOf, totalSize, UNKNOWN_SIZE } from '../../../client/index.ts';
import type { MetadataResponse, MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import { totalLagOf } from '../../../protocol/index.ts';
import { groupSnapshots } from './groups.ts';
import { type ByPartition, type Disks, diskUse, startsAndEnds } from './offsets.ts';
import type {
  BrokerSnapshot,
  ClusterSnapshot,
  GroupSnapshot,
  PartitionSnapshot,
  Reader,
  TopicSnapshot,
} from './types.ts';

/** Maximum interval for a rate; a longer one says little about the current traffic. */
const RATE_MS_MAX = 120_000;

/** Asks the cluster about everything at once: one request for the metadata, and about eight to each broker. */
export async function takeSnapshot(
  client: KafkaClient,
  before: ClusterSnapshot | undefined,
  schemasTopic: string | undefined,
): Promise<ClusterSnapshot> {
  const startMs = performance.now();
  const metadata = await client.metadata(null);
  const [{ starts, ends }, disks] = await Promise.all([startsAndEnds(client, metadata), diskUse(client, metadata)]);
  const takenMs = Date.now();
  const topics = new Map<string, TopicSnapshot>();
  for (const topic of metadata.topics) {
    // Brokers do not mark the schema registry's topic as internal.
    const isInternal = topic.isInternal || topic.name === schemasTopic;
    if (topic.name !== null) topics.set(topic.name, topicSnapshot({ ...topic, isInternal }, starts, ends, disks));
  }
  const { groups, silent } = await groupSnapshots(client, metadata, {
    indexes: (topic) => topics.get(topic)?.partitions.map(({ partition }) => partition) ?? [],
    start: ({ topic, partition }) => starts.get(topic)?.[partition] ?? null,
    end: ({ topic, partition }) => ends.get(topic)?.[partition] ?? null,
  });
  return {
    takenMs,
    costMs: performance.now() - startMs,
    clusterId: metadata.clusterId ?? '',
    controllerId: metadata.controllerId,
    brokers: brokerSnapshots(metadata, disks),
    topics,
    groups,
    silent: { groups: silent, disks: disks.silent },
    groupsGap: groupsGap(silent, topics.get(CONSUMER_OFFSETS)),
    rateOf: rates(topics, takenMs, before),
    recordBytes: recordSizes(topics, before),
    readersOf: readers(groups),
  };
}

/** Brokers omit the groups of an offline partition without an error. `offsets` is undefined if the user may not see it. */
function groupsGap(silent: readonly number[], offsets: TopicSnapshot | undefined): string | undefined {
  const offline = offsets?.partitions.filter(({ leader }) => leader < 0).length ?? 0;
  const reasons = [
    ...(silent.length > 0 ? [`${listed(silent.map((nodeId) => `node ${nodeId}`))} did not answer`] : []),
    ...(offline > 0
      ? [`${counted(offline, 'partition')} of ${CONSUMER_OFFSETS} ${offline === 1 ? 'has' : 'have'} no leader`]
      : []),
  ];
  return reasons.length === 0 ? undefined : `groups may be missing, because ${reasons.join(', and ')}`;
}

function topicSnapshot(
  { name, topicId, isInternal, partitions }: MetadataResponseTopic,
  starts: ByPartition,
  ends: ByPartition,
  { sizes }: Disks,
): TopicSnapshot {
  const [topicStarts, topicEnds, topicSizes = []] = [starts.get(name!), ends.get(name!), sizes.get(name!)];
  const { sizeBytes, indexSizeBytes, remoteSizeBytes } = totalSize(topicSizes);
  let [records, underReplicated, leaderless] = [0, 0, 0];
  const snapshots = partitions.map((each): PartitionSnapshot => {
    const at = each.partitionIndex;
    const [startOffset, endOffset] = [topicStarts?.[at] ?? null, topicEnds?.[at] ?? null];
    if (startOffset !== null && endOffset !== null) records += Math.max(0, endOffset - startOffset);
    if (each.leaderId < 0) leaderless++;
    else if (each.isrNodes.length < each.replicaNodes.length) underReplicated++;
    return {
      partition: at,
      leader: each.leaderId,
      leaderEpoch: each.leaderEpoch,
      replicas: each.replicaNodes,
      isr: each.isrNodes,
      startOffset,
      endOffset,
      ...(topicSizes[at] ?? UNKNOWN_SIZE),
    };
  });
  snapshots.sort((a, b) => a.partition - b.partition);
  return {
    name: name!,
    id: topicId,
    isInternal,
    partitions: snapshots,
    unmeasured: snapshots.filter(({ startOffset, endOffset }) => startOffset === null || endOffset === null).length,
    records,
    sizeBytes: sizeBytes ?? 0,
    indexSizeBytes,
    remoteSizeBytes,
    underReplicated,
    leaderless,
  };
}

function brokerSnapshots({ brokers }: MetadataResponse, { byNode }: Disks): BrokerSnapshot[] {
  const known = (bytes: number | undefined): number | null => (bytes === undefined || bytes < 0 ? null : bytes);
  return brokers
    .map(({ nodeId, host, port, rack }) => {
      const disk = byNode.get(nodeId);
      return {
        nodeId,
        host,
        port,
        rack,
        diskBytes: known(disk?.totalBytes),
        diskFreeBytes: known(disk?.freeBytes),
        logBytes: known(disk?.logBytes),
        indexBytes: known(disk?.indexBytes),
      };
    })
    .sort((a, b) => a.nodeId - b.nodeId);
}

function rates(
  topics: ReadonlyMap<string, TopicSnapshot>,
  takenMs: number,
  before: ClusterSnapshot | undefined,
): ClusterSnapshot['rateOf'] {
  const elapsedMs = before === undefined ? 0 : takenMs - before.takenMs;
  // Retain only the offsets; retaining the previous snapshot would keep all earlier ones alive.
  const ends = new Map<string, readonly (number | null)[]>();
  if (before !== undefined && elapsedMs > 0 && elapsedMs <= RATE_MS_MAX)
    for (const topic of before.topics.values())
      ends.set(
        identityOf(topic),
        topic.partitions.map(({ endOffset }) => endOffset),
      );
  return (name, partition) => {
    const topic = topics.get(name);
    const earlier = topic && ends.get(identityOf(topic));
    if (earlier === undefined) return undefined;
    const isKnown = topic!.partitions.some(
      (each) => (partition ?? each.partition) === each.partition && each.endOffset !== null,
    );
    if (!isKnown) return undefined;
    const grown = topic!.partitions.reduce((sum, each, at) => {
      if (partition !== undefined && each.partition !== partition) return sum;
      // A partition that was added since, or had no leader, has no rate yet.
      return sum + Math.max(0, (each.endOffset ?? 0) - (earlier[at] ?? each.endOffset ?? 0));
    }, 0);
    return (grown * 1_000) / elapsedMs;
  };
}

/** Goes by what was appended, because the size of a log includes deleted records until their segment is removed. */
function recordSizes(
  topics: ReadonlyMap<string, TopicSnapshot>,
  before: ClusterSnapshot | undefined,
): ClusterSnapshot['recordBytes'] {
  const sizes = new Map<string, number>();
  for (const topic of topics.values()) {
    const earlier = before?.topics.get(topic.name);
    if (earlier?.id !== topic.id) continue;
    let [bytes, records] = [0, 0];
    for (const [at, now] of topic.partitions.entries()) {
      const then = earlier.partitions[at];
      if (then?.sizeBytes == null || then.endOffset === null || then.leader !== now.leader) continue;
      const [moreBytes, moreRecords] = [logBytesOf(now) - logBytesOf(then), (now.endOffset ?? 0) - then.endOffset];
      if (moreBytes <= 0 || moreRecords <= 0) continue;
      bytes += moreBytes;
      records += moreRecords;
    }
    const size = records > 0 ? bytes / records : before!.recordBytes.get(topic.name);
    if (size !== undefined) sizes.set(topic.name, size);
  }
  return sizes;
}

/** Distinguishes a recreated topic by its id. Internal topics have no id. */
function identityOf({ id, name }: TopicSnapshot): string {
  return `${id} ${name}`;
}

function readers(groups: ReadonlyMap<string, GroupSnapshot>): (topic: string) => readonly Reader[] {
  let byTopic: Map<string, Reader[]> | undefined;
  return (topic) => {
    if (byTopic === undefined) {
      byTopic = new Map();
      for (const group of groups.values())
        for (const [name, partitions] of Map.groupBy(group.partitions, (each) => each.topic)) {
          const list = byTopic.getOrInsertComputed(name, () => []);
          list.push({ group: group.id, lag: totalLagOf(partitions), partitions });
        }
      for (const list of byTopic.values()) list.sort((a, b) => (b.lag ?? -1) - (a.lag ?? -1));
    }
    return byTopic.get(topic) ?? [];
  };
}
