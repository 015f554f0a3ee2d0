import { coverTest } from '../document/field.ts';
import type { Prefilter } from '../query/prefilter.ts';
import { NAMED_COLUMNS, REST_COLUMN } from './index-file.ts';
import { encodeWord } from './index-words.ts';

/** A full-text query for an index file. */
export interface Expression {
  /** For FTS5's match; null: every record; undefined: none. */
  readonly match: string | null | undefined;
  /** Records that match this are left out. */
  readonly exclude: string | undefined;
  /** Whether the found records are exactly the matches, apart from conditions on location and timestamp. */
  readonly isExact: boolean;
}

type Partial = { readonly match: string | null | undefined; readonly isExact: boolean };

/** Maximum nesting of parentheses. Beyond it FTS5 rejects the expression. */
const DEPTH_MAX = 20;

/** Translates a prefilter for an index file with these fields. */
export function expressionOf(prefilter: Prefilter, names: readonly string[]): Expression {
  const isInner = prefilter.kind === 'maybe' ? prefilter.of : prefilter;
  const parts = isInner.kind === 'and' ? isInner.of : [isInner];
  const excluded: string[] = [];
  let isExact = prefilter.kind !== 'maybe';
  const wanted: Partial[] = [];
  for (const part of parts) {
    // Conditions on location and timestamp are checked for each record.
    if (part.kind === 'place') continue;
    if (part.kind !== 'not') {
      wanted.push(translate(part, names));
      continue;
    }
    const { match, isExact: isExcludedExact } = translate(part.of, names);
    if (isExcludedExact && match !== null) {
      if (match !== undefined) excluded.push(match);
    } else isExact = false;
  }
  const { match, isExact: areExact } = joined('and', wanted);
  return { match, exclude: excluded.length === 0 ? undefined : excluded.join(' OR '), isExact: isExact && areExact };
}

function translate(prefilter: Prefilter, names: readonly string[], depth = 0): Partial {
  if (depth > DEPTH_MAX) return { match: null, isExact: false };
  switch (prefilter.kind) {
    case 'all':
      return { match: null, isExact: true };
    case 'none':
      return { match: undefined, isExact: true };
    case 'words':
      return words(prefilter, names);
    case 'and':
    case 'or':
      return joined(
        prefilter.kind,
        prefilter.of.map((each) => translate(each, names, depth + 1)),
      );
    case 'maybe':
      return { ...translate(prefilter.of, names, depth), isExact: false };
    default:
      return { match: null, isExact: false };
  }
}

/** Columns are numbered and words are quoted, so that nothing from a request is read as an operator. */
function words({ field, words: all, isPrefix }: Prefilter & { kind: 'words' }, names: readonly string[]): Partial {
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

function joined(kind: 'and' | 'or', parts: readonly Partial[]): Partial {
  const isExact = parts.every((part) => part.isExact);
  const [absorbing, neutral] = kind === 'and' ? [undefined, null] : [null, undefined];
  // A part that matches nothing decides an AND. One that matches everything decides an OR, with its own exactness.
  const deciding = parts.find(({ match }) => match === absorbing);
  if (deciding !== undefined) return { match: absorbing, isExact: kind === 'and' || deciding.isExact };
  const texts = parts.flatMap(({ match }) => (match === neutral ? [] : [match]));
  if (texts.length === 0) return { match: neutral, isExact };
  return { match: texts.length === 1 ? texts[0]! : `(${texts.join(kind === 'and' ? ' AND ' : ' OR ')})`, isExact };
}
