import type { CsvFile } from '../../json-records/index.ts';
import { CommandError } from '../failure.ts';
import { arrayItems } from './json-array.ts';
import type { Header, RecordContent } from './record.ts';
import { RECORD_BYTES_MAX, RecordBinaryError, recordFromBinary } from './record-binary.ts';
import { RecordJsonError, recordFromJson } from './record-json.ts';
import { type Line, readLines } from './text-input.ts';

/** How `produce` reads records. `consume` writes the first three under the same names. */
export const INPUT_FORMATS = ['value', 'json', 'binary', 'file', 'csv', 'array'] as const;
export type InputFormat = (typeof INPUT_FORMATS)[number];

/** Advice for JSON that is indented. */
export const ONE_PER_LINE = 'each record needs one line: jq -c . joins indented JSON';

export interface InputOptions {
  readonly format: InputFormat;
  readonly encoding: string;
  readonly delimiter: string;
  readonly keySeparator?: string | undefined;
  /** The text that stands for null. */
  readonly null?: string | undefined;
  /** Defaults for records that have no key, headers or timestamp; `partition` overrides a record's own. */
  readonly key?: Buffer | undefined;
  readonly headers?: readonly Header[] | undefined;
  readonly timestamp?: bigint | undefined;
  readonly partition?: number | undefined;
  /** Encodes the key and value of a record, if the record names a format or `isEncoded` is set. */
  readonly encode?:
    | ((record: RecordContent, place: string) => Promise<Pick<RecordContent, 'key' | 'value'>>)
    | undefined;
  readonly isEncoded?: boolean | undefined;
  /** The input, if its format is csv. */
  readonly csv?: CsvFile | undefined;
  /** Receives warnings, such as about skipped input. */
  readonly warn?: ((text: string) => void) | undefined;
}

/** A record with its position in the input, for error messages. */
export interface InputRecord extends RecordContent {
  readonly place: string;
}

/** Yields the records of each input chunk. Throws CommandError with the position of invalid input. */
export async function* readRecords(
  input: AsyncIterable<Buffer>,
  options: InputOptions,
): AsyncGenerator<readonly InputRecord[]> {
  const { encode, isEncoded = false } = options;
  const isRaw = ({ line }: InputRecord): boolean => isEncoded || line !== undefined;
  for await (const records of readAsGiven(input, options)) {
    if (encode === undefined || !records.some(isRaw)) {
      yield records;
      continue;
    }
    const encoded: InputRecord[] = [];
    for (const record of records)
      encoded.push(isRaw(record) ? { ...record, ...(await encode(record, record.place)), line: undefined } : record);
    yield encoded;
  }
}

async function* readAsGiven(
  input: AsyncIterable<Buffer>,
  options: InputOptions,
): AsyncGenerator<readonly InputRecord[]> {
  const complete = (place: string, content: RecordContent): InputRecord => ({
    place,
    line: content.line,
    key: content.key ?? options.key ?? null,
    value: content.value,
    headers: content.headers.length > 0 ? content.headers : (options.headers ?? []),
    timestamp: content.timestamp ?? options.timestamp,
    partition: options.partition ?? content.partition,
  });
  if (options.format === 'binary') {
    for await (const records of readBinary(input)) yield records.map(([place, record]) => complete(place, record));
    return;
  }
  if (options.format === 'file') {
    yield [complete('the input', { key: null, value: await whole(input), headers: [] })];
    return;
  }
  if (options.csv !== undefined) {
    for await (const rows of options.csv.records())
      yield rows.map(({ line, key, value }) => complete(`line ${line}`, { key, value, headers: [] }));
    return;
  }
  for await (const records of readText(input, options)) yield records.map(([place, record]) => complete(place, record));
}

async function* readText(
  input: AsyncIterable<Buffer>,
  options: InputOptions,
): AsyncGenerator<(readonly [string, RecordContent])[]> {
  const { format, encoding } = options;
  const fields = fieldReader(options);
  const lines = readLines(input, isFieldEncoding(encoding) ? 'utf-8' : encoding, options.delimiter);
  const mayBeJson = format === 'value' && options.keySeparator === undefined && encoding !== 'binary';
  let isArray = false;
  const items = arrayItems(lines, (start) => {
    if (format === 'array' && start[0] !== '[')
      throw new CommandError('--format array needs a JSON array, which begins with [');
    // A line that is an array can be one value, but a bracket alone is none.
    isArray = format === 'value' ? mayBeJson && start === '[' : start[0] === '[';
    if (mayBeJson && options.isEncoded !== true && start === '{')
      options.warn?.(`the input looks like indented JSON, but ${ONE_PER_LINE}; --format file sends it as one value`);
    if (mayBeJson && options.isEncoded !== true && start === '[{')
      options.warn?.('each line is one record, also if it is an array; --format array sends a record for each item');
    return isArray;
  });
  for await (const each of format === 'value' ? contentLines(items, options) : items) {
    const records: (readonly [string, RecordContent])[] = [];
    for (const line of each) {
      // Blank lines are never valid JSON.
      if (format !== 'value' && !line.bytes.some((byte) => byte > 0x20)) continue;
      if (isArray && format !== 'json') checkItem(line);
      records.push([`line ${line.number}`, format === 'json' ? ofJson(line, options) : fields(line)]);
    }
    if (records.length > 0) yield records;
  }
}

