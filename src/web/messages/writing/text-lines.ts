import { isUtf8 } from 'node:buffer';
import { HttpError } from '../../api/index.ts';

/** A line without its end; `number` counts from 1. */
export interface TextLine {
  readonly number: number;
  readonly text: string;
}

const [LF, CR] = Buffer.from('\n\r');
const MARKS = [
  [Buffer.from([0xef, 0xbb, 0xbf]), 'utf-8'],
  [Buffer.from([0xff, 0xfe]), 'utf-16le'],
  [Buffer.from([0xfe, 0xff]), 'utf-16be'],
] as const;
/** How much of the beginning tells UTF-16 without a mark from other text. */
const SAMPLE_BYTES = 64;

/** The lines with content of a file as people save it: with a byte-order mark or not, in UTF-8 or UTF-16, with any line ends. */
export function* textLines(bytes: Buffer): Generator<TextLine, void> {
  const [mark, marked] = MARKS.find(([start]) => bytes.subarray(0, start.length).equals(start)) ?? [];
  const encoding = marked ?? unmarkedEncoding(bytes);
  const content = bytes.subarray(mark?.length ?? 0);
  if (encoding === 'utf-8' && !isUtf8(content))
    throw new HttpError(400, `${invalidPlace(content)}: save the file as UTF-8`);
  const text = new TextDecoder(encoding).decode(content);
  const lines = /\S[^\r\n]*/g;
  for (let at = 0, number = 1, line = lines.exec(text); line !== null; line = lines.exec(text)) {
    for (; at < line.index; at++) {
      const code = text.charCodeAt(at);
      if (code === LF || (code === CR && text.charCodeAt(at + 1) !== LF)) number++;
    }
    at = lines.lastIndex;
    yield { number, text: line[0] };
  }
}

/** JSON begins with an ASCII character, which has a zero byte beside it in UTF-16. */
function unmarkedEncoding(bytes: Buffer): string {
  const sample = bytes.subarray(0, Math.min(SAMPLE_BYTES, bytes.length & ~1));
  const zeros = [0, 0];
  for (const [at, byte] of sample.entries()) if (byte === 0) zeros[at & 1]!++;
  if (zeros[0] === zeros[1]) return 'utf-8';
  return zeros[0]! > zeros[1]! ? 'utf-16be' : 'utf-16le';
}

function invalidPlace(bytes: Buffer): string {
  let number = 1;
  for (let start = 0; start < bytes.length; number++) {
    const end = bytes.indexOf(0x0a, start);
    const line = bytes.subarray(start, end < 0 ? bytes.length : end);
    if (!isUtf8(line)) break;
    start += line.length + 1;
  }
  return `line ${number} is no UTF-8`;
}
