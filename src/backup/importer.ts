// Reads what no recovery point records from listings and notes: backups of releases up to 0.5.0, the topics of a run
// that has not ended, and the tiered topics of a cluster without points.

import type { ObjectStore } from '../object-store/index.ts';
import {
  type Finding,
  type Generation,
  generationAt,
  generationsByName,
  lastCopiedMs,
  outdatedPolicyNotes,
  type TieredTopic,
  withoutOutdated,
} from '../recovery-points/index.ts';
import {
  isBackupKey,
  isLeaderKey,
  parseTopicKey,
  RemoteFormatError,
  type RemoteManifest,
  TOPICS_PREFIX,
  topicPrefix,
} from '../tiering/index.ts';
import { BackupError, isUnreadable } from './errors.ts';
import { manifestKeys, newestManifest } from './manifests.ts';
import {
  type DamagedGroupNote,
  type GroupNote,
  readGroupNotes,
  readTopicNote,
  type TopicNote,
  topicNoteKey,
  unsavedGroups,
} from './notes.ts';
import { type RecordedTopic, topicKey } from './points.ts';
import { inParallel } from './workers.ts';

/** Sorts after every character of a key. */
const LAST = '~';
export const MANIFESTS_AT_ONCE = 8;

interface TopicId {
  readonly topic: string;
  readonly topicId: string;
}

/** A topic in a backup: manifests by partition. */
export interface SavedTopic {
  readonly note: TopicNote;
  readonly manifests: readonly RemoteManifest[];
  /** Partitions that are missing from the store. Their manifests are empty. */
  readonly missing: readonly number[];
  /** Why the manifests of some partitions cannot be read, by partition. Those in `manifests` are empty. */
  readonly unreadable: ReadonlyMap<number, string>;
  /** Why the manifests of other partitions may not be those that a cluster's point names. */
  readonly doubts?: readonly string[];
  /** See TopicPoint. */
  readonly fallbacks?: readonly string[];
  /** Whether it is read at a chosen point of a cluster, so that the store can have later uploads. */
  readonly isExact?: boolean;
  /** See TieredTopic. */
  readonly isUnfinished: boolean;
  /** Tells the user if `note` lacks a cleanup policy that may be outdated. */
  readonly policyNotes: readonly string[];
  /** Set for a backup that has lost its note. `note` then has only what the manifests tell. */
  readonly damage: string | undefined;
}

export interface SavedGeneration extends Generation {
  readonly hasNote: boolean;
  /** The cluster of its last backup. */
  readonly clusterId?: string;
  /** The point records that its cluster had deleted it. */
  readonly isDeleted?: boolean;
  /** Why its time is unknown. It may be the newest, so it is ordered last. */
  readonly damage?: string;
}

/** Lists the topics in a store, with one request for each topic instead of listing all objects. */
async function* savedTopics(store: ObjectStore, prefix = TOPICS_PREFIX): AsyncGenerator<TopicId> {
  for (let key = await firstKey(store, prefix, ''); key !== undefined;) {
    const id = parseTopicKey(key);
    if (id !== undefined) yield id;
    key = await firstKey(store, prefix, id === undefined ? key : topicPrefix(id) + LAST);
  }
}

/** The topics in a store. Times are only read for the names in `wanted`; null: for all. */
export async function importGenerations(
  store: ObjectStore,
  wanted: readonly string[] | null,
  signal?: AbortSignal,
): Promise<SavedGeneration[]> {
  // In a file system that ignores case, two names share a folder, and only the notes tell them apart.
  const folders = wanted && new Set(wanted.map((name) => name.toLowerCase()));
  const all: SavedGeneration[] = [];
  for await (const id of savedTopics(store)) {
    const isWanted = folders?.has(id.topic.toLowerCase()) ?? true;
    all.push(isWanted ? await readGeneration(store, id, signal) : { ...id, copiedMs: 0, hasNote: false });
  }
  return all;
}

/** The topics of a backup that have their note and all manifests, and are later than the `recorded` ones. */
export async function importPoint(
  store: ObjectStore,
  all: readonly SavedGeneration[],
  recorded: ReadonlyMap<string, RecordedTopic>,
): Promise<RecordedTopic[]> {
  const importGroups = groupImporter(store, generationsByName(all));
  const topics: RecordedTopic[] = [];
  await inParallel(MANIFESTS_AT_ONCE, all, async (id) => {
    if (id.copiedMs <= (recorded.get(topicKey(id))?.note.savedMs ?? 0)) return;
    const note = id.damage === undefined ? await readTopicNote(store, id) : undefined;
    if (note === undefined) return;
    const keys: string[] = [];
    for (let partition = 0; partition < note.partitions; partition++)
      keys.push(...(await manifestKeys(store, { ...id, partition })).slice(-1));
    const { groups, damage } = await importGroups(note);
    if (keys.length === note.partitions) topics.push({ note, manifestKeys: keys, groups, groupDamage: damage });
  });
  return topics;
}

