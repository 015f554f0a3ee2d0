// Binds the parameters of PostgreSQL's clients: each value becomes text, and its place in the query gets a cast.
import type { Lengthened } from '../engine/short-names.ts';
import type { Parameter, PostgresRequest } from '../messages.ts';
import { stateError } from '../sql-error.ts';
import { doubleText, floatText, numericText } from './numbers.ts';
import { DAY_MICROS, dateParts, EPOCH_DAYS, Timestamps, timeText } from './times.ts';
import type { Token } from './tokens.ts';
import { type PostgresType, type ScalarName, typeOfOid } from './types.ts';
import { Fields, isBinaryAt, utf8 } from './wire.ts';

/** The types with which a client leaves the choice to the server. */
export const isUntyped = (oid: number): boolean => oid === 0 || oid === 705;

const DECIMAL_DIGITS_MAX = 38;

type Value = string | null | readonly (string | null)[];

export interface BoundQuery {
  readonly sql: string;
  readonly parameters: Readonly<Record<string, Parameter>>;
  /** The latest first. */
  readonly insertions: readonly Omit<Lengthened, 'sql'>[];
}

/** Whether the token at this index is the parameter of `any($1)` or `all($1)`. */
export function isListAt(tokens: readonly Token[], index: number): boolean {
  const [word, open, , close] = [-2, -1, 0, 1].map((distance) => tokens[index + distance]?.text);
  return (word === 'any' || word === 'all') && open === '(' && close === ')';
}

/** Throws SqlError. A parameter without a value is null. */
export function bind(sql: string, tokens: readonly Token[], request: PostgresRequest): BoundQuery {
  const parameters: Record<string, Parameter> = {};
  const insertions: Omit<Lengthened, 'sql'>[] = [];
  let text = '';
  let copied = 0;
  for (const { kind, text: digits, start, end } of tokens) {
    if (kind !== 'parameter') continue;
    const number = Number(digits);
    const oid = request.types[number - 1]!;
    const type = typeOfOid(oid);
    if (type === undefined && !isUntyped(oid))
      throw stateError('0A000', `parameter $${number} has the unsupported type ${oid}`, 'send it as text');
    const value = readValue(request, number, type);
    parameters[`p${number}`] = value === null || typeof value === 'string' ? value : JSON.stringify(value);
    // The engine takes numbered parameters only without gaps.
    const cast = type === undefined ? `$p${number}` : castOf(`$p${number}`, type, value);
    text += sql.slice(copied, start);
    insertions.push({ position: text.length, added: cast.length - (end - start) });
    text += cast;
    copied = end;
  }
  return { sql: text + sql.slice(copied), parameters, insertions: insertions.reverse() };
}

function castOf(parameter: string, { scalar, isArray, own }: PostgresType, value: Value): string {
  const type = scalar === 'numeric' ? decimalFor([value].flat()) : own;
  if (isArray) return `(from_json(${parameter}::VARCHAR, '["VARCHAR"]')::${type}[])`;
  return scalar === 'bytea' ? `from_hex(${parameter}::VARCHAR)` : `(${parameter}::VARCHAR::${type})`;
}

/** The type that the engine would give to these numbers as literals. */
function decimalFor(numbers: readonly (string | null)[]): string {
  let [digits, scale] = [1, 0];
  for (const number of numbers) {
    const [, whole, fraction = '', exponent = 0] =
      /^\s*[+-]?(\d*)\.?(\d*)(?:e([+-]?\d+))?\s*$/i.exec(number ?? '') ?? [];
    if (whole === undefined) return 'DOUBLE';
    digits = Math.max(digits, whole.length + Number(exponent));
    scale = Math.max(scale, fraction.length - Number(exponent));
  }
  if (digits + scale <= DECIMAL_DIGITS_MAX) return `DECIMAL(${digits + scale}, ${scale})`;
  throw stateError('22003', `a parameter has more than ${DECIMAL_DIGITS_MAX} digits`, 'send it as a double');
}

