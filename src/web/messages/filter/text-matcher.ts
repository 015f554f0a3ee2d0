import type { KafkaRecord } from '../../../protocol/index.ts';
import type { Matcher } from '../../scan/index.ts';

/** Strings of this size are cheap to make; larger ones take several times as long. */
const PIECE_BYTES = 64 * 1024;

/**
 * Finds a text in keys, values and headers. Capital letters count only if the text has some. Works on bytes, so that also the texts in
 * Avro, Protobuf and others are found.
 */
export class TextMatcher implements Matcher {
  readonly #word: Buffer | undefined;
  readonly #pattern: RegExp;
  /** No match is longer. */
  readonly #lengthMax: number;

  constructor(text: string) {
    const isExact = text !== text.toLowerCase() || !/[a-z]/.test(text);
    // JSON may have other characters as \u00fc.
    const isAscii = /^[ -~]*$/.test(text);
    this.#word = isExact && isAscii ? Buffer.from(text) : undefined;
    const escaped = text.replace(
      /[^ -~]/g,
      (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );
    const forms = [text, ...(isAscii ? [] : [escaped])].map((form) => patternOf(form, isExact));
    this.#pattern = new RegExp(forms.join('|'));
    this.#lengthMax = Buffer.byteLength(escaped);
  }

  canSkip(batches: Buffer): boolean {
    return !this.#isIn(batches);
  }

  match({ key, value, headers }: KafkaRecord): boolean {
    return (
      (value !== null && this.#isIn(value)) ||
      (key !== null && this.#isIn(key)) ||
      headers.some(
        (header) => this.#isIn(Buffer.from(header.key)) || (header.value !== null && this.#isIn(header.value)),
      )
    );
  }

  #isIn(bytes: Buffer): boolean {
    if (this.#word !== undefined) return bytes.includes(this.#word);
    for (let from = 0; from < bytes.length; from += PIECE_BYTES) {
      const to = Math.min(bytes.length, from + PIECE_BYTES + this.#lengthMax);
      if (this.#pattern.test(bytes.toString('latin1', from, to))) return true;
    }
    return false;
  }
}

/** For the bytes of a text in UTF-8, each as one character. */
function patternOf(text: string, isExact: boolean): string {
  const bytes = Buffer.from(text).toString('latin1');
  return bytes.replace(/[\s\S]/g, (character) => {
    if (!isExact && /[a-z]/.test(character)) return `[${character}${character.toUpperCase()}]`;
    return /[\w]/.test(character) ? character : `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
  });
}