/** The offsets of a group in one topic. */
export interface SavedGroup extends Omit<GroupNote, 'savedMs'> {
  readonly savedMs?: number;
}

export interface SavedGroups<Group = GroupNote> {
  /** With the offsets of one topic only. */
  readonly groups: readonly Group[];
  /** Why offsets that may belong to the topic cannot be read. */
  readonly damage: readonly string[];
  /** Why some may be missing without any damage. */
  readonly notes?: readonly string[];
}

/** Returns what finds the groups of a topic. The first call reads the notes of all groups. */
export function groupImporter(
  store: ObjectStore,
  generations: ReadonlyMap<string, readonly SavedGeneration[]>,
): (note: TopicNote) => Promise<SavedGroups> {
  let reading: ReturnType<typeof groupsByTopic> | undefined;
  return async (note) => {
    reading ??= groupsByTopic(readGroupNotes(store), generations);
    const { groups, damaged } = await reading;
    const own = damaged.filter(({ topicId }) => topicId === undefined || topicId === note.topicId);
    const damage = [...own.map((each) => each.damage), ...(await unsavedGroups(store, note))];
    return { groups: [...(groups.get(topicKey(note))?.values() ?? [])], damage };
  };
}

/** The newest offsets of each group, by `topicKey` and group. */
async function groupsByTopic(
  notes: ReturnType<typeof readGroupNotes>,
  generations: ReadonlyMap<string, readonly SavedGeneration[]>,
): Promise<{ readonly groups: Map<string, Map<string, GroupNote>>; readonly damaged: readonly DamagedGroupNote[] }> {
  const damaged: DamagedGroupNote[] = [];
  const found = new Map<string, Map<string, GroupNote>>();
  for await (const note of notes) {
    if ('damage' in note) {
      damaged.push(note);
      continue;
    }
    for (const [topic, offsets] of Map.groupBy(note.offsets, (each) => each.topic)) {
      const ofName = generations.get(topic) ?? [];
      const topicId = note.topicId ?? generationAt(ofName, note.savedMs)?.topicId;
      if (topicId === undefined) continue;
      // Offsets without a topic id may belong to the generation whose time is unknown.
      const damage = note.topicId === undefined ? ofName.at(-1)?.damage : undefined;
      if (damage !== undefined) {
        damaged.push({ topicId, damage });
        continue;
      }
      const groups = found.getOrInsertComputed(topicKey({ topic, topicId }), () => new Map<string, GroupNote>());
      if (note.savedMs >= (groups.get(note.group)?.savedMs ?? 0)) groups.set(note.group, { ...note, offsets });
    }
  }
  return { groups: found, damaged };
}

/** The other topics in a store that have had the name of this one, without damaged ones. */
export async function otherGenerations(
  store: ObjectStore,
  own: TopicId,
  signal: AbortSignal,
): Promise<SavedGeneration[]> {
  const others: SavedGeneration[] = [];
  for await (const id of savedTopics(store, topicPrefix(own).replace(/[^/]+\/$/, '')))
    if (id.topicId !== own.topicId) others.push(await readGeneration(store, id, signal));
  return others.filter(({ damage }) => damage === undefined);
}

/** Finds the time of a topic's last backup. */
async function readGeneration(store: ObjectStore, id: TopicId, signal?: AbortSignal): Promise<SavedGeneration> {
  try {
    const note = await readTopicNote(store, id);
    if (note !== undefined)
      return {
        ...id,
        topic: note.topic,
        copiedMs: note.savedMs,
        orderMs: note.orderMs,
        hasNote: true,
        clusterId: note.clusterId,
      };
    const { manifests, damage, unreadable } = await importTopic(store, id, signal);
    if (damage !== undefined) throw new BackupError(damage);
    if (unreadable.size > 0) throw new RemoteFormatError([...unreadable.values()][0]!);
    return { ...id, copiedMs: lastCopiedMs(manifests), hasNote: false };
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    const hasNote = error instanceof BackupError;
    return { ...id, copiedMs: 0, orderMs: Number.MAX_SAFE_INTEGER, hasNote, damage: error.message };
  }
}

