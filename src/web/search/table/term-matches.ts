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
  textsInSet,
} from '../../store/index.ts';
import { VALUE_MARK } from '../../values/index.ts';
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

  /** The result may be wrong for the texts of `known`, which match anyway. */
  matches(prefilter: Prefilter, known = NO_TEXTS): TextMatches {
    switch (prefilter.kind) {
      case 'none':
        return exactly(NO_TEXTS);
      case 'pattern':
        return exactly(this.#walk(prefilter).set);
      case 'words':
        return exactly(this.#withWords(prefilter));
      case 'maybe':
        return { possible: this.matches(prefilter.of, known).possible, sure: NO_TEXTS };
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
    if (words[0]!.startsWith(VALUE_MARK)) return NO_TEXTS;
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
    let found = this.matches(parts[0]!, known);
    for (const part of parts.slice(1)) {
      if (setWithout(found.possible, known) === NO_TEXTS) return exactly(NO_TEXTS);
      found = joined(found, this.matches(part, known), bothSets);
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
      if (!isSingleTerm(part)) found = joined(found, this.matches(part, eitherSet(known, found.sure)), eitherSet);
    return found;
  }

  #some(parts: readonly Prefilter[], min: number): TextMatches {
    const { textCount } = this.terms;
    const [counts, sure] = [new Uint16Array(textCount), newTextSet(textCount)];
    let doubts = NO_TEXTS;
    for (const part of parts) {
      const found = this.matches(part);
      countTexts(textsInSet(found.sure), counts, min, sure);
      doubts = eitherSet(doubts, setWithout(found.possible, found.sure));
    }
    return { possible: eitherSet(sure, doubts), sure };
  }
}

function countTexts(texts: Int32Array, counts: Uint16Array, min: number, found: TextSet): void {
  for (let at = 0; at < texts.length; at++) {
    const text = texts[at]!;
    found[text >> 5]! |= Number(++counts[text]! === min) << text;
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
