// Finds the nearest vectors in files. The codes bound each vector's closeness, and exact vectors are read in the order
// of these bounds until no bound can beat the best so far.
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { VectorMetric } from '../../config/index.ts';
import type { ScanRange } from '../scan/index.ts';
import { firstFrom } from '../search/index.ts';
import { firstNumbers } from '../store/index.ts';
import { closenessBy, closenessOf } from './closeness.ts';
import { boundProducts, CODE_NUMBERS, dot } from './codes.ts';
import type { RowCodes, VectorFile } from './vector-file.ts';

/** Bounds that are sorted to choose the thresholds of the rounds. */
const SAMPLE_SIZE = 8_192;
/** Time after which unused codes leave the memory. */
const CACHE_MS = 300_000;

export interface Neighbor {
  readonly partition: number;
  readonly offset: number;
  readonly closeness: number;
  readonly stamp: number;
}

export interface NearestQuery {
  readonly vector: Float32Array;
  readonly metric: VectorMetric;
  readonly closenessMin: number;
  /** The offsets that pass the filter, by partition and in ascending order. Undefined without a filter. */
  readonly allowed: ReadonlyMap<number, Float64Array> | undefined;
  /** Maximum size of the codes that stay in memory. */
  readonly cacheBytes: number;
  /** At least this many exact vectors are read, whatever their bounds. */
  readonly readsMin: number;
}

/** Keeps the nearest `count`. */
export class Nearest {
  /** A neighbor must be at least this close. */
  threshold: number;
  readonly #count: number;
  #all: Neighbor[] = [];

  constructor(count: number, closenessMin: number) {
    this.#count = count;
    this.threshold = closenessMin;
  }

  add(neighbor: Neighbor): void {
    if (neighbor.closeness >= this.threshold && this.#all.push(neighbor) >= 1.25 * this.#count) this.sorted();
  }

  sorted(): readonly Neighbor[] {
    this.#all = this.#all.sort(byCloseness).slice(0, this.#count);
    if (this.#all.length === this.#count) this.threshold = this.#all.at(-1)!.closeness;
    return this.#all;
  }
}

export function byCloseness(a: Neighbor, b: Neighbor): number {
  return b.closeness - a.closeness || a.partition - b.partition || b.offset - a.offset;
}

const cache = new Map<string, { readonly codes: RowCodes; usedMs: number }>();
let cachedBytes = 0;

/** Evicts only what the running search does not use. Evicting the oldest would keep nothing of a topic that is too large. */
function codesOf(file: VectorFile, bytesMax: number, startMs: number): RowCodes {
  const entry = cache.get(file.path) ?? { codes: file.codes(), usedMs: 0 };
  entry.usedMs = performance.now();
  if (cache.has(file.path)) return entry.codes;
  if (cachedBytes + file.codesBytes > bytesMax) forgetCodes(startMs - 10_000);
  if (cachedBytes + file.codesBytes <= bytesMax) {
    cache.set(file.path, entry);
    cachedBytes += file.codesBytes;
  }
  return entry.codes;
}

export function forgetCodes(unusedSinceMs = performance.now() - CACHE_MS): void {
  for (const [path, { codes, usedMs }] of cache)
    if (usedMs < unusedSinceMs && cache.delete(path)) cachedBytes -= codes.bits.buffer.byteLength;
}

/** The rows of a file that a search compares, each with the bound of its closeness. */
interface Bounded {
  readonly file: VectorFile;
  readonly partition: number;
  readonly offsets: Float64Array;
  readonly rows: Int32Array;
  readonly bounds: Float32Array;
}

/** Adds the nearest vectors of some open files. Throws DamagedStoreError. */
export async function addStored(
  files: readonly (ScanRange & { readonly file: VectorFile })[],
  query: NearestQuery,
  nearest: Nearest,
): Promise<void> {
  const startMs = performance.now();
  const parts: Bounded[] = [];
  for (const { file, ...range } of files) {
    parts.push(bounded(file, codesOf(file, query.cacheBytes, startMs), range, query));
    await nextTurn();
  }
  const step = Math.ceil(parts.reduce((sum, { rows }) => sum + rows.length, 1) / SAMPLE_SIZE);
  const cuts = sampleOf(parts, step);
  const first = Math.max(1, Math.ceil(query.readsMin / step));
  for (let [rank, above] = [first, Number.POSITIVE_INFINITY]; above > nearest.threshold; rank *= 4) {
    const cut = cuts.at(-rank) ?? Number.NEGATIVE_INFINITY;
    for (const part of parts) {
      addBetween(part, rank === first ? cut : Math.max(cut, nearest.threshold), above, query, nearest);
      if (rank > SAMPLE_SIZE / 16) await nextTurn();
    }
    nearest.sorted();
    above = cut;
  }
}

function bounded(
  file: VectorFile,
  codes: RowCodes,
  range: ScanRange,
  { vector, metric, allowed }: NearestQuery,
): Bounded {
  const { offsets, numbers } = codes;
  const queryLength = Math.sqrt(dot(vector, vector));
  const rows = rowsOf(offsets, range, allowed);
  const bounds = new Float32Array(rows.length);
  if (rows.length > 0) boundProducts(vector, codes, rows, bounds);
  for (let at = 0; at < rows.length; at++)
    bounds[at] = closenessBy(metric, bounds[at]!, queryLength, numbers[rows[at]! * CODE_NUMBERS + 3]!);
  return { file, partition: range.partition, offsets, rows, bounds };
}

/** In ascending order. */
function sampleOf(parts: readonly Bounded[], step: number): Float32Array {
  const sample: number[] = [];
  for (const { bounds } of parts)
    for (let at = 0; at < bounds.length; at += step) if (Number.isFinite(bounds[at])) sample.push(bounds[at]!);
  return new Float32Array(sample).sort();
}

/** Reads the vectors whose bounds are in [min, max). */
function addBetween(
  { file, partition, offsets, rows, bounds }: Bounded,
  min: number,
  max: number,
  { vector, metric }: NearestQuery,
  nearest: Nearest,
): void {
  const queryLength = Math.sqrt(dot(vector, vector));
  for (let at = nextBetween(bounds, 0, min, max); at < bounds.length; at = nextBetween(bounds, at + 1, min, max)) {
    const stamp = file.read(rows[at]!);
    const closeness = closenessOf(metric, vector, queryLength, file.vector);
    if (closeness >= nearest.threshold) nearest.add({ partition, offset: offsets[rows[at]!]!, closeness, stamp });
  }
}

function nextBetween(bounds: Float32Array, from: number, min: number, max: number): number {
  let at = from;
  while (at < bounds.length && !(bounds[at]! >= min && bounds[at]! < max)) at++;
  return at;
}

function rowsOf(
  offsets: Float64Array,
  { partition, from, to }: ScanRange,
  allowed: NearestQuery['allowed'],
): Int32Array {
  const rows = firstNumbers(offsets.length).subarray(firstFrom(offsets, from), firstFrom(offsets, to));
  if (allowed === undefined) return rows;
  const own = allowed.get(partition) ?? new Float64Array(0);
  const kept = new Int32Array(rows.length);
  let at = firstFrom(own, from);
  let count = 0;
  for (let row = rows[0] ?? 0, end = row + rows.length; row < end; row++) {
    while (at < own.length && own[at]! < offsets[row]!) at++;
    if (at < own.length && own[at] === offsets[row]) kept[count++] = row;
  }
  return kept.subarray(0, count);
}
