// What a prefilter says about the values of one column. It must be that of a test for single values.
import { LRUCache } from 'lru-cache';
import type { Found, Words } from '../../store/index.ts';
import { DATE_MARK, VALUE_MARK } from '../../values/index.ts';
import type { Prefilter } from '../query/prefilter.ts';
import type { KeptWords } from './kept-words.ts';
import { intersection, NO_ROWS, unionOf } from './rows.ts';

export type Interval = readonly [min: number, max: number];

/** Maximum number of texts that a clause remembers, and what it counts for each column. */
const [FOUND_MAX, ENTRY_TEXTS] = [2 ** 17 + 2 ** 14, 100];
const NOTHING: Found = { texts: NO_ROWS, sure: NO_ROWS };
const ALWAYS: readonly Interval[] = [[Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY]];

/** The strings that can match; undefined for all. Without `words`, they are dates, which `intervalsOf` narrows down. */
export function textsOf(prefilter: Prefilter, words: (() => KeptWords) | undefined): Found | undefined {
  if (prefilter.kind === 'none') return NOTHING;
  if (prefilter.kind === 'words') {
    const [first] = prefilter.words;
    if (first!.startsWith(VALUE_MARK)) return NOTHING;
    return words?.().find(prefilter.words, prefilter.isPrefix) ?? (first === DATE_MARK ? undefined : NOTHING);
  }
  if (prefilter.kind === 'vocabulary') return words === undefined ? NOTHING : inVocabulary(prefilter, words().words);
  if (prefilter.kind === 'maybe') {
    const found = textsOf(prefilter.of, words);
    return found && { texts: found.texts, sure: NO_ROWS };
  }
  if (prefilter.kind !== 'and' && prefilter.kind !== 'or') return undefined;
  const each = prefilter.of.map((part) => textsOf(part, words));
  const known = each.filter((found) => found !== undefined);
  if (known.length < (prefilter.kind === 'or' ? each.length : 1)) return undefined;
  const join = prefilter.kind === 'or' ? unionOf : (all: Int32Array[]) => all.reduce(intersection);
  const texts = join(known.map((found) => found.texts));
  if (known.length < each.length) return { texts, sure: NO_ROWS };
  return {
    texts,
    sure: known.every((found) => found.sure === found.texts) ? texts : join(known.map(({ sure }) => sure)),
  };
}

/** Slices of a part need the same texts, which take long to find. */
const vocabularies = new WeakMap<Prefilter, LRUCache<Words, Found>>();

function inVocabulary(prefilter: Prefilter & { kind: 'vocabulary' }, words: Words): Found {
  const own = vocabularies.get(prefilter) ?? new LRUCache({ maxSize: FOUND_MAX });
  vocabularies.set(prefilter, own);
  const texts = own.get(words) ?? words.findEach(prefilter.start, prefilter.test);
  own.set(words, texts, { size: ENTRY_TEXTS + texts.texts.length });
  return texts;
}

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
  if (prefilter.kind === 'none' || prefilter.kind === 'vocabulary') return [];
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
