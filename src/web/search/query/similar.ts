import { editDistance } from '../../../base/index.ts';
import type { Document } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import { askedWords, wordsOfLeaf } from '../document/values.ts';
import type { Options } from '../request/json-object.ts';
import { type Clause, NO_MATCH } from './clause.ts';
import { UNKNOWN } from './prefilter.ts';
import { wordClause } from './text.ts';

/** How many letters of a word may be wrong, missing, too many, or exchanged with their neighbour. */
interface Fuzziness {
  readonly editsFor: (word: string) => number;
  /** Letters at the beginning that must be right. */
  readonly prefixLength: number;
}

/** Words whose number of edits each clause remembers. */
const KNOWN_MAX = 10_000;

/** Elasticsearch's AUTO: words of up to 2 letters must be right, those of up to 5 may have one mistake, longer ones two. */
export const AUTO: Fuzziness = automatic(3, 6);

function automatic(oneFrom: number, twoFrom: number): Fuzziness {
  return { editsFor: ({ length }) => (length >= twoFrom ? 2 : length >= oneFrom ? 1 : 0), prefixLength: 0 };
}

export function fixedEdits(edits: number): Fuzziness {
  return { editsFor: () => edits, prefixLength: 0 };
}

/** Reads `fuzziness` and what belongs to it; undefined if the query has none. */
export function fuzzinessIn(options: Options): Fuzziness | undefined {
  const text = options.string('fuzziness')?.toUpperCase();
  const prefixLength = options.integer('prefix_length', 0, 255) ?? 0;
  options.accept('max_expansions', 'fuzzy_transpositions', 'fuzzy_rewrite');
  if (text === undefined) return undefined;
  const [, low = '3', high = '6'] = /^AUTO(?::(\d{1,3}),(\d{1,3}))?$/.exec(text) ?? [];
  if (text.startsWith('AUTO') && Number(low) <= Number(high))
    return { ...automatic(Number(low), Number(high)), prefixLength };
  if (!/^[012]$/.test(text)) throw options.wrong('fuzziness', 'AUTO, 0, 1 or 2');
  return { ...fixedEdits(Number(text)), prefixLength };
}

/** The clauses for the words of a text, one for each. An index does not help here: all records are looked at. */
export function similarClauses(field: Field, text: string, fuzziness: Fuzziness): readonly Clause[] {
  return [...new Set(askedWords(text))].map((word) => similarClause(field, word, fuzziness));
}

function similarClause(field: Field, word: string, { editsFor, prefixLength }: Fuzziness): Clause {
  const editsMax = editsFor(word);
  if (editsMax === 0 || field.place !== undefined) return wordClause(field, word);
  const prefix = word.slice(0, prefixLength);
  const known = new Map<string, number>();
  const editsOf = (found: string): number => {
    if (Math.abs(found.length - word.length) > editsMax || !found.startsWith(prefix)) return editsMax + 1;
    const before = known.get(found);
    if (before !== undefined) return before;
    if (known.size >= KNOWN_MAX) known.clear();
    const edits = editDistance(word, found);
    known.set(found, edits);
    return edits;
  };
  /** The most similar word counts. */
  const score = (document: Document): number => {
    let least = editsMax + 1;
    for (const leaf of field.leaves(document)) {
      for (const found of wordsOfLeaf(leaf)) least = Math.min(least, editsOf(found));
      if (least === 0) break;
    }
    return least > editsMax ? NO_MATCH : 1 / (1 + least);
  };
  return { score, prefilter: UNKNOWN, marks: [{ field, isMarked: (found) => editsOf(found) <= editsMax }] };
}
