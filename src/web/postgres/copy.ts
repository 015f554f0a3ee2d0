// COPY … TO STDOUT: its options, and its rows in the text, CSV and binary formats.
import { counted, Fields, int16, int32, message, stateError } from '../sql/index.ts';
import type { Column } from './backend.ts';

export interface CopyFormat {
  readonly format: 'text' | 'csv' | 'binary';
  readonly hasHeader: boolean;
  readonly delimiter: string;
  readonly null: string;
  readonly quote: string;
  readonly escape: string;
  readonly quotesAll: boolean;
}

const OPTIONS = ['format', 'header', 'delimiter', 'null', 'quote', 'escape', 'force_quote', 'encoding'];
/** The signature, then the flags and the length of an extension, which are both 0. */
const BINARY_HEADER = Buffer.concat([Buffer.from('PGCOPY\n\xff\r\n\0', 'latin1'), int32(0), int32(0)]);
const TEXT_ESCAPES: Readonly<Record<string, string>> = {
  '\b': 'b',
  '\f': 'f',
  '\n': 'n',
  '\r': 'r',
  '\t': 't',
  '\v': 'v',
};

/** Throws SqlError. */
export function copyFormat(options: ReadonlyMap<string, string>): CopyFormat {
  const refuse = (name: string): never => {
    throw stateError('0A000', `COPY does not support the option ${name} ${options.get(name)} here`.trimEnd());
  };
  const option = (name: string, pattern: RegExp, initial: string): string =>
    pattern.test(options.get(name) ?? initial) ? (options.get(name) ?? initial) : refuse(name);
  const format = option('format', /^(text|csv|binary)$/, 'text') as CopyFormat['format'];
  const allowed = OPTIONS.slice(0, { binary: 1, text: 4, csv: 7 }[format]);
  for (const name of options.keys()) if (name !== 'encoding' && !allowed.includes(name)) refuse(name);
  option('encoding', /^utf-?8$/i, 'utf8');
  const sign = (name: string, initial: string): string => option(name, /^[\t!-/:-@[-`{-~ ]$/, initial);
  const quote = sign('quote', '"');
  return {
    format,
    hasHeader: /^(true|on|1|)$/.test(option('header', /^(true|on|1|false|off|0|)$/, 'false')),
    delimiter: sign('delimiter', format === 'csv' ? ',' : '\t'),
    // Values are handled as their bytes.
    null: Buffer.from(option('null', /^[^\r\n]*$/, format === 'csv' ? '' : '\\N')).toString('latin1'),
    quote,
    escape: sign('escape', quote),
    quotesAll: option('force_quote', /^\*?$/, '') === '*',
  };
}

/** Turns DataRow messages into CopyData messages, one for each row. */
export class CopyWriter {
  readonly #options: CopyFormat;
  readonly #columns: readonly Column[];
  /** The signs that need an escape, and in CSV those that need quotes. */
  readonly #escaped: RegExp;
  readonly #quoted: RegExp;
  /** Drivers expect the binary header in the message of the first row. */
  #header: Uint8Array[];

  constructor(options: CopyFormat, columns: readonly Column[]) {
    const [delimiter, quote, escaping] = [options.delimiter, options.quote, options.escape].map(RegExp.escape);
    this.#options = options;
    this.#columns = columns;
    this.#escaped = new RegExp(
      options.format === 'csv' ? `${quote}|${escaping}` : `[\\\\\b\f\n\r\t\v]|${delimiter}`,
      'g',
    );
    // A line with only `\.` would end the data.
    this.#quoted = new RegExp(`${delimiter}|${quote}|[\r\n]${columns.length === 1 ? '|^\\\\\\.$' : ''}`);
    this.#header = options.format === 'binary' ? [BINARY_HEADER] : [];
  }

  begin(): Buffer {
    const { format, hasHeader } = this.#options;
    const code = Number(format === 'binary');
    const response = message('H', Buffer.of(code), counted(this.#columns.map(() => int16(code))));
    return hasHeader
      ? Buffer.concat([
          response,
          this.#line(
            this.#columns.map(({ name }) => Buffer.from(name)),
            false,
          ),
        ])
      : response;
  }

  rows(bytes: Uint8Array): Buffer {
    const messages: Buffer[] = [];
    for (const all = new Fields(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)); all.left > 0;) {
      all.letter();
      const body = all.bytes(all.int32() - 4);
      const fields = new Fields(body);
      if (this.#options.format === 'binary') messages.push(message('d', ...this.#header.splice(0), body));
      else
        messages.push(
          this.#line(
            fields.counted(() => fields.sized()),
            this.#options.quotesAll,
          ),
        );
    }
    return Buffer.concat(messages);
  }

  end(): Buffer {
    const trailer = this.#options.format === 'binary' ? [message('d', ...this.#header, int16(-1))] : [];
    return Buffer.concat([...trailer, message('c')]);
  }

  #line(values: readonly (Buffer | null)[], quotesAll: boolean): Buffer {
    const { format, delimiter, quote, escape: escaping, null: nothing } = this.#options;
    const cells = values.map((value) => {
      if (value === null) return nothing;
      const text = value.toString('latin1');
      if (format === 'text') return text.replaceAll(this.#escaped, (sign) => `\\${TEXT_ESCAPES[sign] ?? sign}`);
      if (!quotesAll && text !== nothing && !this.#quoted.test(text)) return text;
      return quote + text.replaceAll(this.#escaped, (sign) => escaping + sign) + quote;
    });
    return message('d', Buffer.from(`${cells.join(delimiter)}\n`, 'latin1'));
  }
}
