// Chooses how Find runs a text. The server interprets the queries.
import {
  type FindKind,
  isLikelyText,
  isOnlyScript,
  isScript,
  withoutStrings,
} from '../../../src/web/search/advice/input-kinds.ts';
import { DOUBLE, NAME, RANGE, translate } from '../../../src/web/search/query/comparisons.ts';

export { type FindKind, isLikelyText, withoutStrings } from '../../../src/web/search/advice/input-kinds.ts';
export { escapeName, isPaddedText, translate } from '../../../src/web/search/query/comparisons.ts';

/** A field and a literal. `length` is a property in JavaScript, but not in a query. */
const COMPARISON = new RegExp(
  String.raw`${NAME}(?<!\.length)\s*(?:[=!]==?|[<>]=?)\s*(?:""|-?\d+(?:\.\d+)?|true|false|null|undefined)`,
  'gu',
);

/** Whether the code only joins comparisons, and has brackets wherever && and || meet: queries have no precedence. */
function isAlsoQuery(code: string): boolean {
  const list = '#(?:(?:&&#)*|(?:\\|\\|#)*)';
  const group = new RegExp(`\\(${list}\\)`);
  let rest = code.replace(COMPARISON, '#').replace(/\s/g, '');
  while (group.test(rest)) rest = rest.replace(group, '#');
  return new RegExp(`^${list}$`).test(rest);
}

/** Words and ids, but not bytes in hexadecimal. */
function isWords(text: string): boolean {
  const isBytes = /^[\da-f]{2}(?: [\da-f]{2})+$/i.test(text.trim());
  return (
    !isBytes &&
    text
      .trim()
      .split(/\s+/)
      .every((word) => /^[\p{L}\p{N}][\p{L}\p{M}\p{N}_.@'-]*$/u.test(word))
  );
}

/** What a text in Find is most likely meant as. Only a query uses the index, so words are one if the topic has an index. */
export function kindOf(text: string, isSearchable = false): FindKind {
  if (isOnlyScript(text)) return 'filter';
  const { query, isOnlyQuery } = translate(text);
  const rest = query.replace(new RegExp(String.raw`\\.|${DOUBLE}|${RANGE}|\{1\}(?=/)`, 'g'), 'x');
  const hasOperator = /(?:^|[\s(])(?:AND|OR|NOT)[\s(]/.test(rest);
  const code = withoutStrings(text);
  // Input that can be both runs as a query, so that Find and Search return the same records.
  if (isScript(code) && !isOnlyQuery && !hasOperator) return isAlsoQuery(code) ? 'q' : 'filter';
  // A piece of JSON, for example.
  if (/["{}[\]]|:$/.test(rest) || rest.split('(').length !== rest.split(')').length) return 'search';
  if (isLikelyText(text)) return 'search';
  if (isSearchable && isWords(text)) return 'q';
  const hasSigns = /[\p{L}\p{N}][*~]|(?:^|[\s(])[*+]\p{L}/u.test(rest);
  return isOnlyQuery || hasOperator || hasSigns || text.includes('"') || query !== text.trim() ? 'q' : 'search';
}
