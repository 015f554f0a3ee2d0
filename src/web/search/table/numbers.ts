// Loops over a column of numbers. Each is a function of its own, which the compiler optimizes for just that loop.
import { ZONE, type Zones } from '../../store/index.ts';
import type { Interval } from './narrowing.ts';
import { firstFrom, scratch } from './rows.ts';

export type Numbers = Int32Array | Float64Array;

/** Values between `min` and `max` match, and so do `first` and `last`, which are these ends or NaN. */
export type Limits = readonly [min: number, max: number, first: number, last: number];

/** NaN if one of the values is. */
export function extremesOf(numbers: Numbers, positions: Int32Array, from: number, to: number): Interval {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (let index = from; index < to; index++) {
    const value = numbers[positions[index]!]!;
    if (Number.isNaN(value)) return [value, value];
    if (value < min) min = value;
    if (value > max) max = value;
  }
  return [min, max];
}

/** The owners of those of the ascending positions whose values match. */
export function between(
  positions: Int32Array,
  owners: Int32Array,
  numbersAt: (positions: Int32Array) => Numbers,
  { mins, maxes }: Zones,
  limits: Limits,
): Int32Array {
  const [min, max] = limits;
  const kindOf = (zone: number): 'all' | 'none' | 'some' => {
    if (maxes[zone]! < min || mins[zone]! > max) return 'none';
    return mins[zone]! > min && maxes[zone]! < max ? 'all' : 'some';
  };
  const found = scratch(positions.length);
  let count = 0;
  for (let from = 0; from < positions.length;) {
    let zone = Math.floor(positions[from]! / ZONE);
    const kind = kindOf(zone++);
    while (zone < mins.length && kindOf(zone) === kind) zone++;
    const to = firstFrom(positions, zone * ZONE);
    if (kind === 'some')
      count = addMatches(positions, owners, numbersAt(positions.subarray(from, to)), limits, from, to, found, count);
    else if (kind === 'all') {
      found.set(owners.subarray(from, to), count);
      count += to - from;
    }
    from = to;
  }
  return found.slice(0, count);
}

/** Conditions are added instead of branched on, because the processor cannot predict them. */
function addMatches(
  positions: Int32Array,
  owners: Int32Array,
  numbers: Numbers,
  [min, max, first, last]: Limits,
  from: number,
  to: number,
  found: Int32Array,
  before: number,
): number {
  let count = before;
  for (let index = from; index < to; index++) {
    const value = numbers[positions[index]!]!;
    found[count] = owners[index]!;
    count += (Number(value > min) & Number(value < max)) | Number(value === first) | Number(value === last);
  }
  return count;
}
