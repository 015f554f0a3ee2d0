import { editDistance } from '../../../base/index.ts';
import type { WordTest } from '../../store/index.ts';
import { COLOUR_MARK, DATE_MARK, isStopWord, isText, type Leaf, wordsOfLeaf } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import type { Field } from '../document/field.ts';
import type { Options } from '../request/json-object.ts';
import { bestField, rarity, type ScoredText } from '../score/bm25.ts';
import { type Clause, leafClause, NO_MATCH } from './clause.ts';
import type { QueryContext } from './context.ts';
import { type Prefilter, UNKNOWN } from './prefilter.ts';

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

/** Each character that the word lacks needs an edit, which rules out most words by their bytes. */
function similarTest(word: string, editsMax: number, isSimilar: (found: string) => boolean): WordTest {
  const isForeign = new Uint8Array(256).fill(1, 0, 0x80);
  for (const byte of Buffer.from(word)) isForeign[byte] = 0;
  return (bytes, length) => {
    let foreign = 0;
    for (let at = 0; at < length && foreign <= editsMax; at++) foreign += isForeign[bytes[at]!]!;
    if (foreign > editsMax || length < word.length - editsMax) return 'no';
    const found = bytes.toString('utf8', 0, length);
    return found !== DATE_MARK && found !== COLOUR_MARK && isSimilar(found) ? 'sure' : 'no';
  };
}

/** Matches similar words, or similar whole values with `.keyword`. */
export function similarClause(
  field: Field,
  word: string,
  fuzziness: Fuzziness,
  { scoring, analyzer }: QueryContext,
): Clause {
  const editsMax = word.length > LENGTH_MAX ? 0 : fuzziness.editsFor([...word].length);
  const prefix = word.slice(0, fuzziness.prefixLength);
  const known = new Map<string, number>();
  const editsOf = (found: string): number => {
    if (found === word) return 0;
    if (editsMax === 0 || Math.abs(found.length - word.length) > editsMax || !found.startsWith(prefix))
      return editsMax + 1;
    const before = known.get(found);
    if (before !== undefined) return before;
    if (known.size >= KNOWN_MAX) known.clear();
    const edits = editDistance(word, found);
    known.set(found, edits);
    return edits;
  };
  const isSimilar = (found: string): boolean => (field.isKeyword || !isStopWord(found)) && editsOf(found) <= editsMax;
  const likeness = (found: string): number =>
    found === word ? 1 : Math.max(0, 1 - editsOf(found) / Math.min(found.length, word.length));
  const marks = [
    field.isKeyword ? { field, isMarked: () => false, isWhole: isSimilar } : { field, isMarked: isSimilar },
  ];
  const textsOf = (leaf: Leaf): readonly string[] =>
    field.isKeyword ? [leaf].filter(isText) : wordsOfLeaf(leaf, analyzer);
  const test = similarTest(word, editsMax, isSimilar);
  const prefilter: Prefilter =
    field.isKeyword || !field.isContent
      ? UNKNOWN
      : { kind: 'vocabulary', field: field.name, start: prefix.isWellFormed() ? prefix : '', test };
  const plain = leafClause(field, { matches: (leaf) => textsOf(leaf).some(isSimilar) }, prefilter, marks);
  if (scoring === undefined || field.isKeyword) {
    const score = (document: Document): number => {
      const found = field.leaves(document).flatMap(textsOf).filter(isSimilar);
      return found.reduce((best, each) => Math.max(best, likeness(each)), NO_MATCH);
    };
    return { ...plain, score };
  }
  const key = `${word}~${editsMax}~${prefix}`;
  scoring.wanted.variants(field, key, isSimilar);
  // All similar words count as being as frequent as the most frequent one, or a rare misspelling would win.
  const scoreOf = ({ values, statistics, frequency }: ScoredText): number => {
    const found = Map.groupBy(values.flat().filter(isSimilar), (each) => each);
    if (found.size === 0) return NO_MATCH;
    const weight = rarity(statistics, Math.max(1, ...(statistics.variants.get(key)?.values() ?? [])));
    return [...found].reduce((sum, [each, { length }]) => sum + likeness(each) * weight * frequency(length), 0);
  };
  return { ...plain, score: bestField(field, scoring, scoreOf) };
}
