// Finds a piece of a text with its punctuation, as someone has copied it from a log.

import type { Analyzer } from '../../values/index.ts';
import { isText, type Leaf, withoutColours } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { type Field, findField } from '../document/field.ts';
import { type Clause, leafClause, NO_MATCH, withColumns } from './clause.ts';
import type { QueryContext } from './context.ts';
import { startPrefilter } from './patterns.ts';
import { maybe, wordsPrefilter } from './prefilter.ts';
import { COLOUR_STARTS } from './raw-words.ts';

const ALL_FIELDS = findField('*');
/** What no writer of JSON escapes. */
const AS_BYTES = /([\w.,:;!?*#%@()[\]{}|^~-]+)(\s?)/g;
/** Only the longest pieces of a text are looked for in bytes. */
const PIECES_MAX = 3;
const BACKSLASH = 0x5c;

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');

/** A time without its fraction, or the beginning of an address: digits around a point or comma are one word. */
export function endsWithinNumber(text: string): boolean {
  return /\d:\d\d:\d\d$|(?<![\d.])\d{1,3}\.\d{1,3}\.(?:\d{1,3}\.?)?$/.test(text);
}

/** Matches records that have the text anywhere, with the same case and any whitespace. `isPrefix`: its last word may go on. */
export function verbatimClause(text: string, isPrefix: boolean, { analyzer, fields }: QueryContext): Clause {
  fields.mayReadAll = true;
  const shown = withoutColours(text);
  // `-test` is no part of `unit-test`.
  const start = /^[-+!]/.test(shown) ? String.raw`(?<![\p{L}\p{N}])` : '';
  const source = escaped(shown).replace(/\s+/g, (_, at) => (at === 0 ? '\\s' : '\\s+'));
  const isOpen = isPrefix || endsWithinNumber(shown);
  const end = isOpen && !isPrefix && !shown.endsWith('.') ? String.raw`(?!\p{N})` : '';
  const clause = piecesClause(ALL_FIELDS, shown, [new RegExp(start + source + end, 'gu')], isOpen, analyzer);
  const pieces = [...shown.matchAll(AS_BYTES)]
    .sort(([a], [b]) => b.length - a.length)
    .slice(0, PIECES_MAX)
    .map(([, piece, space]) => ({ piece: Buffer.from(piece!), isBeforeSpace: space !== '' }));
  const mayHave = (bytes: Buffer | null): boolean =>
    bytes !== null &&
    (pieces.every(({ piece, isBeforeSpace }) => hasBytes(bytes, piece, isBeforeSpace)) ||
      COLOUR_STARTS.some((each) => bytes.includes(each)));
  // A scan decodes only the fields that a query names, and the others only if the bytes may have the text.
  const score = (document: Document): number => {
    const { whole, record } = document;
    if (whole === undefined || record === undefined) return clause.score(document);
    const isPossible =
      mayHave(record.value) || mayHave(record.key) || record.headers.some(({ value }) => mayHave(value));
    return isPossible ? clause.score(whole()) : NO_MATCH;
  };
  return { ...clause, score: withColumns(score, clause.score.columns!) };
}

/** Whitespace may be escaped, or lie beyond ASCII. */
function hasBytes(bytes: Buffer, piece: Buffer, isBeforeSpace: boolean): boolean {
  for (let at = bytes.indexOf(piece); at >= 0; at = bytes.indexOf(piece, at + 1)) {
    const next = bytes[at + piece.length] ?? 0;
    if (!isBeforeSpace || next <= 0x20 || next === BACKSLASH || next >= 0x80) return true;
  }
  return false;
}

/**
 * Matches a pattern that may span several words, in any case: `*` stands for anything but spaces, and `?` for one
 * character. A backslash escapes the next one.
 */
export function spanningClause(field: Field, pattern: string, { analyzer }: QueryContext): Clause {
  const sources = [''];
  let start: string | undefined;
  let literal = '';
  for (const [part] of pattern.matchAll(/\\?./gsu)) {
    if (part === '*' || part === '?') start ??= literal;
    literal += part.replace(/^\\(?=.)/su, '');
    if (part === '*') sources.push('');
    else sources[sources.length - 1] += part === '?' ? '\\S' : escaped(part.replace(/^\\(?=.)/su, ''));
  }
  const isOpen = sources.at(-1) === '';
  const pieces = (isOpen ? sources.slice(0, -1) : sources).map((source) => new RegExp(source, 'giu'));
  return piecesClause(field, start ?? literal, pieces, isOpen, analyzer, true);
}

/** `start`: the text with which each match begins. `isOpen`: a match may end within a word. */
function piecesClause(
  field: Field,
  start: string,
  pieces: readonly RegExp[],
  isOpen: boolean,
  analyzer: Analyzer,
  isStartOpen = isOpen,
): Clause {
  const matches = (leaf: Leaf): boolean => isText(leaf) && hasPieces(withoutColours(leaf), pieces, isOpen, analyzer);
  const words = isStartOpen
    ? startPrefilter(field, start, analyzer)
    : wordsPrefilter(field.name, analyzer.words(start));
  const marked = new Set(analyzer.words(start));
  const length = analyzer.words(start).length;
  const fits = (word: string, at: number): boolean => marked.has(word) || (isStartOpen && at === length - 1);
  const marks = length > 1 ? [{ field, isMarked: () => false, phrase: { length, fits } }] : [];
  return leafClause(field, { matches }, maybe(words), marks);
}

/** Each piece is taken where it first fits, so the time is linear in the text for a given pattern. */
function hasPieces(text: string, pieces: readonly RegExp[], isOpen: boolean, analyzer: Analyzer): boolean {
  let inWords: Uint8Array | undefined;
  const isEdge = (at: number): boolean => {
    if (inWords === undefined) {
      inWords = new Uint8Array(text.length + 1);
      for (const { from, to } of analyzer.spans(text)) inWords.fill(1, from + 1, to);
    }
    return inWords[at] === 0;
  };
  /** The end of the first fitting occurrence of a piece. */
  const endOf = (index: number, within: string, base: number, from: number): number | undefined => {
    const piece = pieces[index]!;
    for (piece.lastIndex = from - base; ;) {
      const found = piece.exec(within);
      if (found === null) return undefined;
      const [first, end] = [base + found.index, base + found.index + found[0].length];
      if ((index > 0 || isEdge(first)) && (isOpen || index < pieces.length - 1 || isEdge(end))) return end;
      piece.lastIndex = found.index + (within.codePointAt(found.index)! > 0xffff ? 2 : 1);
    }
  };
  const space = /\s|$/g;
  for (let from = 0; from <= text.length; from = space.lastIndex + 1) {
    const base = endOf(0, text, 0, from);
    if (base === undefined) return false;
    space.lastIndex = base;
    space.lastIndex = space.exec(text)!.index;
    const rest = text.slice(base, space.lastIndex);
    let at: number | undefined = base;
    for (let index = 1; index < pieces.length && at !== undefined; index++) at = endOf(index, rest, base, at);
    if (at !== undefined) return true;
  }
  return false;
}
