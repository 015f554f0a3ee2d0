// A partition is saved anew when compaction has removed records that its backup lacks. If the topic was not compacted
// when it was last saved, the compaction may be a mistake, and the replaced backup has the only remaining records.

import type { LogId } from '../log/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { ledgerOf } from '../recovery-points/index.ts';
import { decodeManifest, encodeManifest, partitionPrefix, type RemoteManifest } from '../tiering/index.ts';
import { objectsBelow } from './location.ts';
import { isCompacted } from './saved-settings.ts';

function prefixOf(partition: LogId): string {
  return `${partitionPrefix(partition)}uncompacted/`;
}

/** Has the end offset, so that a later replacement changes nothing for earlier recovery points. */
function keyOf(manifest: RemoteManifest): string {
  return prefixOf(manifest) + String(manifest.endOffset).padStart(20, '0');
}

/** Oldest first. */
export async function uncompactedKeys(store: ObjectStore, partition: LogId): Promise<string[]> {
  const objects = await objectsBelow(store, prefixOf(partition));
  return objects.map(({ key }) => key).filter((key) => /\/\d{20}$/.test(key));
}

/** The manifest of the partition's backups that were replaced before `current`; undefined if none are kept. */
export async function readUncompacted(
  store: ObjectStore,
  current: LogId & { readonly endOffset: number },
): Promise<RemoteManifest | undefined> {
  const keys = await uncompactedKeys(store, current);
  const last = keys.findLast((key) => Number(key.slice(prefixOf(current).length)) <= current.endOffset);
  return last === undefined ? undefined : decodeManifest(await store.get(last), last);
}

/** Call before `replaced` is replaced. Returns the offset at which the kept records end, and a new segment must begin. */
export async function keepUncompacted(store: ObjectStore, replaced: RemoteManifest): Promise<number | undefined> {
  if (isCompacted(replaced.configs)) return (await readUncompacted(store, replaced))?.endOffset;
  await store.put(keyOf(replaced), encodeManifest(await withUncompacted(store, replaced)));
  return replaced.endOffset;
}

/** The kept records, followed by the later ones of `current`. */
export async function withUncompacted(store: ObjectStore, current: RemoteManifest): Promise<RemoteManifest> {
  const kept = await readUncompacted(store, current);
  const keys = new Set(current.segments.map(({ key }) => key));
  if (kept === undefined || kept.segments.every(({ key }) => keys.has(key))) return current;
  const later = current.segments.filter(({ nextOffset }) => nextOffset > kept.endOffset);
  const joint = Math.min(kept.endOffset, later[0]?.baseOffset ?? kept.endOffset);
  const [first, second] = [ledgerOf(kept), ledgerOf(current)];
  const broken = [...first.broken, ...second.broken.filter(({ gapOffset }) => gapOffset >= joint)];
  // Compaction may have removed the markers of transactions that are open at the joint, so the indexes must decide.
  const knownFrom = Math.max(second.knownFrom, first.isUsed ? joint : 0);
  return {
    ...current,
    startOffset: kept.startOffset,
    segments: [...kept.segments.filter(({ nextOffset }) => nextOffset <= joint), ...later],
    ledger: { ...second, isUsed: first.isUsed || second.isUsed, knownFrom, broken },
  };
}
