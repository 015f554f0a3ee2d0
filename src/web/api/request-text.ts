import { isUtf8 } from 'node:buffer';
import { HttpError } from '../../base/index.ts';

const MARKS = [
  [Buffer.from([0xff, 0xfe, 0, 0]), 'utf-32'],
  [Buffer.from([0, 0, 0xfe, 0xff]), 'utf-32'],
  [Buffer.from([0xef, 0xbb, 0xbf]), 'utf-8'],
  [Buffer.from([0xff, 0xfe]), 'utf-16le'],
  [Buffer.from([0xfe, 0xff]), 'utf-16be'],
] as const;
/** Number of leading bytes examined to detect UTF-16 without a byte-order mark. */
const SAMPLE_BYTES = 64;

/**
 * Converts a request body to UTF-8. The source encoding is, in this order: the one of a byte-order mark, UTF-16 if
 * detected, UTF-8 if valid, or the `charset` of the content type. Throws HttpError rather than change a character.
 */
export function requestUtf8(bytes: Buffer, contentType = ''): Buffer {
  const [mark, marked] = MARKS.find(([start]) => bytes.subarray(0, start.length).equals(start)) ?? [];
  const content = bytes.subarray(mark?.length ?? 0);
  const declared = /;\s*charset\s*=\s*"?([^\s";]+)/i.exec(contentType)?.[1] ?? 'utf-8';
  // Libraries declare Latin-1 by default whatever they send, and other text is almost never valid UTF-8 by chance.
  const encoding = marked ?? wideEncoding(bytes) ?? (isUtf8(bytes) ? 'utf-8' : declared);
  if (!/^(utf-?8|(us-)?ascii)$/i.test(encoding)) return converted(content, encoding);
  if (isUtf8(content)) return content;
  throw new HttpError(
    400,
    `line ${invalidLine(content)} is no UTF-8: save the file as UTF-8, or name its encoding in the content type, as in charset=windows-1252`,
  );
}

function converted(bytes: Buffer, encoding: string): Buffer {
  try {
    // Without `stream`, some releases of Node take windows-1252 for Latin-1.
    const decoder = new TextDecoder(encoding, { fatal: true });
    return Buffer.from(decoder.decode(bytes, { stream: true }) + decoder.decode());
  } catch (error) {
    if (error instanceof RangeError) throw new HttpError(415, `the encoding ${encoding} is not supported: send UTF-8`);
    throw new HttpError(400, `the request is not valid in its encoding, ${encoding}: send UTF-8`);
  }
}

/** JSON and SQL begin with ASCII characters, which have zero bytes beside them in UTF-16 and UTF-32. */
function wideEncoding(bytes: Buffer): string | undefined {
  const sample = bytes.subarray(0, Math.min(SAMPLE_BYTES, bytes.length & ~1));
  if (sample[0] !== 0 && sample[1] !== 0) return undefined;
  if (sample.includes(Buffer.alloc(3))) return 'utf-32';
  return sample[0] === 0 ? 'utf-16be' : 'utf-16le';
}

function invalidLine(bytes: Buffer): number {
  let number = 1;
  for (let start = 0; start < bytes.length; number++) {
    const end = bytes.indexOf(0x0a, start);
    const line = bytes.subarray(start, end < 0 ? bytes.length : end);
    if (!isUtf8(line)) break;
    start += line.length + 1;
  }
  return number;
}
