/** The number of values in a zone. Times mostly ascend, so a range or a bucket has most zones wholly inside or outside. */
export const ZONE = 512;

/** For each zone of a column of numbers: the smallest value, the largest, and the first. */
export type Zones = Readonly<Record<'mins' | 'maxes' | 'firsts', Float64Array>>;

/** All values must be finite. */
export function zonesOf(numbers: Int32Array | Float64Array): Zones {
  return zonesIn(encodeZones(numbers));
}

export function encodeZones(numbers: Int32Array | Float64Array): Float64Array<ArrayBuffer> {
  const all = new Float64Array(3 * Math.ceil(numbers.length / ZONE));
  const { mins, maxes, firsts } = zonesIn(all);
  for (let zone = 0; zone < mins.length; zone++) {
    let min = numbers[zone * ZONE]!;
    let max = min;
    firsts[zone] = min;
    for (let at = zone * ZONE, to = Math.min(numbers.length, at + ZONE); at < to; at++) {
      if (numbers[at]! < min) min = numbers[at]!;
      if (numbers[at]! > max) max = numbers[at]!;
    }
    mins[zone] = min;
    maxes[zone] = max;
  }
  return all;
}

export function zonesIn(all: Float64Array): Zones {
  const count = all.length / 3;
  return { mins: all.subarray(0, count), maxes: all.subarray(count, 2 * count), firsts: all.subarray(2 * count) };
}
