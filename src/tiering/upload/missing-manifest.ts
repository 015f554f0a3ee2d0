import { LogError, type Offset, type RemoteHead } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { EMPTY_LEDGER, ledgerOf } from '../../recovery-points/index.ts';
import {
  decodeManifest,
  manifestsPrefix,
  parseObjectKey,
  partitionPrefix,
  type RemoteManifest,
  type RemoteSegment,
} from '../format/index.ts';
import { ledgerAtEnd } from '../read/stored-batches.ts';
import { beginningOf } from './object-beginning.ts';
import { haveSameEpochs } from './remote-epochs.ts';
import { type AgreedContents, isCopiedWhole, type UploadedPartition, type UploadServices } from './types.ts';
import { extendLedger } from './upload-ledger.ts';
import type { Uploads } from './uploads.ts';

/** What a later manifest has of the records before the local start. */
interface Older {
  readonly startOffset: Offset;
  readonly segments: readonly RemoteSegment[];
  readonly mayHaveTransactions: boolean;
}

/**
 * Rebuilds the contents of a head whose manifest was replaced by a leader of a history that was given up. Both histories
 * have the same records up to the end of the head. Only those that the node lacks come from a later manifest: its
 * others may have expired or been compacted because of records that are lost.
 *
 * Undefined if no later manifest accounts for them. Rejects as a round does.
 */
export async function rebuildContents(
  partition: UploadedPartition,
  head: RemoteHead,
  services: UploadServices,
  uploads: Uploads,
  signal: AbortSignal,
): Promise<AgreedContents | undefined> {
  const { store } = services;
  const { log } = partition;
  const { localStartOffset } = log;
  const older = await findOlder(partition, head, localStartOffset, store, signal);
  if (older === undefined) return undefined;
  const { startOffset } = older;
  const segments = [...older.segments];
  const olderEnd = Math.min(segments.at(-1)?.nextOffset ?? startOffset, head.endOffset);
  // Held to the end: local retention counts on the head, and a compacted log must be of one moment.
  const copies = await log.copySegments(olderEnd, true);
  try {
    if (partition.log.localStartOffset !== localStartOffset) throw new LogError('busy', 'the local start has moved');
    const last = segments.at(-1);
    if (last !== undefined && last.nextOffset > olderEnd)
      segments[segments.length - 1] = await uploads.add([await beginningOf(store, last, olderEnd, signal)]);
    const isWhole = isCopiedWhole(partition);
    for (const copy of copies.segments) {
      if (isWhole || copy.baseOffset < head.endOffset) segments.push(await uploads.add([copy]));
    }
  } finally {
    copies.release();
  }
  const copiedTo = segments.at(-1)?.nextOffset ?? startOffset;
  // Only compaction may have removed the last records.
  if (copiedTo < head.endOffset && partition.log.compactedTo < head.endOffset) return undefined;
  const endOffset = Math.max(copiedTo, head.endOffset);
  const contents = { startOffset, endOffset, segments };
  if (!older.mayHaveTransactions && !uploads.hasTransactions) return { ...contents, ledger: EMPTY_LEDGER };
  // The ledger of the later manifest describes another end.
  const found = await ledgerAtEnd(store, segments, signal);
  const ledger = await extendLedger(partition, found, { from: endOffset, to: endOffset }, services, signal);
  return { ...contents, ledger };
}

/** Of the later manifests, the newest that reaches back furthest: one with a later start may never have been committed. */
async function findOlder(
  { log }: UploadedPartition,
  head: RemoteHead,
  localStartOffset: Offset,
  store: ObjectStore,
  signal: AbortSignal,
): Promise<Older | undefined> {
  const keys = new Set<string>();
  let storedFrom = Number.POSITIVE_INFINITY;
  for await (const { key, sizeBytes } of store.list(partitionPrefix(log.id))) {
    signal.throwIfAborted();
    if (sizeBytes > 0) keys.add(key);
    storedFrom = Math.min(storedFrom, parseObjectKey(key)?.baseOffset ?? storedFrom);
  }
  let best: Older | undefined;
  for (const key of keys) {
    if (!key.startsWith(manifestsPrefix(log.id)) || key <= head.manifest) continue;
    const manifest = decodeManifest(await store.get(key, undefined, signal), key);
    if (manifest.endOffset < head.endOffset || !haveSameEpochs(head, manifest)) continue;
    const older = olderIn(manifest, head, localStartOffset);
    if (!older.segments.every((segment) => keys.has(segment.key))) continue;
    // The start passes only records that are gone: the search for orphans would delete the others.
    const keptFrom = older.segments[0]?.baseOffset ?? older.startOffset;
    if (
      older.startOffset > head.startOffset &&
      storedFrom < Math.min(keptFrom, manifest.segments[0]?.baseOffset ?? keptFrom)
    )
      continue;
    if (best === undefined || older.startOffset <= best.startOffset) best = older;
  }
  return best;
}

function olderIn(manifest: RemoteManifest, head: RemoteHead, localStartOffset: Offset): Older {
  const neededTo = Math.min(localStartOffset, head.endOffset);
  const startOffset = Math.max(head.startOffset, Math.min(manifest.startOffset, neededTo));
  const segments = manifest.segments.filter(
    ({ baseOffset, nextOffset }) => startOffset < neededTo && baseOffset < neededTo && nextOffset > startOffset,
  );
  return { startOffset, segments, mayHaveTransactions: segments.length > 0 && ledgerOf(manifest).isUsed };
}
