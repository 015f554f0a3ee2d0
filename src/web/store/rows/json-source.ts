import { Decimal } from '../../../decoding/index.ts';
import { isVector } from '../columns/shape.ts';
import { WholeDouble } from './row-builder.ts';

type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown;

const [QUOTE, BACKSLASH, COLON, POINT, MINUS, ZERO, NINE, SMALL_E] = [...'"\\:.-09e'].map((each) => each.charCodeAt(0));

/**
 * Finds what DuckDB sees in JSON text, but JavaScript does not: `1.0` is no integer, `-0` is 0, and of two equal names
 * the first counts. Returns the decoded value with such doubles marked, and whether the text has one of the other two.
 */
export function inspectJson(
  source: string,
  value: unknown,
): { readonly value: unknown; readonly isIrregular: boolean } {
  let [names, hasWholeDoubles, hasMinusZero] = [0, false, false];
  for (let at = 0; at < source.length; at++) {
    const character = source.charCodeAt(at);
    if (character === QUOTE) at = endOfString(source, at);
    else if (character === COLON) names++;
    else if (character === MINUS) hasMinusZero ||= source.charCodeAt(at + 1) === ZERO && source[at + 2] !== '.';
    else if (character === POINT) {
      while (source.charCodeAt(at + 1) === ZERO) at++;
      hasWholeDoubles ||= !isDigit(source.charCodeAt(at + 1));
    } else if ((character | 0x20) === SMALL_E && isDigit(source.charCodeAt(at - 1))) {
      hasWholeDoubles = true;
      at++;
    }
  }
  const isIrregular = hasMinusZero || names !== countNames(value);
  if (!hasWholeDoubles) return { value, isIrregular };
  const mark: Reviver = (_, each, { source: text }) =>
    Number.isSafeInteger(each) && /[.e]/i.test(text!) ? new WholeDouble(each as number) : each;
  return { value: withMarks(value, JSON.parse(source, mark as never)), isIrregular };
}

function endOfString(source: string, start: number): number {
  let at = start + 1;
  for (
    let character = source.charCodeAt(at);
    character !== QUOTE && at < source.length;
    character = source.charCodeAt(at)
  )
    at += character === BACKSLASH ? 2 : 1;
  return at;
}

function isDigit(character: number): boolean {
  return character >= ZERO! && character <= NINE!;
}

function countNames(value: unknown): number {
  if (typeof value !== 'object' || value === null || value instanceof Decimal) return 0;
  let count = 0;
  if (Array.isArray(value)) for (const each of value) count += countNames(each);
  else for (const name in value) count += 1 + countNames((value as Record<string, unknown>)[name]);
  return count;
}

/** Only the marks are taken from `marked`, because `value` has the exact numbers. */
function withMarks(value: unknown, marked: unknown): unknown {
  if (typeof value === 'number') return marked instanceof WholeDouble ? marked : value;
  if (typeof value !== 'object' || value === null || value instanceof Decimal) return value;
  const part = (name: string | number): unknown => (marked as Record<string, unknown> | undefined)?.[name];
  if (Array.isArray(value)) return isVector(value) ? value : value.map((each, at) => withMarks(each, part(at)));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withMarks(each, part(name))]));
}
