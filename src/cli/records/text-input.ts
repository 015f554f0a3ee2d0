import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';
import { CommandError, UsageError } from '../failure.ts';

/** Maximum line length; brokers accept no larger record. */
const LINE_BYTES_MAX = 100 * 1024 * 1024;
/** Bytes sampled to detect UTF-16 without a byte-order mark. */
const SAMPLE_BYTES = 64;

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
  const text = isBinary ? input : decoded(input, encoding);
  const end = delimiter.charCodeAt(0);
  let number = 0;
  let rest: Buffer[] = [];
  let restBytes = 0;
  const line = (bytes: Buffer): Line => {
    number++;
    const isWindows = !isBinary && delimiter === '\n' && bytes.at(-1) === 0x0d;
    const content = isWindows ? bytes.subarray(0, -1) : bytes;
    if (!isBinary && !isUtf8(content)) throw notUtf8(content, number);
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

/** The text in UTF-8 and without its byte-order mark. */
async function* decoded(input: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<Buffer> {
  let begun = Buffer.alloc(0);
  let decoder: TextDecoder | undefined;
  let isBegun = false;
  let position = 0;
  const convert = (chunk: Buffer, stream: boolean): Buffer => {
    if (decoder === undefined) return chunk;
    try {
      return Buffer.from(decoder.decode(chunk, { stream }));
    } catch {
      throw new CommandError(`the input is not ${decoder.encoding}, near byte ${position}; choose another --encoding`);
    } finally {
      position += chunk.length;
    }
  };
  const begin = (): Buffer => {
    isBegun = true;
    const mark = byteOrderMark(begun);
    if (mark === undefined && encoding === 'utf-8') refuseUnmarkedUtf16(begun);
    const actual = mark?.encoding ?? encoding;
    if (!/^utf-?8$/i.test(actual)) decoder = new TextDecoder(actual, { fatal: true, ignoreBOM: true });
    position = mark?.bytes ?? 0;
    return begun.subarray(position);
  };
  for await (const chunk of input) {
    if (isBegun) {
      yield convert(chunk, true);
      continue;
    }
    begun = Buffer.concat([begun, chunk]);
    if (!mayBecomeMark(begun)) yield convert(begin(), true);
  }
  const last = convert(isBegun ? Buffer.alloc(0) : begin(), false);
  if (last.length > 0) yield last;
}

const MARKS = [
  { mark: Buffer.from([0xff, 0xfe, 0, 0]), encoding: 'utf-32' },
  { mark: Buffer.from([0xef, 0xbb, 0xbf]), encoding: 'utf-8' },
  { mark: Buffer.from([0xff, 0xfe]), encoding: 'utf-16le' },
  { mark: Buffer.from([0xfe, 0xff]), encoding: 'utf-16be' },
] as const;

function byteOrderMark(begun: Buffer): { readonly encoding: string; readonly bytes: number } | undefined {
  const found = MARKS.find(({ mark }) => begun.subarray(0, mark.length).equals(mark));
  if (found?.encoding === 'utf-32') throw new CommandError('the input is UTF-32, which is not read; save it as UTF-8');
  return found && { encoding: found.encoding, bytes: found.mark.length };
}

/** Whether the bytes are an incomplete byte-order mark. */
function mayBecomeMark(begun: Buffer): boolean {
  return MARKS.some(({ mark }) => begun.length < mark.length && mark.subarray(0, begun.length).equals(begun));
}

function refuseUnmarkedUtf16(begun: Buffer): void {
  const sample = begun.subarray(0, Math.min(SAMPLE_BYTES, begun.length - (begun.length % 2)));
  if (sample.length < 4) return;
  const zeros = [0, 0];
  for (const [at, byte] of sample.entries()) if (byte === 0) zeros[at % 2]!++;
  const half = sample.length / 2;
  const order = zeros[0] === 0 && zeros[1] === half ? 'le' : zeros[1] === 0 && zeros[0] === half ? 'be' : undefined;
  if (order === undefined) return;
  throw new CommandError(
    `the input looks like UTF-16 without a byte-order mark: --encoding utf-16${order} reads it so, --encoding binary sends the bytes as they are`,
  );
}

function notUtf8(bytes: Buffer, number: number): CommandError {
  const at = firstInvalid(bytes);
  const byte = bytes[at]!.toString(16).toUpperCase().padStart(2, '0');
  return new CommandError(
    `line ${number}, byte ${at + 1} (0x${byte}) is no UTF-8: --encoding windows-1252 (or another one) converts the text, --encoding binary sends the bytes as they are`,
  );
}

/** The position of the first byte that belongs to no character of UTF-8. */
function firstInvalid(bytes: Buffer): number {
  let valid = 0;
  for (let invalid = bytes.length + 1; invalid - valid > 1; ) {
    const middle = (valid + invalid) >> 1;
    if (startOfUtf8(bytes.subarray(0, middle)) === undefined) invalid = middle;
    else valid = middle;
  }
  return Buffer.byteLength(startOfUtf8(bytes.subarray(0, valid))!);
}

/** Decodes a UTF-8 prefix, allowing an incomplete last character; undefined if it is invalid. */
function startOfUtf8(bytes: Buffer): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream: true });
  } catch {
    return undefined;
  }
}
