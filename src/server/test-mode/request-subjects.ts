// Finds the topics, partitions and groups in a decoded request by the names of its fields, which Kafka's APIs share.
import type { MetadataView } from '../../metadata/index.ts';

export type Message = Readonly<Record<string, unknown>>;

/** Whether a rule is about a topic, or a partition of it. */
export type TopicTest = (topic: string | undefined, partition?: number) => boolean;

/** The console and the schema registry are Kafka clients too, but not those under test. */
export const WEB_CLIENT = /^chronik-(console|sql|search|scan)/;

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

export const PARTITION_APIS =
  words(`Produce Fetch ListOffsets OffsetCommit OffsetFetch OffsetDelete OffsetForLeaderEpoch
  DeleteRecords AddPartitionsToTxn TxnOffsetCommit ShareFetch ShareAcknowledge`);
export const TOPIC_APIS = [...PARTITION_APIS, ...words('Metadata CreateTopics DeleteTopics CreatePartitions')];
export const GROUP_APIS = words(`FindCoordinator JoinGroup SyncGroup Heartbeat LeaveGroup OffsetCommit OffsetFetch
  OffsetDelete DescribeGroups DeleteGroups AddOffsetsToTxn TxnOffsetCommit ConsumerGroupHeartbeat ConsumerGroupDescribe
  ShareGroupHeartbeat ShareFetch ShareAcknowledge StreamsGroupHeartbeat`);

const TOPIC_LISTS = ['topicData', 'topics', 'v3AndBelowTopics', 'topicNames'];
const PARTITION_LISTS = ['partitionData', 'partitions', 'partitionIndexes'];
const GROUP_LISTS = ['groups', 'groupIds', 'groupsNames', 'coordinatorKeys'];

function listOf(message: unknown, name: string | undefined): readonly unknown[] {
  const list = name === undefined ? undefined : (message as Message)[name];
  return Array.isArray(list) ? list : [];
}

/** The first of the fields that has a list with items. Which one is used depends on the API and its version. */
export function listField(message: unknown, names: readonly string[]): string | undefined {
  return names.find((name) => listOf(message, name).length > 0);
}

/** An item is a name, or has a name or an id. */
export function topicOf(item: unknown, metadata: MetadataView): string | undefined {
  if (typeof item === 'string') return item;
  const { name, topic, topicId } = item as { name?: string; topic?: string; topicId?: string };
  return name || topic || (topicId === undefined ? undefined : metadata.topicById(topicId)?.name);
}

export function partitionOf(item: unknown): number {
  if (typeof item === 'number') return item;
  const { index, partition, partitionIndex } = item as Record<string, number | undefined>;
  return (index ?? partition ?? partitionIndex)!;
}

export function groupsOf(request: Message): readonly unknown[] {
  // FindCoordinator also looks for the coordinators of transactions.
  if (request['keyType']) return [];
  const listed = listOf(request, listField(request, GROUP_LISTS));
  return [request['groupId'], request['key'], ...listed.map((each) => (each as Message)['groupId'] ?? each)];
}

/** Divides a request into the part that `test` accepts and the rest. A part without topics is undefined. */
export function split(request: Message, test: TopicTest, metadata: MetadataView): [Message?, Message?] {
  const field = listField(request, TOPIC_LISTS);
  const part = (isWanted: boolean): Message | undefined => {
    const topics = listOf(request, field).flatMap((item) => {
      const topic = topicOf(item, metadata);
      const inner = listField(item, PARTITION_LISTS);
      if (inner === undefined) return test(topic) === isWanted ? [item] : [];
      const partitions = listOf(item, inner).filter((each) => test(topic, partitionOf(each)) === isWanted);
      return partitions.length === 0 ? [] : [{ ...(item as Message), [inner]: partitions }];
    });
    return topics.length === 0 ? undefined : { ...request, [field!]: topics };
  };
  return [part(true), part(false)] as [Message?, Message?];
}

export function namesTopic(request: Message, test: TopicTest, metadata: MetadataView): boolean {
  // OffsetFetch has topics for each group.
  const parts = [request, ...(listOf(request, 'groups') as Message[])];
  return parts.some((part) => split(part, test, metadata)[0] !== undefined);
}

/** The partitions of share sessions, which a ShareFetch request names only when they change. */
export class ShareSessions {
  readonly #byConnection = new WeakMap<object, Map<string, Message>>();

  /** Returns the request with all partitions of its session. */
  complete(connection: object, request: Message): Message {
    const known = (request['shareSessionEpoch'] === 0 ? undefined : this.#byConnection.get(connection)) ?? new Map();
    this.#byConnection.set(connection, known);
    for (const field of ['topics', 'forgottenTopicsData'])
      for (const { topicId, partitions } of listOf(request, field) as Message[])
        for (const partition of (partitions as unknown[]).map(partitionOf)) {
          if (field === 'topics') known.set(`${topicId} ${partition}`, { topicId, partitions: [partition] });
          else known.delete(`${topicId} ${partition}`);
        }
    return { ...request, topics: [...known.values()] };
  }
}