/** The topics that the snapshots of the clusters in the store know. Adds the damage of their points to `findings`. */
export type FindTiered = (findings: Finding[]) => Promise<readonly TieredTopic<RemoteManifest>[]>;

/** Reads a topic's note and manifests from the store. Throws RemoteFormatError if all its manifests are damaged. */
export async function importTopic(
  store: ObjectStore,
  id: TopicId,
  signal?: AbortSignal,
  ofCluster?: TieredTopic,
): Promise<SavedTopic> {
  const { topic, topicId } = id;
  const written = await readTopicNote(store, id);
  const found: (RemoteManifest | undefined)[] = [];
  const stored = await partitionsIn(store, id);
  const unreadable = new Map<number, string>();
  let isTiered = false;
  let isBackup = false;
  await inParallel(MANIFESTS_AT_ONCE, [...Array(stored).keys()], async (partition) => {
    const place = { topic, topicId, partition };
    const newest = await newestManifest(store, place, signal).catch(async (error: unknown) => {
      if (!(error instanceof RemoteFormatError)) throw error;
      unreadable.set(partition, error.message);
      return { manifest: undefined, keys: await manifestKeys(store, place) };
    });
    found[partition] = newest?.manifest;
    if (newest?.keys.some(isLeaderKey)) isTiered = true;
    if (newest?.keys.some(isBackupKey)) isBackup = true;
  });
  if (unreadable.size > 0 && found.every((each) => each === undefined))
    throw new RemoteFormatError([...unreadable.values()][0]!);
  // A cluster that was restored in the backup continues the topic, and does not update the note.
  const note = isTiered ? undefined : written;
  const tiered = note === undefined ? ofCluster : undefined;
  const count = note?.partitions ?? Math.max(stored, written?.partitions ?? 0, tiered?.partitions ?? 0);
  const partitions = [...Array(count).keys()];
  const known = note?.configs ?? tiered?.configs;
  const uploaded = lastUploaded(found)?.configs ?? {};
  const isOnlyBackup = isBackup && !isTiered;
  const configs = known ?? withoutOutdated(uploaded, isOnlyBackup);
  return {
    // A cluster that tiers into this store writes no notes.
    note: note ?? {
      topic,
      topicId,
      partitions: partitions.length,
      replicationFactor: -1,
      configs,
      ...(tiered?.retentionDefaults && { retentionDefaults: tiered.retentionDefaults }),
      clusterId: '',
      savedMs: 0,
    },
    manifests: partitions.map((partition) => found[partition] ?? emptyManifest({ topic, topicId, configs }, partition)),
    missing: partitions.filter((partition) => found[partition] === undefined && !unreadable.has(partition)),
    unreadable,
    isUnfinished: tiered?.isUnfinished === true,
    policyNotes: known === undefined ? outdatedPolicyNotes(topic, uploaded, isOnlyBackup) : [],
    damage: isOnlyBackup && written === undefined ? `${store.description}/${topicNoteKey(id)} is missing` : undefined,
  };
}

export function emptyManifest(
  { topic, topicId, configs }: Pick<TopicNote, 'topic' | 'topicId' | 'configs'>,
  partition: number,
): RemoteManifest {
  return { version: 1, topic, topicId, partition, configs, startOffset: 0, endOffset: 0, epochs: [], segments: [] };
}

/** An attached topic has only duplicates of its source's manifests here; the records are in the source's store. */
export function isAttached({ note, manifests }: SavedTopic): boolean {
  return note.savedMs === 0 && manifests.some(({ topicId }) => topicId !== note.topicId);
}

/** A manifest has the settings of its last upload. */
function lastUploaded(found: readonly (RemoteManifest | undefined)[]): RemoteManifest | undefined {
  const manifests = found.filter((each) => each !== undefined);
  return manifests.sort((a, b) => lastCopiedMs([b]) - lastCopiedMs([a]))[0];
}

/** The number of partitions, up to the last one that has objects. */
export async function partitionsIn(store: ObjectStore, id: TopicId): Promise<number> {
  const prefix = topicPrefix(id);
  const partitions: number[] = [];
  for (let key = await firstKey(store, prefix, ''); key !== undefined;) {
    const name = key.slice(prefix.length).split('/')[0]!;
    partitions.push(Number(name));
    key = await firstKey(store, prefix, `${prefix}${name}/${LAST}`);
  }
  return Math.max(-1, ...partitions.filter(Number.isSafeInteger)) + 1;
}

async function firstKey(store: ObjectStore, prefix: string, after: string): Promise<string | undefined> {
  for await (const { key } of store.list(prefix, after)) return key;
  return undefined;
}
