import type { KafkaRecord, RecordHeader } from '../../../protocol/index.ts';
import type { ScanHit } from '../types.ts';

const FIRST_HITS = 64;
const FIRST_BYTES = 4096;
/** In `numbers` for each hit: offset, timestamp, and the lengths of key and value, where -1 is null. */
const FIELDS = 4;
const KEY = 2;
const VALUE = 3;

/** Memory overhead of an unpacked hit or header, rounded up. */
const OBJECT_BYTES = 500;

const noHeaders: ScanHit['headers'] = [];

/** Rarely used fields of a hit, stored by the hit's index. */
interface HitRest {
  readonly extra?: unknown;
  /** Header names, and the lengths of their values. */
  readonly headers: readonly (readonly [string, number])[];
}

/**
 * Hits in a form that is sent quickly between threads: the keys, values and header values follow each other in one
 * buffer.
 */
export interface PackedHits {
  readonly count: number;
  /** See HitPacker. */
  readonly sizeBytes: number;
  readonly numbers: Float64Array<ArrayBuffer>;
  readonly rests: ReadonlyMap<number, HitRest>;
  readonly bytes: Uint8Array<ArrayBuffer>;
}

/** Collects hits. */
export class HitPacker {
  #count = 0;
  #numbers = new Float64Array(FIRST_HITS * FIELDS);
  #rests = new Map<number, HitRest>();
  #bytes = new Uint8Array(FIRST_BYTES);
  #sizeBytes = 0;
  #headers = 0;

  get count(): number {
    return this.#count;
  }

  /** The memory that the hits take when they are unpacked. */
  get sizeBytes(): number {
    return this.#sizeBytes + OBJECT_BYTES * (this.#count + this.#headers);
  }

  /** Copies the record. */
  add(record: KafkaRecord, match: true | { readonly extra: unknown }): void {
    const at = this.#count * FIELDS;
    if (at === this.#numbers.length) {
      const grown = new Float64Array(2 * at);
      grown.set(this.#numbers);
      this.#numbers = grown;
    }
    this.#numbers[at] = record.offset;
    this.#numbers[at + 1] = record.timestamp;
    this.#numbers[at + KEY] = this.#copy(record.key);
    this.#numbers[at + VALUE] = this.#copy(record.value);
    if (match !== true || record.headers.length > 0) {
      const headers = record.headers.map(({ key, value }: RecordHeader) => [key, this.#copy(value)] as const);
      this.#rests.set(this.#count, match === true ? { headers } : { headers, extra: match.extra });
    }
    this.#count++;
    this.#headers += record.headers.length;
  }

  /** Forgets all but the newest hits. Returns the offset of the oldest that is left. */
  keep(count: number): number {
    const forgotten = Math.max(0, this.#count - count);
    let bytes = 0;
    for (let hit = 0; hit < forgotten; hit++) bytes += this.#sizeOf(hit);
    const rests = [...this.#rests].filter(([hit]) => hit >= forgotten);
    this.#rests = new Map(rests.map(([hit, rest]) => [hit - forgotten, rest]));
    this.#numbers.copyWithin(0, forgotten * FIELDS, this.#count * FIELDS);
    this.#bytes.copyWithin(0, bytes, this.#sizeBytes);
    this.#count -= forgotten;
    this.#headers = rests.reduce((sum, [, { headers }]) => sum + headers.length, 0);
    this.#sizeBytes -= bytes;
    return this.#numbers[0]!;
  }

  /** The packer can't be used afterwards. */
  finish(): PackedHits {
    return {
      count: this.#count,
      sizeBytes: this.sizeBytes,
      numbers: this.#numbers.slice(0, this.#count * FIELDS),
      rests: this.#rests,
      bytes: this.#bytes.slice(0, this.#sizeBytes),
    };
  }

  #sizeOf(hit: number): number {
    const headers = this.#rests.get(hit)?.headers ?? [];
    const ends = Math.max(0, this.#numbers[hit * FIELDS + KEY]!) + Math.max(0, this.#numbers[hit * FIELDS + VALUE]!);
    return headers.reduce((sum, [, length]) => sum + Math.max(0, length), ends);
  }

  #copy(value: Buffer | null): number {
    if (value === null) return -1;
    const end = this.#sizeBytes + value.length;
    if (end > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(end, 2 * this.#bytes.length));
      grown.set(this.#bytes);
      this.#bytes = grown;
    }
    this.#bytes.set(value, this.#sizeBytes);
    this.#sizeBytes = end;
    return value.length;
  }
}

/** The hits with views of their bytes, oldest first. */
export function unpackHits(partition: number, { count, numbers, rests, bytes }: PackedHits): ScanHit[] {
  let at = 0;
  const take = (length: number): Uint8Array | null => {
    if (length < 0) return null;
    at += length;
    return Buffer.from(bytes.buffer, at - length, length);
  };
  const hits: ScanHit[] = [];
  for (let index = 0; index < count; index++) {
    const field = index * FIELDS;
    const rest = rests.get(index);
    const hit = {
      partition,
      offset: numbers[field]!,
      timestampMs: numbers[field + 1]!,
      key: take(numbers[field + KEY]!),
      value: take(numbers[field + VALUE]!),
      headers: rest?.headers.map(([key, length]) => ({ key, value: take(length) })) ?? noHeaders,
    };
    hits.push(rest !== undefined && 'extra' in rest ? { ...hit, extra: rest.extra } : hit);
  }
  return hits;
}
