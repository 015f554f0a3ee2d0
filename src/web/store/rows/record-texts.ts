// What SQL shows of a record, whether it comes from the log or from columns.
import { isUtf8 } from 'node:buffer';
import type { Decoded } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';

/**
 * Converts headers to a JSON object of strings. Values that are not UTF-8 are in Base64. A repeated name gets a JSON
 * array of its values.
 */
export function headersJson(headers: KafkaRecord['headers']): string {
  if (headers.length === 0) return '{}';
  const entries = [...Map.groupBy(headers, ({ key }) => key)].map(([name, own]) => {
    const texts = own.map(({ value }) => value?.toString(isUtf8(value) ? 'utf8' : 'base64') ?? null);
    return `${JSON.stringify(name)}:${JSON.stringify(texts.length === 1 ? texts[0] : JSON.stringify(texts))}`;
  });
  return `{${entries.join(',')}}`;
}

export const OPAQUE = 'it is binary, or text that is not in UTF-8';
export const BROKEN_JSON = 'it is no valid JSON';

/** The reason for a warning that a key or value counts as NULL. */
export function whyUndecoded({ format, value, reason }: Decoded): string | undefined {
  if (format === 'binary') return reason ?? OPAQUE;
  return format === 'text' && /^\s*\{\s*"/.test(value as string) ? BROKEN_JSON : undefined;
}
