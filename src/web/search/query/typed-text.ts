// Term handling shared by query_string and simple_query_string.

import type { Field } from '../document/field.ts';
import type { Clause } from './clause.ts';
import { bestOf, listClause } from './combine.ts';
import { unescapeJson } from './comparisons.ts';
import type { QueryContext } from './context.ts';
import { prefixClause, wildcardClause } from './patterns.ts';
import { type FieldChoice, inFields } from './several-fields.ts';
import { type Fuzziness, similarClause } from './similar.ts';
import { askedWords, phraseClause, startClause } from './text.ts';
import { spanningClause } from './verbatim.ts';

export const DEPTH_MAX = 32;

export interface TypedOptions extends FieldChoice {
  /** Words without an operator between them must all match. */
  readonly isAnd: boolean;
  readonly fuzziness: Fuzziness;
  /** The text before a star is split into words. */
  readonly splitsPrefixes: boolean;
}

/** `refund*`. `isAnd`: of several words before the star, all must match. */
export function typedPrefix(options: TypedOptions, text: string, isAnd: boolean): Clause | undefined {
  const { context, splitsPrefixes } = options;
  const words = askedWords(text, context);
  const make = (field: Field): Clause | undefined => {
    if (field.isKeyword || !splitsPrefixes) {
      const plain = prefixClause(field, text, context, 'words');
      const isName = !field.isKeyword && words.length > 0 && context.analyzer.splits(text);
      // `java.la*` is a prefix for the standard analyzer, and should find no less with that for logs.
      return isName
        ? bestOf([plain, phraseClause(field, words, { ...context, scoring: undefined }, endsInWord(text, context))])
        : plain;
    }
    if (words.length === 0) return undefined;
    if (words.length === 1 && words[0] === text) return prefixClause(field, text, context);
    const last = startClause(field, words.at(-1)!, context);
    return listClause([...words.slice(0, -1).map((word) => phraseClause(field, [word], context)), last], isAnd);
  };
  return inFields(options, make, splitsPrefixes && words.length > 1);
}

/**
 * A term with `*` or `?`. In the console's syntax it may span several words, and with a star at its end it finds all
 * that it finds without.
 */
export function typedPattern(options: TypedOptions, pattern: string): Clause | undefined {
  const { context } = options;
  const signs = pattern.replace(/\\./gsu, '_');
  const start = /^[^*?]+\*$/.test(signs) ? unescaped(pattern.slice(0, -1)) : undefined;
  const plain =
    start === undefined
      ? inFields(options, (field) => wildcardClause(field, pattern, context, 'words'))
      : typedPrefix(options, start, true);
  const isOneWord = /^[a-z\d*?]+$/i.test(pattern) && !context.analyzer.hasStems;
  if (context.isConsole !== true || isOneWord) return plain;
  // A question mark is as likely that of a URL.
  const phrase = start ?? (signs.includes('*') ? '' : unescaped(pattern));
  const isPrefix = start !== undefined && endsInWord(start, context);
  const unscored = { ...context, scoring: undefined };
  const spanning = inFields({ ...options, context: unscored }, (field) => {
    if (field.isKeyword) return undefined;
    const words = askedWords(phrase, context, true);
    return bestOf([
      spanningClause(field, pattern, context),
      ...(words.length === 0 ? [] : [phraseClause(field, words, unscored, isPrefix)]),
    ]);
  });
  return bestOf([plain, spanning].filter((each) => each !== undefined));
}

/** After a sign, a star cannot go on with the last word: `10.0.1.*` does not find 10.0.15.3. */
function endsInWord(text: string, { analyzer }: QueryContext): boolean {
  return analyzer.spans(text).at(-1)?.to === text.length;
}

/** A backslash before a letter is an escape of JSON, such as `\n`, or belongs to a path of Windows. */
export function readingsOf(text: string): readonly string[] {
  const isAmbiguous = /\\[\p{L}\p{N}]/u.test(text.replaceAll('\\\\', ''));
  return isAmbiguous ? [unescapeJson(text), text] : [unescaped(text)];
}

/** `refnud~`, or with a number of mistakes `refnud~1`. */
export function typedSimilar(options: TypedOptions, text: string, edits: number | undefined): Clause | undefined {
  const fuzziness = edits === undefined ? options.fuzziness : { ...options.fuzziness, editsFor: () => edits };
  const make = (field: Field): Clause =>
    similarClause(
      field,
      field.isKeyword ? text : options.context.analyzer.normalized(text),
      fuzziness,
      options.context,
    );
  return inFields(options, make, true);
}

export function unescaped(text: string): string {
  return text.replace(/\\(.)/gsu, '$1');
}
