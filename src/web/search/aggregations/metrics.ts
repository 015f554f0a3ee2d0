import { Decimal } from '../../../decoding/index.ts';
import type { Leaf } from '../../values/index.ts';
import type { JsonObject, Options } from '../request/json-object.ts';
import type { Numbers } from '../table/numbers.ts';
import { type Aggregation, aggregation } from './aggregation.ts';
import { amountOf, doubleText, type ValueSource } from './source.ts';

interface Stats {
  count: number;
  sum: number;
  /** Compensates for rounding errors, so that ten times 0.1 is 1. */
  lost: number;
  squares: number;
  min: number;
  max: number;
  hasDates: boolean;
}

type Metric = (options: Options, source: ValueSource) => Aggregation;

/** The rounding error of a sum, by Knuth's method. */
function lostIn(a: number, b: number): number {
  const sum = a + b;
  const ofB = sum - a;
  return a - (sum - ofB) + (b - ofB);
}

function addToSum(stats: Stats, value: number): void {
  stats.lost += lostIn(stats.sum, value);
  stats.sum += value;
}

function addNumber(stats: Stats, value: number): void {
  stats.count++;
  addToSum(stats, value);
  stats.squares += value * value;
  if (value < stats.min) stats.min = value;
  if (value > stats.max) stats.max = value;
}

/** The values that `addNumbers` has fetched. They are few enough to stay in the processor's cache. */
const gathered = new Float64Array(1_024);

/** As `addNumber` for each. A loop that only fetches the values waits for several of them at once. */
function addNumbers(stats: Stats, numbers: Int32Array | Float64Array, positions: Int32Array): void {
  for (let from = 0; from < positions.length; from += gathered.length) {
    const count = Math.min(gathered.length, positions.length - from);
    for (let at = 0; at < count; at++) gathered[at] = numbers[positions[from + at]!]!;
    addGathered(stats, count);
  }
}

function touch(numbers: Numbers): number {
  let sum = 0;
  for (let at = 0, step = 64 / numbers.BYTES_PER_ELEMENT; at < numbers.length; at += step) sum += numbers[at]!;
  return sum;
}

/** Variables stay in the processor's registers, and fields do not. */
function addGathered(stats: Stats, length: number): void {
  let { count, sum, lost, squares, min, max } = stats;
  for (let at = 0; at < length; at++) {
    const value = gathered[at]!;
    if (!Number.isFinite(value)) continue;
    count++;
    lost += lostIn(sum, value);
    sum += value;
    squares += value * value;
    if (value < min) min = value;
    if (value > max) max = value;
  }
  stats.count = count;
  stats.sum = sum;
  stats.lost = lost;
  stats.squares = squares;
  stats.min = min;
  stats.max = max;
}

/** A metric over numbers. For dates, results that are times are also formatted. Other text is ignored. */
function numericMetric(source: ValueSource, finish: (stats: Stats) => JsonObject): Aggregation {
  let [last, visits] = [undefined as Numbers | undefined, 0];
  /** Several buckets read a column at scattered places. That is faster after one pass has brought it into the processor's cache. */
  const cached = (numbers: Numbers): Numbers => {
    [last, visits] = [numbers, numbers === last ? visits + 1 : 1];
    if (visits === 3) gathered[0] = touch(numbers);
    return numbers;
  };
  const addLeaf = (stats: Stats, leaf: Leaf): void => {
    const ms = source.dateOf(leaf);
    const value = ms ?? amountOf(leaf);
    if (ms !== undefined) stats.hasDates = true;
    if (value !== undefined) addNumber(stats, value);
  };
  return aggregation<Stats>({
    start: () => ({ count: 0, sum: 0, lost: 0, squares: 0, min: Infinity, max: -Infinity, hasDates: false }),
    add(stats, document) {
      for (const leaf of source.leaves(document)) addLeaf(stats, leaf);
    },
    addRows(stats, table, rows) {
      const vectors = source.vectors(table);
      for (const vector of vectors ?? []) {
        const own = (source.field.isKeyword ? undefined : vector.times) ?? vector;
        const { positions } = own.valuesIn(rows);
        if (own.hasNumbers) addNumbers(stats, cached(own.numbersAt(positions)), positions);
        else for (const at of positions) addLeaf(stats, own.leaf(at));
        if (own !== vector && positions.length > 0) stats.hasDates = true;
      }
      return vectors !== undefined;
    },
    merge(into, from) {
      into.count += from.count;
      addToSum(into, from.sum);
      into.lost += from.lost;
      into.squares += from.squares;
      into.min = Math.min(into.min, from.min);
      into.max = Math.max(into.max, from.max);
      into.hasDates ||= from.hasDates;
    },
    finish(stats) {
      const found = finish({ ...stats, sum: stats.sum + (stats.lost || 0) });
      const shown = Object.fromEntries(Object.entries(found).map(([name, value]) => [name, withExponent(value)]));
      if (stats.count === 0 || !(stats.hasDates || source.isTime)) return shown;
      const times = ['value', 'min', 'max', 'avg', 'sum'].filter((name) => name in found);
      const texts = times.map((name) => [`${name}_as_string`, source.dates.print(found[name] as number)]);
      return { ...shown, ...Object.fromEntries(texts) };
    },
  });
}

