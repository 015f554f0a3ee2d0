import { askedValueWord, wordsOf, wordsOfLeaf } from '../../values/index.ts';
import type { Field } from '../document/field.ts';
import { type Clause, leafClause, NOTHING } from './clause.ts';
import { bestOf, orElse } from './combine.ts';
import type { QueryContext } from './context.ts';
import { or, wordsPrefilter } from './prefilter.ts';
import { phraseClause } from './text.ts';
import { typedClause, wholeClause } from './whole-values.ts';

/**
 * Elasticsearch's term query compares with whole values or with words, depending on how the field was mapped. Here
 * fields have no mapping: a term matches if it is the whole value, or one of its words; with `.keyword` only the whole
 * value counts.
 */
export function termsClause(
  field: Field,
  terms: readonly string[],
  context: QueryContext,
  ignoresCase = false,
): Clause {
  if (!hasWords(field)) return wholeClause(field, terms, context, ignoresCase);
  const { analyzer } = context;
  const texts = terms.map((term) => (ignoresCase ? analyzer.normalized(term) : term));
  const words = new Set(texts.filter(isWord));
  const inWords = leafClause(
    field,
    { matches: (leaf) => wordsOfLeaf(leaf, analyzer).some((word) => words.has(word)) },
    or([...words].map((word) => wordsPrefilter(field.name, [word]))),
    [{ field, isMarked: (word) => words.has(word) }],
  );
  // A whole value that is its own word is found among the words, for which an index is exact.
  const others = terms.filter((_, at) => !isOwnWord(texts[at]!, context));
  const typed = typedClause(field, [...words], context);
  return bestOf([inWords, typed, wholeClause(field, others, context, ignoresCase)].filter(canMatch));
}

/** Unlike a list of terms, a single word is scored. */
export function termClause(field: Field, term: string, context: QueryContext, ignoresCase: boolean): Clause {
  const plain = termsClause(field, [term], context, ignoresCase);
  if (context.scoring === undefined || !hasWords(field) || ignoresCase || !isWord(term)) return plain;
  const word = phraseClause(field, [term], context);
  if (askedValueWord(term) === undefined && isOwnWord(term, context)) return word;
  return {
    ...orElse(word, plain),
    prefilter: plain.prefilter,
    select: plain.select,
    field: plain.field,
    marks: plain.marks,
  };
}

function hasWords({ isKeyword, isTime, isContent }: Field): boolean {
  return isContent && !isKeyword && !isTime;
}

function isWord(text: string): boolean {
  return wordsOf(text)[0] === text;
}

function isOwnWord(text: string, { analyzer }: QueryContext): boolean {
  return analyzer.words(text)[0] === text;
}

function canMatch(clause: Clause): boolean {
  return clause !== NOTHING && clause.prefilter.kind !== 'none';
}
