// The parts of a backup's recovery point, each as JSON:
//
// <topic>:<id>/topic             its TopicNote, without the ranges
// <topic>:<id>/<partition>       the name of the partition's manifest, and its range
// <topic>:<id>/group/<group>     its GroupNote
// <topic>:<id>/damage            why it lacks offsets of groups, if it does
//
// A note has no time if the point's own run has saved it, so a part stays the same until its subject changes.

import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { generationsByName, PointError, PointFolder, type RecoveryPoint } from '../recovery-points/index.ts';
import { manifestsPrefix } from '../tiering/index.ts';
import { BackupError } from './errors.ts';
import type { GroupNote, SavedRange, TopicNote } from './notes.ts';

export const POINTS = 'points/';

/** What a point records of a topic. */
export interface RecordedTopic {
  readonly note: TopicNote;
  /** By partition. */
  readonly manifestKeys: readonly string[];
  readonly groups: readonly GroupNote[];
  /** Why offsets were missing when the topic was imported. */
  readonly groupDamage?: readonly string[];
}

export interface BackupPoint extends RecoveryPoint {
  /** By `topicKey`. */
  readonly topics: ReadonlyMap<string, RecordedTopic>;
}

interface PartitionPart {
  readonly manifest: string;
  readonly range: SavedRange | undefined;
}

/** Includes the name, because a broker without topic ids gives all its topics the same one. */
export function topicKey({ topic, topicId }: Pick<TopicNote, 'topic' | 'topicId'>): string {
  return `${topic}:${topicId}`;
}

export function topicOfKey(key: string): Pick<TopicNote, 'topic' | 'topicId'> {
  const [topic, topicId] = key.split(':');
  return { topic: topic!, topicId: topicId! };
}

/** The keys of the topics that were deleted at a point, or whose names later ones had taken. A prune may erase them. */
export function formerTopics({ topics, deleted = {} }: BackupPoint): Set<string> {
  const all = Array.from(topics.values(), ({ note }) => ({ ...note, copiedMs: note.savedMs }));
  const replaced = [...generationsByName(all).values()].flatMap((ofName) => ofName.slice(0, -1));
  return new Set([...Object.keys(deleted), ...replaced.map(topicKey)]);
}

/** The recovery points of a backup. */
export class BackupPoints {
  readonly folder: PointFolder;
  readonly #store: ObjectStore;

  constructor(store: ObjectStore) {
    this.#store = store;
    this.folder = new PointFolder(store, POINTS);
  }

  /** Oldest first. None if the keys for the bucket exclude the folder, as they may for the store of a cluster. */
  async ids(): Promise<string[]> {
    try {
      return (await this.folder.list()).ids;
    } catch (error) {
      if (error instanceof ObjectStoreError && error.reason === 'denied') return [];
      throw error;
    }
  }

  /** Resolves with the error if the point is missing or damaged. */
  async read(id: string): Promise<BackupPoint | BackupError> {
    try {
      const point = await this.folder.read(id);
      return { ...point, topics: topicsOf(point) };
    } catch (error) {
      if (!(error instanceof PointError)) throw error;
      return new BackupError(`${this.#store.description}: ${error.message}`);
    }
  }

  async write(
    head: Pick<RecoveryPoint, 'id' | 'storeId' | 'clusterId' | 'timeMs' | 'deleted'>,
    topics: readonly RecordedTopic[],
    previous?: RecoveryPoint,
  ): Promise<BackupPoint> {
    const point = await this.folder.write({ ...head, parts: partsOf(topics, head.timeMs) }, previous);
    return { ...point, topics: new Map(topics.map((topic) => [topicKey(topic.note), topic])) };
  }
}

function partsOf(topics: readonly RecordedTopic[], timeMs: number): Map<string, string> {
  const parts = new Map<string, string>();
  const text = ({ savedMs, ...rest }: TopicNote | GroupNote): string =>
    JSON.stringify(savedMs === timeMs ? rest : { ...rest, savedMs });
  for (const {
    note: { ranges, ...note },
    manifestKeys,
    groups,
    groupDamage = [],
  } of topics) {
    parts.set(`${topicKey(note)}/topic`, text(note));
    for (const [partition, key] of manifestKeys.entries()) {
      const part: PartitionPart = { manifest: key.slice(key.lastIndexOf('/') + 1), range: ranges?.[partition] };
      parts.set(`${topicKey(note)}/${partition}`, JSON.stringify(part));
    }
    if (groupDamage.length > 0) parts.set(`${topicKey(note)}/damage`, JSON.stringify(groupDamage));
    for (const group of groups) parts.set(`${topicKey(note)}/group/${group.group}`, text(group));
  }
  return parts;
}

function topicsOf({ parts, timeMs }: RecoveryPoint): Map<string, RecordedTopic> {
  const parse = <Part>(name: string): Part => ({ savedMs: timeMs, ...JSON.parse(parts.get(name)!) });
  const topics = new Map<string, RecordedTopic>();
  for (const [key, names] of Map.groupBy(parts.keys(), (name) => name.split('/')[0]!)) {
    const note = parse<TopicNote>(`${key}/topic`);
    const partitions = Array.from({ length: note.partitions }, (_, at) => parse<PartitionPart>(`${key}/${at}`));
    const ranges = partitions.flatMap(({ range }) => range ?? []);
    topics.set(key, {
      note: ranges.length === 0 ? note : { ...note, ranges },
      manifestKeys: partitions.map(({ manifest }, partition) => manifestsPrefix({ ...note, partition }) + manifest),
      ...(parts.has(`${key}/damage`) && { groupDamage: JSON.parse(parts.get(`${key}/damage`)!) as string[] }),
      groups: names.filter((name) => name.startsWith(`${key}/group/`)).map((name) => parse<GroupNote>(name)),
    });
  }
  return topics;
}
