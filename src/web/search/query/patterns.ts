import type { WordTest } from '../../store/index.ts';
import type { Analyzer } from '../../values/index.ts';
import {
  COLOUR_MARK,
  DATE_MARK,
  isStopWord,
  isText,
  type Leaf,
  otherStems,
  stemOf,
  textOf,
  VALUE_MARK,
  WORD_LENGTH_MAX,
  withoutColours,
  wordsOfLeaf,
} from '../../values/index.ts';
import type { Field } from '../document/field.ts';
import { type Clause, leafClause } from './clause.ts';
import type { QueryContext } from './context.ts';
import { and, maybe, NONE, or, type Prefilter, UNKNOWN, wordsPrefilter } from './prefilter.ts';
import { regexpOutline, regexpTest } from './regexp.ts';

/** Case handling of a pattern: exact, ignored, or lower-cased for words but exact for whole values. */
export type Casing = 'exact' | 'any' | 'words';

/** Letters of a prefix that narrow down stems. Each adds four words to the look-up. */
const STEM_START_MAX = 10;

interface Pattern {
  readonly isWhole: (text: string) => boolean;
  readonly isWord: (word: string) => boolean;
  /** Numbers, booleans and dates are compared too, as they are written. */
  readonly withValues: boolean;
}

function patternClause(field: Field, pattern: Pattern, analyzer: Analyzer, prefilter: Prefilter): Clause {
  const { isWhole, withValues } = pattern;
  const isWord = (word: string): boolean => !isStopWord(word) && pattern.isWord(word);
  const isMatch = (leaf: Leaf): boolean => {
    if (!field.hasOnlyWords && (withValues || isText(leaf))) {
      const text = textOf(leaf);
      if (text !== undefined && isWhole(text)) return true;
    }
    return !field.isKeyword && wordsOfLeaf(leaf, analyzer).some(isWord);
  };
  const mark = field.isKeyword ? { field, isMarked: () => false, isWhole } : { field, isMarked: isWord };
  return leafClause(field, { matches: isMatch }, prefilter, [mark]);
}

/**
 * Whether the query names the field itself. When searching many fields, Elasticsearch skips those that are not text.
 */
function isNamed({ name, isSingle, hasOnlyWords }: Field): boolean {
  return !name.includes('*') && !isSingle && !hasOnlyWords;
}

/** Values that begin with the text, or that have a word which does. */
export function prefixClause(
  field: Field,
  prefix: string,
  { analyzer }: QueryContext,
  casing: Casing = 'exact',
): Clause {
  // An accent belongs to its letter, as in the words of the index.
  const fold = (text: string): string => (casing === 'any' ? text.toLowerCase() : text).normalize('NFC');
  const [whole, start] = [fold(prefix), casing === 'exact' ? prefix : analyzer.normalized(prefix)];
  const isWhole = (text: string): boolean => {
    const own = fold(text);
    if (!own.startsWith(whole)) return false;
    // An accent also belongs to the letter before a colour.
    const isAtColour = own[whole.length] === '\x1b';
    return !isAtColour || fold(withoutColours(text)).startsWith(fold(withoutColours(prefix)));
  };
  const words = analyzer.tokens(prefix);
  const withValues = isNamed(field) && /^-?\d|^-?$/.test(prefix);
  const inText = startPrefilter(field, prefix, analyzer);
  const isExact = !field.isKeyword && words[0] === start && words.length === 1 && /^[a-z0-9]+$/.test(start);
  const prefilter = or([isExact ? inText : maybe(inText), withValues ? valuesPrefilter(field) : NONE]);
  return patternClause(
    field,
    { isWhole, isWord: (word) => word.startsWith(start), withValues },
    analyzer,
    field.isContent ? prefilter : UNKNOWN,
  );
}

function valuesPrefilter({ name }: Field): Prefilter {
  return maybe(or([VALUE_MARK, DATE_MARK].map((mark) => wordsPrefilter(name, [mark], true))));
}

/** `outline`: what every match has, one character after the other, with a NUL for anything else. */
function outlineClause(field: Field, pattern: Pattern, analyzer: Analyzer, outline: string): Clause {
  // An accent after a letter would become part of it.
  const plain = outline.replace(/[a-z](?=[^\x20-\x7e])/gi, '\0');
  const pieces = Array.from(plain.matchAll(/[a-z0-9]+/gi), ({ 0: text, index }) => ({
    text: text.toLowerCase(),
    index,
  }));
  const [piece] = pieces.sort(
    (a, b) => b.text.length - a.text.length || Number(b.index === 0) - Number(a.index === 0) || b.index - a.index,
  );
  if (piece === undefined || analyzer.hasStems || !field.isContent)
    return patternClause(field, pattern, analyzer, UNKNOWN);
  // A whole value that matches has the piece in one of its words, unless it is in a colour or in the rest of a long word.
  const wanted = Buffer.from(piece.text.slice(0, WORD_LENGTH_MAX));
  const isStart = piece.index === 0;
  const test: WordTest = (bytes, length) => {
    if (!isStart && length < WORD_LENGTH_MAX && !hasBytes(bytes, length, wanted)) return 'no';
    return !field.isKeyword && pattern.isWord(bytes.toString('utf8', 0, length)) ? 'sure' : 'maybe';
  };
  const prefilter = or([
    { kind: 'vocabulary', field: field.name, start: isStart ? wanted.toString() : '', test },
    isStart ? NONE : maybe(wordsPrefilter(field.name, [COLOUR_MARK])),
    pattern.withValues ? valuesPrefilter(field) : NONE,
  ]);
  return patternClause(field, pattern, analyzer, prefilter);
}

