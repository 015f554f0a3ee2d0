import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { CommandError, UsageError } from '../failure.ts';

/** Maximum line length; brokers accept no larger record. */
const LINE_BYTES_MAX = 100 * 1024 * 1024;
const UTF8_MARK_BYTES = 3;
const ADVICE =
  '--encoding names another one, such as windows-1252 or utf-16le, and --encoding binary takes the bytes as they are';

/** A line without its end; `number` counts from 1. */
export interface Line {
  readonly number: number;
  readonly bytes: Buffer;
}

/** Throws UsageError for an unknown encoding. */
export function checkEncoding(encoding: string): void {
  if (encoding === 'binary') return;
  try {
    new TextDecoder(encoding);
  } catch {
    throw new UsageError(
      `--encoding ${encoding} is not known; there are utf-8, utf-16le, windows-1252, iso-8859-2, shift_jis, …, and hex, base64 and binary`,
    );
  }
}

/**
 * Yields the lines of each input chunk. A byte-order mark overrides `encoding`, and is removed. Lines end with
 * `delimiter`; a carriage return before a newline is removed, except in binary.
 */
export async function* readLines(
  input: AsyncIterable<Buffer>,
  encoding: string,
  delimiter: string,
): AsyncGenerator<readonly Line[]> {
  const isBinary = encoding === 'binary';
  const text = isBinary ? input : asUtf8(input, encoding);
  const end = delimiter.charCodeAt(0);
  let number = 0;
  let rest: Buffer[] = [];
  let restBytes = 0;
  const line = (bytes: Buffer): Line => {
    number++;
    const isWindows = !isBinary && delimiter === '\n' && bytes.at(-1) === 0x0d;
    const content = isWindows ? bytes.subarray(0, -1) : bytes;
    // Latin text in UTF-16 without a mark, or in UTF-32, would be valid, with a zero byte beside each letter.
    if (!isBinary && (!isUtf8(content) || (number === 1 && /^.?\0.\0/s.test(content.toString('latin1', 0, 4)))))
      throw new CommandError(`line ${number} is not in the encoding ${encoding.toUpperCase()}: ${ADVICE}`);
    return { number, bytes: content };
  };
  for await (const chunk of text) {
    const lines: Line[] = [];
    let from = 0;
    for (let at = chunk.indexOf(end); at >= 0; at = chunk.indexOf(end, from)) {
      lines.push(line(Buffer.concat([...rest, chunk.subarray(from, at)])));
      rest = [];
      restBytes = 0;
      from = at + 1;
    }
    if (from < chunk.length) rest.push(chunk.subarray(from));
    restBytes += chunk.length - from;
    if (restBytes > LINE_BYTES_MAX) {
      throw new CommandError(
        `line ${number + 1} is longer than ${LINE_BYTES_MAX} bytes, which no broker takes as a record`,
      );
    }
    if (lines.length > 0) yield lines;
  }
  if (restBytes === 0) return;
  const last = Buffer.concat(rest);
  if (!isBinary && number === 0 && delimiter === '\n' && last.subarray(0, -1).includes(0x0d)) {
    throw new CommandError(
      String.raw`the input has no line ends but carriage returns: --delimiter '\r' takes these, --encoding binary sends it all as one record`,
    );
  }
  yield [line(last)];
}

/** Reads a whole text, and normalizes its line ends to newlines. */
export async function readText(input: AsyncIterable<Buffer>, encoding: string): Promise<string> {
  const texts: string[] = [];
  for await (const lines of readLines(input, encoding, '\n')) for (const { bytes } of lines) texts.push(`${bytes}\n`);
  return texts.join('');
}

/** The text in UTF-8, without its byte-order mark. UTF-8 passes unchecked, so that the error can name the line. */
async function* asUtf8(input: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<Buffer> {
  let start = Buffer.alloc(0);
  let decoder: TextDecoder | undefined;
  const convert = (chunk: Buffer, stream: boolean): Buffer => {
    const mark = decoder === undefined ? getBOMEncoding(chunk) : null;
    decoder ??= new TextDecoder(mark ?? encoding, { fatal: true });
    if (decoder.encoding === 'utf-8') return mark === null ? chunk : chunk.subarray(UTF8_MARK_BYTES);
    try {
      return Buffer.from(decoder.decode(chunk, { stream }));
    } catch {
      throw new CommandError(`the input is not in the encoding ${decoder.encoding.toUpperCase()}: ${ADVICE}`);
    }
  };
  for await (const chunk of input) {
    const bytes = start.length === 0 ? chunk : Buffer.concat([start, chunk]);
    // A mark may arrive in pieces, but a short line that somebody types must not wait.
    const mayBeMark = decoder === undefined && bytes.length < UTF8_MARK_BYTES && !(bytes[0]! < 0xef);
    start = mayBeMark ? Buffer.from(bytes) : Buffer.alloc(0);
    if (!mayBeMark) yield convert(bytes, true);
  }
  yield convert(start, false);
}
