import type { LeaderEpoch, Offset, RemoteHead } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { firstHiddenOffset, type Ledger } from '../../recovery-points/index.ts';
import { ledgerAtEnd, type RemoteManifest, type RemoteSegment } from '../../tiering/index.ts';

/** The part of a stored partition that is restored. */
export interface Extent {
  readonly manifest: RemoteManifest;
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The ledger at `endOffset`. */
  readonly ledger: Ledger;
  /** Offsets below this one may have been assigned to records, and must not be reused. */
  readonly continueAt: Offset;
}

/** How an extent becomes a log: its first segments stay in the store, and the others are appended. */
export interface LogPlan extends Extent {
  readonly kept: readonly RemoteSegment[];
  readonly appended: readonly RemoteSegment[];
  /** The offset at which the new local log begins. */
  readonly beginAt: Offset;
  /** Whether anything is appended: segments, markers of transactions, or a batch in place of lost records. */
  readonly isRefilled: boolean;
}

/**
 * The index of a segment in the store cannot be changed, so a transaction is hidden by appending its batches and an
 * abort marker. `appendsAll`: the nodes need all records, as for compaction.
 */
export function planLog(extent: Extent, appendsAll: boolean): LogPlan {
  const { manifest, startOffset, endOffset, ledger, continueAt } = extent;
  if (startOffset >= endOffset) {
    return { ...extent, kept: [], appended: [], beginAt: endOffset, isRefilled: endOffset < continueAt };
  }
  const present = manifest.segments.filter((each) => each.nextOffset > startOffset && each.baseOffset < endOffset);
  const unbrokenTo = ledger.broken.reduce((to, { firstOffset }) => Math.min(to, firstOffset), endOffset);
  const keptTo = appendsAll ? 0 : Math.min(unbrokenTo, firstHiddenOffset(ledger));
  const kept = present.filter(({ nextOffset }) => nextOffset <= keptTo);
  const appended = present.slice(kept.length);
  const first = appended[0]?.baseOffset ?? endOffset;
  // The first batch may begin before the log start.
  const beginAt = kept.length === 0 ? Math.min(startOffset, first) : first;
  const isRefilled = beginAt < continueAt || ledger.open.length > 0;
  return { ...extent, kept, appended, beginAt, isRefilled };
}

/**
 * The manifest of the segments that stay in `store`. A later restore may use it, so its ledger is that of their end.
 * Rejects with ObjectStoreError, RemoteFormatError or the signal's reason.
 */
export async function keptManifest(store: ObjectStore, plan: LogPlan, signal: AbortSignal): Promise<RemoteManifest> {
  const { manifest, startOffset, ledger, kept, appended, beginAt } = plan;
  const shortened = { ...manifest, startOffset, endOffset: beginAt, epochs: keptEpochs(plan), segments: kept, ledger };
  if (appended.length === 0 || !ledger.isUsed) return shortened;
  const found = await ledgerAtEnd(store, kept, signal);
  const commits = ledger.commits.filter(({ markerOffset }) => markerOffset < beginAt);
  return { ...shortened, ledger: commits.length < found.commits.length ? found : { ...found, commits } };
}

function keptEpochs({ manifest, beginAt }: LogPlan): RemoteHead['epochs'] {
  return manifest.epochs.filter(([, offset]) => offset < beginAt);
}

/**
 * The head with which the log begins. `manifestKey`: where {@link keptManifest} is. Leader epochs continue above
 * `leaderEpoch`, since clients ignore lower ones.
 */
export function firstHead(plan: LogPlan, manifestKey: string, leaderEpoch: LeaderEpoch): RemoteHead {
  const lastEpoch = Math.max(leaderEpoch, plan.manifest.epochs.at(-1)?.[0] ?? 0);
  if (plan.kept.length === 0) return emptyHead(plan.beginAt, lastEpoch);
  const { startOffset, beginAt: endOffset, kept } = plan;
  return {
    startOffset,
    endOffset,
    sizeBytes: kept.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0),
    maxTimestamp: kept.reduce((max, { maxTimestamp }) => Math.max(max, maxTimestamp), -1),
    manifest: manifestKey,
    epochs: withEpoch(keptEpochs(plan), lastEpoch, endOffset),
    beginAt: endOffset,
  };
}

/** A log without records that continues at `offset`. */
export function emptyHead(offset: Offset, leaderEpoch: LeaderEpoch): RemoteHead {
  const epochs = withEpoch([], leaderEpoch, offset);
  return { startOffset: offset, endOffset: offset, sizeBytes: 0, manifest: '', epochs, beginAt: offset };
}

function withEpoch(epochs: RemoteHead['epochs'], last: LeaderEpoch, endOffset: Offset): RemoteHead['epochs'] {
  return last > (epochs.at(-1)?.[0] ?? 0) ? [...epochs, [last, endOffset]] : epochs;
}
