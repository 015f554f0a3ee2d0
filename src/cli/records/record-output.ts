import { isUtf8 } from 'node:buffer';
import { UsageError } from '../failure.ts';
import { unescapeText } from './escapes.ts';
import type { ConsumedRecord, Header } from './record.ts';
import { recordToBinary } from './record-binary.ts';
import { isFieldEncoding } from './record-input.ts';
import { recordToJson } from './record-json.ts';

export interface OutputOptions {
  /** value, full, json, binary, or a template with kcat's tokens. */
  readonly format: string;
  readonly encoding: string;
  readonly delimiter: string;
  readonly keySeparator?: string | undefined;
  /** The text written for null; empty by default. */
  readonly null?: string | undefined;
}

type Render = (record: ConsumedRecord) => Buffer;

/** Returns the formatter for records. Throws UsageError for invalid options. */
export function recordWriter(options: OutputOptions): Render {
  const { format, encoding, delimiter } = options;
  if (encoding !== 'binary' && !isFieldEncoding(encoding)) {
    throw new UsageError(`--encoding ${encoding} must be binary (as they are), hex or base64`);
  }
  if (isFieldEncoding(encoding) && format !== 'value' && !isTemplate(format)) {
    throw new UsageError(`--encoding ${encoding} goes with --format value or a template, not with ${format}`);
  }
  const nothing = Buffer.from(options.null ?? '');
  const field = (bytes: Buffer | null): Buffer => {
    if (bytes === null) return nothing;
    return isFieldEncoding(encoding) ? Buffer.from(bytes.toString(encoding)) : bytes;
  };
  if (isTemplate(format)) return template(format, field);
  switch (format) {
    case 'value': {
      const end = Buffer.from(delimiter);
      if (options.keySeparator === undefined) return ({ value }) => Buffer.concat([field(value), end]);
      const separator = Buffer.from(options.keySeparator);
      return ({ key, value }) => Buffer.concat([field(key), separator, field(value), end]);
    }
    case 'full':
      return (record) => Buffer.from(full(record));
    case 'json':
      return (record) => Buffer.from(recordToJson(record));
    case 'binary':
      return recordToBinary;
    default:
      throw new UsageError(`--format ${format} must be value, full, json, binary, or a template such as '%k %v\\n'`);
  }
}

export function isTemplate(format: string): boolean {
  return format.includes('%');
}

function full({ topic, partition, offset, timestamp, key, value, headers }: ConsumedRecord): string {
  const extras = headers.map(([name, content]) => ` ${name}=${readable(content)}`).join('');
  return `${topic}-${partition}@${offset} ${timeText(timestamp)} ${readable(key)}${extras}: ${readable(value)}\n`;
}

/** The largest time that a JavaScript Date can hold. */
const DATE_MS_MAX = 8_640_000_000_000_000n;

function timeText(timestamp: bigint): string {
  if (timestamp < 0n) return '-';
  return timestamp > DATE_MS_MAX ? `${timestamp}ms` : new Date(Number(timestamp)).toISOString();
}

/** Returns UTF-8 as text; otherwise escapes all but printable ASCII as \xNN. */
function readable(bytes: Buffer | null): string {
  if (bytes === null) return '-';
  if (isUtf8(bytes)) return bytes.toString();
  const escaped = (character: string): string => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return bytes.toString('latin1').replace(/[^ -~]/g, escaped);
}

type Field = (bytes: Buffer | null) => Buffer;

/** The tokens of kcat's -f, and %v for the value. */
const TOKENS: Readonly<Record<string, (record: ConsumedRecord, field: Field) => string | Buffer>> = {
  '%': () => '%',
  t: ({ topic }) => topic,
  p: ({ partition }) => String(partition),
  o: ({ offset }) => String(offset),
  T: ({ timestamp }) => String(timestamp),
  k: ({ key }, field) => field(key),
  K: ({ key }) => String(key?.length ?? -1),
  v: ({ value }, field) => field(value),
  s: ({ value }, field) => field(value),
  S: ({ value }) => String(value?.length ?? -1),
  R: ({ value }) => {
    const length = Buffer.alloc(4);
    length.writeInt32BE(value?.length ?? -1);
    return length;
  },
  h: ({ headers }) => headerList(headers),
};

function headerList(headers: readonly Header[]): Buffer {
  const parts = headers.flatMap(([name, value], index) => [
    Buffer.from(`${index === 0 ? '' : ','}${name}=`),
    value ?? Buffer.from('NULL'),
  ]);
  return Buffer.concat(parts);
}

function template(format: string, field: Field): Render {
  const parts = format.split(/(%.|%$)/s).filter((part) => part !== '');
  const writers = parts.map((part) => {
    if (!part.startsWith('%')) {
      const text = Buffer.from(unescapeText(part));
      return () => text;
    }
    const token = TOKENS[part.slice(1)];
    if (token !== undefined) return (record: ConsumedRecord) => token(record, field);
    throw new UsageError(`--format: ${part} is not known; there are %t %p %o %T %k %K %v %s %S %R %h and %%`);
  });
  return (record) =>
    Buffer.concat(
      writers.map((write) => {
        const written = write(record);
        return typeof written === 'string' ? Buffer.from(written) : written;
      }),
    );
}
