import { partsOf } from '../query/query-parts.ts';

/** Shorter pieces occur nearly everywhere. */
const [LENGTH_MIN, LENGTH_MAX] = [3, 500];
const FIELD_AND_VALUE = /^([\p{L}@][\w.@]*:)([\p{L}\p{N}][^\s"()]*)$/u;

/** Queries that also find a text within longer words: first all of it, and then its parts beside its conditions. */
export function substringQueries(given: string): readonly string[] {
  const text = given.trim();
  if (text.length < LENGTH_MIN || text.length > LENGTH_MAX || /\*|\b(?:AND|OR|NOT)\b/.test(text)) return [];
  const parts = partsOf(text).map((part) => {
    const [, field, value] = FIELD_AND_VALUE.exec(part.text) ?? [];
    if (value !== undefined)
      return /^_?(?:topic|partition|offset|timestamp):/.test(field!) ? part.text : field + within(value);
    return part.isCondition || /^[-!]/.test(part.text) ? part.text : within(part.text);
  });
  return [...new Set([within(text), parts.join(' ')])].filter((query) => query.includes('*'));
}

function within(text: string): string {
  const words = text
    .replace(/^"(.*)"$/s, '$1')
    .trim()
    .split(/\s+/);
  return `*${words.map((word) => word.replace(/[\\+\-!():^[\]"{}~?|&/<>=]/g, '\\$&')).join(' ')}*`;
}
