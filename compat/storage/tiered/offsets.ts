import { listOffsetsApi } from '../../../src/protocol/generated/list-offsets.ts';
import { offsetFetchApi } from '../../../src/protocol/generated/offset-fetch.ts';
import type { Cluster } from '../../../test/support/system/cluster.ts';
import { Wire } from '../../../test/support/system/wire.ts';

const LIST_VERSION = 9;
const OFFSET_FETCH_VERSION = 7;
/** What ListOffsets is asked for in place of a timestamp (KIP-405, KIP-1005). */
export const Place = { Earliest: -2, Latest: -1, EarliestLocal: -4, LatestTiered: -5 } as const;
export type Place = (typeof Place)[keyof typeof Place];

/** Offsets of all partitions of a topic, from their leaders. Undefined while one has no leader or does not answer. */
export async function offsetsAt(cluster: Cluster, topic: string, place: Place): Promise<readonly number[] | undefined> {
  const partitions = (await cluster.describe())?.topics.get(topic) ?? [];
  const answers = partitions.map(async ({ leader, partition }) => {
    if (leader < 0) return undefined;
    const request = {
      replicaId: -1,
      isolationLevel: 0,
      timeoutMs: 10_000,
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: place }] }],
    };
    const answer = await ask(cluster.node(leader).bootstrap, (wire) =>
      wire.call(listOffsetsApi, LIST_VERSION, request),
    );
    const found = answer?.topics[0]?.partitions[0];
    return found?.errorCode === 0 ? found.offset : undefined;
  });
  const offsets = (await Promise.all(answers)).filter((offset) => offset !== undefined);
  return offsets.length > 0 && offsets.length === partitions.length ? offsets : undefined;
}

/** Offsets that a group has committed for a topic; undefined while no node answers for the group. */
export async function committedOffsets(
  cluster: Cluster,
  group: string,
  topic: string,
  partitions: number,
): Promise<readonly number[] | undefined> {
  const request = {
    groupId: group,
    topics: [{ name: topic, partitionIndexes: Array.from({ length: partitions }, (_, partition) => partition) }],
    requireStable: false,
  };
  for (const node of cluster.nodes) {
    const answer = await ask(node.bootstrap, (wire) => wire.call(offsetFetchApi, OFFSET_FETCH_VERSION, request));
    if (answer?.errorCode !== 0) continue;
    const found = [...(answer.topics[0]?.partitions ?? [])].sort((a, b) => a.partitionIndex - b.partitionIndex);
    return found.map(({ committedOffset }) => committedOffset);
  }
  return undefined;
}

async function ask<T>(address: string, request: (wire: Wire) => Promise<T>): Promise<T | undefined> {
  let wire: Wire | undefined;
  try {
    wire = await Wire.open(address);
    return await request(wire);
  } catch {
    // A node that has just been killed; the caller asks again.
    return undefined;
  } finally {
    wire?.close();
  }
}
