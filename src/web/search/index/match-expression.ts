import { VALUE_MARK } from '../../values/index.ts';
import { coverTest } from '../document/field.ts';
import type { Prefilter } from '../query/prefilter.ts';
import { encodeWord, VECTOR_SUFFIX, VECTOR_WORD } from './index-words.ts';
import { NAMED_COLUMNS, REST_COLUMN } from './words-file.ts';

/** A full-text query for an index file. */
export interface Expression {
  /** For FTS5's match; null: every record; undefined: none. */
  readonly match: string | null | undefined;
  /** Whether the found records are exactly the matches. */
  readonly isExact: boolean;
}

/** Maximum nesting of parentheses. Beyond it FTS5 rejects the expression. */
const DEPTH_MAX = 20;

/** Translates a prefilter for an index file with these fields. */
export function expressionOf(prefilter: Prefilter, names: readonly string[], depth = 0): Expression {
  if (depth > DEPTH_MAX) return { match: null, isExact: false };
  switch (prefilter.kind) {
    case 'all':
      return { match: null, isExact: true };
    case 'none':
      return { match: undefined, isExact: true };
    case 'words':
      return joined('or', [words(prefilter, names), vectors(prefilter, names)]);
    case 'and':
    case 'or':
      return joined(
        prefilter.kind,
        prefilter.of.map((each) => expressionOf(each, names, depth + 1)),
      );
    case 'maybe':
      return { ...expressionOf(prefilter.of, names, depth), isExact: false };
    default:
      return { match: null, isExact: false };
  }
}

/** Columns are numbered and words are quoted, so that nothing from a request is read as an operator. */
function words({ field, words: all, isPrefix }: Prefilter & { kind: 'words' }, names: readonly string[]): Expression {
  const phrase = `"${all.map((word) => encodeWord(word).replaceAll('"', '')).join(' ')}"${isPrefix ? ' *' : ''}`;
  if (field === '*') return { match: phrase, isExact: true };
  const covers = coverTest(field);
  const columns = names.flatMap((name, at) => (covers(name) ? [`c${at}`] : []));
  // Any field can be among those that share the last column.
  const hasRest = names.length >= NAMED_COLUMNS;
  if (hasRest) columns.push(REST_COLUMN);
  if (columns.length === 0) return { match: undefined, isExact: true };
  return { match: `({${columns.join(' ')}} : ${phrase})`, isExact: !hasRest };
}

/** The numbers of a vector have no words, so any record with one in the field may have the number. */
function vectors({ field, words: [first] }: Prefilter & { kind: 'words' }, names: readonly string[]): Expression {
  const covers = coverTest(field);
  const isOwn = (name: string): boolean => name.endsWith(VECTOR_SUFFIX) && covers(name.slice(0, -VECTOR_SUFFIX.length));
  const mayHave = first!.startsWith(VALUE_MARK) && (names.length >= NAMED_COLUMNS || names.some(isOwn));
  return { match: mayHave ? `"${VECTOR_WORD}"` : undefined, isExact: !mayHave };
}

function joined(kind: 'and' | 'or', parts: readonly Expression[]): Expression {
  const isExact = parts.every((part) => part.isExact);
  const [absorbing, neutral] = kind === 'and' ? [undefined, null] : [null, undefined];
  // A part that matches nothing decides an AND. One that matches everything decides an OR, with its own exactness.
  const deciding = parts.find(({ match }) => match === absorbing);
  if (deciding !== undefined) return { match: absorbing, isExact: kind === 'and' || deciding.isExact };
  const texts = parts.flatMap(({ match }) => (match === neutral ? [] : [match]));
  if (texts.length === 0) return { match: neutral, isExact };
  return { match: texts.length === 1 ? texts[0]! : `(${texts.join(kind === 'and' ? ' AND ' : ' OR ')})`, isExact };
}
