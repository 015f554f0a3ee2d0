import {
  EARLIEST,
  type KafkaClient,
  LATEST,
  maySeeSizes,
  type PartitionSize,
  sizeOfReplica,
} from '../../../client/index.ts';
import { describeLogDirsApi } from '../../../protocol/generated/describe-log-dirs.ts';
import { listOffsetsApi } from '../../../protocol/generated/list-offsets.ts';
import type { MetadataResponse, MetadataResponseBroker } from '../../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../../protocol/index.ts';

/** Offsets by topic, indexed by partition; undefined if no broker reported one. */
export type ByPartition = ReadonlyMap<string, readonly (number | undefined)[]>;

/** Start and end of all partitions: two requests to each leader, for all of its partitions. */
export async function startsAndEnds(
  client: KafkaClient,
  { brokers, topics }: MetadataResponse,
): Promise<{ readonly starts: ByPartition; readonly ends: ByPartition }> {
  const starts = new Map<string, number[]>();
  const ends = new Map<string, number[]>();
  const ledBy = new Map<number, { name: string; partitions: number[] }[]>();
  for (const { name, partitions } of topics) {
    if (name === null) continue;
    const led = new Map<number, number[]>();
    for (const { partitionIndex, leaderId } of partitions) {
      const indexes = led.get(leaderId);
      if (indexes === undefined) led.set(leaderId, [partitionIndex]);
      else indexes.push(partitionIndex);
    }
    for (const [leaderId, indexes] of led) {
      const list = ledBy.getOrInsertComputed(leaderId, () => []);
      list.push({ name, partitions: indexes });
    }
  }
  await eachBroker(brokers, async (broker) => {
    const led = ledBy.get(broker.nodeId);
    if (led === undefined) return;
    const connection = await client.broker(broker);
    for (const [timestamp, into] of [
      [EARLIEST, starts],
      [LATEST, ends],
    ] as const) {
      const asked = led.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, timestamp })),
      }));
      const answer = await connection.ask(listOffsetsApi, { replicaId: -1, topics: asked });
      for (const { name, partitions } of answer.topics) {
        const offsets = into.getOrInsertComputed(name, () => []);
        for (const { partitionIndex, errorCode, offset } of partitions)
          if (errorCode === ErrorCode.NONE) offsets[partitionIndex] = offset;
      }
    }
  });
  return { starts, ends };
}

export interface Disks {
  /** By topic and partition, as the leader reports them. */
  readonly sizes: ReadonlyMap<string, readonly (PartitionSize | undefined)[]>;
  readonly byNode: ReadonlyMap<number, Disk>;
  /** Ids of the brokers that did not respond. */
  readonly silent: readonly number[];
}

interface Disk {
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly logBytes: number;
  readonly indexBytes: number;
}

/** Reads the disk usage of the logs, with two requests to each broker. */
export async function diskUse(client: KafkaClient, { brokers, topics }: MetadataResponse): Promise<Disks> {
  const sizes = new Map<string, PartitionSize[]>();
  const byNode = new Map<number, Disk>();
  const leaders = new Map(
    topics.map(({ name, partitions }) => {
      const ids: number[] = [];
      for (const { partitionIndex, leaderId } of partitions) ids[partitionIndex] = leaderId;
      return [name, ids];
    }),
  );
  const silent = await eachBroker(brokers, async (broker) => {
    const connection = await client.broker(broker);
    if (!(await maySeeSizes(connection))) return;
    const { results } = await connection.ask(describeLogDirsApi, { topics: null });
    let [logBytes, indexBytes] = [0, 0];
    for (const { name, partitions } of results.flatMap((folder) => folder.topics)) {
      const ids = leaders.get(name);
      const ofTopic = sizes.getOrInsertComputed(name, () => []);
      for (const each of partitions) {
        logBytes += each.partitionSize;
        indexBytes += Math.max(0, each.indexSize);
        if (!each.isFutureKey && ids?.[each.partitionIndex] === broker.nodeId)
          ofTopic[each.partitionIndex] = sizeOfReplica(each);
      }
    }
    // Folders of one disk would count it several times; a Chronik node has one folder.
    const totalBytes = Math.max(-1, ...results.map((folder) => folder.totalBytes));
    const freeBytes = Math.max(-1, ...results.map((folder) => folder.usableBytes));
    byNode.set(broker.nodeId, { totalBytes, freeBytes, logBytes, indexBytes });
  });
  return { sizes, byNode, silent };
}

/** Asks all brokers at once. Resolves with the ids of those that have failed, and whose part is therefore missing. */
export async function eachBroker(
  brokers: readonly MetadataResponseBroker[],
  ask: (broker: MetadataResponseBroker) => Promise<void>,
): Promise<number[]> {
  const results = await Promise.allSettled(brokers.map(ask));
  return brokers.filter((_, at) => results[at]!.status === 'rejected').map(({ nodeId }) => nodeId);
}
