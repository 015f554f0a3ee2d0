import { buildBatch } from './build.ts';

/** The most offsets that a batch and the index of its segment can span. */
const OFFSETS_MAX = 2 ** 31 - 1;

/**
 * A batch without records that takes the offsets in [from, to), or the last ones if they are too many. Consumers skip
 * them.
 */
export function buildEmptyBatch(from: number, to: number): Buffer {
  const baseOffset = Math.max(from, to - OFFSETS_MAX);
  return buildBatch([], { baseOffset, lastOffsetDelta: to - 1 - baseOffset });
}
