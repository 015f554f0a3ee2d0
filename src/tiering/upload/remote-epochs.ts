import type { RemoteHead } from '../../log/index.ts';
import type { RemoteContents, UploadedPartition } from './types.ts';

type Epochs = RemoteHead['epochs'];
type EpochRange = Pick<RemoteHead, 'startOffset' | 'endOffset' | 'epochs'>;

/**
 * The leader epochs of the records that the store has. The log forgets those of records that it no longer has, so the
 * earlier ones come from the previous head.
 */
export function epochsOf(
  { log }: UploadedPartition,
  previous: RemoteHead | undefined,
  { startOffset, endOffset }: RemoteContents,
): Epochs {
  const knownTo = previous?.endOffset ?? startOffset;
  const earlier = (previous?.epochs ?? []).filter(([, offset]) => offset < knownTo);
  const [lastEpoch] = earlier.at(-1) ?? [-1];
  const later = log.epochsIn(Math.max(knownTo, startOffset), endOffset).filter(([epoch]) => epoch > lastEpoch);
  return clipped([...earlier, ...later], startOffset, endOffset);
}

/** Whether the same leaders wrote the records that both have. */
export function haveSameEpochs(one: EpochRange, other: EpochRange): boolean {
  const from = Math.max(one.startOffset, other.startOffset);
  const to = Math.min(one.endOffset, other.endOffset);
  return from >= to || clipped(one.epochs, from, to).join() === clipped(other.epochs, from, to).join();
}

function clipped(epochs: Epochs, startOffset: number, endOffset: number): Epochs {
  const first = epochs.findLastIndex(([, offset]) => offset <= startOffset);
  return epochs
    .slice(Math.max(0, first))
    .filter(([, offset]) => offset < endOffset)
    .map(([epoch, offset]) => [epoch, Math.max(offset, startOffset)] as const);
}
