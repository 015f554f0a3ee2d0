import type { StateBatch } from './model.ts';

/**
 * Adds the changes of a write to the known states. Both may contain the same offsets: the later delivery wins, which
 * has the higher count, and of the same delivery the later state. So the order of two writes does not matter. Offsets
 * before `startOffset` are finished and dropped. `known` is sorted and does not overlap; the result is the same.
 */
export function mergeBatches(
  known: readonly StateBatch[],
  changes: readonly StateBatch[],
  startOffset: number,
): readonly StateBatch[] {
  const sorted = [...changes].sort((a, b) => a.firstOffset - b.firstOffset);
  const isDisjoint = sorted.every((batch, at) => at === 0 || sorted[at - 1]!.lastOffset < batch.firstOffset);
  const merged = isDisjoint
    ? overlay(known, sorted)
    : sorted.reduce<readonly StateBatch[]>((states, batch) => overlay(states, [batch]), known);
  return dropBefore(merged, startOffset);
}

/** Combines two sorted lists without overlaps of their own, in one pass. */
function overlay(one: readonly StateBatch[], other: readonly StateBatch[]): StateBatch[] {
  const result: StateBatch[] = [];
  let [atOne, atOther] = [0, 0];
  let [a, b] = [one[0], other[0]];
  while (a !== undefined && b !== undefined) {
    if (a.lastOffset < b.firstOffset) {
      push(result, a);
      a = one[++atOne];
    } else if (b.lastOffset < a.firstOffset) {
      push(result, b);
      b = other[++atOther];
    } else {
      const firstOffset = Math.max(a.firstOffset, b.firstOffset);
      const lastOffset = Math.min(a.lastOffset, b.lastOffset);
      if (a.firstOffset < firstOffset) push(result, { ...a, lastOffset: firstOffset - 1 });
      if (b.firstOffset < firstOffset) push(result, { ...b, lastOffset: firstOffset - 1 });
      push(result, { ...(isLater(b, a) ? b : a), firstOffset, lastOffset });
      a = a.lastOffset > lastOffset ? { ...a, firstOffset: lastOffset + 1 } : one[++atOne];
      b = b.lastOffset > lastOffset ? { ...b, firstOffset: lastOffset + 1 } : other[++atOther];
    }
  }
  for (; a !== undefined; a = one[++atOne]) push(result, a);
  for (; b !== undefined; b = other[++atOther]) push(result, b);
  return result;
}

function isLater(one: StateBatch, other: StateBatch): boolean {
  if (one.deliveryCount !== other.deliveryCount) return one.deliveryCount > other.deliveryCount;
  return one.deliveryState > other.deliveryState;
}

/** Appends a batch, or extends the last one if it continues it. */
function push(batches: StateBatch[], batch: StateBatch): void {
  const last = batches.at(-1);
  const continues =
    last !== undefined &&
    last.lastOffset + 1 === batch.firstOffset &&
    last.deliveryState === batch.deliveryState &&
    last.deliveryCount === batch.deliveryCount;
  if (continues) batches[batches.length - 1] = { ...last, lastOffset: batch.lastOffset };
  else batches.push(batch);
}

function dropBefore(batches: readonly StateBatch[], startOffset: number): readonly StateBatch[] {
  if ((batches[0]?.firstOffset ?? startOffset) >= startOffset) return batches;
  return batches
    .filter(({ lastOffset }) => lastOffset >= startOffset)
    .map((batch) => (batch.firstOffset < startOffset ? { ...batch, firstOffset: startOffset } : batch));
}
