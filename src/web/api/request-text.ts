import { isUtf8 } from 'node:buffer';
import { HttpError, strictText } from '../../base/index.ts';

/** Converts a request body to UTF-8, by its byte-order mark or its `charset`. Throws HttpError rather than change a character. */
export function requestUtf8(bytes: Buffer, contentType = ''): Buffer {
  const declared = /;\s*charset\s*=\s*"?([^\s";]+)/i.exec(contentType)?.[1] ?? 'utf-8';
  // Libraries declare Latin-1 by default whatever they send, and the standard reads ASCII as windows-1252.
  const encoding = (isUtf8(bytes) && !bytes.includes(0)) || /ascii$/i.test(declared) ? 'utf-8' : declared;
  try {
    return Buffer.from(strictText(bytes, encoding));
  } catch (error) {
    if (error instanceof RangeError) throw new HttpError(415, `the encoding ${encoding} is not supported: send UTF-8`);
    const hint = 'or name its encoding in the content type, as in charset=windows-1252';
    throw new HttpError(400, `${(error as Error).message}, ${hint}`);
  }
}
