import { isUtf8 } from 'node:buffer';
import { type Decoded, jsonOf, type RecordSides, toJson } from '../../../decoding/index.ts';
import type { RecordHeader } from '../../../protocol/index.ts';
import type { FoundRecord } from './found-record.ts';
import type { DecodedRecord } from './preview.ts';

/**
 * Records as JSON text. The text is put together here, because JSON.stringify knows no exact numbers, and values that are JSON already stay
 * as they were written.
 */

export interface JsonOptions {
  readonly topic: string;
  /** 'text' has keys and values as text, for programs whose JSON parser changes large numbers. */
  readonly form: 'details' | 'text';
  /** Longer keys and values are cut; characters. */
  readonly lengthMax: number;
}

/** With formats, sizes and schemas. `more` are further fields, as JSON text. */
export function recordJson(
  { found, key, value }: DecodedRecord,
  options: JsonOptions,
  more: readonly string[] = [],
): string {
  const { record } = found;
  const fields = [...fieldJson('key', record.key, key, options), ...fieldJson('value', record.value, value, options)];
  return withPlace(found, options.topic, [...fields, ...more]);
}

/** Only what makes the record, so that `POST …/records` and `chronik produce --format json` store the same bytes. */
export async function exportJson(
  { found, key, value }: DecodedRecord,
  topic: string,
  sides: RecordSides,
): Promise<string> {
  const { record } = found;
  return withPlace(found, topic, [await sides.write(record, 'key', key), await sides.write(record, 'value', value)]);
}

/** The fields that name the members of unions, where a key or value needs them to be sent again. */
export async function memberFields(
  decoded: DecodedRecord,
  { form }: JsonOptions,
  sides: RecordSides,
): Promise<string[]> {
  const fields: string[] = [];
  for (const side of ['key', 'value'] as const) {
    const text = await sides.withMembers(decoded.found.record, side, decoded[side]);
    if (text !== undefined) fields.push(`"${side}WithMembers":${form === 'text' ? JSON.stringify(text) : text}`);
  }
  return fields;
}

function withPlace({ partition, record }: FoundRecord, topic: string, fields: readonly string[]): string {
  const place = `"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${record.offset},"timestamp":${record.timestamp}`;
  return `{${[place, ...fields, ...headersJson(record.headers)].join(',')}}`;
}

function fieldJson(name: 'key' | 'value', bytes: Buffer | null, decoded: Decoded, options: JsonOptions): string[] {
  const { format, schemaId, type, reason } = decoded;
  const fields: string[] = [];
  const add = (field: string, value: unknown): void => void fields.push(`"${name}${field}":${JSON.stringify(value)}`);
  if (bytes === null) fields.push(`"${name}":null`);
  else {
    const text = options.form === 'text' || bytes.length > options.lengthMax ? textOf(decoded) : undefined;
    if (text === undefined) fields.push(`"${name}":${jsonOf(decoded)}`);
    else {
      add('', cut(text, options.lengthMax));
      // Of a large value, only the beginning is decoded.
      const isAllText = format === 'text' && Buffer.byteLength(text) >= bytes.length;
      if (text.length > options.lengthMax || (bytes.length > options.lengthMax && !isAllText)) add('Truncated', true);
    }
  }
  add('Format', format);
  if (schemaId !== null) add('SchemaId', schemaId);
  if (type !== undefined) add('Type', type);
  add('Size', bytes?.length ?? 0);
  if (reason !== undefined) add('Note', reason);
  return fields;
}

/** A decoded value as people read it: bytes in Base64, everything with a structure as JSON. */
export function textOf({ value, source }: Decoded): string {
  if (source !== undefined) return source;
  if (value instanceof Uint8Array) return toJson(value).slice(1, -1);
  return typeof value === 'string' ? value : toJson(value);
}

function cut(text: string, length: number): string {
  if (text.length <= length) return text;
  // Not between the halves of a character.
  const isHalf = (text.charCodeAt(length - 1) & 0xfc00) === 0xd800;
  return text.slice(0, isHalf ? length - 1 : length);
}

/** An object cannot hold every list of headers, so one that it would change is also given as a list. */
function headersJson(headers: readonly RecordHeader[]): string[] {
  const texts: Record<string, string | null> = Object.create(null);
  let isExact = true;
  for (const { key, value } of headers) {
    // Numbers as names would change their order.
    if (key in texts || /^\d+$/.test(key) || (value !== null && !isUtf8(value))) isExact = false;
    texts[key] = value?.toString('utf8') ?? null;
  }
  const object = `"headers":${JSON.stringify(texts)}`;
  if (isExact) return [object];
  const list = headers.map(({ key, value }) => ({
    name: key,
    value: value?.toString('utf8') ?? null,
    ...(value === null || isUtf8(value) ? {} : { valueBase64: value.toString('base64') }),
  }));
  return [object, `"headerList":${JSON.stringify(list)}`];
}
