import type { LogId, RemoteHead } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { parseObjectKey, partitionPrefix } from '../format/index.ts';
import { hasObject } from '../read/store-presence.ts';
import type { UnneededObject } from './object-removals.ts';
import type { CopiedPartition } from './types.ts';

interface Orphans {
  /** Objects of this term or an earlier one. */
  readonly orphans: readonly UnneededObject[];
  /** Manifests of later terms. */
  readonly later: readonly UnneededObject[];
  /** A needed object that the store lacks. No object counts as an orphan then: one may have replaced it. */
  readonly missing?: string;
}

/** Lists the objects of a partition that its leader in `term` does not know. Rejects with ObjectStoreError. */
export async function findOrphans(
  store: ObjectStore,
  id: LogId,
  term: number,
  { needed, isKnown }: { readonly needed: ReadonlySet<string>; readonly isKnown: (key: string) => boolean },
  signal: AbortSignal,
): Promise<Orphans> {
  const orphans: UnneededObject[] = [];
  const later: UnneededObject[] = [];
  const unlisted = new Set([...needed].filter((key) => key !== ''));
  for await (const { key, sizeBytes } of store.list(partitionPrefix(id))) {
    signal.throwIfAborted();
    const name = parseObjectKey(key);
    unlisted.delete(key);
    if (name === undefined || needed.has(key) || isKnown(key)) continue;
    if (name.term <= term) orphans.push({ key, sizeBytes });
    else if (name.baseOffset === undefined) later.push({ key, sizeBytes });
  }
  if (orphans.length + later.length === 0) return { orphans, later };
  // Listings may lag.
  for (const key of unlisted)
    if (!(await hasObject(store, key, signal))) return { orphans: [], later: [], missing: key };
  return { orphans, later };
}

/**
 * An empty first head, if the store has objects although no head was ever committed: a leader failed during the first
 * upload, and its successor has nothing to upload. Not for a log without records, which may have been lost.
 */
export async function headForOrphans(
  store: ObjectStore,
  partition: CopiedPartition,
  signal: AbortSignal,
): Promise<RemoteHead | undefined> {
  if (partition.log.highWatermark === 0) return undefined;
  for await (const _object of store.list(partitionPrefix(partition.log.id))) {
    signal.throwIfAborted();
    const { logStartOffset } = partition.log;
    return { startOffset: logStartOffset, endOffset: logStartOffset, sizeBytes: 0, manifest: '', epochs: [] };
  }
  return undefined;
}
