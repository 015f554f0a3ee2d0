import { isUtf8 } from 'node:buffer';
import type { Decoded, Decoder, Format } from '../../../decoding/index.ts';
import type { FoundRecord } from './found-record.ts';

/** In a list, larger values are not decoded: their beginning is enough to recognize them. */
const DECODED_BYTES_MAX = 256 * 1024;

export interface Formats {
  readonly keyFormat?: Format | undefined;
  readonly valueFormat?: Format | undefined;
}

export interface DecodedRecord {
  readonly found: FoundRecord;
  readonly key: Decoded;
  readonly value: Decoded;
}

/** `isPreview`: of large values only the beginning will be shown, unless they fit into `maxLength`. */
export async function decodeRecord(
  decoder: Decoder,
  found: FoundRecord,
  { keyFormat, valueFormat, maxLength = 0 }: Formats & { readonly maxLength?: number },
  isPreview: boolean,
): Promise<DecodedRecord> {
  const { record } = found;
  const bytesMax = Math.max(DECODED_BYTES_MAX, maxLength);
  const isLarge = isPreview && (record.value?.length ?? 0) > bytesMax && valueFormat === undefined;
  const key = decoder.key(record, keyFormat);
  const value = isLarge ? beginningOf(record.value!) : decoder.value(record, valueFormat);
  return {
    found,
    // Waiting for what is there already costs more than decoding a small value.
    key: key instanceof Promise ? await key : key,
    value: value instanceof Promise ? await value : value,
  };
}

function beginningOf(bytes: Buffer): Decoded {
  // Not in the middle of a character.
  let end = 4_096;
  while ((bytes[end]! & 0xc0) === 0x80) end--;
  const beginning = bytes.subarray(0, end);
  if (beginning[0] === 0 || !isUtf8(beginning)) return { format: 'binary', schemaId: null, value: beginning };
  const source = beginning.toString('utf8');
  return { format: /^\s*[[{]/.test(source) ? 'json' : 'text', schemaId: null, value: source, source };
}
