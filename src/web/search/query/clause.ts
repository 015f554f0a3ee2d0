import type { Document } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { ALL, NONE, type Prefilter } from './prefilter.ts';

/** The score of a document that does not match. Scores are 0 or more. */
export const NO_MATCH = -1;

/** Words to highlight. */
export interface Mark {
  readonly field: Field;
  readonly isMarked: (word: string) => boolean;
  /** Restricts highlighting to runs of `length` consecutive words that each fit their position. */
  readonly phrase?: { readonly length: number; readonly fits: (word: string, at: number) => boolean };
  /** Whole values to highlight. */
  readonly isWhole?: (text: string) => boolean;
}

/** A compiled query, or a part of one. */
export interface Clause {
  /** {@link NO_MATCH}, or how well the document matches. */
  readonly score: (document: Document) => number;
  readonly prefilter: Prefilter;
  readonly marks: readonly Mark[];
  /** Returns this clause with a `minimum_should_match`. Only lists of clauses have it. */
  readonly withMinimum?: (minimum: string) => Clause;
}

export const NOTHING: Clause = { score: () => NO_MATCH, prefilter: NONE, marks: [] };

export function everything(score = 1): Clause {
  return { score: () => score, prefilter: ALL, marks: [] };
}

/** A clause whose matches all have the same score. */
export function plainClause(
  matches: (document: Document) => boolean,
  prefilter: Prefilter,
  score: number,
  marks: readonly Mark[] = [],
): Clause {
  return { score: (document) => (matches(document) ? score : NO_MATCH), prefilter, marks };
}

export function boosted(clause: Clause, boost: number): Clause {
  if (boost === 1) return clause;
  const score = (document: Document): number => {
    const plain = clause.score(document);
    return plain === NO_MATCH ? NO_MATCH : plain * boost;
  };
  return { score, prefilter: clause.prefilter, marks: clause.marks };
}

export function withMinimum(clause: Clause, minimum: string | undefined): Clause {
  return minimum === undefined ? clause : (clause.withMinimum?.(minimum) ?? clause);
}
