import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/**
 * Decodes a file or a request in the encoding of its byte-order mark, or else in `encoding`. Throws rather than replace a
 * character: RangeError for an unknown encoding, and otherwise an Error that names the line.
 */
export function strictText(bytes: Uint8Array, encoding = 'utf-8'): string {
  if (String.fromCharCode(...bytes.subarray(0, 4)) === 'PK\x03\x04')
    throw new Error(
      'this is a ZIP archive or a workbook such as .xlsx, not text; unpack it, or save it as CSV in UTF-8',
    );
  const decoder = new TextDecoder(getBOMEncoding(bytes) ?? encoding, { fatal: true });
  let text: string;
  try {
    text = decoder.decode(bytes);
  } catch {
    const [valid] = new TextDecoder(decoder.encoding).decode(bytes).split('\ufffd', 1);
    throw new Error(
      `line ${valid!.split('\n').length} is not ${decoder.encoding.toUpperCase()}; save the file as UTF-8`,
    );
  }
  if (text.includes('\0'))
    throw new Error('the text has zero bytes, as UTF-16 without a byte-order mark does; save the file as UTF-8');
  return text;
}
