import type { Place } from '../document/document.ts';

/**
 * What a document must have to match a query, in terms that can be checked without decoding it: by the index, or in the raw bytes of a
 * batch. The matcher of the query decides what is right; a need may only be wider.
 */
export type Need =
  /** Every document matches. */
  | { readonly kind: 'all' }
  | { readonly kind: 'none' }
  /** One leaf of the field contains these words, one after the other; the last one may be the beginning of a word. */
  | { readonly kind: 'words'; readonly field: string; readonly words: readonly string[]; readonly isPrefix: boolean }
  /** The place of the record decides. */
  | {
      readonly kind: 'place';
      readonly field: keyof Place | 'id';
      readonly matches: (place: Place) => boolean;
      readonly bounds?: Bounds;
    }
  | { readonly kind: 'and' | 'or'; readonly of: readonly Need[] }
  | { readonly kind: 'not'; readonly of: Need }
  /** The matches are among these. */
  | { readonly kind: 'maybe'; readonly of: Need };

/** Inclusive limits that the place of a match is within. */
export interface Bounds {
  readonly field: 'partition' | 'offset' | 'timestamp';
  readonly min: number;
  readonly max: number;
}

export const ALL: Need = { kind: 'all' };
export const NONE: Need = { kind: 'none' };
/** Nothing is known: each document must be looked at. */
export const UNKNOWN: Need = { kind: 'maybe', of: ALL };

export function maybe(of: Need): Need {
  return of.kind === 'none' || of.kind === 'maybe' ? of : { kind: 'maybe', of };
}

export function wordsNeed(field: string, words: readonly string[], isPrefix = false): Need {
  return words.length === 0 ? UNKNOWN : { kind: 'words', field, words, isPrefix };
}

export function and(needs: readonly Need[]): Need {
  if (needs.some(({ kind }) => kind === 'none')) return NONE;
  const of = needs.filter(({ kind }) => kind !== 'all').flatMap((need) => (need.kind === 'and' ? need.of : [need]));
  return of.length === 0 ? ALL : of.length === 1 ? of[0]! : { kind: 'and', of };
}

export function or(needs: readonly Need[]): Need {
  const of = needs.filter(({ kind }) => kind !== 'none').flatMap((need) => (need.kind === 'or' ? need.of : [need]));
  if (of.some(({ kind }) => kind === 'all')) return ALL;
  return of.length === 0 ? NONE : of.length === 1 ? of[0]! : { kind: 'or', of };
}

export function not(of: Need): Need {
  if (of.kind === 'all') return NONE;
  if (of.kind === 'none') return ALL;
  return isExact(of) ? { kind: 'not', of } : UNKNOWN;
}

/** Whether the documents that the need describes are exactly the matches. */
export function isExact(need: Need): boolean {
  if (need.kind === 'maybe') return false;
  if (need.kind === 'and' || need.kind === 'or') return need.of.every(isExact);
  return need.kind === 'not' ? isExact(need.of) : true;
}

/** The conditions that all matches fulfil. */
export function conditions(need: Need): readonly Need[] {
  if (need.kind === 'and') return need.of.flatMap(conditions);
  return need.kind === 'maybe' ? conditions(need.of).map(maybe) : [need];
}

/** The limits for the places of all matches. */
export function boundsOf(need: Need, field: Bounds['field']): { readonly min: number; readonly max: number } {
  let min = Number.NEGATIVE_INFINITY;
  let max = Number.POSITIVE_INFINITY;
  for (const condition of conditions(need)) {
    const plain = condition.kind === 'maybe' ? condition.of : condition;
    if (plain.kind !== 'place' || plain.bounds?.field !== field) continue;
    min = Math.max(min, plain.bounds.min);
    max = Math.min(max, plain.bounds.max);
  }
  return { min, max };
}

/** Whether anything in this topic can match. */
export function mayMatchIn(need: Need, topic: string): boolean {
  switch (need.kind) {
    case 'none':
      return false;
    case 'place':
      return need.field !== 'topic' || need.matches({ topic, partition: 0, offset: 0, timestamp: 0 });
    case 'and':
      return need.of.every((each) => mayMatchIn(each, topic));
    case 'or':
      return need.of.some((each) => mayMatchIn(each, topic));
    case 'maybe':
      return mayMatchIn(need.of, topic);
    case 'not':
      return need.of.kind !== 'place' || need.of.field !== 'topic' || !mayMatchIn(need.of, topic);
    default:
      return true;
  }
}
