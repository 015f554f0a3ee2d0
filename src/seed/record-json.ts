import { types } from 'node:util';

type Json = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Json => typeof value === 'object' && value !== null;

/** A record that a program has given, as JSON text. JSON.stringify would turn its bytes into objects, and refuse a bigint. */
export function recordJson(record: unknown): string {
  if (!isObject(record) || Array.isArray(record)) return stringify(record);
  const fields = { ...withBase64(withBase64(record, 'key'), 'value') };
  for (const name of ['headers', 'headerList']) {
    const given = fields[name];
    if (!isObject(given)) continue;
    if (!Array.isArray(given) && !Object.values(given).some(types.isUint8Array)) continue;
    const list = Array.isArray(given) ? given : Object.entries(given).map(([name, value]) => ({ name, value }));
    fields[name] = list.map((header: unknown) => (isObject(header) ? withBase64(header, 'value') : header));
  }
  return stringify(fields);
}

function stringify(json: unknown): string {
  const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };
  return JSON.stringify(json, (_, value: unknown) => (typeof value === 'bigint' ? rawJSON(String(value)) : value));
}

function withBase64(fields: Json, name: string): Json {
  const value = fields[name];
  // Not instanceof, because Jest has other globals than the server.
  if (!types.isUint8Array(value)) return fields;
  return { ...fields, [name]: undefined, [`${name}Base64`]: Buffer.from(value).toString('base64') };
}
