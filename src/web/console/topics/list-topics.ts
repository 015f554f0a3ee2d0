import { logBytesOf } from '../../../client/index.ts';
import { cutList, type ListQuery, type SortColumns } from '../list.ts';
import { type ClusterSnapshot, contentsOf, countOf, figuresOf, type TopicSnapshot } from '../snapshot/index.ts';
import type { LastWrites } from './last-writes.ts';
import { type Retentions, UNKNOWN_RETENTION } from './retention.ts';

export interface TopicsQuery extends ListQuery {
  /** Includes internal topics. */
  readonly internal: boolean;
  /** Lists only topics with a partition that lacks a leader or a replica. */
  readonly problems: boolean;
}

/** Data that the snapshot lacks, requested only for the topics shown. */
export interface TopicSources {
  readonly retentions: Retentions;
  readonly lastWrites: LastWrites;
  /** The link of each mirror topic. */
  readonly linksOf: (topics: readonly string[]) => Promise<ReadonlyMap<string, string>>;
  /** Those of the topics that have no search index. */
  readonly unsearchable: (topics: readonly string[]) => Promise<ReadonlySet<string>>;
}

/** A page of the list of topics. */
export async function listTopics(
  snapshot: ClusterSnapshot,
  { retentions, lastWrites, linksOf, unsearchable }: TopicSources,
  query: TopicsQuery,
) {
  const chosen = [...snapshot.topics.values()].filter(
    (topic) =>
      (query.internal || !topic.isInternal) && (!query.problems || topic.underReplicated + topic.leaderless > 0),
  );
  // Sorting by last write needs that time for all topics.
  const isByWrite = /(^|,)-?lastWriteMs$/.test(query.sort ?? '');
  const allWrites = isByWrite ? await lastWrites.of(chosen, snapshot) : undefined;
  const columns = { ...columnsOf(snapshot), lastWriteMs: ({ name }: TopicSnapshot) => allWrites?.get(name) };
  const { total, offset, items } = cutList(chosen, query, ({ name }) => name, columns);
  const names = items.map(({ name }) => name);
  const [kept, writes, links, unindexed] = await Promise.all([
    retentions.of(names),
    allWrites ?? lastWrites.of(items, snapshot),
    linksOf(names),
    unsearchable(names),
  ]);
  return {
    total,
    offset,
    takenMs: snapshot.takenMs,
    topics: items.map((topic) => ({
      ...summaryOf(topic, snapshot),
      /** Null if the topic is empty, or its leaders do not respond. */
      lastWriteMs: writes.get(topic.name) ?? null,
      /** Null unless the topic is a mirror. */
      link: links.get(topic.name) ?? null,
      isSearchable: !topic.isInternal && !unindexed.has(topic.name),
      ...(kept.get(topic.name) ?? UNKNOWN_RETENTION),
    })),
  };
}

/** The figures of a topic in a list and at the top of its page. */
export function summaryOf(topic: TopicSnapshot, snapshot: ClusterSnapshot) {
  const readers = snapshot.readersOf(topic.name);
  const { records, sizeBytes } = contentsOf([topic]);
  const hasAllGroups = snapshot.groupsGap === undefined;
  return {
    name: topic.name,
    isInternal: topic.isInternal,
    partitions: topic.partitions.length,
    replicas: replicasOf(topic),
    ...figuresOf({
      messagesPerSecond: { value: snapshot.rateOf(topic.name) ?? null, isComplete: records.isComplete },
      bytesPerSecond: { value: bytesPerSecond(topic, snapshot) ?? null, isComplete: records.isComplete },
      sizeBytes,
      remoteSizeBytes: {
        value: topic.remoteSizeBytes,
        isComplete: topic.remoteSizeBytes === null || sizeBytes.isComplete,
      },
      records,
      groups: countOf(readers.length, hasAllGroups),
      lagMax: {
        value: readers[0]?.lag ?? null,
        isComplete: hasAllGroups && (readers.length === 0 || records.isComplete),
      },
    }),
    /** The part of `sizeBytes` that is search index and vectors. */
    indexSizeBytes: topic.indexSizeBytes,
    /** The group with the highest lag. */
    lagGroup: readers[0]?.group ?? null,
    underReplicated: topic.underReplicated,
    leaderless: topic.leaderless,
  };
}

/** Sizes need Describe on the cluster. */
function hasSize({ partitions }: TopicSnapshot): boolean {
  return partitions.some(({ sizeBytes }) => sizeBytes !== null);
}

function replicasOf({ partitions }: TopicSnapshot): number {
  return partitions.reduce((most, { replicas }) => Math.max(most, replicas.length), 0);
}

/** Estimates stored bytes per second from the record rate and the average record size on the leader. */
function bytesPerSecond(topic: TopicSnapshot, snapshot: ClusterSnapshot): number | undefined {
  const rate = snapshot.rateOf(topic.name);
  if (rate === undefined || rate === 0) return rate;
  const recordBytes = snapshot.recordBytes.get(topic.name);
  if (recordBytes !== undefined) return rate * recordBytes;
  // Use the larger of the local and remote sizes, because the two parts may overlap by any amount.
  const sizeBytes = Math.max(logBytesOf(topic), topic.remoteSizeBytes ?? 0);
  return topic.records === 0 || !hasSize(topic) ? undefined : (rate * sizeBytes) / topic.records;
}

function columnsOf(snapshot: ClusterSnapshot): SortColumns<TopicSnapshot> {
  return {
    name: ({ name }) => name,
    partitions: ({ partitions }) => partitions.length,
    replicas: replicasOf,
    messagesPerSecond: ({ name }) => snapshot.rateOf(name),
    bytesPerSecond: (topic) => bytesPerSecond(topic, snapshot),
    sizeBytes: ({ sizeBytes }) => sizeBytes,
    remoteSizeBytes: ({ remoteSizeBytes }) => remoteSizeBytes ?? undefined,
    records: ({ records }) => records,
    groups: ({ name }) => snapshot.readersOf(name).length,
    lagMax: ({ name }) => snapshot.readersOf(name)[0]?.lag,
    problems: ({ leaderless, underReplicated }) => leaderless * 1_000_000 + underReplicated,
  };
}
