import type { Found, Words } from '../../store/index.ts';

/** Shorter lists are of words that are seldom asked for twice, and cost little to read. */
const TEXTS_MIN = 64;

/** The words of a column, with the texts of frequent words and phrases, which a dashboard asks for again and again. */
export class KeptWords {
  readonly words: Words;
  readonly #kept = new Map<string, Found>();
  readonly #bytesMax: number;
  readonly #reserve: (bytes: number) => void;
  #bytes = 0;

  /** `reserve` gets each change of the memory that it takes. */
  constructor(words: Words, bytesMax: number, reserve: (bytes: number) => void) {
    this.words = words;
    this.#bytesMax = bytesMax;
    this.#reserve = reserve;
    reserve(words.sizeBytes);
  }

  /** See `Words.find`. */
  find(asked: readonly string[], isPrefix: boolean): Found {
    // No word has a space.
    const name = isPrefix ? `${asked.join(' ')} ` : asked.join(' ');
    const known = this.#kept.get(name);
    if (known !== undefined) return known;
    const found = this.words.find(asked, isPrefix);
    if (found.texts.length >= TEXTS_MIN) this.#keep(name, found);
    return found;
  }

  #keep(name: string, found: Found): void {
    const { texts, sure } = found;
    const bytes = 2 * name.length + texts.buffer.byteLength + (sure === texts ? 0 : sure.byteLength);
    if (bytes > this.#bytesMax) return;
    const before = this.#bytes;
    if (before + bytes > this.#bytesMax) {
      this.#kept.clear();
      this.#bytes = 0;
    }
    this.#kept.set(name, found);
    this.#bytes += bytes;
    this.#reserve(this.#bytes - before);
  }
}
