// PostgreSQL's jsonb: JSON whose keys are sorted, and whose numbers are numerics.
import { decimalText, readDecimal } from './decimals.ts';
import { invalidInput } from './failures.ts';

/** Strings keep their quotes, and other scalars are their texts. */
type Json = string | readonly Json[] | ReadonlyMap<string, Json>;

function read(text: string): Json {
  try {
    return parse(text);
  } catch (error) {
    throw error instanceof SyntaxError ? invalidInput('json', text.slice(0, 100)) : error;
  }
}

function parse(text: string): Json {
  return JSON.parse(text, ((_: string, value: unknown, { source }: { readonly source: string }) => {
    if (typeof value === 'number') return decimalText(readDecimal(source));
    if (typeof value !== 'object' || value === null) return JSON.stringify(value);
    return Array.isArray(value) ? value : new Map(Object.entries(value));
  }) as never) as Json;
}

function byKey([a]: readonly [string, Json], [b]: readonly [string, Json]): number {
  return Buffer.byteLength(a) - Buffer.byteLength(b) || Buffer.from(a).compare(Buffer.from(b));
}

function write(json: Json, scalar: (text: string) => string): string {
  if (typeof json === 'string') return scalar(json);
  if (!(json instanceof Map)) return `[${(json as Json[]).map((each) => write(each, scalar)).join(', ')}]`;
  return `{${[...json]
    .sort(byKey)
    .map(([key, value]) => `${JSON.stringify(key)}: ${write(value, scalar)}`)
    .join(', ')}}`;
}

/** 1.50 equals 1.5. */
function compared(scalar: string): string {
  return /^-?\d+\./.test(scalar) ? scalar.replace(/\.?0*$/, '') : scalar;
}

export function jsonbText(text: string): string {
  return write(read(text), (scalar) => scalar);
}

/** A text that is the same for equal values. */
export function jsonbKey(text: string): string {
  return write(read(text), compared);
}

function contains(whole: Json, part: Json): boolean {
  if (typeof part === 'string') return typeof whole === 'string' && compared(whole) === compared(part);
  if (part instanceof Map)
    return whole instanceof Map && [...part].every(([key, value]) => whole.has(key) && contains(whole.get(key), value));
  return Array.isArray(whole) && (part as Json[]).every((each) => whole.some((item) => contains(item, each)));
}

/** The operator `@>`. Only at the top does an array contain a scalar. */
export function jsonbContains(wholeText: string, partText: string): boolean {
  const [whole, part] = [read(wholeText), read(partText)];
  return contains(whole, Array.isArray(whole) && typeof part === 'string' ? [part] : part);
}

/** The operator `?`. */
export function jsonbHas(text: string, key: string): boolean {
  const json = read(text);
  return json instanceof Map ? json.has(key) : [json].flat().includes(JSON.stringify(key));
}
