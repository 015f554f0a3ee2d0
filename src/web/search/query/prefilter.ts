import type { ScanRange } from '../../scan/index.ts';
import type { Phrase, TermPattern } from '../../store/index.ts';
import { isStopWord } from '../../values/index.ts';
import type { Place } from '../document/document.ts';
import type { Field } from '../document/field.ts';

/**
 * A necessary condition for a match that can be checked without decoding: in the index, or in a batch's raw bytes. A
 * prefilter may accept too much, never too little; the query's matcher decides.
 */
export type Prefilter =
  /** Every document matches. */
  | { readonly kind: 'all' }
  | { readonly kind: 'none' }
  | WordsPrefilter
  /** One leaf of the field has a word of the pattern. */
  | { readonly kind: 'pattern'; readonly field: string; readonly pattern: TermPattern }
  /** A condition on the record's location or timestamp. */
  | {
      readonly kind: 'place';
      readonly field: keyof Place | 'id';
      readonly matches: (place: Place) => boolean;
      readonly bounds?: Bounds;
    }
  | { readonly kind: 'and' | 'or'; readonly of: readonly Prefilter[] }
  | { readonly kind: 'atLeast'; readonly min: number; readonly of: readonly Prefilter[] }
  | { readonly kind: 'not'; readonly of: Prefilter }
  /** A superset of the matches. */
  | { readonly kind: 'maybe'; readonly of: Prefilter; readonly range?: ValueRange };

/** Each match has a value of the field from `min` to `max`, as a number or as a time in milliseconds. */
interface ValueRange {
  readonly field: Field;
  readonly min: number;
  readonly max: number;
}

/** One leaf of the field has the phrase. */
export interface WordsPrefilter extends Phrase {
  readonly kind: 'words';
  readonly field: string;
  /** The leaf has this many words, not counting stop words. */
  readonly length?: number;
  /** With DATE_MARK: the first and the last millisecond that the date can have. */
  readonly span?: readonly [fromMs: number, toMs: number];
}

/** Inclusive bounds on a match's partition, offset or timestamp. */
export interface Bounds {
  readonly field: 'partition' | 'offset' | 'timestamp';
  readonly min: number;
  readonly max: number;
}

export const ALL: Prefilter = { kind: 'all' };
export const NONE: Prefilter = { kind: 'none' };
/** Nothing is known: each document must be looked at. */
export const UNKNOWN: Prefilter = { kind: 'maybe', of: ALL };

export function maybe(of: Prefilter): Prefilter {
  return of.kind === 'none' || of.kind === 'maybe' ? of : { kind: 'maybe', of };
}

export function wordsPrefilter(field: string, words: readonly string[], isPrefix = false): Prefilter {
  return words.length === 0 ? UNKNOWN : { kind: 'words', field, words, isPrefix };
}

/** For leaves that have these words and no others. */
export function wholePrefilter(field: string, words: readonly string[]): Prefilter {
  const length = words.filter((word) => !isStopWord(word)).length;
  return words.length === 0 ? UNKNOWN : { kind: 'words', field, words, isPrefix: false, length };
}

export function patternPrefilter(field: string, pattern: TermPattern): Prefilter {
  return { kind: 'pattern', field, pattern };
}

export function and(prefilters: readonly Prefilter[]): Prefilter {
  if (prefilters.some(({ kind }) => kind === 'none')) return NONE;
  const of = prefilters
    .filter(({ kind }) => kind !== 'all')
    .flatMap((prefilter) => (prefilter.kind === 'and' ? prefilter.of : [prefilter]));
  return of.length === 0 ? ALL : of.length === 1 ? of[0]! : { kind: 'and', of };
}

export function or(prefilters: readonly Prefilter[]): Prefilter {
  const of = prefilters
    .filter(({ kind }) => kind !== 'none')
    .flatMap((prefilter) => (prefilter.kind === 'or' ? prefilter.of : [prefilter]));
  if (of.some(({ kind }) => kind === 'all')) return ALL;
  return of.length === 0 ? NONE : of.length === 1 ? of[0]! : { kind: 'or', of };
}

export function not(of: Prefilter): Prefilter {
  if (of.kind === 'all') return NONE;
  if (of.kind === 'none') return ALL;
  return isExact(of) ? { kind: 'not', of } : UNKNOWN;
}

/** Whether the documents that the prefilter describes are exactly the matches. */
export function isExact(prefilter: Prefilter): boolean {
  if (prefilter.kind === 'maybe') return false;
  if (prefilter.kind === 'and' || prefilter.kind === 'or' || prefilter.kind === 'atLeast')
    return prefilter.of.every(isExact);
  return prefilter.kind === 'not' ? isExact(prefilter.of) : true;
}

/** The conditions that all matches fulfil. */
export function conditions(prefilter: Prefilter): readonly Prefilter[] {
  if (prefilter.kind === 'and') return prefilter.of.flatMap(conditions);
  return prefilter.kind === 'maybe' ? conditions(prefilter.of).map(maybe) : [prefilter];
}

/** The bounds of this field for all matches. */
export function boundsOf(prefilter: Prefilter, field: Bounds['field']): { readonly min: number; readonly max: number } {
  let min = Number.NEGATIVE_INFINITY;
  let max = Number.POSITIVE_INFINITY;
  for (const condition of conditions(prefilter)) {
    const plain = condition.kind === 'maybe' ? condition.of : condition;
    if (plain.kind !== 'place' || plain.bounds?.field !== field) continue;
    min = Math.max(min, plain.bounds.min);
    max = Math.min(max, plain.bounds.max);
  }
  return { min, max };
}

/** The parts of the ranges that are within the bounds on partition and offset. */
export function rangesWithin(prefilter: Prefilter, ranges: readonly ScanRange[]): ScanRange[] {
  const [offsets, partitions] = [boundsOf(prefilter, 'offset'), boundsOf(prefilter, 'partition')];
  return ranges
    .map((range) => ({ ...range, from: Math.max(range.from, offsets.min), to: Math.min(range.to, offsets.max + 1) }))
    .filter(({ partition, from, to }) => from < to && partition >= partitions.min && partition <= partitions.max);
}

/** Whether anything in this topic can match. */
export function mayMatchIn(prefilter: Prefilter, topic: string): boolean {
  switch (prefilter.kind) {
    case 'none':
      return false;
    case 'place':
      return prefilter.field !== 'topic' || prefilter.matches({ topic, partition: 0, offset: 0, timestamp: 0 });
    case 'and':
      return prefilter.of.every((each) => mayMatchIn(each, topic));
    case 'or':
    case 'atLeast':
      return prefilter.of.some((each) => mayMatchIn(each, topic));
    case 'maybe':
      return mayMatchIn(prefilter.of, topic);
    case 'not':
      return prefilter.of.kind !== 'place' || prefilter.of.field !== 'topic' || !mayMatchIn(prefilter.of, topic);
    default:
      return true;
  }
}
