import { editDistance } from '../../../base/index.ts';
import { isMarkCode, isText, type Leaf, wordsOfLeaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import type { Options } from '../request/json-object.ts';
import { rarity } from '../score/bm25.ts';
import type { FieldStatistics } from '../score/statistics.ts';
import { eachTerm, termScore } from '../score/term-score.ts';
import { type Clause, leafClause, NO_MATCH } from './clause.ts';
import type { QueryContext } from './context.ts';
import { NONE, patternPrefilter, UNKNOWN } from './prefilter.ts';
import { similarTerms } from './term-patterns.ts';

/** The allowed edits of a word: substitutions, deletions, insertions and transpositions. */
export interface Fuzziness {
  readonly editsFor: (length: number) => number;
  /** Letters at the beginning that must be right. */
  readonly prefixLength: number;
}

/** Maximum number of words whose edit distance each clause caches. */
const KNOWN_MAX = 10_000;
/** Longer whole values match only exactly, because the edit distance takes quadratic time. */
const LENGTH_MAX = 256;

/**
 * Elasticsearch's AUTO: words of up to 2 letters must be right, those of up to 5 may have one mistake, longer ones two.
 */
function automatic(oneFrom: number, twoFrom: number): Fuzziness['editsFor'] {
  return (length) => (length >= twoFrom ? 2 : length >= oneFrom ? 1 : 0);
}

/** Reads `fuzziness` (default AUTO) and its related options. `prefix` precedes the names of two of them. */
export function fuzzinessIn(options: Options, prefix = ''): Fuzziness {
  const text = options.string('fuzziness')?.toUpperCase() ?? 'AUTO';
  const prefixLength = options.integer(`${prefix}prefix_length`, 0, 255) ?? 0;
  // Elasticsearch limits the number of similar words with this option; here all of them match.
  options.accept(`${prefix}max_expansions`);
  options.only('fuzzy_transpositions', true);
  const [isAuto, low = '3', high = '6'] = /^AUTO(?::(\d{1,3}),(\d{1,3}))?$/.exec(text) ?? [];
  if (isAuto !== undefined && Number(low) <= Number(high))
    return { editsFor: automatic(Number(low), Number(high)), prefixLength };
  if (!/^[012]$/.test(text)) throw options.wrong('fuzziness', 'AUTO, 0, 1 or 2');
  return { editsFor: () => Number(text), prefixLength };
}

/** Matches similar words, or similar whole values with `.keyword`. */
export function similarClause(
  field: Field,
  word: string,
  fuzziness: Fuzziness,
  { scoring, analyzer }: QueryContext,
): Clause {
  const letters = [...word];
  const editsMax = word.length > LENGTH_MAX ? 0 : fuzziness.editsFor(letters.length);
  const prefix = letters.slice(0, fuzziness.prefixLength).join('');
  const known = new Map<string, number>();
  const editsOf = (found: string): number => {
    if (found === word) return 0;
    // An edit changes the length by at most two UTF-16 units.
    if (editsMax === 0 || Math.abs(found.length - word.length) > 2 * editsMax || !found.startsWith(prefix))
      return editsMax + 1;
    // Each character that the word lacks needs an edit, which rules out most texts quickly.
    let foreign = 0;
    for (const letter of found) if (!word.includes(letter) && ++foreign > editsMax) return editsMax + 1;
    const before = known.get(found);
    if (before !== undefined) return before;
    if (known.size >= KNOWN_MAX) known.clear();
    const edits = editDistance(letters, [...found]);
    known.set(found, edits);
    return edits;
  };
  const isSimilar = (found: string): boolean =>
    (field.isKeyword || !isMarkCode(found.charCodeAt(0))) && editsOf(found) <= editsMax;
  const likeness = (found: string): number =>
    found === word ? 1 : Math.max(0, 1 - editsOf(found) / Math.min([...found].length, letters.length));
  const marks = [
    field.isKeyword ? { field, isMarked: () => false, isWhole: isSimilar } : { field, isMarked: isSimilar },
  ];
  const textsOf = (leaf: Leaf): readonly string[] =>
    field.isKeyword ? [leaf].filter(isText) : wordsOfLeaf(leaf, analyzer);
  const terms = word.length > LENGTH_MAX ? undefined : similarTerms(word, editsMax, prefix);
  const inTerms = terms === undefined ? NONE : patternPrefilter(field.name, terms);
  const prefilter = field.isKeyword || !field.isContent ? UNKNOWN : inTerms;
  const plain = leafClause(field, { matches: (leaf) => textsOf(leaf).some(isSimilar) }, prefilter, marks);
  if (scoring === undefined || field.isKeyword) {
    const score = (document: Document): number => {
      const found = field.leaves(document).flatMap(textsOf).filter(isSimilar);
      return found.reduce((best, each) => Math.max(best, likeness(each)), NO_MATCH);
    };
    return { ...plain, score };
  }
  if (terms === undefined) return plain;
  const key = `${word}~${editsMax}~${prefix}`;
  scoring.wanted.variants(field, key, isSimilar, terms);
  // All similar words count as being as frequent as the most frequent one, or a rare misspelling would win.
  const weightOf = (found: string, statistics: FieldStatistics): number =>
    likeness(found) * rarity(statistics, Math.max(1, ...(statistics.variants.get(key)?.values() ?? [])));
  return { ...plain, score: termScore(field, scoring, { ...eachTerm(isSimilar, inTerms), weightOf }) };
}
