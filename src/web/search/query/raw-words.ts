import type { Analyzer } from '../../values/index.ts';
import { DATE_MARK, VALUE_MARK, writtenPart } from '../../values/index.ts';
import type { Prefilter } from './prefilter.ts';

/** Whether a match can be in these bytes. */
export type RawFilter = (parts: readonly Buffer[]) => boolean;

/** Strings of this size stay in the CPU cache, and are cheap to allocate. */
const PIECE_BYTES = 65_536;

/** Smaller buffers, such as a single record, are searched as text, without calls into native code. */
const SMALL_BYTES = 4_096;

/** Letters whose lower case is, or begins with, ASCII: the Kelvin sign, and a capital I with a dot. */
const HIDDEN_LETTERS = ['\u212a', '\u0130'].map((letter) => Buffer.from(letter));
const ESCAPE = Buffer.from('\\u');
/** JSON escapes for those letters and for ASCII. */
const HIDDEN_ESCAPE = /\\u(?:00[3-7]|212a|0130)/i;
/** Matches those letters and escapes in text with one character for each byte. */
const HIDDEN = /\xe2\x84\xaa|\xc4\xb0|\\u(?:00[3-7]|212a|0130)/i;
/** Matches a colour after a letter. The word can go on after it. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: it begins a colour
const COLOURED = /[\w.](?:\x1b[[(]|\\u001b)/i;
export const COLOUR_STARTS = ['\x1b[', '\\u001'].map((start) => Buffer.from(start));
/** Matches any character beyond ASCII, and its escape: without its accent, it can be part of any word. */
const ACCENTED = /[\xc2-\xef][\x80-\xbf]|\\u/;
/** JSON numbers whose notation differs from their canonical form: 1e3, 0.0000001. */
const HIDDEN_NUMBER = /\de[+-]?\d+(?:[\s,\]}]|$)|\.0{6}|0{15}\./i;
/** Matches possible dates, whose indexed form differs from their text. */
const DATE = /\d[-/](?:\d\d|[A-Z][a-z]{2})[-/]\d|\\[u/]/;
/** Matches the possible words of times, durations and UUIDs, which Avro and Protobuf write in binary. */
const COMPUTED = /^[a-f]+$|^(?=.*\d)[\da-f.stz]+$/;

/**
 * Searches the bytes of text and JSON for the words that a match needs, ignoring case. Undefined if no word helps.
 * Bytes in which an escape or another notation could hide a word always pass. With `schemaTexts`, the bytes may also be
 * Avro or Protobuf of schemas that have these words of their own.
 */
export function rawFilter(
  prefilter: Prefilter,
  analyzer: Analyzer,
  schemaTexts?: readonly Buffer[],
): RawFilter | undefined {
  const filterOf = (part: Prefilter): RawFilter | undefined => rawFilter(part, analyzer, schemaTexts);
  switch (prefilter.kind) {
    case 'none':
      return () => false;
    case 'maybe':
      return filterOf(prefilter.of);
    case 'words':
      return everyFilter(prefilter.words.map((word) => wordFilter(word, analyzer, schemaTexts)));
    case 'and':
      return everyFilter(prefilter.of.map(filterOf));
    case 'atLeast':
    case 'or': {
      const filters = prefilter.of.map(filterOf);
      if (filters.some((each) => each === undefined)) return undefined;
      return (parts) => filters.some((has) => has!(parts));
    }
    default:
      return undefined;
  }
}

function everyFilter(all: readonly (RawFilter | undefined)[]): RawFilter | undefined {
  const filters = all.filter((each) => each !== undefined);
  return filters.length === 0 ? undefined : (parts) => filters.every((has) => has(parts));
}

/** Only ASCII counts: other letters can be written in several ways. */
function wordFilter(
  word: string,
  { hasStems, foldsAccents }: Analyzer,
  schemaTexts: readonly Buffer[] | undefined,
): RawFilter | undefined {
  if (schemaTexts !== undefined && (word.startsWith(DATE_MARK) || word.startsWith(VALUE_MARK))) return undefined;
  if (word.startsWith(DATE_MARK)) return (parts) => parts.some((bytes) => finds(DATE, bytes, 10));
  const pieces = (hasStems ? writtenPart(word) : word).match(/[a-z0-9_.]+/g) ?? [];
  const longest = pieces.reduce((before, piece) => (piece.length > before.length ? piece : before), '');
  if (longest === '') return undefined;
  const pattern = new RegExp(longest.replaceAll('.', '\\.'), 'i');
  const isNumber = /\d/.test(longest);
  // A schema's text is written by JSON.stringify, and hides a word only behind a letter.
  const hasAccents = (bytes: Buffer): boolean => foldsAccents && finds(ACCENTED, bytes, 2);
  const contains = (text: Buffer): boolean => text.toString().toLowerCase().includes(longest) || hasAccents(text);
  const canContain = (bytes: Buffer): boolean => {
    if (bytes.length <= SMALL_BYTES) {
      const text = bytes.toString('latin1');
      return pattern.test(text) || HIDDEN.test(text) || COLOURED.test(text) || (isNumber && HIDDEN_NUMBER.test(text));
    }
    return (
      finds(pattern, bytes, longest.length) ||
      HIDDEN_LETTERS.some((letter) => bytes.includes(letter)) ||
      (bytes.includes(ESCAPE) && finds(HIDDEN_ESCAPE, bytes, 6)) ||
      (COLOUR_STARTS.some((start) => bytes.includes(start)) && finds(COLOURED, bytes, 7)) ||
      (isNumber && finds(HIDDEN_NUMBER, bytes, 32))
    );
  };
  if (schemaTexts !== undefined && (COMPUTED.test(longest) || schemaTexts.some(contains))) return undefined;
  return (parts) => parts.some(canContain) || parts.some(hasAccents);
}

/** `lengthMax` is the maximum length of a match, so that none is missed between two pieces. */
function finds(pattern: RegExp, bytes: Buffer, lengthMax: number): boolean {
  for (let from = 0; from < bytes.length; from += PIECE_BYTES)
    if (pattern.test(bytes.toString('latin1', from, Math.min(bytes.length, from + PIECE_BYTES + lengthMax))))
      return true;
  return false;
}
