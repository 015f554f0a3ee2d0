import { isDeepStrictEqual } from 'node:util';
import type { Analyzer } from '../../values/index.ts';
import {
  DATE_MARK,
  IRREGULAR_MARK,
  isMarkCode,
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
import { and, maybe, NONE, or, type Prefilter, patternPrefilter, UNKNOWN, wordsPrefilter } from './prefilter.ts';
import { regexpLanguage } from './regexp.ts';
import { type Expression, Expressions, type Language } from './regexp-derivatives.ts';
import { firstTermsOf, languageWith, outlineOf, termsOf } from './term-patterns.ts';

/** Case handling of a pattern: exact, ignored, or lower-cased for words but exact for whole values. */
export type Casing = 'exact' | 'any' | 'words';

/** Letters of a prefix that narrow down stems. Each adds four words to the look-up. */
const STEM_START_MAX = 10;

/** The number of literal pieces of a pattern that are used to narrow down its candidate values. */
const PIECES_MAX = 4;
/** A character of an outline at which every analyzer ends a word. */
const SEPARATOR = /[^\p{Cc}\w.:',;]/u;

/** A pattern matches a value if it matches all of it, or one of its words. */
interface Pattern {
  readonly isWhole: (text: string) => boolean;
  readonly isWord: (word: string) => boolean;
  /** Numbers, booleans and dates are compared too, as they are written. */
  readonly withValues: boolean;
  /** Exactly the texts with a word that matches. */
  readonly words: Prefilter;
  /** At least the other texts that match as a whole. */
  readonly wholes: Prefilter;
}

function patternClause(field: Field, pattern: Pattern, analyzer: Analyzer): Clause {
  const { isWhole, withValues } = pattern;
  const isWord = (word: string): boolean => !isStopWord(word) && pattern.isWord(word);
  const matchesWhole = (leaf: Leaf): boolean => {
    const text = !field.hasOnlyWords && (withValues || isText(leaf)) ? textOf(leaf) : undefined;
    return text !== undefined && isWhole(text);
  };
  const matches = (leaf: Leaf): boolean =>
    matchesWhole(leaf) || (!field.isKeyword && wordsOfLeaf(leaf, analyzer).some(isWord));
  const prefilter = or([
    field.isKeyword ? NONE : pattern.words,
    field.hasOnlyWords ? NONE : maybe(pattern.wholes),
    withValues ? valuesPrefilter(field) : NONE,
  ]);
  const mark = field.isKeyword ? { field, isMarked: () => false, isWhole } : { field, isMarked: isWord };
  return leafClause(field, { matches, decidesDoubt: matchesWhole }, field.isContent ? prefilter : UNKNOWN, [mark]);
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
  const withValues = isNamed(field) && /^-?\d|^-?$/.test(prefix);
  const isPlain = start !== '' && start.isWellFormed() && !isMarkCode(start.charCodeAt(0));
  const words = isPlain
    ? wordsPrefilter(field.name, [start], true)
    : patternPrefilter(field.name, termsOf(wildcardLanguage([...start, ANY], false)));
  const isWellFormed = start.isWellFormed();
  const isWord = (word: string): boolean => isWellFormed && word.startsWith(start);
  const starts = startPrefilter(field, prefix, analyzer);
  // A text that begins with one word has that word.
  const wholes = !field.isKeyword && isDeepStrictEqual(starts, words) ? NONE : starts;
  return patternClause(field, { isWhole, isWord, withValues, words, wholes }, analyzer);
}

function valuesPrefilter({ name }: Field): Prefilter {
  return maybe(or([VALUE_MARK, DATE_MARK].map((mark) => wordsPrefilter(name, [mark], true))));
}

/** For a pattern of which `words` has the words that match, and `wholes` at least the whole values. */
function languagePrefilters(
  field: Field,
  analyzer: Analyzer,
  words: Language,
  wholes: Language,
): Pick<Pattern, 'words' | 'wholes'> {
  const outline = outlineOf(wholes);
  const isEdge = (at: number): boolean => outline[at] === undefined || SEPARATOR.test(outline[at]);
  const pieces = Array.from(outline.matchAll(/[a-z0-9]+/g), ({ 0: text, index }) => ({
    text: text.slice(0, WORD_LENGTH_MAX),
    index,
    isStart: isEdge(index - 1),
    isEnd: isEdge(index + text.length),
  })).sort((a, b) => b.text.length - a.text.length);
  // A stem has lost its end, and a folded accent looks like a letter of the text.
  const first = analyzer.hasStems || analyzer.foldsAccents ? undefined : firstTermsOf(wholes);
  const starts = pieces
    .filter(({ isStart, index }) => isStart && (index > 0 || first === undefined))
    .slice(0, PIECES_MAX)
    .map(({ text, isEnd }) =>
      analyzer.hasStems ? stemsPrefilter(field, [text]) : wordsPrefilter(field.name, [text], !isEnd),
    );
  const inner = analyzer.hasStems ? undefined : pieces.find(({ isStart }) => !isStart);
  const withInner = inner && languageWith(inner.text, false, inner.isEnd, words.expressions);
  // The condition that walks all terms is the last, since those before it often leave nothing to decide.
  const conditions = [
    ...starts,
    ...[first, withInner && termsOf(withInner)].flatMap((each) => (each ? patternPrefilter(field.name, each) : [])),
  ];
  const isAmongWords = !field.isKeyword && withInner?.root === words.root;
  return {
    words: patternPrefilter(field.name, termsOf(words)),
    wholes: or([wordsPrefilter(field.name, [IRREGULAR_MARK]), isAmongWords ? NONE : and(conditions)]),
  };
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
  const ofWords = casing === 'exact' ? pattern : lower;
  const prefilters = languagePrefilters(
    field,
    analyzer,
    wildcardLanguage(wildcardParts(ofWords), false),
    wildcardLanguage(wildcardParts(casing === 'any' ? pattern.toLowerCase() : pattern), true),
  );
  const tests = { isWord: wildcardTest(ofWords, false), isWhole: wildcardTest(pattern, casing === 'any') };
  return patternClause(field, { ...tests, ...prefilters, withValues: isNamed(field) }, analyzer);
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
  const wholes = regexpLanguage(pattern, casing === 'any', operators);
  const words = casing === 'words' ? regexpLanguage(lower, false, operators) : wholes;
  const tests = {
    isWhole: (text: string) => wholes.expressions.matches(wholes.root, text),
    isWord: (word: string) => words.expressions.matches(words.root, word),
  };
  const prefilters = languagePrefilters(field, analyzer, words, wholes);
  return patternClause(field, { ...tests, ...prefilters, withValues: isNamed(field) }, analyzer);
}

const ANY = Symbol('any text');
const ONE = Symbol('one character');

type WildcardPart = string | typeof ANY | typeof ONE;

/**
 * `isLoose`: the language may have more texts than the pattern matches. It then ignores case, and takes the characters
 * beyond ASCII for the same.
 */
function wildcardLanguage(given: readonly WildcardPart[], isLoose: boolean): Language {
  const expressions = new Expressions();
  const all = given.filter((part, at) => part !== ANY || given[at - 1] !== ANY);
  // No word is long enough to match that many parts.
  const isLong = all.length > 2 * WORD_LENGTH_MAX + 1;
  const parts: readonly WildcardPart[] = isLong ? [...all.slice(0, 2 * WORD_LENGTH_MAX + 2), ANY] : all;
  const setOf = (character: string): Expression => {
    if (isLoose && character > '\x7f') return expressions.set([[0, 0x7f]], true);
    const codes = new Set(isLoose ? [character.toLowerCase(), character.toUpperCase()] : [character]);
    return expressions.set([...codes].map((each) => [each.codePointAt(0)!, each.codePointAt(0)!]));
  };
  const atoms = parts.map((part) =>
    part === ANY ? expressions.anyText() : part === ONE ? expressions.set([], true) : setOf(part),
  );
  const written = parts.map((part) => (part === ANY ? '*' : part === ONE ? '?' : `\\${part}`));
  return { expressions, root: expressions.sequenceOf(atoms), key: `wildcard ${isLoose} ${written.join('')}` };
}

function wildcardParts(pattern: string): readonly WildcardPart[] {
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
      } else if (part === ONE || (typeof part === 'string' && text.codePointAt(at) === part.codePointAt(0))) {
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
