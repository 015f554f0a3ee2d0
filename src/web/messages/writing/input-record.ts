import type { RecordInput } from '../../../protocol/index.ts';
import { HttpError } from '../../api/index.ts';
import { EncodeError, type EncodeOptions, type Encoder, FORMATS, toJson } from '../../decoding/index.ts';

/** A record to send. */
export interface OutgoingRecord extends RecordInput {
  /** Chosen by the key if absent. */
  readonly partition: number | undefined;
}

const ENCODINGS = [...FORMATS, 'base64', 'hex', 'schema'];
const SIDES = ['key', 'value'] as const;
const FIELDS = new Set([
  ...SIDES.flatMap((side) => ['', 'Base64', 'Format', 'SchemaId', 'Type'].map((end) => `${side}${end}`)),
  'headers',
  'headerList',
  'partition',
  'timestamp',
]);
/** Those of a record that was read before: they tell where it was. */
const IGNORED = new Set(['topic', 'offset', ...SIDES.flatMap((side) => [`${side}Size`, `${side}Note`])]);

type Json = Readonly<Record<string, unknown>>;

/**
 * Reads a record as `GET …/records` and `chronik consume --format json` write it. `place` begins the messages of errors. Throws HttpError.
 */
export async function readInputRecord(
  json: unknown,
  topic: string,
  encoder: Encoder,
  place: string,
): Promise<OutgoingRecord> {
  const fail = (message: string): HttpError => new HttpError(400, `${place}${message}`);
  if (!isObject(json)) throw fail('a record must be an object, such as {"key":"k","value":"v"}');
  for (const name of Object.keys(json)) {
    if (name.endsWith('Truncated') && json[name] === true)
      throw fail('the value was cut when it was read: read the whole record first');
    if (!FIELDS.has(name) && !IGNORED.has(name) && !name.endsWith('Truncated'))
      throw fail(`a record has no field ${JSON.stringify(name)}; there are ${[...FIELDS].join(', ')}`);
  }
  if (!SIDES.some((side) => side in json || `${side}Base64` in json) && json['headers'] === undefined)
    throw fail('a record needs a key or a value; a value of null is a tombstone');
  const side = async (name: 'key' | 'value'): Promise<Buffer | null> => {
    try {
      return await encode(json, name, topic, encoder);
    } catch (error) {
      if (error instanceof EncodeError) throw fail(`${name}: ${error.message}`);
      throw error;
    }
  };
  const partition = json['partition'] ?? undefined;
  if (partition !== undefined && !(Number.isSafeInteger(partition) && (partition as number) >= 0))
    throw fail('partition must be a number from 0 on');
  return {
    key: await side('key'),
    value: await side('value'),
    headers: headersOf(json, fail),
    partition: partition as number | undefined,
    timestamp: timestampOf(json['timestamp'], fail),
  };
}

async function encode(json: Json, name: 'key' | 'value', topic: string, encoder: Encoder): Promise<Buffer | null> {
  const exact = json[`${name}Base64`];
  if (typeof exact === 'string') return encoder.encode(exact, { format: 'base64' });
  const format = json[`${name}Format`];
  if (format !== undefined && !ENCODINGS.includes(format as string))
    throw new EncodeError(`there is no format ${toJson(format)}; there are ${ENCODINGS.join(', ')}`);
  const schemaId = json[`${name}SchemaId`];
  return encoder.encode(json[name], {
    format: format as EncodeOptions['format'],
    schemaId: typeof schemaId === 'number' ? schemaId : undefined,
    subject: `${topic}-${name}`,
    type: typeof json[`${name}Type`] === 'string' ? (json[`${name}Type`] as string) : undefined,
  });
}

type Headers = NonNullable<RecordInput['headers']>;

/** An object, or a list: with the names of Chronik, or those of REST proxies. */
function headersOf(json: Json, fail: (message: string) => HttpError): Headers {
  const given = json['headerList'] ?? json['headers'] ?? [];
  if (isObject(given)) return Object.entries(given).map(([key, value]) => ({ key, value: headerValue(value) }));
  if (!Array.isArray(given)) throw fail('headers must be an object, such as {"source":"web"}');
  return given.map((each: unknown) => {
    const name = isObject(each) ? (each['name'] ?? each['key']) : undefined;
    if (typeof name !== 'string') throw fail('a header in a list must be {"name":"n","value":"v"}');
    const { value, valueBase64 } = each as Json;
    return {
      key: name,
      value: typeof valueBase64 === 'string' ? Buffer.from(valueBase64, 'base64') : headerValue(value),
    };
  });
}

function headerValue(value: unknown): Buffer | null {
  if (value === null || value === undefined) return null;
  return Buffer.from(typeof value === 'string' ? value : toJson(value));
}

function timestampOf(value: unknown, fail: (message: string) => HttpError): number {
  if (value === undefined || value === null) return Date.now();
  const ms = typeof value === 'string' ? Date.parse(value) : value;
  if (Number.isSafeInteger(ms)) return ms as number;
  throw fail('timestamp must be in milliseconds since 1970, or a date such as 2026-01-31T12:00:00Z');
}

function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
