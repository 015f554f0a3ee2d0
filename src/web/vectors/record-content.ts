// What a record contributes to a search by meaning: a text, or a vector.
import { Decimal, type Decoder, type FormerNames } from '../../decoding/index.ts';
import type { KafkaRecord } from '../../protocol/index.ts';
import type { Field } from '../search/index.ts';
import { type Document, needsOf, RequestFields, toDocument } from '../search/index.ts';

/** Larger numbers would overflow 32 bits in products. */
const NUMBER_MAX = 1e15;

/** Why a record gets no vector although it has the field. */
export interface Failure {
  readonly failure: string;
}

export function failureAt(place: Record<'partition' | 'offset', number>, { failure }: Failure): string {
  return `${failure} (partition ${place.partition}, offset ${place.offset})`;
}

export class RecordContent {
  readonly #topic: string;
  readonly #decoder: Decoder;
  readonly #field: Field;
  readonly #options: { readonly needs: ReturnType<typeof needsOf> };

  constructor(topic: string, field: string, decoder: Decoder, formerNames: FormerNames) {
    this.#topic = topic;
    this.#decoder = decoder;
    this.#field = new RequestFields(formerNames).find(field);
    this.#options = { needs: needsOf([this.#field]) };
  }

  /** Undefined for a tombstone. */
  document(record: KafkaRecord, partition: number): Document | Promise<Document> | undefined {
    return record.value === null ? undefined : toDocument(record, this.#topic, partition, this.#decoder, this.#options);
  }

  /** All texts in the field, one on each line. Undefined if it has none. */
  text(document: Document, lengthMax: number): string | Failure | undefined {
    const texts = this.#field.leaves(document).filter((leaf) => typeof leaf === 'string');
    const text = texts.join('\n').trim().slice(0, lengthMax).toWellFormed();
    return text === '' ? this.#undecoded(document) : text;
  }

  /** Undefined if the record lacks the field. */
  vector(document: Document, dimensions: number): Float32Array | Failure | undefined {
    const leaves = this.#field.leaves(document);
    if (leaves.length === 0) return this.#undecoded(document);
    const vector = vectorOf(leaves);
    if (vector === undefined) return { failure: `${this.#field.asked} is no list of numbers` };
    if (vector.length === dimensions) return vector;
    return { failure: `${this.#field.asked} has ${vector.length} dimensions, not ${dimensions}` };
  }

  #undecoded({ key, value }: Document): Failure | undefined {
    const side = this.#field.asked.startsWith('key') ? key : value;
    return side instanceof Uint8Array ? { failure: 'it is binary, or its schema is unknown' } : undefined;
  }
}

/** Undefined unless all values are numbers of a usable size. */
export function vectorOf(values: readonly unknown[]): Float32Array | undefined {
  const vector = new Float32Array(values.length);
  for (let at = 0; at < values.length; at++) {
    const value = values[at];
    const number = typeof value === 'number' ? value : value instanceof Decimal ? Number(value) : Number.NaN;
    if (!(Math.abs(number) <= NUMBER_MAX)) return undefined;
    vector[at] = number;
  }
  return vector;
}
