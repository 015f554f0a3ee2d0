// Tells the conditions of a query from the text around them, which may have been pasted.
import { DOUBLE, NAME, RANGE, STRING } from './comparisons.ts';

export interface QueryPart {
  readonly text: string;
  readonly isCondition: boolean;
  /** It has an OR or a lone bracket, which also concerns the parts around it. */
  readonly isLinked: boolean;
}

const GROUP = String.raw`\((?:${DOUBLE}|[^()"]|\((?:${DOUBLE}|[^()"])*\))*\)`;
const TIME = String.raw`\d{4}-\d\d-\d\d \d\d?:\d[\d:.,]*(?:[+-]\d\d| ?(?:Z|UTC|[+-]\d\d:?\d\d))?`;
const VALUE = String.raw`${STRING}|${TIME}|[^\s()"'=<>[{][^\s()"]*`;
const COMPARED = String.raw`${NAME}(?::(?![/\\:])|:?\s*(?:[=!]==?|=|[<>]=?)\s*)(?:${VALUE})`;
const CONDITION = String.raw`${NAME}:(?:${RANGE}|${GROUP}|/[^\s()"]*)|${COMPARED}|(?=\(+(?:NOT\s+|[-+!])?${NAME}(?::\S|\s*[=!<>]))${GROUP}`;
const ENCLOSED = new RegExp(String.raw`\\.|${DOUBLE}|${GROUP}`, 'gsu');
const AND = '(?:AND|&&)';

/** Quotes and brackets are matched too, so that nothing within them is taken for a condition of the whole query. */
const TOKEN = new RegExp(
  String.raw`(?<=^|\s)(?:(?<=\S\s+)${AND}\s+)?(?<condition>(?:NOT\s+|[-+!])?(?:${CONDITION}))(?=\s|$)(?:\s+${AND}(?=\s+\S))?|${ENCLOSED.source}`,
  'gsu',
);

/** In their order, without the AND beside a condition. */
export function partsOf(text: string): QueryPart[] {
  const parts: Omit<QueryPart, 'isLinked'>[] = [];
  let from = 0;
  for (const { 0: token, index, groups } of text.matchAll(TOKEN)) {
    const condition = groups!['condition'];
    if (condition === undefined) continue;
    parts.push({ text: text.slice(from, index).trim(), isCondition: false }, { text: condition, isCondition: true });
    from = index + token.length;
  }
  return [...parts, { text: text.slice(from).trim(), isCondition: false }]
    .filter((part) => part.text !== '')
    .map((part) => ({ ...part, isLinked: /[()]|\bOR\b|\|\|/.test(part.text.replace(ENCLOSED, ' ')) }));
}
