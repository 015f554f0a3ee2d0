import {
  byTopicAndPartition,
  describeGroups,
  EARLIEST,
  type GroupDescription,
  type KafkaClient,
  LATEST,
  noGroup,
  offsetsAt,
  partitionKey,
  partitionLags,
  type ShareProgress,
  shareProgress,
} from '../client/index.ts';
import type { WatchedPartition } from './lag-history.ts';

const TYPES = ['classic', 'consumer', 'share', 'streams'] as const;

export interface GroupReading {
  readonly takenMs: number;
  readonly coordinator: string;
  readonly description: GroupDescription;
  readonly partitions: readonly WatchedPartition[];
}

/** Reads a group and its offsets. Rejects if the group does not exist. */
export async function readGroup(client: KafkaClient, group: string): Promise<GroupReading> {
  const { coordinator, description } = await client.retry(async () => {
    const connection = await client.coordinator(group);
    // No API returns the type of a single group, so describe it as each type.
    const asked = await Promise.all(TYPES.map((type) => describeGroups(client, connection, [{ group, type }])));
    return { coordinator: connection.address, description: asked.flatMap((found) => found.get(group) ?? [])[0] };
  });
  if (description === undefined) throw noGroup(group);
  const isShare = description.type === 'share';
  const partitions = isShare
    ? await sharePartitions(client, group, await shareProgress(client, group), description)
    : await partitionLags(client, group, description.members);
  return { takenMs: Date.now(), coordinator, description, partitions };
}

/**
 * The progress of a share group, in the form that other groups have. Several members can share a partition: `member` is
 * null.
 */
export async function sharePartitions(
  client: KafkaClient,
  group: string,
  progress: readonly ShareProgress[],
  { members }: GroupDescription,
): Promise<WatchedPartition[]> {
  const known = new Map(progress.map((each) => [partitionKey(each), each]));
  for (const each of members.flatMap(({ assigned }) => assigned ?? []))
    if (!known.has(partitionKey(each))) known.set(partitionKey(each), { ...each, start: null, lag: null });
  const all = [...known.values()].sort(byTopicAndPartition);
  const [starts, ends] = await Promise.all([offsetsAt(client, all, EARLIEST), offsetsAt(client, all, LATEST)]);
  // Records that arrive between two requests would count as finished. The lags before and after the end offsets bound
  // the true value.
  const again = all.some(({ lag }) => (lag ?? 0) > 0) ? await shareProgress(client, group) : [];
  const lagsAfter = new Map(again.map((each) => [partitionKey(each), each.lag]));
  return all.map(({ topic, partition, start, lag }) => {
    const key = partitionKey({ topic, partition });
    const [first, end] = [starts, ends].map((each) => each.get(key));
    const lagAfter = lagsAfter.get(key) ?? null;
    const isKnown = typeof end === 'number' && start !== null && lag !== null && lagAfter !== null;
    return {
      topic,
      partition,
      committed: start,
      logStartOffset: typeof first === 'number' ? first : null,
      endOffset: typeof end === 'number' ? end : null,
      lag,
      member: null,
      ...(isKnown && { progress: { min: end - Math.max(lag, lagAfter), max: end - Math.min(lag, lagAfter) } }),
    };
  });
}
