import { cutList, type ListQuery, type SortColumns } from '../list.ts';
import type { Picture, TopicPicture } from '../picture/index.ts';
import type { LastWrites } from './last-writes.ts';
import type { Retentions } from './retention.ts';

export interface TopicsQuery extends ListQuery {
  /** Internal topics too. */
  readonly internal: boolean;
  /** Only those with a partition that lacks a leader or a replica. */
  readonly problems: boolean;
}

/** What the picture does not have, and is only asked about topics that are shown. */
export interface TopicSources {
  readonly retentions: Retentions;
  readonly lastWrites: LastWrites;
}

/** A page of the list of topics. */
export async function listTopics(picture: Picture, { retentions, lastWrites }: TopicSources, query: TopicsQuery) {
  const chosen = [...picture.topics.values()].filter(
    (topic) =>
      (query.internal || !topic.isInternal) && (!query.problems || topic.underReplicated + topic.leaderless > 0),
  );
  // To sort by it, all have to be known.
  const isByWrite = /(^|,)-?lastWriteMs$/.test(query.sort ?? '');
  const allWrites = isByWrite ? await lastWrites.of(chosen, picture) : undefined;
  const columns = { ...columnsOf(picture), lastWriteMs: ({ name }: TopicPicture) => allWrites?.get(name) };
  const { total, offset, items } = cutList(chosen, query, ({ name }) => name, columns);
  const [kept, writes] = await Promise.all([
    retentions.of(items.map(({ name }) => name)),
    allWrites ?? lastWrites.of(items, picture),
  ]);
  return {
    total,
    offset,
    takenMs: picture.takenMs,
    topics: items.map((topic) => ({
      ...summaryOf(topic, picture),
      /** Null if it is empty, or its leaders don't answer. */
      lastWriteMs: writes.get(topic.name) ?? null,
      ...(kept.get(topic.name) ?? { retentionMs: null, retentionBytes: null, cleanupPolicy: null }),
    })),
  };
}

/** The figures of a topic in a list and at the top of its page. */
export function summaryOf(topic: TopicPicture, picture: Picture) {
  const readers = picture.readersOf(topic.name);
  return {
    name: topic.name,
    isInternal: topic.isInternal,
    partitions: topic.partitions.length,
    replicas: replicasOf(topic),
    messagesPerSecond: picture.rateOf(topic.name) ?? null,
    bytesPerSecond: bytesPerSecond(topic, picture) ?? null,
    sizeBytes: topic.sizeBytes,
    remoteSizeBytes: topic.remoteSizeBytes,
    records: topic.records,
    groups: readers.length,
    lagMax: readers[0]?.lag ?? null,
    /** The one that is furthest behind. */
    lagGroup: readers[0]?.group ?? null,
    underReplicated: topic.underReplicated,
    leaderless: topic.leaderless,
  };
}

function replicasOf({ partitions }: TopicPicture): number {
  return partitions.reduce((most, { replicas }) => Math.max(most, replicas.length), 0);
}

/** As stored by the leader: from the rate and the average size of the records that are there. */
function bytesPerSecond(topic: TopicPicture, picture: Picture): number | undefined {
  const rate = picture.rateOf(topic.name);
  if (rate === undefined || rate === 0) return rate;
  // The larger part has most records: the two may overlap, or have no more than their edge in common.
  const sizeBytes = Math.max(topic.sizeBytes, topic.remoteSizeBytes ?? 0);
  return topic.records === 0 ? undefined : (rate * sizeBytes) / topic.records;
}

function columnsOf(picture: Picture): SortColumns<TopicPicture> {
  return {
    name: ({ name }) => name,
    partitions: ({ partitions }) => partitions.length,
    replicas: replicasOf,
    messagesPerSecond: ({ name }) => picture.rateOf(name),
    bytesPerSecond: (topic) => bytesPerSecond(topic, picture),
    sizeBytes: ({ sizeBytes }) => sizeBytes,
    remoteSizeBytes: ({ remoteSizeBytes }) => remoteSizeBytes ?? undefined,
    records: ({ records }) => records,
    groups: ({ name }) => picture.readersOf(name).length,
    lagMax: ({ name }) => picture.readersOf(name)[0]?.lag,
    problems: ({ leaderless, underReplicated }) => leaderless * 1_000_000 + underReplicated,
  };
}