function readValue({ values, valueFormats }: PostgresRequest, number: number, type: PostgresType | undefined): Value {
  const given = values[number - 1] ?? null;
  if (given === null) return null;
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.length);
  const isBinary = isBinaryAt(valueFormats, number - 1);
  if (type === undefined) return utf8(bytes);
  const { scalar, isArray, size } = type;
  try {
    if (isBinary && size > 0 && bytes.length !== size) throw new Error(`it has ${bytes.length} bytes`);
    if (!isArray) return isBinary ? fromBinary(scalar, bytes) : fromText(scalar, utf8(bytes));
    const items = isBinary ? binaryItems(scalar, bytes) : textItems(utf8(bytes), scalar);
    return scalar === 'bytea' ? items.map((hex) => hex?.replaceAll(/../g, '\\x$&') ?? null) : items;
  } catch (error) {
    const message = `parameter $${number} is no valid ${scalar}${isArray ? '[]' : ''}: ${(error as Error).message}`;
    throw stateError(isBinary ? '22P03' : '22P02', message);
  }
}

/** Bytes are returned in hexadecimal digits. */
function fromText(scalar: ScalarName, text: string): string {
  if (scalar !== 'bytea') return text.endsWith(' BC') && /^(date|timestamp)/.test(scalar) ? beforeChrist(text) : text;
  if (/^\\x([\da-f]{2})*$/i.test(text)) return text.slice(2);
  if (text.includes('\\')) throw new Error('write bytes as in \\x00ff');
  return Buffer.from(text).toString('hex');
}

function beforeChrist(text: string): string {
  return text.replace(/^(\S+)(.*) BC$/, '$1 (BC)$2');
}

function fromBinary(scalar: ScalarName, bytes: Buffer): string {
  switch (scalar) {
    case 'bool':
      return String(bytes.readUint8() !== 0);
    case 'int2':
    case 'int4':
      return String(bytes.readIntBE(0, bytes.length));
    case 'int8':
      return String(bytes.readBigInt64BE());
    case 'float4':
      return floatText(bytes.readFloatBE());
    case 'float8':
      return doubleText(bytes.readDoubleBE());
    case 'numeric':
      return numericText(bytes);
    case 'bytea':
    case 'uuid':
      return bytes.toString('hex');
    case 'time':
      return timeText(bytes.readBigInt64BE());
    case 'interval':
      return `${bytes.readInt32BE(12)} months ${bytes.readInt32BE(8)} days ${bytes.readBigInt64BE()} microseconds`;
    case 'date':
      return infinityIn(bytes) ?? fromText(scalar, dateParts(bytes.readInt32BE() + EPOCH_DAYS).join(''));
    case 'timestamp':
    case 'timestamptz': {
      const micros = bytes.readBigInt64BE() + BigInt(EPOCH_DAYS * DAY_MICROS);
      const timestamps = new Timestamps(scalar === 'timestamp' ? undefined : 'UTC');
      return infinityIn(bytes) ?? fromText(scalar, timestamps.text(micros));
    }
    default:
      // The first byte of jsonb is its version.
      return utf8(scalar === 'jsonb' ? bytes.subarray(1) : bytes);
  }
}

/** The highest and the lowest integer mean infinity. */
function infinityIn(bytes: Buffer): string | undefined {
  const hex = bytes.toString('hex');
  if (/^7f+$/.test(hex)) return 'infinity';
  return /^80+$/.test(hex) ? '-infinity' : undefined;
}

function binaryItems(scalar: ScalarName, bytes: Buffer): (string | null)[] {
  const fields = new Fields(bytes);
  const dimensions = fields.int32();
  if (dimensions > 1) throw new Error('it has several dimensions');
  // Whether there is a null, the type, and the dimension's length and first index.
  fields.bytes(8 + 8 * dimensions);
  const items: (string | null)[] = [];
  while (fields.left > 0) {
    const item = fields.sized();
    items.push(item && fromBinary(scalar, item));
  }
  return items;
}

/** Throws if the text is no array of one dimension. */
export function textItems(text: string, scalar: ScalarName): (string | null)[] {
  const inner = /^\s*\{(.*)\}\s*$/s.exec(text)?.[1]?.trim();
  const pattern = /\s*(?:"([^"\\]*(?:\\.[^"\\]*)*)"\s*|([^"{},\\\s][^"{},\\]*))(?:,|$)/sy;
  const items: (string | null)[] = [];
  while (pattern.lastIndex !== inner?.length) {
    const match = pattern.exec(inner ?? '');
    if (match === null) throw new Error('write an array of one dimension, as in {1,2}');
    const item = match[1]?.replaceAll(/\\(.)/gs, '$1') ?? match[2]!.trimEnd();
    items.push(match[1] === undefined && item.toUpperCase() === 'NULL' ? null : fromText(scalar, item));
  }
  return items;
}
