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

/** Grace period before objects that no manifest references are removed, since another run may be writing them. */
const UNNAMED_MS = 60 * 60 * 1_000;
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

/** The newest manifest of a partition; undefined if there is none. */
export async function newestManifest(
  store: ObjectStore,
  id: PartitionId,
  signal?: AbortSignal,
): Promise<StoredManifest | undefined> {
  const keys = await manifestKeys(store, id);
  const newest = keys.at(-1);
  if (newest === undefined) return undefined;
  const manifest = decodeManifest(await store.get(newest, undefined, signal), newest);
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

/** Removes the unreferenced segments that interrupted runs left behind. */
export async function removeUnnamed(
  store: ObjectStore,
  id: PartitionId,
  manifest: RemoteManifest,
  nowMs: number,
): Promise<void> {
  const named = new Set(manifest.segments.map(({ key }) => key));
  const unnamed: string[] = [];
  for await (const { key, modifiedMs } of store.list(`${partitionPrefix(id)}segments/`))
    if (isBackupKey(key) && !named.has(key) && modifiedMs < nowMs - UNNAMED_MS) unnamed.push(key);
  if (unnamed.length > 0) await store.remove(unnamed);
}