function checkItem({ number, bytes }: Line): void {
  try {
    JSON.parse(bytes.toString());
  } catch (error) {
    const advice = '--encoding binary sends each line as it is';
    throw new CommandError(`line ${number}: this item of the array is no JSON: ${(error as Error).message}; ${advice}`);
  }
}

/** Drops empty lines that are not records: trailing ones, as editors leave them, and all of them if lines have keys. */
async function* contentLines(
  source: AsyncIterable<readonly Line[]>,
  { encoding, keySeparator, warn }: InputOptions,
): AsyncGenerator<readonly Line[]> {
  const isExact = encoding === 'binary' || isFieldEncoding(encoding);
  let hasContent = false;
  // Keep only the range of pending empty lines, since there may be many.
  let empty: { readonly first: number; readonly count: number } | undefined;
  for await (const lines of source) {
    const content: Line[] = [];
    for (const line of lines) {
      if (line.bytes.length === 0 && keySeparator !== undefined) continue;
      if (line.bytes.length === 0 && hasContent && !isExact) {
        empty = { first: empty?.first ?? line.number, count: (empty?.count ?? 0) + 1 };
        continue;
      }
      for (let index = 0; index < (empty?.count ?? 0); index++) {
        content.push({ number: empty!.first + index, bytes: line.bytes.subarray(0, 0) });
      }
      empty = undefined;
      hasContent ||= line.bytes.length > 0;
      content.push(line);
    }
    if (content.length > 0) yield content;
  }
  if (empty === undefined) return;
  const lines = empty.count === 1 ? 'an empty line' : `${empty.count} empty lines`;
  warn?.(`left out ${lines} at the end of the input; --encoding binary sends everything`);
}

/** Whether an encoding applies to keys and values rather than to the input text. */
export function isFieldEncoding(encoding: string): encoding is 'hex' | 'base64' {
  return encoding === 'hex' || encoding === 'base64';
}

function ofJson({ number, bytes }: Line, { isEncoded }: InputOptions): RecordContent {
  try {
    return recordFromJson(bytes.toString(), isEncoded);
  } catch (error) {
    if (!(error instanceof RecordJsonError)) throw error;
    const advice = /[[{]\s*$/.test(bytes.toString()) ? `; ${ONE_PER_LINE}` : '';
    throw new CommandError(`line ${number}${error.message.startsWith(':') ? '' : ' '}${error.message}${advice}`);
  }
}

/** Returns a parser that splits a line at the first separator, and decodes key and value. */
function fieldReader(options: InputOptions): (line: Line) => RecordContent {
  const separator = options.keySeparator === undefined ? undefined : Buffer.from(options.keySeparator);
  const nothing = options.null === undefined ? undefined : Buffer.from(options.null);
  const field = (bytes: Buffer, { number }: Line): Buffer | null => {
    if (nothing?.equals(bytes) === true) return null;
    if (!isFieldEncoding(options.encoding)) return bytes;
    const text = bytes.toString('latin1').trim();
    const pattern = options.encoding === 'hex' ? /^(?:[0-9a-f]{2})*$/i : /^[\w+/-]*={0,2}$/;
    const decoded = Buffer.from(text, options.encoding);
    const isWhole =
      options.encoding === 'hex' || decoded.length === Math.floor((text.replace(/=+$/, '').length * 3) / 4);
    if (pattern.test(text) && isWhole) return decoded;
    throw new CommandError(`line ${number} is no ${options.encoding}: ${text.slice(0, 60)}`);
  };
  return (line) => {
    if (separator === undefined) return { key: null, value: field(line.bytes, line), headers: [] };
    const at = line.bytes.indexOf(separator);
    if (at < 0)
      throw new CommandError(
        `line ${line.number} lacks the key separator ${JSON.stringify(options.keySeparator)}: check --key-separator; for a record without a key, write the text of --null as its key`,
      );
    const value = line.bytes.subarray(at + separator.length);
    return { key: field(line.bytes.subarray(0, at), line), value: field(value, line), headers: [] };
  };
}

async function whole(input: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > RECORD_BYTES_MAX)
      throw new CommandError(`the input has more than ${RECORD_BYTES_MAX} bytes, which no broker takes as a record`);
  }
  return Buffer.concat(chunks);
}

async function* readBinary(input: AsyncIterable<Buffer>): AsyncGenerator<(readonly [string, RecordContent])[]> {
  let number = 0;
  let chunks: Buffer[] = [];
  let bytes = 0;
  let needed = 4;
  for await (const chunk of input) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes < needed) continue;
    let rest = Buffer.concat(chunks);
    const records: (readonly [string, RecordContent])[] = [];
    for (;;) {
      needed = rest.length < 4 ? 4 : 4 + rest.readInt32BE();
      const place = `record ${number + 1}`;
      if (needed < 4 || needed > RECORD_BYTES_MAX) {
        throw new CommandError(
          `${place} has a length of ${needed - 4}: this is not what consume --format binary writes`,
        );
      }
      if (rest.length < needed) break;
      records.push([place, ofBinary(rest.subarray(4, needed), place)]);
      number++;
      rest = rest.subarray(needed);
    }
    chunks = [rest];
    bytes = rest.length;
    if (records.length > 0) yield records;
  }
  if (bytes > 0) throw new CommandError(`the input ends within record ${number + 1}`);
}

function ofBinary(bytes: Buffer, place: string): RecordContent {
  try {
    return recordFromBinary(bytes);
  } catch (error) {
    if (!(error instanceof RecordBinaryError)) throw error;
    throw new CommandError(`${place} ${error.message}: this is not what consume --format binary writes`);
  }
}
