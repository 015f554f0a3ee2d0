import {
  allGroups,
  type CommittedOffset,
  groupState,
  type KafkaClient,
  KafkaError,
  LATEST,
  offsetsAt,
  partitionKey,
  requireStableOffsets,
  shareGroupState,
  shareProgress,
  type TopicPartition,
} from '../../client/index.ts';
import { offsetFetchApi } from '../../protocol/generated/offset-fetch.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { anyPattern } from './scope.ts';
import { unlessMissing } from './source-access.ts';

/** The last OffsetFetch version that names a single group. */
const OFFSET_FETCH_VERSION = 7;
const RETRY_MS = 3_000;

export interface GroupName {
  readonly group: string;
  readonly isShare: boolean;
}

export interface SelectedGroup extends GroupName {
  readonly isClassic: boolean;
  /** Whether the group has members; undefined if it is not listed. */
  readonly isActive: boolean | undefined;
}

/**
 * Returns the groups that match the patterns, and the brokers that did not respond. Event Hubs lists only groups with
 * members, so explicitly named groups and `known` ones are included even if not listed.
 */
export async function selectedGroups(
  client: KafkaClient,
  patterns: readonly string[],
  known: Iterable<string> = [],
): Promise<{ readonly groups: readonly SelectedGroup[]; readonly silent: readonly string[] }> {
  if (patterns.length === 0) return { groups: [], silent: [] };
  const { groups: listed, silent } = await allGroups(client);
  const groups = new Map<string, SelectedGroup>();
  for (const group of [...patterns.filter((pattern) => !pattern.includes('*')), ...known])
    groups.set(group, { group, isShare: false, isClassic: true, isActive: undefined });
  for (const { group, type, state } of listed)
    groups.set(group, { group, isShare: type === 'share', isClassic: type === 'classic', isActive: isActive(state) });
  const isSelected = anyPattern(patterns);
  return { groups: [...groups.values()].filter(({ group }) => isSelected(group)), silent };
}

/** Whether a state, as formatted by `stateName`, implies members. */
function isActive(state: string | undefined): boolean {
  return state !== undefined && state !== 'EMPTY' && state !== 'DEAD';
}

export async function hasMembers(client: KafkaClient, { group, isShare }: GroupName): Promise<boolean> {
  if (!isShare) return isActive((await groupState(client, group))?.state);
  return ((await unlessMissing(shareGroupState(client, group)))?.members.length ?? 0) > 0;
}

/**
 * Returns a group's committed offsets, or a share group's start offsets. With `finalTopics`, rejects while an open
 * transaction may replace one, or add one in those topics.
 */
export async function offsetsOf(
  client: KafkaClient,
  { group, isShare }: GroupName,
  finalTopics?: readonly string[],
): Promise<readonly CommittedOffset[]> {
  if (isShare) {
    const exists = (await unlessMissing(shareGroupState(client, group))) !== undefined;
    return exists ? shareStarts(client, group) : [];
  }
  return client.retry(async () => {
    if (finalTopics !== undefined) await requireStableOffsets(client, group, await partitionsOf(client, finalTopics));
    const request = { groupId: group, topics: null, requireStable: finalTopics !== undefined };
    const { errorCode, topics } = await (await client.coordinator(group)).ask(
      offsetFetchApi,
      request,
      OFFSET_FETCH_VERSION,
    );
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    return topics.flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partitionIndex: partition, errorCode, committedOffset: committed, metadata }) => {
        if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, `${topic}-${partition}`);
        return committed < 0 ? [] : [{ topic, partition, committed, metadata: metadata ?? '' }];
      }),
    );
  }, RETRY_MS);
}

/** The partitions of those topics that exist, and that the client may see. */
async function partitionsOf(client: KafkaClient, names: readonly string[]): Promise<TopicPartition[]> {
  if (names.length === 0) return [];
  return (await client.metadata(names)).topics.flatMap(({ name, errorCode, partitions }) => {
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      return [];
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, name ?? '');
    return partitions.map(({ partitionIndex }) => ({ topic: name!, partition: partitionIndex }));
  });
}

/**
 * Returns a share group's start offsets. Kafka stores a start offset with the acknowledgements that will advance it, so
 * the reported one can be behind. With no lag, the group has finished all records up to an end read earlier.
 */
async function shareStarts(client: KafkaClient, group: string): Promise<CommittedOffset[]> {
  const before = await shareProgress(client, group);
  const finished = before.filter(({ lag }) => lag === 0);
  const ends = await offsetsAt(client, finished, LATEST, { isStable: true });
  const progress = finished.length === 0 ? before : await shareProgress(client, group);
  return progress.flatMap(({ topic, partition, start, lag }) => {
    if (start === null) return [];
    const end = ends.get(partitionKey({ topic, partition }));
    return [{ topic, partition, committed: lag === 0 && typeof end === 'number' ? Math.max(start, end) : start }];
  });
}
