import { isObject, toJson } from '../../decoding/index.ts';

/** `42`, `"42"` and `{"id":42}` all have the text 42. Bytes are in Base64, as they are shown. */
export function keyText(key: unknown): string {
  if (typeof key === 'string') return key;
  if (key instanceof Uint8Array) return Buffer.from(key).toString('base64');
  const fields = isObject(key) ? fieldsOf(key) : [];
  return fields.length === 1 ? keyText(fields[0]![1]) : sortedJson(key);
}

export function sortedJson(key: unknown): string {
  if (Array.isArray(key)) return `[${key.map(sortedJson).join(',')}]`;
  if (!isObject(key)) return toJson(key);
  if (isEnvelope(key)) return sortedJson(key['payload']);
  const fields = fieldsOf(key).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, each]) => `${JSON.stringify(name)}:${sortedJson(each)}`).join(',')}}`;
}

/** Fields that are null do not count, because a decoder leaves out those whose default is null. */
function fieldsOf(key: Readonly<Record<string, unknown>>): [string, unknown][] {
  if (isEnvelope(key)) return [['payload', key['payload']]];
  return Object.entries(key).filter(([, each]) => each !== null && each !== undefined);
}

/** Kafka Connect's JsonConverter writes the schema beside each key. */
function isEnvelope(key: Readonly<Record<string, unknown>>): boolean {
  return isObject(key['schema']) && 'payload' in key && Object.keys(key).length === 2;
}

/** The word under which the store has a decoded key. Different keys may share one. Each analyzer leaves digits alone. */
export function keyWord(key: unknown): string {
  const text = keyText(key);
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return String(hash >>> 2);
}
