import type { ObjectStore } from '../object-store/index.ts';
import {
  BACKUP_TERM_MIN,
  decodeManifest,
  isBackupKey,
  manifestsByAge,
  manifestsPrefix,
  type ObjectWriter,
  parseObjectKey,
  partitionPrefix,
  type RemoteManifest,
} from '../tiering/index.ts';
import { isDamage, REPAIR } from './errors.ts';
import { readUncompacted } from './uncompacted.ts';

/** Range of random counter bases, which keep the object names of runs that start in the same second apart. */
const RUNS_MAX = 1_000_000;
const OBJECTS_MAX = 100_000;

export interface StoredManifest {
  readonly manifest: RemoteManifest;
  readonly writer: ObjectWriter;
  /** Keys of this manifest and older ones. */
  readonly keys: readonly string[];
}

export interface PartitionId {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

export async function readManifest(store: ObjectStore, key: string, signal?: AbortSignal): Promise<RemoteManifest> {
  return decodeManifest(await store.get(key, undefined, signal), key);
}

/** The newest manifest of a partition; undefined if there is none. */
export async function newestManifest(
  store: ObjectStore,
  id: PartitionId,
  signal?: AbortSignal,
): Promise<StoredManifest | undefined> {
  const keys = await manifestKeys(store, id);
  const newest = keys.at(-1);
  if (newest === undefined) return undefined;
  const manifest = await readManifest(store, newest, signal);
  return { manifest, writer: parseObjectKey(newest)!, keys };
}

/** The keys of a partition's manifests, oldest first. */
export async function manifestKeys(store: ObjectStore, id: PartitionId): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list(manifestsPrefix(id))) if (parseObjectKey(key) !== undefined) keys.push(key);
  return keys.sort(manifestsByAge);
}

/** The problem of a partition without a manifest, unless nothing of it was uploaded. */
export async function unnamedSegments(store: ObjectStore, id: PartitionId): Promise<string | null> {
  for await (const { key } of store.list(`${partitionPrefix(id)}segments/`)) {
    return `no manifest names ${store.description}/${key}: the manifest is lost, or the first upload is not complete`;
  }
  return null;
}

/** Generates unique object names for one run, which sort after those of `before`. */
export function* objectNames(before: ObjectWriter | undefined, nowMs: number, random: number): Generator<ObjectWriter> {
  const term = Math.max(Math.floor(nowMs / 1_000), (before?.term ?? 0) + 1, BACKUP_TERM_MIN);
  for (let counter = Math.floor(random * RUNS_MAX) * OBJECTS_MAX; ; counter++) yield { term, counter };
}

/** Exists while a prune deletes the segments before an offset, which no manifest names any more. */
export function trimMark(id: PartitionId): string {
  return `${partitionPrefix(id)}trimming`;
}

/** The offset in the `trimMark`; 0 without one. */
export async function trimmedTo(store: ObjectStore, id: PartitionId): Promise<number> {
  try {
    return Number(String(await store.get(trimMark(id)))) || 0;
  } catch (error) {
    if (!isDamage(error)) throw error;
    return 0;
  }
}

/** Compares the segments in the store with the manifest, and returns a sentence for each kind of damage. */
export async function checkSegments(store: ObjectStore, manifest: RemoteManifest): Promise<string[]> {
  const { segments, startOffset } = manifest;
  const lacking = new Map(segments.map(({ key, recordsBytes, indexBytes }) => [key, recordsBytes + indexBytes]));
  const firstOffset = Math.min(startOffset, segments[0]?.baseOffset ?? startOffset);
  let earlier: string[] = [];
  for await (const { key, sizeBytes } of store.list(`${partitionPrefix(manifest)}segments/`)) {
    if (lacking.get(key) === sizeBytes) lacking.delete(key);
    if (isBackupKey(key) && parseObjectKey(key)!.baseOffset! < firstOffset) earlier.push(key);
  }
  if (earlier.length > 0) {
    const replaced = await replacedStarts(store, manifest);
    const erasedTo = await trimmedTo(store, manifest);
    earlier = earlier.filter((key) => !replaced.has(key) && parseObjectKey(key)!.baseOffset! >= erasedTo);
  }
  const named = (keys: readonly string[]): string =>
    `${store.description}/${keys[0]}${keys.length > 1 ? ` and ${keys.length - 1} more` : ''}`;
  const damage: string[] = [];
  if (lacking.size > 0) {
    damage.push(
      `segments of earlier runs are missing or have the wrong size: ${named([...lacking.keys()])}. The new records are saved, but a restore has a gap before them. ${REPAIR}`,
    );
  }
  if (earlier.length > 0) {
    damage.push(
      `no manifest names ${named(earlier)}, which may have the only copy of old records: a manifest was lost, or the first run was interrupted. The present records are saved. Keep this folder and back up to another, or delete the segments that begin before offset ${firstOffset}`,
    );
  }
  return damage;
}

/**
 * The first segments of the earlier versions that `manifest` has replaced. They begin before its start offset if that
 * lies within a batch.
 */
async function replacedStarts(store: ObjectStore, manifest: RemoteManifest): Promise<ReadonlySet<string | undefined>> {
  const keys = new Set([(await readUncompacted(store, manifest))?.segments[0]?.key]);
  for (const key of await manifestKeys(store, manifest)) {
    try {
      const { startOffset, segments } = await readManifest(store, key);
      // A manifest that starts earlier was lost and put back, and has the only copy of old records.
      if (startOffset >= manifest.startOffset) keys.add(segments[0]?.key);
    } catch (error) {
      if (!isDamage(error)) throw error;
    }
  }
  return keys;
}
