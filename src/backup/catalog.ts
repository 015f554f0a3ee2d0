import {
  type Generation,
  generationsByName,
  lastCopiedMs,
  outdatedPolicyNotes,
  type TieredTopic,
  withoutOutdated,
} from '../copies/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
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
import { readTopicNote, type TopicNote, topicNoteKey } from './notes.ts';
import { inParallel } from './workers.ts';

/** Sorts after every character of a key. */
const LAST = '~';
const MANIFESTS_AT_ONCE = 8;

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
  /** See TieredTopic. */
  readonly isUnfinished: boolean;
  /** Tells the user if `note` lacks a cleanup policy that may be outdated. */
  readonly policyNotes: readonly string[];
  /** Set for a backup that has lost its note. `note` then has only what the manifests tell. */
  readonly damage: string | undefined;
}

export interface SavedGeneration extends Generation {
  readonly hasNote: boolean;
  /** Why its time is unknown. It may be the newest, so it is ordered last. */
  readonly damage?: string;
}

/** Lists the topics in a store, with one request for each topic instead of listing all objects. */
async function* savedTopics(store: ObjectStore, prefix = TOPICS_PREFIX): AsyncGenerator<TopicId> {
  for (let key = await firstKey(store, prefix, ''); key !== undefined; ) {
    const id = parseTopicKey(key);
    if (id !== undefined) yield id;
    key = await firstKey(store, prefix, id === undefined ? key : topicPrefix(id) + LAST);
  }
}

/** The topics in a store by name, oldest first. Times are only read for the names in `wanted`; null: for all. */
export async function savedGenerations(
  store: ObjectStore,
  wanted: readonly string[] | null,
  signal?: AbortSignal,
): Promise<Map<string, SavedGeneration[]>> {
  const found: TopicId[] = [];
  for await (const id of savedTopics(store)) found.push(id);
  const ids = Map.groupBy(found, ({ topic }) => topic);
  const all: SavedGeneration[] = [];
  for (const [topic, ofName] of ids) {
    for (const id of ofName) {
      const isWanted = wanted === null || wanted.includes(topic);
      all.push(isWanted ? await readGeneration(store, id, signal) : { ...id, copiedMs: 0, hasNote: false });
    }
  }
  return generationsByName(all);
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
    if (note !== undefined) return { ...id, copiedMs: note.savedMs, orderMs: note.orderMs, hasNote: true };
    const { manifests, damage, unreadable } = await readSavedTopic(store, id, signal);
    if (damage !== undefined) throw new BackupError(damage);
    if (unreadable.size > 0) throw new RemoteFormatError([...unreadable.values()][0]!);
    return { ...id, copiedMs: lastCopiedMs(manifests), hasNote: false };
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    const hasNote = error instanceof BackupError;
    return { ...id, copiedMs: 0, orderMs: Number.MAX_SAFE_INTEGER, hasNote, damage: error.message };
  }
}

/** The topics that the snapshots of the clusters in the store know. */
export type FindTiered = () => Promise<readonly TieredTopic[]>;

/** Reads a topic's note and manifests from the store. Throws RemoteFormatError if all its manifests are damaged. */
export async function readSavedTopic(
  store: ObjectStore,
  id: TopicId,
  signal?: AbortSignal,
  findTiered?: FindTiered,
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
  const tiered = note === undefined ? (await findTiered?.())?.find((each) => each.topicId === topicId) : undefined;
  const count = note?.partitions ?? Math.max(stored, written?.partitions ?? 0, tiered?.partitions ?? 0);
  const partitions = [...Array(count).keys()];
  const known = note?.configs ?? tiered?.configs;
  const uploaded = lastUploaded(found)?.configs ?? {};
  const isOnlyBackup = isBackup && !isTiered;
  const configs = known ?? withoutOutdated(uploaded, isOnlyBackup);
  const nothing = {
    version: 1,
    topic,
    topicId,
    configs,
    startOffset: 0,
    endOffset: 0,
    epochs: [],
    segments: [],
  } as const;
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
    manifests: partitions.map((partition) => found[partition] ?? { ...nothing, partition }),
    missing: partitions.filter((partition) => found[partition] === undefined && !unreadable.has(partition)),
    unreadable,
    isUnfinished: tiered?.isUnfinished === true,
    policyNotes: known === undefined ? outdatedPolicyNotes(topic, uploaded, isOnlyBackup) : [],
    damage: isOnlyBackup && written === undefined ? `${store.description}/${topicNoteKey(id)} is missing` : undefined,
  };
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
  for (let key = await firstKey(store, prefix, ''); key !== undefined; ) {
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
