// Evaluates a prefilter for all texts of one column, from its terms and postings.
import {
  allTexts,
  bothSets,
  eitherSet,
  type Frequencies,
  NO_TEXTS,
  newTextSet,
  type Postings,
  setWithout,
  type Terms,
  type TextSet,
  textSetOf,
} from '../../store/index.ts';
import { DATE_MARK, VALUE_MARK } from '../../values/index.ts';
import type { Prefilter, WordsPrefilter } from '../query/prefilter.ts';

/** The terms of a prefix or pattern are kept for its scores if they are at most this many. */
const LISTED_MAX = 256;

export interface TextMatches {
  /** The texts that can match. */
  readonly possible: TextSet;
  /** Those of them that need no look at the text. */
  readonly sure: TextSet;
}

export type MatchedTerms = readonly (readonly [term: string, postings: Postings])[];

/** Returns what `compute` has returned before for this prefilter and column, if that is still known. */
type Remember = <Result>(prefilter: Prefilter, compute: () => Result, bytesOf: (result: Result) => number) => Result;

const exactly = (set: TextSet): TextMatches => ({ possible: set, sure: set });

export class TermMatcher {
  readonly terms: Terms;
  readonly #remember: Remember;

  constructor(terms: Terms, remember: Remember) {
    this.terms = terms;
    this.#remember = remember;
  }

  /** Each slice of a table and each bucket asks again, and a list can have thousands of words. */
  matches(prefilter: Prefilter): TextMatches {
    if (prefilter.kind !== 'and' && prefilter.kind !== 'or' && prefilter.kind !== 'atLeast') return this.#of(prefilter);
    return this.#remember(
      prefilter,
      () => this.#of(prefilter),
      ({ possible, sure }) => possible.byteLength + sure.byteLength,
    );
  }

  /** The result may be wrong for the texts of `known`, which match anyway. */
  #of(prefilter: Prefilter, known = NO_TEXTS): TextMatches {
    switch (prefilter.kind) {
      case 'none':
        return exactly(NO_TEXTS);
      case 'pattern':
        return exactly(this.#walk(prefilter).set);
      case 'words':
        return exactly(this.#withWords(prefilter));
      case 'maybe':
        return { possible: this.#of(prefilter.of, known).possible, sure: NO_TEXTS };
      case 'and':
        return this.#all(prefilter.of, known);
      case 'or':
        return this.#any(prefilter.of, known);
      case 'atLeast':
        return this.#some(prefilter.of, prefilter.min);
      default:
        return { possible: allTexts(this.terms.textCount), sure: NO_TEXTS };
    }
  }

  /** Not for a lone prefix. */
  frequenciesOf(phrase: WordsPrefilter): Frequencies {
    return this.#remember(
      phrase,
      () => this.terms.frequenciesOf(phrase),
      ({ texts, counts }) => texts.buffer.byteLength + (counts?.buffer.byteLength ?? 0),
    );
  }

  /** For a pattern or a lone prefix. */
  termsMatching(prefilter: Prefilter): MatchedTerms {
    const { listed } = this.#walk(prefilter);
    if (listed.length <= LISTED_MAX) return listed;
    const all: MatchedTerms[number][] = [];
    this.terms.each(wantedBy(prefilter), (postings, text) => all.push([text(), postings]));
    return all;
  }

  #walk(prefilter: Prefilter): { readonly set: TextSet; readonly listed: MatchedTerms } {
    return this.#remember(
      prefilter,
      () => {
        let set = NO_TEXTS;
        const listed: MatchedTerms[number][] = [];
        this.terms.each(wantedBy(prefilter), (postings, text) => {
          set = postings.addTo(set === NO_TEXTS ? newTextSet(this.terms.textCount) : set);
          if (listed.length <= LISTED_MAX) listed.push([text(), postings]);
        });
        return { set, listed };
      },
      ({ set, listed }) => listed.reduce((sum, [, { sizeBytes }]) => sum + sizeBytes, set.byteLength),
    );
  }

  #withWords(prefilter: WordsPrefilter): TextSet {
    const { words, isPrefix, length } = prefilter;
    if (words[0]!.startsWith(VALUE_MARK) || (words[0] === DATE_MARK && !this.terms.hasDates)) return NO_TEXTS;
    if (words.length === 1 && isPrefix) return this.#walk(prefilter).set;
    if (isSingleTerm(prefilter)) return this.terms.postingsOf(words[0]!)?.textSet() ?? NO_TEXTS;
    const { texts } = length === undefined ? this.frequenciesOf(prefilter) : this.terms.frequenciesOf(prefilter);
    if (length === undefined || texts.length === 0) return textSetOf(texts, this.terms.textCount);
    const { lengths } = this.terms;
    return textSetOf(
      texts.filter((text) => lengths[text] === length),
      this.terms.textCount,
    );
  }

  #all(parts: readonly Prefilter[], known: TextSet): TextMatches {
    let found = this.#of(parts[0]!, known);
    for (const part of parts.slice(1)) {
      if (setWithout(found.possible, known) === NO_TEXTS) return exactly(NO_TEXTS);
      found = joined(found, this.#of(part, known), bothSets);
    }
    return found;
  }

  #any(parts: readonly Prefilter[], known: TextSet): TextMatches {
    // A list can have thousands of terms, which share one set.
    let set = NO_TEXTS;
    for (const part of parts) {
      const postings = isSingleTerm(part) ? this.terms.postingsOf((part as WordsPrefilter).words[0]!) : undefined;
      if (postings !== undefined) set = postings.addTo(set === NO_TEXTS ? newTextSet(this.terms.textCount) : set);
    }
    let found = exactly(set);
    for (const part of parts)
      if (!isSingleTerm(part)) found = joined(found, this.#of(part, eitherSet(known, found.sure)), eitherSet);
    return found;
  }

  #some(parts: readonly Prefilter[], min: number): TextMatches {
    const { textCount } = this.terms;
    // Each text has a counter with one bit in each of these sets. It begins so that it overflows at `min`.
    const width = 32 - Math.clz32(min);
    const digits = Array.from({ length: width }, (_, at) => newTextSet(textCount).fill(-((-min >> at) & 1)));
    const sure = newTextSet(textCount);
    let doubts = NO_TEXTS;
    for (const part of parts) {
      const found = this.#of(part);
      countTexts(found.sure, digits, sure);
      doubts = eitherSet(doubts, setWithout(found.possible, found.sure));
    }
    return { possible: eitherSet(sure, doubts), sure };
  }
}

function countTexts(texts: TextSet, digits: readonly TextSet[], overflown: TextSet): void {
  for (let cell = 0; cell < texts.length; cell++) {
    let carry = texts[cell]!;
    for (let at = 0; carry !== 0 && at < digits.length; at++) {
      const digit = digits[at]!;
      const before = digit[cell]!;
      digit[cell] = before ^ carry;
      carry &= before;
    }
    overflown[cell]! |= carry;
  }
}

function joined(a: TextMatches, b: TextMatches, join: (a: TextSet, b: TextSet) => TextSet): TextMatches {
  const possible = join(a.possible, b.possible);
  return { possible, sure: a.possible === a.sure && b.possible === b.sure ? possible : join(a.sure, b.sure) };
}

function isSingleTerm(prefilter: Prefilter): boolean {
  return (
    prefilter.kind === 'words' && prefilter.words.length === 1 && !prefilter.isPrefix && prefilter.length === undefined
  );
}

function wantedBy(prefilter: Prefilter): Parameters<Terms['each']>[0] {
  return prefilter.kind === 'pattern' ? prefilter.pattern : (prefilter as WordsPrefilter).words[0]!;
}
