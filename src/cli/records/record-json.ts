import { isUtf8 } from 'node:buffer';
import { parseIsoMs } from '../../base/index.ts';
import { jsonLine } from '../output/output.ts';
import type { ConsumedRecord, Header, RecordContent } from './record.ts';

/** A line of JSON is not a valid record. */
export class RecordJsonError extends Error {
  override readonly name = 'RecordJsonError';
}

/** Fields of an export, and of `consume --decode`, that say how to encode a key or value. */
const CODING_FIELDS = ['key', 'value'].flatMap((side) =>
  ['Format', 'SchemaId', 'Type', 'Original'].map((end) => side + end),
);
const FIELDS = new Set([
  ...CODING_FIELDS,
  'topic',
  'partition',
  'offset',
  'timestamp',
  'key',
  'value',
  'headers',
  'keyBase64',
  'valueBase64',
  'headerList',
]);
/** A record needs at least one of these fields; without a value it is a tombstone. */
const CONTENT_FIELDS = ['value', 'valueBase64', 'key', 'keyBase64', 'headers', 'headerList'];

/**
 * Formats a record as a line of JSON. Keys and values are text; if they are not UTF-8, `keyBase64` and `valueBase64`
 * add the exact bytes. Headers that an object cannot represent exactly are also given as `headerList`.
 */
export function recordToJson(record: ConsumedRecord): string {
  const { topic, partition, offset, timestamp, headers } = record;
  const texts = headerTexts(headers);
  const place = { topic, partition, offset, timestamp };
  const rest = {
    headers: texts,
    ...(fitsObject(headers, texts)
      ? {}
      : { headerList: headers.map(([name, value]) => ({ name, ...field('value', value) })) }),
  };
  if (record.sidesJson === undefined)
    return jsonLine({ ...place, ...field('key', record.key), ...field('value', record.value), ...rest });
  return `${jsonLine(place).slice(0, -2)},${record.sidesJson},${jsonLine(rest).slice(1)}`;
}

function field(name: string, bytes: Buffer | null): { [name: string]: string | null } {
  if (bytes === null) return { [name]: null };
  return { [name]: bytes.toString(), ...(isUtf8(bytes) ? {} : { [`${name}Base64`]: bytes.toString('base64') }) };
}

function headerTexts(headers: readonly Header[]): { [name: string]: string | null } {
  return Object.fromEntries(headers.map(([name, value]) => [name, value?.toString() ?? null]));
}

function fitsObject(headers: readonly Header[], texts: { readonly [name: string]: string | null }): boolean {
  const names = Object.keys(texts);
  return (
    names.length === headers.length &&
    headers.every(([name, value], index) => name === names[index] && (value === null || isUtf8(value)))
  );
}

/**
 * Reads what `recordToJson` writes. A key or value may also be JSON of any other type: it is sent without spaces, and
 * its numbers keep their digits. `isEncoded`: keys and values are encoded even if the line names no format. Throws
 * RecordJsonError.
 */
export function recordFromJson(line: string, isEncoded = false): RecordContent {
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch {
    throw new RecordJsonError(`is no JSON: ${line.slice(0, 60)}`);
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) {
    throw new RecordJsonError('is no JSON object');
  }
  const named = members(line);
  const fields = new Map(named);
  const unknown = named.find(([name]) => !FIELDS.has(name))?.[0];
  if (unknown !== undefined || !CONTENT_FIELDS.some((name) => fields.has(name))) {
    throw new RecordJsonError(
      `${unknown === undefined ? 'has no key and no value' : `has the field ${JSON.stringify(unknown)}, which no record has`}: ` +
        'a record is written as {"key":…,"value":…,"headers":{…}}; without --json each line is sent as it is',
    );
  }
  const repeated = named.find(([name, source]) => fields.get(name) !== source)?.[0];
  if (repeated !== undefined) throw new RecordJsonError(`has the field ${JSON.stringify(repeated)} more than once`);
  return {
    ...(isEncoded || CODING_FIELDS.some((name) => fields.has(name)) ? { line } : {}),
    key: bytesOf(fields, 'key'),
    value: bytesOf(fields, 'value'),
    headers: headersOf(fields),
    partition: partitionOf(fields.get('partition')),
    timestamp: timestampOf(fields.get('timestamp')),
  };
}

function bytesOf(fields: ReadonlyMap<string, string>, name: string): Buffer | null {
  const text = textOf(fields.get(name) ?? 'null', name);
  const base64 = textOf(fields.get(`${name}Base64`) ?? 'null', `${name}Base64`);
  if (base64 === null) return text === null ? null : Buffer.from(text);
  const bytes = Buffer.from(base64, 'base64');
  if (bytes.toString('base64').replace(/=+$/, '') !== base64.replace(/=+$/, '')) {
    throw new RecordJsonError(`: ${name}Base64 is no Base64`);
  }
  // One of the two fields was edited; that change must not be dropped silently.
  if (text !== null && text !== bytes.toString()) {
    throw new RecordJsonError(`: ${name} and ${name}Base64 differ; leave out the one that does not hold`);
  }
  return bytes;
}

/** Returns the content of a JSON string, or the compact source of any other value. */
function textOf(source: string, name: string): string | null {
  if (source === 'null') return null;
  if (!source.startsWith('"')) return compact(source);
  const text = JSON.parse(source) as string;
  if (!text.isWellFormed())
    throw new RecordJsonError(`: ${name} has half of a surrogate pair, which no UTF-8 stands for`);
  return text;
}