/** For short words, this is several times faster than `Buffer.includes`. */
function hasBytes(bytes: Uint8Array, length: number, wanted: Uint8Array): boolean {
  for (let from = 0; from + wanted.length <= length; from++) {
    let at = 0;
    while (at < wanted.length && bytes[from + at] === wanted[at]) at++;
    if (at === wanted.length) return true;
  }
  return false;
}

/** The words of texts that have this one, whose last word may go on. */
export function startPrefilter(field: Field, text: string, analyzer: Analyzer): Prefilter {
  const words = analyzer.tokens(text);
  return analyzer.hasStems ? stemsPrefilter(field, words) : wordsPrefilter(field.name, words, true);
}

/** A value that begins with `runn` can have the stem `run`. */
function stemsPrefilter({ name }: Field, tokens: readonly string[]): Prefilter {
  if (tokens.length === 0) return UNKNOWN;
  const start = [...tokens.at(-1)!].slice(0, STEM_START_MAX).join('');
  const others = otherStems(start).map((stem) => wordsPrefilter(name, [stem]));
  const last = or([wordsPrefilter(name, [start], true), ...others]);
  return maybe(and([wordsPrefilter(name, tokens.slice(0, -1).map(stemOf)), last]));
}

/** `*` stands for any text, `?` for one character. Matches whole values, and words. */
export function wildcardClause(
  field: Field,
  pattern: string,
  { analyzer }: QueryContext,
  casing: Casing = 'exact',
): Clause {
  const lower = analyzer.foldsAccents
    ? pattern.replace(/[^*?\\]+/g, (part) => analyzer.normalized(part))
    : pattern.toLowerCase();
  const isWord = wildcardTest(casing === 'exact' ? pattern : lower, false);
  const isWhole = wildcardTest(pattern, casing === 'any');
  const outline = wildcardParts(pattern).map((part) => (typeof part === 'string' ? part : '\0'));
  return outlineClause(field, { isWhole, isWord, withValues: isNamed(field) }, analyzer, outline.join(''));
}

/** Matches whole values, and words. `operators`: see `operatorsOf`. Throws SearchError. */
export function regexpClause(
  field: Field,
  pattern: string,
  { analyzer, fields }: QueryContext,
  casing: Casing,
  operators?: string,
): Clause {
  if (/(?:^|[^\\])\(\?[a-z:=!<]/.test(pattern))
    fields.compared.doubts.add(
      'In a regular expression, (? begins a group with a question mark, as in Lucene: there are no flags or special groups. For (?i), set case_insensitive.',
    );
  const lower = pattern.replace(/\\.|[^\\]+/gsu, (part) => (part.startsWith('\\') ? part : part.toLowerCase()));
  const isWhole = regexpTest(pattern, casing === 'any', operators);
  const isWord = casing === 'words' ? regexpTest(lower, false, operators) : isWhole;
  return outlineClause(
    field,
    { isWhole, isWord, withValues: isNamed(field) },
    analyzer,
    regexpOutline(pattern, operators),
  );
}

const ANY = Symbol('any text');
const ONE = Symbol('one character');

function wildcardParts(pattern: string): readonly (string | typeof ANY | typeof ONE)[] {
  return Array.from(pattern.matchAll(/\\?./gsu), ([part]) => {
    if (part === '*') return ANY;
    if (part === '?') return ONE;
    return part.length > 1 && part.startsWith('\\') ? part.slice(1) : part;
  });
}

/** The pattern is compared piece by piece, and never goes back further than to its last `*`. */
export function wildcardTest(pattern: string, ignoreCase: boolean): (text: string) => boolean {
  const wanted = wildcardParts(ignoreCase ? pattern.toLowerCase() : pattern);
  return (given) => {
    const text = ignoreCase ? given.toLowerCase() : given;
    const sizeAt = (at: number): number => (text.codePointAt(at)! > 0xffff ? 2 : 1);
    let at = 0;
    let next = 0;
    let star = -1;
    let resume = 0;
    while (at < text.length) {
      const part = wanted[next];
      if (part === ANY) {
        star = next++;
        resume = at;
      } else if (part === ONE || (typeof part === 'string' && text.startsWith(part, at))) {
        at += sizeAt(at);
        next++;
      } else if (star >= 0) {
        resume += sizeAt(resume);
        at = resume;
        next = star + 1;
      } else return false;
    }
    while (wanted[next] === ANY) next++;
    return next === wanted.length;
  };
}
