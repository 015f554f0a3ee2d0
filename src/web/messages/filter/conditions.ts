import { VARIABLES, type Variable, type Variables } from './variables.ts';

/**
 * A comparison that a record must fulfil, taken from a filter such as `value.total > 100 && headers.source == 'web'`. The sandbox decides in
 * the end, but is slow: records that fail a condition need not enter it. Nothing of the filter is run here: a condition is a path, an
 * operator and a constant.
 */
export interface Condition {
  readonly variable: Variable;
  readonly path: readonly string[];
  readonly operator: string;
  readonly constant: unknown;
}

const PATH = String.raw`(${VARIABLES.join('|')})((?:\s*\??\.\s*[A-Za-z_$][\w$]*)*)`;
const CONSTANT = String.raw`(-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?n?|'[^'\\\n]*'|"[^"\\\n]*"|true|false|null)`;
const COMPARISON = new RegExp(String.raw`^\s*${PATH}\s*(===?|!==?|<=?|>=?)\s*${CONSTANT}\s*$`);
/** A part of an expression that may contain anything but what ends the part. Strings and brackets are taken as a whole. */
const TEMPLATE_OR_REGULAR_EXPRESSION = /[`/]/;

/** The conditions joined by && at the top of an expression. None where the expression is more complicated. */
export function conditionsOf(code: string): Condition[] {
  return (partsOf(code) ?? []).flatMap((part) => {
    const [, variable, path = '', operator = '', constant = ''] = COMPARISON.exec(part) ?? [];
    if (variable === undefined) return [];
    const names = path.split('.').map((name) => name.replace(/[\s?]/g, ''));
    return [{ variable: variable as Variable, path: names.slice(1), operator, constant: constantOf(constant) }];
  });
}

/** Undefined: another operator than && is at the top, so that no part has to be true. */
function partsOf(code: string): string[] | undefined {
  if (TEMPLATE_OR_REGULAR_EXPRESSION.test(code)) return undefined;
  const parts: string[] = [];
  let [start, depth] = [0, 0];
  for (let at = 0; at < code.length; at++) {
    const character = code[at]!;
    if (character === "'" || character === '"') {
      for (at++; at < code.length && code[at] !== character; at++) if (code[at] === '\\') at++;
    } else if ('([{'.includes(character)) depth++;
    else if (')]}'.includes(character)) depth--;
    else if (depth > 0) continue;
    else if (code.startsWith('&&', at)) {
      parts.push(code.slice(start, at));
      start = ++at + 1;
    } else if (code.startsWith('?.', at)) at++;
    else if (',;|?^&\n'.includes(character) || code.startsWith('=>', at)) return undefined;
  }
  return [...parts, code.slice(start)];
}

function constantOf(text: string): unknown {
  if (/^['"]/.test(text)) return text.slice(1, -1);
  if (/^-?\d+n?$/.test(text))
    return text.endsWith('n') || !Number.isSafeInteger(Number(text)) ? BigInt(text.replace('n', '')) : Number(text);
  return text === 'true' ? true : text === 'false' ? false : text === 'null' ? null : Number(text);
}

/** False if the record fails the condition for certain. */
export function mayFulfil({ variable, path, operator, constant }: Condition, variables: Variables): boolean {
  let value: unknown = variables[variable];
  for (const name of path) {
    // The sandbox says what is wrong with a property of null, and knows the properties that all values have.
    if (value === null || value === undefined || typeof value !== 'object' || name in Object.prototype) return true;
    if (!Object.hasOwn(value, name)) {
      if (Array.isArray(value) || value instanceof Uint8Array) return true;
      value = undefined;
    } else value = (value as Record<string, unknown>)[name];
  }
  // Objects are compared by their text, and bytes are different there.
  if (typeof value === 'object' && value !== null) return true;
  return compare(value as number, operator, constant as number);
}

function compare(left: number, operator: string, right: number): boolean {
  switch (operator) {
    case '==':
      // biome-ignore lint/suspicious/noDoubleEquals: the filter asks for it
      return left == right;
    case '!=':
      // biome-ignore lint/suspicious/noDoubleEquals: the filter asks for it
      return left != right;
    case '===':
      return left === right;
    case '!==':
      return left !== right;
    case '<':
      return left < right;
    case '<=':
      return left <= right;
    case '>':
      return left > right;
    default:
      return left >= right;
  }
}
