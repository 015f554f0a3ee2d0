// Tells text, queries and JavaScript apart. The console bundles this folder, so it must not import server code.
import { STRING, translate, VARIABLE } from '../query/comparisons.ts';

/** How Find runs a text: as a part of keys, values and headers, as a query, or as JavaScript. */
export type FindKind = 'search' | 'q' | 'filter';

export function withoutStrings(text: string): string {
  return text.replace(new RegExp(STRING, 'g'), '""');
}

/** Whether the text uses a part of a record as JavaScript would. */
export function isScript(code: string): boolean {
  const usesRecord = new RegExp(String.raw`(?<![\w$.'"])${VARIABLE}\b\s*(\??\.\s*\w|\[|[=!]==?|[<>]|%|&&|\|\|)`);
  return usesRecord.test(code) || /\breturn\b.*[;=(]|=>/.test(code);
}

/** Whether the text is JavaScript with calls, statements or arithmetic, which queries cannot express. */
export function isOnlyScript(text: string): boolean {
  const code = withoutStrings(text);
  return isScript(code) && /[a-z]\(|=>|[;%`]|\breturn\b|\s\?\s|[\w.]\[/.test(code);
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
