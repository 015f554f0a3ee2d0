// What a prefilter says about the numbers and times of one column. It must be that of a test for single values.
import { DATE_MARK, VALUE_MARK } from '../../values/index.ts';
import type { Prefilter } from '../query/prefilter.ts';

export type Interval = readonly [min: number, max: number];

const ALWAYS: readonly Interval[] = [[Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY]];

/** In which values can match: numbers, with false and true as 0 and 1, or the milliseconds of dates that are no text. */
type Scale = 'numbers' | 'booleans' | 'times';

const known: Record<Scale, WeakMap<Prefilter, readonly Interval[]>> = {
  numbers: new WeakMap(),
  booleans: new WeakMap(),
  times: new WeakMap(),
};

/** Each matching value is in one of these, which are sorted by their beginning. */
export function intervalsOf(prefilter: Prefilter, scale: Scale): readonly Interval[] {
  if (!known[scale].has(prefilter))
    known[scale].set(
      prefilter,
      findIntervals(prefilter, scale).toSorted((a, b) => a[0] - b[0] || 0),
    );
  return known[scale].get(prefilter)!;
}

export function isAlways(intervals: readonly Interval[]): boolean {
  return intervals.includes(ALWAYS[0]!);
}

function findIntervals(prefilter: Prefilter, scale: Scale): readonly Interval[] {
  if (prefilter.kind === 'none' || prefilter.kind === 'pattern') return [];
  if (prefilter.kind === 'maybe') return findIntervals(prefilter.of, scale);
  if (prefilter.kind === 'or') return prefilter.of.flatMap((each) => findIntervals(each, scale));
  if (prefilter.kind === 'and')
    return prefilter.of.map((each) => findIntervals(each, scale)).find((each) => !isAlways(each)) ?? ALWAYS;
  if (prefilter.kind !== 'words') return ALWAYS;
  const [word = ''] = prefilter.words;
  if (scale === 'times') return word !== DATE_MARK ? [] : prefilter.span === undefined ? ALWAYS : [prefilter.span];
  if (!word.startsWith(VALUE_MARK)) return [];
  if (prefilter.isPrefix) return ALWAYS;
  const text = word.slice(VALUE_MARK.length);
  const truth = ['false', 'true'].indexOf(text);
  if (truth >= 0 !== (scale === 'booleans')) return [];
  return [truth < 0 ? [Number(text), Number(text)] : [truth, truth]];
}
