import { HttpError, parseIsoMs } from '../base/index.ts';
import { bytesOf, Decimal, EncodeError, isObject, type RecordSides, SIDE_FIELDS, toJson } from '../decoding/index.ts';
import type { RecordInput } from '../protocol/index.ts';

/** A record to send. */
export interface OutgoingRecord extends RecordInput {
  /** Chosen by the key if absent. */
  readonly partition: number | undefined;
}

const SIDES = ['key', 'value'] as const;
const FIELDS = new Set([
  ...SIDES.flatMap((side) => SIDE_FIELDS.map((end) => `${side}${end}`)),
  'headers',
  'headerList',
  'partition',
  'timestamp',
]);
/** Those of a record that was read before: they tell where it was. */
const IGNORED = new Set([
  'topic',
  'offset',
  ...SIDES.flatMap((side) => [`${side}Size`, `${side}Note`, `${side}WithMembers`]),
]);

type Json = Readonly<Record<string, unknown>>;

/**
 * Reads a record as `GET …/records` and `chronik consume --format json` write it. `place` begins the messages of errors. Throws HttpError.
 */
export async function readInputRecord(
  json: unknown,
  topic: string,
  sides: RecordSides,
  place: string,
): Promise<OutgoingRecord> {
  const fail = (message: string): HttpError => new HttpError(400, `${place}${message}`);
  if (!isObject(json)) throw fail('a record must be an object, such as {"key":"k","value":"v"}');
  for (const name of Object.keys(json)) {
    if (name.endsWith('Truncated') && json[name] === true)
      throw fail('the value was cut when it was read: read the whole record first');
    if (!FIELDS.has(name) && !IGNORED.has(name) && !name.endsWith('Truncated'))
      throw fail(
        `a record has no field ${JSON.stringify(name)}; there are ${[...FIELDS].join(', ')}. If this is only a value, put it into value, or import it with the format values`,
      );
  }
  if (!SIDES.some((side) => side in json || `${side}Base64` in json) && json['headers'] === undefined)
    throw fail('a record needs a key or a value; a value of null is a tombstone');
  const headers = headersOf(json, fail);
  const side = async (name: 'key' | 'value'): Promise<Buffer | null> => {
    try {
      return await sides.read(json, name, headers, { subject: `${topic}-${name}` });
    } catch (error) {
      if (error instanceof EncodeError) throw fail(`${name}: ${error.message}`);
      throw error;
    }
  };
  const partition = plainNumber(json['partition'] ?? undefined);
  if (partition !== undefined && !(Number.isSafeInteger(partition) && (partition as number) >= 0))
    throw fail('partition must be a number from 0 on');
  return {
    key: await side('key'),
    value: await side('value'),
    headers,
    partition: partition as number | undefined,
    timestamp: timestampOf(plainNumber(json['timestamp']), fail),
  };
}

type Headers = NonNullable<RecordInput['headers']>;

/** An object, or a list: with the names of Chronik, or those of REST proxies. */
function headersOf(json: Json, fail: (message: string) => HttpError): Headers {
  const header = (key: string, value: unknown): Headers[number] => {
    const text = typeof value === 'string' ? value : toJson(value);
    if (!key.isWellFormed() || !text.isWellFormed())
      throw fail(`the header ${JSON.stringify(key)} has half of a surrogate pair, which no UTF-8 stands for`);
    return { key, value: value === null || value === undefined ? null : Buffer.from(text) };
  };
  const given = json['headerList'] ?? json['headers'] ?? [];
  if (isObject(given)) return Object.entries(given).map(([key, value]) => header(key, value));
  if (!Array.isArray(given)) throw fail('headers must be an object, such as {"source":"web"}');
  return given.map((each: unknown) => {
    const name = isObject(each) ? (each['name'] ?? each['key']) : undefined;
    if (typeof name !== 'string') throw fail('a header in a list must be {"name":"n","value":"v"}');
    const { name: _, key: __, value, valueBase64, ...others } = each as Json;
    const [other] = Object.keys(others);
    if (other !== undefined)
      throw fail(`a header has no field ${JSON.stringify(other)}; there are name, value, valueBase64`);
    if (valueBase64 === undefined || valueBase64 === null) return header(name, value);
    const bytes = bytesOf(valueBase64);
    if (bytes === undefined) throw fail(`valueBase64 of the header ${JSON.stringify(name)} is no Base64`);
    return { ...header(name, null), value: bytes };
  });
}

/** Some programs write all numbers as 3.0. */
function plainNumber(value: unknown): unknown {
  return value instanceof Decimal ? Number(value) : value;
}

function timestampOf(value: unknown, fail: (message: string) => HttpError): number {
  if (value === undefined || value === null) return Date.now();
  const ms = typeof value === 'string' ? parseIsoMs(value) : value;
  if (Number.isSafeInteger(ms)) return ms as number;
  throw fail('timestamp must be in milliseconds since 1970, or a date such as 2026-01-31T12:00:00Z');
}
