// The console's syntax. People paste pieces of logs into it, whose signs are not meant as operators. So a record matches
// if it meets the query, or if it has the query's text. That holds for each part between conditions as well.

import { parseNetwork } from '../document/addresses.ts';
import { Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { type Clause, NOTHING } from './clause.ts';
import { bestOf, boolClause, orElse } from './combine.ts';
import { translate } from './comparisons.ts';
import type { QueryContext, TypedQuery } from './context.ts';
import { partsOf, type QueryPart } from './query-parts.ts';
import { queryString } from './query-string.ts';
import { parseFields } from './several-fields.ts';
import { fuzzinessIn } from './similar.ts';
import { readingsOf } from './typed-text.ts';
import { endsWithinNumber, verbatimClause } from './verbatim.ts';

/** Without these, the words or the phrase of a query already find its text. */
const SYNTAX = /[:=<>!~^*?\\()"&|]|(?:^|\s)[-+/[{]|\b(?:AND|OR|NOT)\b/;
const PLACE = String.raw`(?:^|[\s(+!-])(?:[_@]?(?:topic|partition|offset|timestamp)|_index|_id)`;
const PLACE_COMPARED = new RegExp(String.raw`${PLACE}(?::[<>[{("]|\s*(?:[<>]|[=!]=)|\s+=)`);
const PLACE_NAMED = new RegExp(String.raw`${PLACE}:\S`);
/** The sign of a long number, outside quotes and ranges. Before a short one, such as a status, it excludes. */
const NEGATIVE_ID = /"(?:[^"\\]|\\.)*"|[[{][^\]}]*[\]}]|(?<=^|[\s(])-(?=\d{6,}(?:[\s)]|$))/g;

/** A query with more parts is only read as a whole. */
const PARTS_MAX = 32;

interface Reading {
  /** Matches nothing if there is a `problem`. */
  readonly asQuery: Clause;
  /** Undefined if `asQuery` finds the text anyway. */
  readonly asText: Clause | undefined;
  readonly problem: SearchError | undefined;
}

/** Throws SearchError. One about the syntax is only noted in `typed`, if the text can be searched as it is. */
export function consoleQuery(typed: TypedQuery, context: QueryContext): Clause {
  const text = typed.text.trim();
  const whole = read(text, context);
  const split = partsOf(text);
  const parts =
    split.length < 2 || split.length > PARTS_MAX ? [] : split.map((part) => ({ ...part, ...read(part.text, context) }));
  if (whole.problem !== undefined) {
    const unread = parts.filter(({ problem }) => problem !== undefined);
    const isPasted = unread.length > 0 && !unread.some((part) => isAboutPlaces(part.text));
    if (context.typed === undefined || (isAboutPlaces(text) && !isPasted)) throw whole.problem;
    typed.problem = whole.problem;
  }
  return either({ ...whole, asQuery: withParts(whole, parts, context) });
}

/** The query, in which each part may also be text. */
function withParts(whole: Reading, parts: readonly (QueryPart & Reading)[], { analyzer }: QueryContext): Clause {
  if (parts.every(({ asText }) => asText === undefined)) return whole.asQuery;
  // Punctuation between conditions, such as an arrow, is nothing that a record must have.
  const isSigns = ({ text, problem }: QueryPart & Reading): boolean =>
    problem === undefined && !text.includes('*') && analyzer.tokens(text).length === 0;
  const each = boolClause({ must: parts.filter((part) => !isSigns(part)).map(either) });
  // The parts of a plain list have all matches of the whole.
  const isList = parts.every((part) => part.problem === undefined && !part.isLinked && !/[:<>=!+-]$/.test(part.text));
  if (isList || whole.problem !== undefined) return each;
  const places = parts.filter(({ text, isCondition }) => isCondition && isAboutPlaces(text));
  // Conditions on places must hold for both readings, to limit what is read. Beside OR or in brackets, they need not.
  if (places.length > 0 && parts.some(({ isLinked }) => isLinked)) return whole.asQuery;
  return boolClause({ filter: places.map(({ asQuery }) => asQuery), must: [orElse(whole.asQuery, each)] });
}

function either({ asQuery, asText }: Reading): Clause {
  return asText === undefined ? asQuery : orElse(asQuery, asText);
}

function read(text: string, context: QueryContext): Reading {
  const query = translate(text).query.replace(NEGATIVE_ID, (found) => (found === '-' ? '\\-' : found));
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
  let asQuery = NOTHING;
  let problem: SearchError | undefined;
  try {
    asQuery = compile(context);
    // With scores, `.keyword` of a pattern for fields leaves out numbers and long texts. A filter has no scores.
    if (context.scoring !== undefined && query !== text)
      asQuery = boolClause({ filter: [compile({ ...context, scoring: undefined })], should: [asQuery] });
  } catch (error) {
    if (!(error instanceof SearchError)) throw error;
    problem = error;
    searched.clear();
  }
  const texts = pastedTexts(text, problem !== undefined, context).filter((each) => !searched.has(each));
  const clauses = texts.map((each) => {
    const isPrefix = /\S.*\*$/s.test(each);
    return verbatimClause(isPrefix ? each.slice(0, -1) : each, isPrefix, context);
  });
  return { asQuery, asText: clauses.length === 0 ? undefined : bestOf(clauses), problem };
}

/** What the input may have been copied from: itself, or what is within its quotes, each also with JSON's escapes read. */
function pastedTexts(text: string, isUnreadable: boolean, { analyzer }: QueryContext): string[] {
  const [, quoted, star = ''] = /^"(.+)"(\*?)$/s.exec(text) ?? [];
  const inner = (quoted ?? text).replace(
    analyzer.hasStems || quoted !== undefined ? /^$/ : /(?<=[\p{L}\p{N}])\*$/u,
    '',
  );
  const isPlain = !(quoted === undefined ? SYNTAX : /["\\*]/).test(inner + star) && analyzer.words(inner).length > 0;
  if (text === '' || text === '*' || (isPlain && !isUnreadable && !endsWithinNumber(inner)) || isAboutPlaces(text))
    return [];
  // The query finds an address as such. Its text can be a piece of another one.
  if (!isUnreadable && /^[\da-f:./]+$/i.test(text) && parseNetwork(text) !== undefined) return [];
  const written = quoted === undefined ? [text] : [text, quoted + star];
  return [...new Set(written.flatMap((each) => [each, ...readingsOf(each)]))];
}

/** Conditions on a record's time or position limit what is read, which a second reading would undo. */
function isAboutPlaces(text: string): boolean {
  const isCondition = (term: string): boolean => /.:.|^(?:AND|OR|NOT)$/.test(term);
  return PLACE_COMPARED.test(text) || (PLACE_NAMED.test(text) && text.split(/\s+/).every(isCondition));
}
