import { request, send } from '../../../request.ts';
import { jsonPieces } from './json-text.ts';
import { type Header, headersOf, NUMBER_FORMATS, type RecordRow, topicPath } from './types.ts';

/** How a typed key or value becomes bytes. */
export type DraftFormat =
  'text' | 'schema' | 'cbor' | 'msgpack' | 'base64' | 'null' | (typeof NUMBER_FORMATS)[number][0];

export interface DraftSide {
  readonly text: string;
  readonly format: DraftFormat;
  /** The edited record's schema id; without one, the latest schema is used. */
  readonly schemaId?: number | undefined;
  readonly type?: string | undefined;
  /** Whether the edited record has JSON here. */
  readonly wasJson?: boolean;
}

/** A record that is being written. */
export interface Draft {
  readonly key: DraftSide;
  readonly value: DraftSide;
  /** One header per line: `name: value`. */
  readonly headers: string;
  /** The edited record's headers, by their line, because text cannot hold bytes, null or line breaks. */
  readonly originalHeaders?: ReadonlyMap<string, Header>;
  /** If empty, the key determines the partition. */
  readonly partition: string;
  /** A warning to show before the record is sent. */
  readonly note?: string;
}

const EMPTY_DRAFT: Draft = {
  key: { text: '', format: 'null' },
  value: { text: '', format: 'text' },
  headers: '',
  partition: '',
};

/** A record to fill in. Consumers of a topic with a schema could not read one that is sent as typed. */
export async function newDraft(topic: string): Promise<Draft> {
  try {
    const { key, value } = await request<{ key?: string; value?: string }>(`${topicPath(topic)}/samples`);
    const side = (text: string | undefined, otherwise: DraftSide): DraftSide =>
      text === undefined ? otherwise : { text, format: 'schema' };
    return { ...EMPTY_DRAFT, key: side(key, EMPTY_DRAFT.key), value: side(value, EMPTY_DRAFT.value) };
  } catch (error) {
    return { ...EMPTY_DRAFT, note: `It is not known whether ${topic} has a schema: ${(error as Error).message}` };
  }
}

const FORMATS: Readonly<Record<string, DraftFormat>> = {
  avro: 'schema',
  protobuf: 'schema',
  'json-schema': 'schema',
  cbor: 'cbor',
  msgpack: 'msgpack',
  binary: 'base64',
  null: 'null',
  ...Object.fromEntries(NUMBER_FORMATS.map(([format]) => [format, format])),
};

/** A copy of a record, to be changed and sent. */
export function draftOf(record: RecordRow): Draft {
  const side = (name: 'key' | 'value'): DraftSide => {
    const format = FORMATS[record[`${name}Format`]] ?? 'text';
    const shown = record[`${name}WithMembers`] ?? record[name] ?? '';
    // A string with a schema, as many keys are, is displayed without quotes, so add them.
    const text = faultOf({ text: shown, format }) === undefined ? shown : JSON.stringify(shown);
    return {
      // Text that is sent as typed is not reformatted.
      text: isJson(format) ? jsonPieces(text).reduce((all, piece) => all + piece.text, '') : text,
      format,
      schemaId: record[`${name}SchemaId`],
      type: record[`${name}Type`],
      wasJson: record[`${name}Format`] === 'json',
    };
  };
  const lines = headersOf(record).map((header) => {
    const text = header.valueBase64 ?? header.value;
    return [`${header.name}${text === null ? '' : `: ${text}`}`.replace(/[\r\n]/g, ' '), header] as const;
  });
  const headers = lines.map(([line]) => line).join('\n');
  return { key: side('key'), value: side('value'), headers, originalHeaders: new Map(lines), partition: '' };
}

function isJson(format: DraftFormat): boolean {
  return format === 'schema' || format === 'cbor' || format === 'msgpack';
}

/** Why a key or value cannot be sent; undefined if it can. */
export function faultOf({ text, format }: DraftSide): string | undefined {
  if (!isJson(format)) return undefined;
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return `This must be JSON: ${(error as Error).message}`;
  }
}

/** Why a text that is probably meant as JSON is none; it can be sent all the same. */
export function doubtOf({ text, format, wasJson = /^\s*\{/.test(text) }: DraftSide): string | undefined {
  return format === 'text' && wasJson ? faultOf({ text, format: 'schema' })?.replace('must be', 'is no') : undefined;
}

/** Sends the draft and returns its partition and offset. The JSON is built as text, so that no number is rounded. */
export async function sendDraft(
  topic: string,
  draft: Draft,
  id: string,
): Promise<{ partition: number; offset: number }> {
  const fields = [...sideJson('key', draft.key), ...sideJson('value', draft.value)];
  if (draft.partition.trim() !== '') fields.push(`"partition":${Number(draft.partition)}`);
  const headers = draft.headers.split('\n').filter((line) => line.trim() !== '');
  const list = headers.map((line) => {
    const original = draft.originalHeaders?.get(line);
    if (original !== undefined) return original;
    const at = line.indexOf(':');
    return at < 0
      ? { name: line.trim(), value: null }
      : { name: line.slice(0, at).trim(), value: line.slice(at + 1).trim() };
  });
  fields.push(`"headerList":${JSON.stringify(list)}`);
  const content = { type: 'application/json', data: `{${fields.join(',')}}` };
  const response = await send(`${topicPath(topic)}/records?id=${id}`, { method: 'POST', content });
  return (await response.json()).offsets[0];
}

function sideJson(name: 'key' | 'value', { text, format, schemaId, type }: DraftSide): string[] {
  if (format === 'null') return [`"${name}":null`];
  const fields = [`"${name}":${isJson(format) ? text : JSON.stringify(text)}`, `"${name}Format":"${format}"`];
  if (format === 'schema' && schemaId !== undefined) fields.push(`"${name}SchemaId":${schemaId}`);
  if (format === 'schema' && type !== undefined) fields.push(`"${name}Type":${JSON.stringify(type)}`);
  return fields;
}
