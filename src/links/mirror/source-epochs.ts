import type { LinkNote } from '../../log/index.ts';

type Epochs = LinkNote['epochs'];
export type SourceEpoch = Epochs[number];

/** The source's epoch of the last mirrored offset. Later entries belong to batches that this log has lost. */
export function lastEpoch(epochs: Epochs, endOffset: number): SourceEpoch | undefined {
  return epochs.findLast(([, from]) => from < endOffset);
}

/** Returns the epochs to note before appending batches with the epochs `next`; `epochs` itself if nothing changes. */
export function withEpochs(epochs: Epochs, endOffset: number, next: Epochs): Epochs {
  const last = lastEpoch(epochs, endOffset);
  const result = last === undefined ? [] : [last];
  for (const each of next) {
    const before = result.at(-1);
    // A batch of an epoch proves more than a gap does, so a gap in that epoch changes nothing.
    if (before?.[0] !== each[0] || (before[2] && !each[2])) result.push(each);
  }
  return result.at(-1) === last && last === epochs.at(-1) ? epochs : result;
}

/**
 * Returns the first mirrored offset that the source has lost, from its OffsetForLeaderEpoch response for the last epoch
 * (KIP-320); undefined if it has lost none, or does not know.
 */
export function truncationOf(
  [epoch, from, isGap]: SourceEpoch,
  endOffset: number,
  answer: { readonly leaderEpoch: number; readonly endOffset: number },
): number | undefined {
  if (answer.endOffset < 0) return undefined;
  if (!isGap && answer.leaderEpoch >= 0 && answer.leaderEpoch < epoch) return Math.min(from, answer.endOffset);
  return answer.endOffset < endOffset ? answer.endOffset : undefined;
}
