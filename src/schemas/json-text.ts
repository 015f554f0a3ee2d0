/**
 * JSON.parse and JSON.stringify that keep the digits of numbers, such as 1.0 and integers beyond 2^53 (ECMAScript
 * 2026).
 */

interface ExactJson {
  parse(
    text: string,
    reviver: (key: string, value: unknown, context: { readonly source?: string }) => unknown,
  ): unknown;
  rawJSON(text: string): unknown;
  isRawJSON(value: unknown): boolean;
}
const exact = JSON as unknown as ExactJson;

export type JsonObject = Readonly<Record<string, unknown>>;

/** Parses JSON, keeping the digits of numbers. Ignores a byte-order mark, which editors on Windows add. */
export function parseExact(text: string): unknown {
  return exact.parse(text.replace(/^\uFEFF/, ''), (_, value, { source }) =>
    typeof value === 'number' && source !== undefined && String(value) !== source ? exact.rawJSON(source) : value,
  );
}

/** Converts a value from `parseExact` to a number; undefined if it is not a number. */
export function numberOf(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  return exact.isRawJSON(value) ? Number((value as { readonly rawJSON: string }).rawJSON) : undefined;
}

/** Whether a value is a JSON object, and not an array or a raw number. */
export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !exact.isRawJSON(value);
}

/** Returns a copy of a value with the keys of all objects sorted. */
export function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([name, each]): [string, unknown] => [name, sorted(each)]);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}