/** Results are doubles. Written out, a large one would look like an exact integer with wrong last digits. */
function withExponent(value: unknown): unknown {
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? new Decimal(doubleText(value as number)) : value;
}

function basicStats({ count, min, max, sum }: Stats): Readonly<Record<string, number | null>> {
  return count === 0 ? { count, min: null, max: null, avg: null, sum } : { count, min, max, avg: sum / count, sum };
}

function extendedStats(stats: Stats, sigma: number): JsonObject {
  const { count, sum, squares } = stats;
  const known = (value: number): number | null => (count === 0 ? null : value);
  const spread = Math.max(0, squares - (sum * sum) / count);
  const [variance, sampling] = [spread / count, spread / (count - 1)];
  const bound = (sign: number, of: number): number | null => known(sum / count + sign * sigma * Math.sqrt(of));
  return {
    ...basicStats(stats),
    sum_of_squares: known(squares),
    variance: known(variance),
    variance_population: known(variance),
    variance_sampling: known(sampling),
    std_deviation: known(Math.sqrt(variance)),
    std_deviation_population: known(Math.sqrt(variance)),
    std_deviation_sampling: known(Math.sqrt(sampling)),
    std_deviation_bounds: {
      upper: bound(1, variance),
      lower: bound(-1, variance),
      upper_population: bound(1, variance),
      lower_population: bound(-1, variance),
      upper_sampling: bound(1, sampling),
      lower_sampling: bound(-1, sampling),
    },
  };
}

function oneOfStats(name: string): Metric {
  return (_, source) => numericMetric(source, (stats) => ({ value: basicStats(stats)[name] }));
}

export const METRICS: Readonly<Record<string, Metric>> = {
  avg: oneOfStats('avg'),
  min: oneOfStats('min'),
  max: oneOfStats('max'),
  sum: oneOfStats('sum'),
  stats: (_, source) => numericMetric(source, basicStats),
  extended_stats(options, source) {
    const sigma = options.number('sigma') ?? 2;
    return numericMetric(source, (stats) => extendedStats(stats, sigma));
  },
  value_count: (_, source) =>
    aggregation<{ count: number }>({
      start: () => ({ count: 0 }),
      add(state, document) {
        const leaves = source.leaves(document);
        // A keyword that occurs twice in a record counts once.
        state.count += source.field.isKeyword && leaves.length > 1 ? new Set(leaves).size : leaves.length;
      },
      addRows(state, table, rows) {
        const vectors = source.vectors(table);
        const mayRepeat = source.field.isKeyword && (vectors?.length !== 1 || !vectors[0]!.hasPlainTexts);
        if (vectors === undefined || mayRepeat) return false;
        for (const vector of vectors) state.count += vector.valuesIn(rows).positions.length;
        return true;
      },
      merge(into, { count }) {
        into.count += count;
      },
      finish: ({ count }) => ({ value: count }),
    }),
};