/** Removes spaces and needless escapes, so that a key does not depend on its JSON formatting. Numbers are unchanged. */
function compact(source: string): string {
  let text = '';
  for (let at = 0; at < source.length;) {
    const end = source[at] === '"' ? valueEnd(source, at) : at + 1;
    if (end > at + 1) text += JSON.stringify(JSON.parse(source.slice(at, end)));
    else if (!SPACE.includes(source[at]!)) text += source[at];
    at = end;
  }
  return text;
}

function headersOf(fields: ReadonlyMap<string, string>): Header[] {
  const given = fields.get('headers') ?? 'null';
  // Some languages write an empty map as an array.
  const object = /^\[\s*\]$/.test(given) ? '{}' : given;
  const list = fields.get('headerList') ?? 'null';
  if (object !== 'null' && !object.startsWith('{')) {
    throw new RecordJsonError(`: headers must be an object, not ${object.slice(0, 60)}`);
  }
  const ofObject =
    object === 'null'
      ? []
      : members(object).map(([name, source]): Header => {
          const text = textOf(source, `header ${name}`);
          return [name, text === null ? null : Buffer.from(text)];
        });
  if (list === 'null') return ofObject;
  if (!list.startsWith('[')) throw new RecordJsonError(': headerList must be an array');
  const ofList = elements(list).map((source): Header => {
    const header = source.startsWith('{') ? new Map(members(source)) : new Map<string, string>();
    const name = header.get('name');
    if (name === undefined || !name.startsWith('"')) {
      throw new RecordJsonError(`: a header in headerList must be {"name":…,"value":…}, not ${source.slice(0, 60)}`);
    }
    return [textOf(name, 'name')!, bytesOf(header, 'value')];
  });
  if (object !== 'null' && sortedTexts(ofList) !== sortedTexts(ofObject)) {
    throw new RecordJsonError(': headers and headerList differ; leave out the one that does not hold');
  }
  return ofList;
}

function sortedTexts(headers: readonly Header[]): string {
  return JSON.stringify(Object.entries(headerTexts(headers)).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function partitionOf(source = 'null'): number | undefined {
  if (source === 'null') return undefined;
  const partition = Number(/^"(\d+)"$/.exec(source)?.[1] ?? source);
  if (!Number.isSafeInteger(partition)) {
    throw new RecordJsonError(`: partition must be a whole number, not ${source.slice(0, 60)}`);
  }
  return partition;
}

/**
 * Parses a timestamp. `consume` writes values beyond 2^53 as strings; other programs write 1.5e12 or 1500000000000.0.
 */
function timestampOf(source = 'null'): bigint | undefined {
  if (source === 'null') return undefined;
  const ms = source.startsWith('"') ? parseIsoMs(JSON.parse(source) as string) : undefined;
  if (ms !== undefined) return BigInt(ms);
  const digits =
    Number.isSafeInteger(Number(source)) && !source.startsWith('"') && /[.e]/i.test(source)
      ? String(Number(source))
      : /^"?(-?\d{1,19})"?$/.exec(source)?.[1];
  if (digits === undefined || BigInt.asIntN(64, BigInt(digits)) !== BigInt(digits)) {
    throw new RecordJsonError(
      `: timestamp must be a whole number, not ${source.slice(0, 60)}; or a time such as "2026-01-31T12:00:00Z"`,
    );
  }
  return BigInt(digits);
}

const SPACE = ' \t\r\n';

/** Splits a valid JSON object into its names and the source text of their values. */
function members(source: string): [string, string][] {
  const found: [string, string][] = [];
  for (let at = afterSpace(source, 1); source[at] !== '}';) {
    const nameEnd = valueEnd(source, at);
    const start = afterSpace(source, afterSpace(source, nameEnd) + 1);
    const end = valueEnd(source, start);
    found.push([JSON.parse(source.slice(at, nameEnd)) as string, source.slice(start, end)]);
    at = afterSpace(source, end);
    if (source[at] === ',') at = afterSpace(source, at + 1);
  }
  return found;
}

/** The source of each element of a valid JSON array. */
function elements(source: string): string[] {
  const found: string[] = [];
  for (let at = afterSpace(source, 1); source[at] !== ']';) {
    const end = valueEnd(source, at);
    found.push(source.slice(at, end));
    at = afterSpace(source, end);
    if (source[at] === ',') at = afterSpace(source, at + 1);
  }
  return found;
}

function afterSpace(source: string, from: number): number {
  let at = from;
  while (SPACE.includes(source[at]!)) at++;
  return at;
}

function valueEnd(source: string, start: number): number {
  let depth = 0;
  for (let at = start; at < source.length; at++) {
    const character = source[at]!;
    if (character === '"') {
      for (at++; source[at] !== '"'; at++) if (source[at] === '\\') at++;
      if (depth === 0) return at + 1;
    } else if (character === '{' || character === '[') depth++;
    else if (character === '}' || character === ']') {
      if (depth === 0) return at;
      if (--depth === 0) return at + 1;
    } else if (depth === 0 && ', \t\r\n:'.includes(character)) return at;
  }
  return source.length;
}
