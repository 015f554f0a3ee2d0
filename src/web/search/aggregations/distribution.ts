/** Up to this many different values, ranks are exact. */
const CELLS_MAX = 1_024;

/**
 * Numbers in cells of neighbours, which differ only in their last `droppedBits` bits. As few bits are dropped as the
 * limit of cells allows. Unlike a t-digest, the result does not depend on the order in which numbers are added and
 * merged, so a scan and the store agree.
 */
export interface Distribution {
  /** The least number, the largest number and the count of each cell, in ascending order. */
  cells: number[];
  /** Numbers that are in no cell yet. */
  pending: number[];
  droppedBits: number;
}

export function addNumber(distribution: Distribution, value: number): void {
  // Adding zero turns -0 into 0.
  if (distribution.pending.push(value + 0) >= CELLS_MAX) settle(distribution);
}

export function mergeDistributions(into: Distribution, from: Distribution): void {
  into.droppedBits = Math.max(into.droppedBits, from.droppedBits);
  into.cells = joined(into.cells, from.cells, into.droppedBits);
  into.pending = into.pending.concat(from.pending);
  settle(into);
}

/** The number that has this share of all numbers before it; undefined if there are none. */
export function percentile(distribution: Distribution, percent: number): number | undefined {
  if (distribution.pending.length > 0) settle(distribution);
  const { cells } = distribution;
  let total = 0;
  for (let at = 2; at < cells.length; at += 3) total += cells[at]!;
  let rank = Math.min(total - 1, Math.floor((percent / 100) * total));
  for (let at = 0; at < cells.length; at += 3) {
    const [min, max, count] = [cells[at]!, cells[at + 1]!, cells[at + 2]!];
    if (rank < count) return rank === count - 1 ? max : min + (max - min) * (rank / (count - 1));
    rank -= count;
  }
  return undefined;
}

/** Adds many numbers at once, each with its count. */
export function addCounted(distribution: Distribution, values: ArrayLike<number>, counts: Int32Array): void {
  const used = Array.from(counts.keys()).filter((at) => counts[at]! > 0 && Number.isFinite(values[at]));
  const added: number[] = [];
  for (const at of used.sort((a, b) => values[a]! - values[b]!))
    added.push(values[at]! + 0, values[at]! + 0, counts[at]!);
  addCells(distribution, added);
}

/** The slots of the hash table in which `addNumbers` collects cells. At most half of them are used. */
const SLOTS = 4 * CELLS_MAX;
const slots = {
  mins: new Float64Array(SLOTS),
  maxes: new Float64Array(SLOTS),
  counts: new Int32Array(SLOTS),
  keys: new Int32Array(2 * SLOTS),
};
const number = new Float64Array(1);
const halves = new Int32Array(number.buffer);

/** As `addNumber` for the finite ones of the numbers at some positions. It sorts their cells, and not the numbers. */
export function addNumbers(distribution: Distribution, numbers: ArrayLike<number>, positions: Int32Array): void {
  const { mins, maxes, counts, keys } = slots;
  for (let at = 0; at < positions.length;) {
    const { droppedBits } = distribution;
    const lowMask = droppedBits >= 32 ? 0 : -1 << droppedBits;
    const highMask = droppedBits >= 64 ? 0 : -1 << Math.max(0, droppedBits - 32);
    const used: number[] = [];
    for (; at < positions.length && used.length < SLOTS / 2; at++) {
      const value = numbers[positions[at]!]! + 0;
      if (!Number.isFinite(value)) continue;
      number[0] = value;
      const low = halves[0]! & lowMask;
      const high = halves[1]! & highMask;
      let slot =
        Math.imul(high ^ (high >>> 15) ^ Math.imul(low ^ (low >>> 16), 0x85ebca6b), 0x9e3779b1) >>>
        Math.clz32(SLOTS - 1);
      while (counts[slot] !== 0 && (keys[2 * slot] !== low || keys[2 * slot + 1] !== high)) slot = (slot + 1) % SLOTS;
      if (counts[slot]!++ === 0) {
        used.push(slot);
        keys[2 * slot] = low;
        keys[2 * slot + 1] = high;
        mins[slot] = maxes[slot] = value;
      } else if (value < mins[slot]!) mins[slot] = value;
      else if (value > maxes[slot]!) maxes[slot] = value;
    }
    const added: number[] = [];
    for (const slot of used.sort((a, b) => mins[a]! - mins[b]!)) {
      added.push(mins[slot]!, maxes[slot]!, counts[slot]!);
      counts[slot] = 0;
    }
    addCells(distribution, added);
  }
}

function settle(distribution: Distribution): void {
  const added: number[] = [];
  for (const value of Float64Array.from(distribution.pending).sort()) added.push(value, value, 1);
  distribution.pending = [];
  addCells(distribution, added);
}

function addCells(distribution: Distribution, added: readonly number[]): void {
  distribution.cells = joined(distribution.cells, added, distribution.droppedBits);
  while (distribution.cells.length > 3 * CELLS_MAX)
    distribution.cells = joined(distribution.cells, [], ++distribution.droppedBits);
}

function joined(a: readonly number[], b: readonly number[], droppedBits: number): number[] {
  const cells: number[] = [];
  for (let left = 0, right = 0; left < a.length || right < b.length;) {
    const isLeft = right === b.length || (left < a.length && a[left]! <= b[right]!);
    const from = isLeft ? a : b;
    const at = isLeft ? left : right;
    const last = cells.length - 3;
    if (last >= 0 && differingBits(cells[last]!, from[at]!) <= droppedBits) {
      cells[last + 1] = Math.max(cells[last + 1]!, from[at + 1]!);
      cells[last + 2]! += from[at + 2]!;
    } else cells.push(from[at]!, from[at + 1]!, from[at + 2]!);
    if (isLeft) left += 3;
    else right += 3;
  }
  return cells;
}

const bits = new DataView(new ArrayBuffer(16));

/** The number of bits from the first one in which two doubles differ. */
function differingBits(a: number, b: number): number {
  bits.setFloat64(0, a);
  bits.setFloat64(8, b);
  const high = bits.getInt32(0) ^ bits.getInt32(8);
  return high === 0 ? 32 - Math.clz32(bits.getInt32(4) ^ bits.getInt32(12)) : 64 - Math.clz32(high);
}
