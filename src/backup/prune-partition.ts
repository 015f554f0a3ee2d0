import type { ObjectStore, StoredObject } from '../object-store/index.ts';
import {
  encodeManifest,
  isBackupKey,
  parseObjectKey,
  partitionPrefix,
  type RemoteManifest,
  type RemoteSegment,
} from '../tiering/index.ts';
import { DamageError } from './errors.ts';
import { checkSegments, manifestKeys, type PartitionId, readManifest, trimMark, trimmedTo } from './manifests.ts';
import { inOrder } from './segment-collector.ts';
import { manifestFrom, segmentFrom } from './trim.ts';
import { uncompactedKeys } from './uncompacted.ts';

/** What the points that stay need of a partition. */
export interface KeptPartition extends PartitionId {
  /** The keys of their manifests, oldest first. */
  readonly manifests: ReadonlySet<string>;
  /** The partition had deleted the records before this offset at each of them. Undefined: deleted records stay. */
  readonly deletedTo: number | undefined;
}

export interface PartitionPrune {
  readonly unneeded: readonly StoredObject[];
  /** The size of the segments that `trim` writes. */
  readonly addedBytes: number;
  /** Deleted records stay, because they share a batch with one that is not deleted. */
  readonly keepsDeleted: boolean;
  /** The marks to delete last. */
  readonly marks: readonly string[];
  /** Makes the manifests that stay independent of the unneeded objects. */
  trim(): Promise<void>;
}

/** Throws if the partition is damaged. */
export async function planPartition(
  store: ObjectStore,
  place: KeptPartition,
  signal: AbortSignal,
): Promise<PartitionPrune> {
  const { manifests: named, deletedTo = 0 } = place;
  const currentKey = (await manifestKeys(store, place)).at(-1) ?? [...named].at(-1)!;
  const kept = new Map<string, RemoteManifest>();
  for (const key of new Set([...named, currentKey])) kept.set(key, await readManifest(store, key, signal));
  const [damage] = await checkSegments(store, kept.get(currentKey)!);
  if (damage !== undefined) throw new DamageError(damage);
  const [oldest] = kept.values();
  const ofOldest = new Set(oldest!.segments.map(({ key }) => key));
  const outdated = new Set<string>();
  for (const key of await uncompactedKeys(store, place)) {
    const manifest = await readManifest(store, key, signal);
    const isReplaced =
      manifest.endOffset <= oldest!.endOffset && manifest.segments.some((each) => !ofOldest.has(each.key));
    if (isReplaced && place.deletedTo !== undefined) outdated.add(key);
    else kept.set(key, manifest);
  }

  const cuts = new Map<RemoteSegment['key'], { readonly whole: RemoteSegment; readonly rest: RemoteSegment }>();
  const changed = new Map<string, RemoteManifest>();
  for (const [key, manifest] of kept) {
    if (manifest.startOffset >= Math.min(deletedTo, manifest.endOffset)) continue;
    const segments = manifest.segments.filter(({ nextOffset }) => nextOffset > deletedTo);
    const [whole] = segments;
    if (whole !== undefined && whole.baseOffset < deletedTo) {
      const rest = cuts.get(whole.key)?.rest ?? (await segmentFrom(store, whole, deletedTo, signal))?.segment ?? whole;
      cuts.set(whole.key, { whole, rest });
      segments[0] = rest;
    }
    changed.set(key, { ...manifestFrom(manifest, deletedTo), segments });
  }

  const needed = new Set(kept.keys());
  for (const { segments } of new Map([...kept, ...changed]).values()) for (const { key } of segments) needed.add(key);
  // A run that began after the last point writes with a higher term, and may have yet to name its objects.
  const { term } = parseObjectKey([...named].sort().at(-1)!)!;
  const unneeded: StoredObject[] = [];
  for await (const object of store.list(partitionPrefix(place))) {
    const name = isBackupKey(object.key) ? parseObjectKey(object.key) : undefined;
    const isOld = name !== undefined && (name.term <= term || (name.baseOffset ?? deletedTo) < deletedTo);
    if (outdated.has(object.key) || (isOld && !needed.has(object.key))) unneeded.push(object);
  }
  const added = [...cuts.values()].filter(({ whole, rest }) => rest !== whole);
  const hasMark = deletedTo > 0 && changed.size + outdated.size > 0;
  return {
    unneeded,
    addedBytes: added.reduce((sum, { rest }) => sum + rest.recordsBytes + rest.indexBytes, 0),
    keepsDeleted: [...new Map([...kept, ...changed]).values()].some(({ segments }) =>
      segments.some(({ baseOffset, nextOffset }) => baseOffset < deletedTo && deletedTo < nextOffset),
    ),
    marks: hasMark || (await trimmedTo(store, place)) > 0 ? [trimMark(place)] : [],
    async trim() {
      if (hasMark) await store.put(trimMark(place), Buffer.from(String(deletedTo)), signal);
      // Read again, since the segments of all partitions do not fit into memory.
      for (const { whole, rest } of added) {
        const { parts } = (await segmentFrom(store, whole, deletedTo, signal))!;
        await store.upload(rest.key, rest.recordsBytes + rest.indexBytes, inOrder(parts), signal);
      }
      for (const [key, manifest] of changed) await store.put(key, encodeManifest(manifest), signal);
    },
  };
}
