import type { RestorePoint } from '../../cluster/index.ts';
import type { Offset, TimestampMs } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { batchHeader, iterateBatches, readRecords, STORED_UNCOMPRESSED_BYTES_MAX } from '../../protocol/index.ts';
import {
  CLOCK_SKEW_MS,
  EMPTY_LEDGER,
  hasTransactions,
  type Ledger,
  ledgerOf,
  type Transaction,
  TransactionTracker,
} from '../../recovery-points/index.ts';
import { abortedIn, isBackupKey, type RemoteManifest, type RemoteSegment, storedBatches } from '../../tiering/index.ts';

/** The end of a partition in a point-in-time restore. */
export interface Cut {
  readonly endOffset: Offset;
  readonly ledger: Ledger;
  /** Timestamp of the first batch that is left out; undefined if the store ends before the point. */
  readonly nextMs: TimestampMs | undefined;
  /** Number of records in that batch that are before the restore point. */
  readonly leftOut: number;
  /** A later batch or segment is completely before the point in time. */
  readonly isOutOfOrder: boolean;
  /** See RestoredLog. */
  readonly unverified: readonly Transaction[];
}

/**
 * Finds the first batch that is not completely before the point. Transactions that are open there count as incomplete;
 * to know them, a partition with transactions is read from its start. Rejects with ObjectStoreError or
 * RemoteFormatError.
 */
export async function findCut(
  store: ObjectStore,
  manifest: RemoteManifest,
  startOffset: Offset,
  point: RestorePoint,
  signal: AbortSignal,
): Promise<Cut> {
  const stored = ledgerOf(manifest);
  const present = manifest.segments.filter(({ nextOffset }) => nextOffset > startOffset);
  // The timestamp of a backup's segment leaves out its markers.
  const mayHaveLaterMarkers =
    typeof point === 'object' && 'timestampMs' in point && present.some(({ key }) => isBackupKey(key));
  const isCut = mayHaveLaterMarkers || !present.every((each) => isBefore(each, point));
  const needsAll = stored.isUsed && (stored.knownFrom > startOffset || isCut);
  const tracker = new TransactionTracker(EMPTY_LEDGER);
  for (const segment of present.filter((each) => needsAll || !isBefore(each, point))) {
    let hasIndex = false;
    for await (const batches of storedBatches(store, [segment], startOffset)) {
      signal.throwIfAborted();
      if (!hasIndex && hasTransactions(batches)) {
        tracker.expect(await abortedIn(store, segment));
        hasIndex = true;
      }
      for (const at of iterateBatches(batches)) {
        if (batchHeader.lastOffset(batches, at) < startOffset) continue;
        const leftOut = recordsBefore(batches, at, point);
        if (leftOut === undefined) {
          tracker.add(batches, at);
          continue;
        }
        const endOffset = Math.max(startOffset, Math.min(batchHeader.baseOffset(batches, at), offsetOf(point)));
        const nextMs = Math.max(0, batchHeader.maxTimestamp(batches, at));
        const later = present.slice(present.indexOf(segment) + 1);
        const isOutOfOrder =
          later.some((each) => each.maxTimestamp >= 0 && isBefore(each, point)) ||
          [...iterateBatches(batches)].some((each) => each > at && isOlder(batches, each, point));
        return { endOffset, ledger: tracker.ledger, nextMs, leftOut, isOutOfOrder, unverified: [] };
      }
    }
    const { nextOffset } = segment;
    if (stored.broken.some(({ gapOffset }) => gapOffset === nextOffset)) tracker.skip(nextOffset, nextOffset + 1);
  }
  return atEnd(manifest, startOffset, point, tracker.ledger);
}

/** All batches are before the point. `scanned`: has the transactions that the ledger of the manifest does not know. */
function atEnd(manifest: RemoteManifest, startOffset: Offset, point: RestorePoint, scanned: Ledger): Cut {
  const stored = ledgerOf(manifest);
  const known = new Set(stored.open.map(({ producerId }) => producerId));
  const unknown = scanned.open.filter(({ producerId }) => !known.has(producerId));
  // The markers of the open transactions are at or after the end of the stored log.
  const wereOpen = offsetOf(point) <= manifest.endOffset;
  const committed = wereOpen ? 'partial' : 'whole';
  // Only decided transactions are uploaded, so a marker that the store lacks was written before the last upload.
  const decidedMs = (manifest.segments.at(-1)?.copiedMs ?? 0) + CLOCK_SKEW_MS;
  const mayBeOpen = ({ nextOffset }: Ledger['open'][number]): boolean =>
    wereOpen || (point !== 'end' && ('offset' in point ? point.offset <= nextOffset : point.timestampMs <= decidedMs));
  const open = [
    ...stored.open.map((each) =>
      each.outcome === 'whole' && mayBeOpen(each) ? ({ ...each, outcome: 'partial' } as const) : each,
    ),
    ...unknown.map((each) => (each.outcome === 'aborted' ? each : ({ ...each, outcome: committed } as const))),
  ];
  return {
    endOffset: Math.max(startOffset, Math.min(manifest.endOffset, offsetOf(point))),
    ledger: { ...stored, knownFrom: 0, open, commits: scanned.isUsed ? scanned.commits : stored.commits },
    nextMs: undefined,
    leftOut: 0,
    isOutOfOrder: false,
    unverified: wereOpen ? [] : unknown.filter(({ outcome }) => outcome !== 'aborted'),
  };
}

/** Infinity for a point that is no offset. */
export function offsetOf(point: RestorePoint): Offset {
  return point !== 'end' && 'offset' in point ? point.offset : Number.POSITIVE_INFINITY;
}

/** Whether a segment has only records before the point. */
function isBefore({ nextOffset, maxTimestamp }: RemoteSegment, point: RestorePoint): boolean {
  if (point === 'end') return true;
  return 'offset' in point ? nextOffset <= point.offset : maxTimestamp < point.timestampMs;
}

function isOlder(batches: Buffer, at: number, point: RestorePoint): boolean {
  if (point === 'end' || 'offset' in point) return false;
  const hasRecords = batchHeader.recordsCount(batches, at) > 0 && !batchHeader.isControl(batches, at);
  return hasRecords && batchHeader.maxTimestamp(batches, at) < point.timestampMs;
}

/** The number of a batch's records before the point; undefined if that is all of them. */
function recordsBefore(batches: Buffer, at: number, point: RestorePoint): number | undefined {
  if (point === 'end') return undefined;
  const isBeforePoint =
    'offset' in point
      ? batchHeader.lastOffset(batches, at) < point.offset
      : batchHeader.maxTimestamp(batches, at) < point.timestampMs;
  if (isBeforePoint) return undefined;
  if (batchHeader.isControl(batches, at)) return 0;
  const records = readRecords(batches, at, { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX });
  const first = records.findIndex(({ offset, timestamp }) =>
    'offset' in point ? offset >= point.offset : timestamp >= point.timestampMs,
  );
  return first === -1 ? records.length : first;
}
