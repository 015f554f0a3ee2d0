import { listed } from '../../base/index.ts';
import type { Offset } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { type Ledger, ledgerOf } from '../../recovery-points/index.ts';
import type { RemoteManifest, RemoteSegment } from '../format/index.ts';
import { abortedIn, ledgerAtEnd } from './stored-batches.ts';

/** The offsets in [from, to). */
type Gap = readonly [from: Offset, to: Offset];

/** What is left of a manifest without its deleted records and lost segments. */
export interface IntactPart {
  /** Has only intact segments. Its ledger ends the transactions that are open before a gap. */
  readonly intact: RemoteManifest;
  /** Number of lost offsets before the start of `intact`. */
  readonly lostAtStart: number;
  /** The lost offsets between its segments. */
  readonly gaps: readonly Gap[];
}

/** Reads the segments before each loss if the partition has transactions. Rejects with ObjectStoreError or RemoteFormatError. */
export async function intactPart(
  store: ObjectStore,
  manifest: RemoteManifest,
  deletedTo: Offset,
  lost: readonly RemoteSegment[],
): Promise<IntactPart> {
  const wanted = Math.max(manifest.startOffset, deletedTo);
  let [startOffset, endOffset, ledger] = [wanted, manifest.endOffset, ledgerOf(manifest)];
  const isLost = new Set(lost);
  /** Consecutive intact segments, and the end of the loss that follows them. */
  const runs: { readonly segments: RemoteSegment[]; lostTo?: Offset }[] = [];
  for (const segment of manifest.segments.filter(({ nextOffset }) => nextOffset > wanted)) {
    const run = runs.at(-1);
    if (!isLost.has(segment)) {
      if (run === undefined || run.lostTo !== undefined) runs.push({ segments: [segment] });
      else run.segments.push(segment);
    } else if (run === undefined) startOffset = segment.nextOffset;
    else run.lostTo = segment.nextOffset;
  }
  const gaps: Gap[] = [];
  for (const [at, { segments, lostTo }] of runs.entries()) {
    if (lostTo === undefined) continue;
    const last = segments.at(-1)!;
    const before = ledger.isUsed ? await ledgerAtEnd(store, segments) : ledger;
    if (at === runs.length - 1) {
      endOffset = last.nextOffset;
      ledger = { ...before, broken: ledger.broken };
    } else {
      gaps.push([last.nextOffset, lostTo]);
      ledger = { ...ledger, broken: [...ledger.broken, ...(await brokenBehind(store, last, before, lostTo))] };
    }
  }
  const segments = runs.flatMap((run) => run.segments);
  const changes = lost.length === 0 ? {} : { segments, ledger };
  const intact = { ...manifest, startOffset, endOffset: Math.max(startOffset, endOffset), ...changes };
  return { intact, lostAtStart: startOffset - wanted, gaps };
}

/** The transactions that need a marker in the gap behind `last`: all open ones, unless they are aborted behind it. */
async function brokenBehind(
  store: ObjectStore,
  last: RemoteSegment,
  { open }: Ledger,
  lostTo: Offset,
): Promise<Ledger['broken']> {
  if (open.length === 0) return [];
  const later = (await abortedIn(store, last)).filter(({ lastOffset = 0 }) => lastOffset >= lostTo);
  return open
    .filter((each) => !later.some(({ producerId }) => Number(producerId) === each.producerId))
    .map(({ producerId, producerEpoch, firstOffset, outcome }) => ({
      producerId,
      producerEpoch,
      firstOffset,
      outcome,
      gapOffset: last.nextOffset,
    }));
}

export function lostInGaps({ gaps }: IntactPart): number {
  return gaps.reduce((sum, [from, to]) => sum + to - from, 0);
}

/** The lost offsets before the end. */
export function lostRanges({ intact, lostAtStart, gaps }: IntactPart): IntactPart['gaps'] {
  return lostAtStart === 0 ? gaps : [[intact.startOffset - lostAtStart, intact.startOffset], ...gaps];
}

/** Sentences about the lost offsets before the end, or ''. */
export function describeLoss(part: IntactPart): string {
  const { intact, gaps } = part;
  const all = lostRanges(part);
  if (all.length === 0) return '';
  // Nothing tells which transactions these were, unless they are among the last ones of this partition.
  const split = intact.ledger?.isUsed === true ? ' Transactions that wrote there may be visible in part.' : '';
  const keys = gaps.length > 0 ? ' Keys that were changed or deleted there keep their earlier values.' : '';
  return `Objects are missing in the store: offsets ${listed(all.map(([from, to]) => `${from} to ${to - 1}`))} are lost.${split}${keys}`;
}
