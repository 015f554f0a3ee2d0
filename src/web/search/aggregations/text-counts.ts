import { grown, Texts, TextTable } from '../../store/index.ts';
import type { Rows } from '../table/rows.ts';
import type { Vector } from '../table/vector.ts';

/** What is left of `TextCounts` when it is sent to another thread. */
export interface CountedTexts {
  readonly texts: { readonly bytes: Uint8Array; readonly length: number };
  readonly counts: Float64Array;
}

/** The number of records that have each text, without an object or a string for any. */
export class TextCounts implements CountedTexts {
  readonly #table = new TextTable();
  readonly texts = this.#table.texts;
  counts = new Float64Array(64);

  /** Estimated memory, with the room that arrays have for growth. */
  get bytes(): number {
    return 2 * this.texts.encoded.length + 40 * this.texts.length;
  }

  /** For a vector of strings that is in no list. */
  addRows(vector: Vector, rows: Rows): void {
    const { positions } = vector.valuesIn(rows);
    const { codes } = vector.column;
    const texts = vector.column.values as Texts;
    if (codes === undefined) for (let at = 0; at < positions.length; at++) this.#add(texts, positions[at]!, 1);
    else this.#addEach(texts, countCodes(positions, codes, texts.length));
  }

  addString(text: string, count: number): void {
    this.#count(this.#table.numberOfString(text), count);
  }

  merge({ texts: { bytes, length }, counts }: CountedTexts): void {
    this.#addEach(new Texts(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), length), counts);
  }

  #addEach(texts: Texts, counts: Float64Array): void {
    for (let at = 0; at < texts.length; at++) if (counts[at]! > 0) this.#add(texts, at, counts[at]!);
  }

  #add(texts: Texts, at: number, count: number): void {
    this.#count(this.#table.numberOf(texts.bytes, texts.startOf(at), texts.endOf(at)), count);
  }

  #count(number: number, count: number): void {
    if (number === this.counts.length) this.counts = grown(this.counts);
    this.counts[number]! += count;
  }
}

function countCodes(positions: Int32Array, codes: Uint8Array | Uint16Array, size: number): Float64Array {
  const counts = new Float64Array(size);
  for (let at = 0; at < positions.length; at++) counts[codes[positions[at]!]!]!++;
  return counts;
}
