import { type Decoded, type Decoder, toJson } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import type { Matcher } from '../../scan/index.ts';
import type { Formats } from '../reading/preview.ts';
import { hasOnlyText, isPlainText } from './plain-batches.ts';

/** Strings of this size are cheap to make; larger ones take several times as long. */
const PIECE_BYTES = 64 * 1024;
/** As the console shows bytes. */
const HEX = /^[\da-f]{2}(?: [\da-f]{2})+$/i;
const SCHEMA_HEADER = Buffer.from('_schema_id');
const [UNICODE_ESCAPE, SLASH_ESCAPE] = [Buffer.from('\\u'), Buffer.from('\\/')];

/**
 * Finds a text in keys, values and headers as they are shown: decoded, and with or without the escapes of JSON. Capital letters count only
 * if the text has some.
 */
export class TextMatcher implements Matcher {
  readonly #decoder: Decoder;
  readonly #formats: Formats;
  readonly #pattern: RegExp;
  readonly #hex: Buffer | undefined;
  /** A part of the text that each match in text or JSON has in its bytes, unless they have one of `#hints`. */
  readonly #word: Buffer | RegExp;
  readonly #wordBytesMax: number;
  readonly #hints: readonly Buffer[];

  constructor(text: string, decoder: Decoder, formats: Formats = {}) {
    this.#decoder = decoder;
    this.#formats = formats;
    const isExact = text !== text.toLowerCase() || text === text.toUpperCase();
    const spellings = (character: string): string[] => {
      const upper = character.toUpperCase();
      return isExact || upper === character || upper.length !== character.length ? [character] : [character, upper];
    };
    const source = (part: string, write: (character: string) => string): string =>
      [...part].map((character) => `(?:${spellings(character).map(write).join('|')})`).join('');
    // The console shows JSON with other spaces than it has.
    const parts = text.split(/((?<="):\s*|\s+)/).map((part, index) => {
      if (index % 2 === 0) return source(part, escaped);
      return part[0] === ':' ? '\\s*:\\s*' : '\\s+';
    });
    this.#pattern = new RegExp(parts.join(''));
    this.#hex = HEX.test(text) ? Buffer.from(text.replaceAll(' ', ''), 'hex') : undefined;
    const word = text
      .split(/":|["\\\s\p{Cc}]/u)
      .reduce((longest, each) => (each.length > longest.length ? each : longest));
    this.#word = isExact
      ? Buffer.from(word)
      : new RegExp(source(word, (character) => escaped(Buffer.from(character).toString('latin1'))));
    this.#wordBytesMax = 3 * word.length;
    this.#hints = [UNICODE_ESCAPE, ...(word.includes('/') ? [SLASH_ESCAPE] : []), ...(this.#hex ? [this.#hex] : [])];
  }

  canSkip(batches: Buffer): boolean {
    const { keyFormat, valueFormat } = this.#formats;
    if (keyFormat !== undefined || valueFormat !== undefined) return false;
    // In this order: the search brings the bytes into the processor's cache, for which the walk would wait at each record.
    return !this.#mayBeIn(batches) && hasOnlyText(batches, SCHEMA_HEADER);
  }

  match(record: KafkaRecord): boolean | Promise<boolean> {
    let mayHaveSchema = false;
    for (const { key, value } of record.headers) {
      if (this.#pattern.test(key) || (value !== null && this.#isInBytes(value))) return true;
      mayHaveSchema ||= key.endsWith('_schema_id');
    }
    const key = this.#isInSide(record, 'key', mayHaveSchema);
    if (key instanceof Promise) return key.then((isIn) => isIn || this.#isInSide(record, 'value', mayHaveSchema));
    return key || this.#isInSide(record, 'value', mayHaveSchema);
  }

  #isInSide(record: KafkaRecord, side: 'key' | 'value', mayHaveSchema: boolean): boolean | Promise<boolean> {
    const bytes = record[side];
    if (bytes === null) return false;
    const format = side === 'key' ? this.#formats.keyFormat : this.#formats.valueFormat;
    if (format === undefined && !mayHaveSchema && isPlainText(bytes[0])) {
      if (!this.#mayBeIn(bytes)) return false;
      if (this.#isInBytes(bytes)) return true;
    }
    const decoded = this.#decoder[side](record, format);
    return decoded instanceof Promise ? decoded.then((each) => this.#isIn(each)) : this.#isIn(decoded);
  }

  #isIn({ value, source, format }: Decoded): boolean {
    if (format === 'binary') return this.#isInBytes(value as Buffer);
    if (typeof value === 'string' && source === undefined) return this.#pattern.test(value);
    if (source !== undefined && this.#pattern.test(source)) return true;
    const json = toJson(value);
    return this.#pattern.test(json) || (json.includes('\\') && this.#isInTexts(value));
  }

  #isInTexts(value: unknown): boolean {
    if (typeof value === 'string') return this.#pattern.test(value);
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
    if (Array.isArray(value)) return value.some((each) => this.#isInTexts(each));
    return Object.entries(value).some(([name, each]) => this.#pattern.test(name) || this.#isInTexts(each));
  }

  #isInBytes(bytes: Buffer): boolean {
    return this.#pattern.test(bytes.toString('utf8')) || (this.#hex !== undefined && bytes.includes(this.#hex));
  }

  #mayBeIn(bytes: Buffer): boolean {
    for (const hint of this.#hints) if (bytes.includes(hint)) return true;
    if (!(this.#word instanceof RegExp)) return bytes.includes(this.#word);
    for (let from = 0; from < bytes.length; from += PIECE_BYTES) {
      const to = Math.min(bytes.length, from + PIECE_BYTES + this.#wordBytesMax);
      if (this.#word.test(bytes.toString('latin1', from, to))) return true;
    }
    return false;
  }
}

function escaped(text: string): string {
  return text.replace(/\W/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
