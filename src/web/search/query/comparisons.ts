/**
 * Chronik's query syntax: `query_string` of the search API, and three forms that are translated to it: comparisons
 * (`total > 5`), lines of a formatted record (`"id": 7`) and single quotes.
 *
 * The console bundles this file for its hints, so it must not import anything.
 */

export interface Translation {
  /** The text as a `query_string`. */
  readonly query: string;
  /** The fields that the text names. */
  readonly fields: readonly string[];
  /** The text has a `=` that JavaScript would take for an assignment. */
  readonly hasSingleEquals: boolean;
  /** The text has a part that is a mistake in JavaScript. */
  readonly isOnlyQuery: boolean;
  /** The text has a condition that a sentence would not have: `a:b` and `a > 1`, but not `a: b` and `a=b`. */
  readonly hasCondition: boolean;
}

export const DOUBLE = String.raw`"(?:[^"\\]|\\.)*"`;
const SINGLE = String.raw`'(?:[^'\\]|\\.)*'`;
const START = String.raw`(?<=(?:^|[\s(]|&&|\|\|)[+!-]?)(?!(?:AND|OR|NOT)\b)`;
const IN_NAME = String.raw`(?:[\p{L}\p{N}_@$*/-]|\\.)`;
export const NAME = String.raw`(?:[\p{L}_@$]|\d+\p{L})${IN_NAME}*(?:\??\.${IN_NAME}+)*(?<![^\\]-)`;
const END = String.raw`(?=[\s)]|&&|\|\||$)`;
export const RANGE = String.raw`[[{]\s*\S+\s+TO\s[^\]}]+[\]}]`;
export const STRING = `${DOUBLE}|${SINGLE}`;
export const VARIABLE = '(?:value|key|headers|offset|partition|timestamp|topic)';

