import type { KafkaRecord } from '../../protocol/index.ts';

/** The header of a record whose value came from `_bulk`. Its value is the date in the index name, or empty. */
export const DOCUMENT_HEADER = '__document';
/** The header with the `_id` that a document was given. */
export const ID_HEADER = '__id';

export const NO_HEADERS: Readonly<Record<string, unknown>> = Object.freeze({});

/** Text by name; a list if there are several with this name. */
export function headersOf(headers: KafkaRecord['headers']): Readonly<Record<string, unknown>> {
  if (headers.length === 0) return NO_HEADERS;
  // Without a prototype: a header may be called __proto__.
  const named: Record<string, unknown> = Object.create(null);
  for (const { key, value } of headers) {
    const text = value === null ? null : value.toString('utf8');
    const before = named[key];
    if (Array.isArray(before)) before.push(text);
    else named[key] = before === undefined ? text : [before, text];
  }
  return named;
}
