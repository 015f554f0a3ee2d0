import type { ObjectStore, StoredObject } from '../object-store/index.ts';
import type { Finding } from '../recovery-points/index.ts';
import { isBackupKey, parseObjectKey, partitionPrefix } from '../tiering/index.ts';
import { BackupError, DamageError, isDamage } from './errors.ts';
import { refuseClusterStore } from './location.ts';
import { checkSegments, newestManifest, type PartitionId, readManifest } from './manifests.ts';
import { type BackupPoint, BackupPoints, POINTS, topicKey } from './points.ts';
import { readUncompacted } from './uncompacted.ts';
import { inParallel } from './workers.ts';

export interface PruneOptions {
  /** Number of the newest points that stay; at least 1. */
  readonly keep: number;
  readonly parallel: number;
  readonly signal: AbortSignal;
}

export interface PrunePlan {
  /** The ids of the points to delete. */
  readonly points: readonly string[];
  /** The size of the segments and manifests to delete. */
  readonly bytes: number;
  readonly findings: readonly Finding[];
  /** Keys to delete, step by step. No point that an interruption leaves lacks a part. */
  readonly steps: readonly (readonly string[])[];
}

/** Finds what only old points, or none, name. Throws BackupError if a point that stays cannot be read. */
export async function planPrune(store: ObjectStore, { keep, parallel, signal }: PruneOptions): Promise<PrunePlan> {
  await refuseClusterStore(store);
  const points = new BackupPoints(store);
  const { ids, keys } = await points.folder.list();
  if (ids.length === 0) throw new BackupError(`${store.description} has no recovery points: run a backup first`);
  const needed = new Set<string>();
  const partitions = new Map<string, PartitionId & { readonly manifests: Set<string> }>();
  let newest: BackupPoint | undefined;
  for (const id of ids.slice(-keep).reverse()) {
    const point = await points.read(id);
    if (point instanceof BackupError)
      throw new BackupError(`${point.message} Nothing is deleted: put back a good copy, or delete that object`);
    newest ??= point;
    for (const key of points.folder.keysOf(point)) needed.add(key);
    for (const { note, manifestKeys } of point.topics.values()) {
      if (!newest.topics.has(topicKey(note))) continue;
      for (const [partition, key] of manifestKeys.entries()) {
        const place = { topic: note.topic, topicId: note.topicId, partition, manifests: new Set<string>() };
        const known = partitions.get(partitionPrefix(place)) ?? place;
        partitions.set(partitionPrefix(place), known);
        known.manifests.add(key);
      }
    }
  }
  const [segments, manifests, findings] = [[] as string[], [] as string[], [] as Finding[]];
  let bytes = 0;
  await inParallel(parallel, partitions.values(), async (place) => {
    signal.throwIfAborted();
    try {
      for (const { key, sizeBytes } of await unneeded(store, place, place.manifests)) {
        (parseObjectKey(key)!.baseOffset === undefined ? manifests : segments).push(key);
        bytes += sizeBytes;
      }
    } catch (error) {
      if (!isDamage(error)) throw error;
      const text = `nothing is deleted, because old points may be needed for ${place.topic}-${place.partition}: ${error.message}`;
      findings.push({ severity: 'damage', topicId: place.topicId, text });
    }
  });
  if (findings.length > 0) return { points: [], bytes: 0, findings, steps: [] };
  const old = ids.slice(0, -keep);
  const oldKeys = old.map((id) => POINTS + id);
  // A running backup writes its base before its point.
  const bases = keys.filter((key) => !needed.has(key) && !oldKeys.includes(key) && key < POINTS + newest!.id);
  return { points: old, bytes, findings, steps: [oldKeys, bases, segments, manifests] };
}

/** `named`: the manifests of the points that stay. Throws if the partition is damaged. */
async function unneeded(store: ObjectStore, place: PartitionId, named: ReadonlySet<string>): Promise<StoredObject[]> {
  const needed = new Set(named);
  const current = await newestManifest(store, place);
  if (current !== undefined) needed.add(current.keys.at(-1)!);
  for (const key of [...needed]) {
    const manifest = await readManifest(store, key);
    const replaced = (await readUncompacted(store, manifest))?.segments ?? [];
    for (const segment of [...manifest.segments, ...replaced]) needed.add(segment.key);
  }
  const [damage] = await checkSegments(store, current!.manifest);
  if (damage !== undefined) throw new DamageError(damage);
  // A run that began after the last point writes with a higher term, and has yet to name its objects.
  const { term } = parseObjectKey([...named].sort().at(-1)!)!;
  const found: StoredObject[] = [];
  for await (const object of store.list(partitionPrefix(place))) {
    const { key } = object;
    if (!needed.has(key) && (parseObjectKey(key)?.term ?? term) < term && isBackupKey(key)) found.push(object);
  }
  return found;
}

export async function prune(store: ObjectStore, { steps }: PrunePlan, signal: AbortSignal): Promise<void> {
  for (const keys of steps) {
    signal.throwIfAborted();
    if (keys.length > 0) await store.remove(keys);
  }
}