/** A time with a space in it, as the operand of a condition. */
const SPACED_TIME = new RegExp(
  String.raw`${STRING}|(?<=(?:[:<>=]|:[[{]|\sTO\s)\s{0,9})(\d{4}-\d\d-\d\d \d\d?:\d[\d:.,]*(?:[+-]\d\d| ?(?:Z|UTC|[+-]\d\d:?\d\d))?)(?=[\s)\]}]|$)`,
  'gu',
);
const TOKEN = new RegExp(
  [
    String.raw`(?<member>${DOUBLE})\s*:\s*(?<json>${DOUBLE}|-?\d[\d.eE+-]*|true|false|null)(?:\s*,|${END})`,
    String.raw`${START}(?<name>${NAME})\s*(?<operator>[=!]==?|=|[<>]=?)\s*(?<operand>${STRING}|[^\s()"'=<>&|]+)${END}`,
    String.raw`${START}(?<field>${NAME}):(?!//|:(?!:)|(?<=(?<![\w.])\w:)\\)(?:(?<quoted>${SINGLE})${END}|(?=(?<space>\s*)\S))`,
    String.raw`\s*(?<junction>&&|\|\|)\s*`,
    DOUBLE,
    RANGE,
    String.raw`\\.`,
  ].join('|'),
  'gu',
);
const OF_RECORD = new RegExp(`^${VARIABLE}(?:[.?]|$)`);
/** Fields that locate a record; they have no `.keyword`. */
const LOCATION = /^(?:_?(?:topic|partition|offset|timestamp)|_index|_id|@timestamp)$/;
const SCRIPT_OPERAND = /^(?:["'.[-]|\d(?!\d{3}-\d\d)|(?:true|false|null|undefined|NaN|Infinity)$|[A-Z]\w*\.)/;

export function translate(text: string): Translation {
  const fields: string[] = [];
  let [hasSingleEquals, isOnlyQuery, hasCondition] = [false, false, false];
  const translated = (token: string, parts: Readonly<Record<string, string | undefined>>): string => {
    const { member, json = '', name, operator = '', operand = '', field, quoted, space, junction } = parts;
    if (junction !== undefined) return ` ${junction} `;
    if (member !== undefined) {
      [isOnlyQuery, hasCondition] = [true, true];
      // A line copied from a record does not show how deeply the field is nested.
      const [own, value] = [escapeName(unquote(member)), isQuoted(json) ? quote(unquote(json)) : json];
      const [top, below] = [equality(`value.${own}`, value), equality(`value.*.${own}`, value)];
      return `(${top} ${json === 'null' ? 'AND' : 'OR'} ${below})${token.endsWith(',') ? ' ' : ''}`;
    }
    if (field !== undefined) {
      isOnlyQuery = true;
      hasCondition ||= !space;
      fields.push(field);
      return quoted === undefined ? token : `${field}:${requote(quoted)}`;
    }
    if (name === undefined) return token;
    const path = name.replace(/(?<!\\)\?\./g, '.');
    const isScriptOperand = SCRIPT_OPERAND.test(operand) || OF_RECORD.test(operand);
    isOnlyQuery ||= operator === '=' || !isScriptOperand || !(OF_RECORD.test(name) || /^[A-Z]\w*\./.test(name));
    // In log lines, level=error is part of the text.
    if (token === `${name}=${operand}` && !OF_RECORD.test(name))
      return `(${equality(path, operand)} OR ${quote(token)})`;
    fields.push(path);
    hasCondition = true;
    hasSingleEquals ||= operator === '=';
    if (/^[<>]/.test(operator)) return `${path}:${operator}${isQuoted(operand) ? requote(operand) : operand}`;
    return equality(path, operand, operator.startsWith('!'));
  };
  const withTimes = text.replace(SPACED_TIME, (token, time?: string) => (time === undefined ? token : quote(time)));
  isOnlyQuery = withTimes !== text;
  const query = withTimes.replace(TOKEN, (token, ...rest) => translated(token, rest.at(-1))).trim();
  return { query, fields, hasSingleEquals, isOnlyQuery, hasCondition };
}

/** Escapes a field name for a query. */
export function escapeName(name: string): string {
  return name.replace(/[^\p{L}\p{N}_.@$-]|[.-]$|\.(?=\.)/gu, '\\$&');
}

/** The whole value must be equal, as in JavaScript. `.keyword` also compares numbers and booleans. */
function equality(field: string, operand: string, isNegated = false): string {
  if (operand === 'null' || operand === 'undefined') return isNegated ? `_exists_:${field}` : `(NOT _exists_:${field})`;
  const whole = LOCATION.test(field) || field.endsWith('.keyword') ? field : `${field}.keyword`;
  const value = isPaddedText(operand) && !LOCATION.test(field) ? onlyText(operand) : phrase(operand);
  // After a colon, a time stands for its whole second or minute.
  const isInstant = /^[_@]?timestamp$/.test(field) && /^"\d{4}-\d\d-\d\d[T ]\d\d:\d\d/.test(value);
  const clause = `${whole}:${isInstant ? `[${value} TO ${value}]` : value}`;
  return isNegated ? `(NOT ${clause})` : clause;
}

/** Whether a literal is a text such as `"007"`. No record writes a number like that, so it does not stand for one. */
export function isPaddedText(literal: string): boolean {
  return /^(["'])-?0\d+(?:\.\d+)?(?:e[+-]?\d+)?\1$/i.test(literal);
}

/** A phrase would be read as a number too, unlike a regular expression. `{1}` tells that from a path. */
const onlyText = (literal: string): string => `/${literal.slice(1, -1).replace(/[.+]/g, '\\$&')}{1}/`;
const phrase = (operand: string): string => (isQuoted(operand) ? requote(operand) : quote(operand));
const isQuoted = (text: string): boolean => /^["']/.test(text);
const quote = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

/** In double quotes, with the backslashes as they are: they may be escapes, or belong to a path. */
const requote = (literal: string): string =>
  `"${literal.slice(1, -1).replace(/\\.|"/gs, (part) => (part === '"' ? '\\"' : part))}"`;
const unquote = (literal: string): string => unescapeJson(literal.slice(1, -1));

/** Reads the escapes of JSON or JavaScript. */
export function unescapeJson(text: string): string {
  return text.replace(/\\(?:u[\da-fA-F]{4}|.)/g, (sequence) => {
    return /^\\(?:u....|[bfnrt])$/.test(sequence) ? (JSON.parse(`"${sequence}"`) as string) : sequence.slice(1);
  });
}
