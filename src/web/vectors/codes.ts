// Estimates the products of a query with many vectors from one bit for each dimension. The method is RaBitQ (Gao and
// Long, 2024): the bits are the signs of a vector after it was centered and rotated, and the error has a known size.

/** Standard deviations that are added to an estimate. The last of the true best is missed in at most 3 % of searches. */
const MARGIN = 1.9;
/** Allows for the rounding of 32-bit numbers, relative to the lengths of both vectors. */
const ROUNDING = 1e-5;
const ROTATION_ROUNDS = 2;

/** Numbers for each vector: the factor of its estimate, its error, its product with the center, and its length. */
export const CODE_NUMBERS = 4;

export interface Codes {
  /** The mean of the vectors. */
  readonly center: Float32Array;
  readonly numbers: Float32Array;
  readonly bits: Uint8Array;
}

export function codeBytes(dimensions: number): number {
  return 4 * Math.ceil(dimensions / 32);
}

export function dot(a: Float32Array, b: Float32Array): number {
  let sum = 0;
  for (let at = 0; at < a.length; at++) sum += a[at]! * b[at]!;
  return sum;
}

export function encode(vectors: readonly Float32Array[], dimensions: number): Codes {
  const width = codeBytes(dimensions);
  const sums = new Float64Array(dimensions);
  for (const vector of vectors) for (let at = 0; at < dimensions; at++) sums[at]! += vector[at]!;
  const center = Float32Array.from(sums, (sum) => sum / vectors.length);
  const numbers = new Float32Array(vectors.length * CODE_NUMBERS);
  const bits = new Uint8Array(vectors.length * width);
  const rest = new Float32Array(8 * width);
  for (const [row, vector] of vectors.entries()) {
    rest.fill(0);
    for (let at = 0; at < dimensions; at++) rest[at] = vector[at]! - center[at]!;
    const withCenter = dot(center, rest);
    rotate(rest);
    let sum = 0;
    for (let at = 0; at < rest.length; at++) {
      sum += Math.abs(rest[at]!);
      bits[row * width + (at >> 3)]! |= Number(rest[at]! > 0) << (at & 7);
    }
    const square = dot(rest, rest);
    const factor = sum === 0 ? 0 : square / sum;
    const error = Math.sqrt(Math.max(0, factor ** 2 * rest.length - square) / (rest.length - 1));
    numbers.set([factor, error, withCenter, Math.sqrt(dot(vector, vector))], row * CODE_NUMBERS);
  }
  return { center, numbers, bits };
}

/** The query's numbers are rounded to integers up to this size. Sums of eight then take 16 bits, and fit the first cache. */
const INTEGER_MAX = 4_095;

/** For each byte of a code and each of its values, the sum of the query's eight numbers with these signs. */
let sums = new Int16Array(0);

/** Writes for each of the rows a number that its product with the query is unlikely to exceed. */
export function boundProducts(query: Float32Array, codes: Codes, rows: Int32Array, bounds: Float32Array): void {
  const { center, numbers, bits } = codes;
  const width = codeBytes(query.length);
  const withCenter = dot(query, center);
  // The error grows with the part of the query that the center does not explain.
  const share = withCenter / dot(center, center) || 0;
  const rest = new Float32Array(8 * width);
  for (let at = 0; at < query.length; at++) rest[at] = query[at]! - share * center[at]!;
  rotate(rest);
  const unit = rest.reduce((max, each) => Math.max(max, Math.abs(each)), 0) / INTEGER_MAX || 1;
  fillSums(Int16Array.from(rest, (each) => Math.round(each / unit)));
  signedSums(sums, new Int32Array(bits.buffer, bits.byteOffset, bits.length >> 2), width >> 2, rows, bounds);
  const margin = MARGIN * Math.sqrt(dot(rest, rest));
  const rounding = ROUNDING * Math.sqrt(dot(query, query));
  for (let index = 0; index < rows.length; index++) {
    const at = rows[index]! * CODE_NUMBERS;
    const estimate = numbers[at]! * unit * bounds[index]! + numbers[at + 2]! * share + withCenter;
    bounds[index] = estimate + numbers[at + 1]! * margin + numbers[at + 3]! * rounding;
  }
}

function fillSums(query: Int16Array): void {
  if (sums.length < 32 * query.length) sums = new Int16Array(32 * query.length);
  const table = sums;
  for (let first = 0; first < query.length; first += 8) {
    const start = 32 * first;
    table[start] = 0;
    for (let bit = 0; bit < 8; bit++) table[start]! -= query[first + bit]!;
    for (let value = 1; value < 256; value++)
      table[start + value] =
        table[start + (value & (value - 1))]! + 2 * query[first + 31 - Math.clz32(value & -value)]!;
  }
}

/** Most of a search's time is spent here. */
function signedSums(
  table: Int16Array,
  words: Int32Array,
  width: number,
  rows: Int32Array,
  results: Float32Array,
): void {
  const end = width << 10;
  for (let index = 0; index < rows.length; index++) {
    let sum = 0;
    for (
      let at = Math.imul(rows[index]!, width), start = 0;
      start < end;
      at = (at + 1) | 0, start = (start + 1_024) | 0
    ) {
      const word = words[at]!;
      sum = (sum + table[start | (word & 255)]! + table[start | 256 | ((word >> 8) & 255)]!) | 0;
      sum = (sum + table[start | 512 | ((word >> 16) & 255)]! + table[start | 768 | (word >>> 24)]!) | 0;
    }
    results[index] = sum;
  }
}

/** A fixed rotation that spreads each number over all dimensions. It is part of the file format. */
function rotate(vector: Float32Array): void {
  const size = 1 << (31 - Math.clz32(vector.length));
  const scale = 1 / Math.sqrt(size);
  let signs = 0x2545f491;
  for (let step = 0; step < 2 * ROTATION_ROUNDS; step++) {
    // The Hadamard transform needs a power of two, so it alternates between both ends.
    const start = step % 2 === 0 ? 0 : vector.length - size;
    const end = start + size;
    for (let at = start; at < end; at++) {
      signs = (Math.imul(signs, 1_664_525) + 1_013_904_223) | 0;
      vector[at]! *= scale * ((signs >> 31) | 1);
    }
    for (let half = 1; half < size; half *= 2)
      for (let block = start; block < end; block += 2 * half)
        for (let at = block; at < block + half; at++) {
          const other = vector[at + half]!;
          vector[at + half] = vector[at]! - other;
          vector[at]! += other;
        }
  }
}
