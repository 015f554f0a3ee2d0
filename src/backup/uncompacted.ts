// A partition is saved anew when compaction has removed records that its backup lacks. If the topic was not compacted
// when it was last saved, the compaction may be a mistake, and the replaced copy has the only remaining records.
import { ledgerOf } from '../copies/index.ts';
import type { LogId } from '../log/index.ts';
import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { decodeManifest, encodeManifest, partitionPrefix, type RemoteManifest } from '../tiering/index.ts';
import { isCompacted } from './saved-settings.ts';

function keyOf(partition: LogId): string {
  return `${partitionPrefix(partition)}uncompacted`;
}

/** The manifest of the replaced copies of a partition; undefined if none are kept. */
export async function readUncompacted(store: ObjectStore, current: LogId): Promise<RemoteManifest | undefined> {
  try {
    return decodeManifest(await store.get(keyOf(current)), keyOf(current));
  } catch (error) {
    if (error instanceof ObjectStoreError && error.reason === 'missing') return undefined;
    throw error;
  }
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
  if (kept === undefined || kept.endOffset > current.endOffset) return current;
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
