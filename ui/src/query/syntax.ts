// Tells text, queries and JavaScript apart. The server interprets the queries.
import { DOUBLE, NAME, RANGE, STRING, translate, VARIABLE } from '../../../src/web/search/query/comparisons.ts';

export { escapeName, NAME, RANGE, STRING, translate, VARIABLE } from '../../../src/web/search/query/comparisons.ts';

/** How Find runs a text: as a part of keys, values and headers, as a query, or as JavaScript. */
export type FindKind = 'search' | 'q' | 'filter';

/** A field and a literal. `length` is a property in JavaScript, but not in a query. */
const COMPARISON = new RegExp(
  String.raw`${NAME}(?<!\.length)\s*(?:[=!]==?|[<>]=?)\s*(?:""|-?\d+(?:\.\d+)?|true|false|null|undefined)`,
  'gu',
);

export function withoutStrings(text: string): string {
  return text.replace(new RegExp(STRING, 'g'), '""');
}

/** Whether the text uses a part of a record as JavaScript would. */
function isScript(code: string): boolean {
  const usesRecord = new RegExp(String.raw`(?<![\w$.'"])${VARIABLE}\b\s*(\??\.\s*\w|\[|[=!]==?|[<>]|%|&&|\|\|)`);
  return usesRecord.test(code) || /\breturn\b.*[;=(]|=>/.test(code);
}

/** Whether the text is JavaScript with calls, statements or arithmetic, which queries cannot express. */
export function isOnlyScript(text: string): boolean {
  const code = withoutStrings(text);
  return isScript(code) && /[a-z]\(|=>|[;%`]|\breturn\b|\s\?\s|[\w.]\[/.test(code);
}

/** Whether the code only joins comparisons, and has brackets wherever && and || meet: queries have no precedence. */
function isAlsoQuery(code: string): boolean {
  const list = '#(?:(?:&&#)*|(?:\\|\\|#)*)';
  const group = new RegExp(`\\(${list}\\)`);
  let rest = code.replace(COMPARISON, '#').replace(/\s/g, '');
  while (group.test(rest)) rest = rest.replace(group, '#');
  return new RegExp(`^${list}$`).test(rest);
}

/**
 * Whether a query is more likely part of a message. As queries, `404 NOT FOUND` and `rm -rf` would find the opposite,
 * and `error: disk full` nothing.
 */
export function isLikelyText(text: string): boolean {
  const { fields, hasCondition } = translate(text);
  const excludes = /(?:^|[\s(])(?:NOT[\s(]|[-!][\p{L}"(])/u.test(withoutStrings(text));
  return !hasCondition && (excludes || fields.length > 0);
}

/** What a text in Find is most likely meant as. */
export function kindOf(text: string): FindKind {
  if (isOnlyScript(text)) return 'filter';
  const { query, isOnlyQuery } = translate(text);
  const rest = query.replace(new RegExp(String.raw`\\.|${DOUBLE}|${RANGE}`, 'g'), 'x');
  const hasOperator = /(?:^|[\s(])(?:AND|OR|NOT)[\s(]/.test(rest);
  const code = withoutStrings(text);
  // Input that can be both runs as a query, so that Find and Search return the same records.
  if (isScript(code) && !isOnlyQuery && !hasOperator) return isAlsoQuery(code) ? 'q' : 'filter';
  // A piece of JSON, for example.
  if (/["{}[\]]|:$/.test(rest) || rest.split('(').length !== rest.split(')').length) return 'search';
  if (isLikelyText(text)) return 'search';
  const hasSigns = /[\p{L}\p{N}][*~]|(?:^|[\s(])[*+]\p{L}/u.test(rest);
  return isOnlyQuery || hasOperator || hasSigns || text.includes('"') || query !== text.trim() ? 'q' : 'search';
}
