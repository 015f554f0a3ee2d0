// The console's syntax. People paste pieces of logs into it, whose signs are not meant as operators. So a record matches
// if it meets the query, or if it has the query's text.

import { Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Clause, NOTHING } from './clause.ts';
import { bestOf, boolClause } from './combine.ts';
import { translate } from './comparisons.ts';
import type { QueryContext, TypedQuery } from './context.ts';
import { queryString } from './query-string.ts';
import { parseFields } from './several-fields.ts';
import { fuzzinessIn } from './similar.ts';
import { readingsOf } from './typed-text.ts';
import { orElse, verbatimClause } from './verbatim.ts';

/** Without these, the words or the phrase of a query already find its text. */
const SYNTAX = /[:=<>!~^*?\\()"&|]|(?:^|\s)[-+/[{]|\b(?:AND|OR|NOT)\b/;
const PLACE = String.raw`(?:^|[\s(+!-])(?:[_@]?(?:topic|partition|offset|timestamp)|_index|_id)`;
const PLACE_COMPARED = new RegExp(String.raw`${PLACE}(?::[<>[{("]|\s*(?:[<>]|[=!]=)|\s+=)`);
const PLACE_NAMED = new RegExp(String.raw`${PLACE}:\S`);

/** Throws SearchError. One about the syntax is only noted in `typed`, if the text can be searched as it is. */
export function consoleQuery(typed: TypedQuery, context: QueryContext): Clause {
  const text = typed.text.trim();
  const { query } = translate(text);
  const searched = new Set<string>();
  const compile = (own: QueryContext): Clause =>
    queryString(query, {
      context: own,
      fields: parseFields(undefined, own),
      type: 'best_fields',
      tieBreaker: 0,
      isAnd: true,
      fuzziness: fuzzinessIn(new Options({}, 'chronik_query')),
      splitsPrefixes: false,
      allowsLeadingWildcard: true,
      // Words may match in different fields, and a word with punctuation, such as order-42, is a phrase.
      makesPhrases: true,
      asText: (term) => verbatimClause(term, false, searched.add(term) && own),
    });
  let clause = NOTHING;
  try {
    clause = compile(context);
    // With scores, `.keyword` of a pattern for fields leaves out numbers and long texts. A filter has no scores.
    if (context.scoring !== undefined && query !== text)
      clause = boolClause({ filter: [compile({ ...context, scoring: undefined })], should: [clause] });
  } catch (error) {
    if (!(error instanceof SearchError) || context.typed === undefined || isAboutPlaces(text)) throw error;
    typed.problem = error;
    searched.clear();
  }
  const texts = pastedTexts(text, typed.problem !== undefined, context).filter((each) => !searched.has(each));
  const clauses = texts.map((each) => {
    const isPrefix = /\S.*\*$/s.test(each);
    return verbatimClause(isPrefix ? each.slice(0, -1) : each, isPrefix, context);
  });
  return clauses.length === 0 ? clause : orElse(clause, bestOf(clauses));
}

/** What the input may have been copied from: itself, or what is within its quotes, each also with JSON's escapes read. */
function pastedTexts(text: string, isUnreadable: boolean, { analyzer }: QueryContext): string[] {
  const [, quoted, star = ''] = /^"(.+)"(\*?)$/s.exec(text) ?? [];
  const inner = (quoted ?? text).replace(
    analyzer.hasStems || quoted !== undefined ? /^$/ : /(?<=[\p{L}\p{N}])\*$/u,
    '',
  );
  const isPlain = !(quoted === undefined ? SYNTAX : /["\\*]/).test(inner + star) && analyzer.words(inner).length > 0;
  if (text === '' || text === '*' || (isPlain && !isUnreadable) || isAboutPlaces(text)) return [];
  const written = quoted === undefined ? [text] : [text, quoted + star];
  return [...new Set(written.flatMap((each) => [each, ...readingsOf(each)]))];
}

/** Conditions on a record's time or position limit what is read, which a second reading would undo. */
function isAboutPlaces(text: string): boolean {
  const isCondition = (term: string): boolean => /.:.|^(?:AND|OR|NOT)$/.test(term);
  return PLACE_COMPARED.test(text) || (PLACE_NAMED.test(text) && text.split(/\s+/).every(isCondition));
}
