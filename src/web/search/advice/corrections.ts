import { NAME, STRING } from '../query/comparisons.ts';

/** Conditions that people bring from SQL, mathematics or JavaScript, and the queries that they probably mean. */

interface Rule {
  readonly pattern: string;
  readonly query: (...parts: string[]) => string;
  readonly reason: string;
  /** Suggest only if nothing was found, since the input can also be a valid text or query. */
  readonly isOnlyIfFruitless?: true;
}

const NUMBER = String.raw`-?\d+(?:\.\d+)?`;
const LITERAL = `${STRING}|${NUMBER}`;
const mirrored = (operator: string): string => (operator.startsWith('<') ? '>' : '<') + operator.slice(1);

const RULES: readonly Rule[] = [
  {
    pattern: String.raw`(${NAME})\s*<>\s*(${LITERAL}|\w+)`,
    query: (name, value) => `${name} != ${value}`,
    reason: 'Queries have != instead of <>.',
  },
  {
    pattern: String.raw`(${NUMBER})\s*([<>]=?)\s*(${NAME})(?:\s*([<>]=?)\s*(${NUMBER}))?`,
    query: (low, first, name, second, high) => {
      const condition = `${name} ${mirrored(first)} ${low}`;
      return second === undefined ? condition : `(${condition} ${name} ${second} ${high})`;
    },
    reason: 'A comparison begins with its field.',
  },
  {
    pattern: String.raw`(${NAME})\s+(not\s+)?in\s*\(\s*((?:${LITERAL})(?:\s*,\s*(?:${LITERAL}))+)\s*\)`,
    query: (name, not, list) => {
      const values = list.match(new RegExp(LITERAL, 'g'))!;
      return `(${values.map((value) => `${name} ${not ? '!=' : '=='} ${value}`).join(not ? ' ' : ' OR ')})`;
    },
    reason: 'Queries have no IN.',
  },
  {
    pattern: String.raw`(${NAME})\s+between\s+(${LITERAL})\s+and\s+(${LITERAL})`,
    query: (name, low, high) => `(${name} >= ${low} ${name} <= ${high})`,
    reason: 'Queries have no BETWEEN.',
    isOnlyIfFruitless: true,
  },
  {
    pattern: String.raw`(${NAME})\s+is\s+(not\s+)?null`,
    query: (name, not) => `${name} ${not ? '!=' : '=='} null`,
    reason: 'Queries have no IS NULL.',
    isOnlyIfFruitless: true,
  },
  {
    pattern: String.raw`(${NAME})\s+like\s+'([^']*%[^']*)'`,
    query: (name, text) =>
      `${name}.keyword:${text.replace(/[^\p{L}\p{N}]/gu, (sign) => ({ '%': '*', _: '?' })[sign] ?? `\\${sign}`)}`,
    reason: 'Queries have * instead of LIKE.',
  },
  {
    pattern: String.raw`(${NAME})\[\d+\]((?:\.${NAME})?\s*(?:[=!]==?|[<>]=?|=)\s*(?:${LITERAL}))`,
    query: (name, rest) => name + rest,
    reason: 'A query cannot name a position in an array. Without the position, it looks at all elements.',
  },
  {
    pattern: String.raw`(${NAME}\s*==?\s+)(\p{L}+(?: (?!(?:AND|OR|NOT)\b)\p{L}+)+)$`,
    query: (start, words) => `${start}"${words}"`,
    reason: 'A value with spaces needs quotes.',
    isOnlyIfFruitless: true,
  },
];

export function correctionOf(
  text: string,
  isFruitless: boolean,
): { readonly reason: string; readonly text: string } | undefined {
  for (const { pattern, query, reason, isOnlyIfFruitless } of RULES) {
    if (isOnlyIfFruitless && !isFruitless) continue;
    const condition = new RegExp(String.raw`${STRING}|(?<=^|[\s(])${pattern}(?=[\s)]|$)`, 'giu');
    const fixed = text.replace(condition, (token, ...parts) => (/^["']/.test(token) ? token : query(...parts)));
    if (fixed !== text) return { reason, text: fixed };
  }
  return undefined;
}
