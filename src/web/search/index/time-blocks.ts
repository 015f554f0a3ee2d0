import type { DatabaseSync } from 'node:sqlite';
import { DamagedIndexError } from './damage.ts';

/** Number of records whose timestamps share one row. */
const BLOCK_RECORDS = 4_096;

/** Collects offsets and timestamps, and writes them in blocks; the last block is written again until it is full. */
export class TimeWriter {
  readonly #database: DatabaseSync;
  #offsets: number[] = [];
  #times: number[] = [];

  /** Continues with the last block of the index file. */
  constructor(database: DatabaseSync) {
    this.#database = database;
    const row = database.prepare('select * from times order by first desc limit 1').get();
    if (row === undefined) return;
    const block = new TimeBlock(row);
    if (block.count >= BLOCK_RECORDS) return;
    for (let index = 0; index < block.count; index++) {
      this.#offsets.push(block.offsetAt(index));
      this.#times.push(block.timeAt(index));
    }
  }

  add(offset: number, timestamp: number): void {
    this.#offsets.push(offset);
    this.#times.push(timestamp);
    if (this.#offsets.length < BLOCK_RECORDS) return;
    this.write();
    this.#offsets = [];
    this.#times = [];
  }

  /** To be called in the transaction that writes the words. */
  write(): void {
    const [first] = this.#offsets;
    if (first === undefined) return;
    const last = this.#offsets.at(-1)!;
    const count = this.#offsets.length;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    for (const time of this.#times) {
      if (time < min) min = time;
      if (time > max) max = time;
    }
    const isDense = last - first + 1 === count;
    const offsets = isDense ? null : packed(this.#offsets, first, last);
    this.#database
      .prepare('insert or replace into times values (?, ?, ?, ?, ?, ?, ?)')
      .run(first, last, count, min, max, offsets, packed(this.#times, min, max));
  }
}

/** Packs values as 4-byte differences from `min`, or else as 8-byte values. */
function packed(values: readonly number[], min: number, max: number): Uint8Array {
  const numbers = max - min < 2 ** 32 ? Uint32Array.from(values, (value) => value - min) : Float64Array.from(values);
  return new Uint8Array(numbers.buffer);
}

/** Numbers as `packed` wrote them, read in place: most searches need few of them. */
class Packed {
  readonly #numbers: Uint32Array | Float64Array;
  readonly #base: number;

  constructor(bytes: unknown, count: number, min: number) {
    if (!(bytes instanceof Uint8Array) || (bytes.length !== count * 4 && bytes.length !== count * 8))
      throw new DamagedIndexError('a block of timestamps is missing or has the wrong size');
    const { buffer, byteOffset } = isAligned(bytes) ? bytes : new Uint8Array(bytes);
    const isWide = bytes.length === count * 8;
    this.#numbers = isWide ? new Float64Array(buffer, byteOffset, count) : new Uint32Array(buffer, byteOffset, count);
    this.#base = isWide ? 0 : min;
  }

  at(index: number): number {
    return this.#numbers[index]! + this.#base;
  }
}

function isAligned({ byteOffset }: Uint8Array): boolean {
  return byteOffset % 8 === 0;
}

/** Offsets and timestamps of consecutive records. */
export class TimeBlock {
  readonly first: number;
  readonly last: number;
  readonly count: number;
  /** Undefined if no offset is missing. */
  readonly #offsets: Packed | undefined;
  readonly #times: Packed;

  constructor(row: Readonly<Record<string, unknown>>) {
    const { first, last, count, min } = row as Readonly<Record<string, number>>;
    const { offsets, times } = row;
    this.first = first!;
    this.last = last!;
    this.count = count!;
    this.#offsets = offsets === null ? undefined : new Packed(offsets, count!, first!);
    this.#times = new Packed(times, count!, min!);
  }

  offsetAt(index: number): number {
    return this.#offsets === undefined ? this.first + index : this.#offsets.at(index);
  }

  timeAt(index: number): number {
    return this.#times.at(index);
  }

  /** The time of the record with this offset; undefined if there is none. */
  timeOf(offset: number): number | undefined {
    if (offset < this.first || offset > this.last) return undefined;
    if (this.#offsets === undefined) return this.#times.at(offset - this.first);
    let low = 0;
    let high = this.count - 1;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      const found = this.#offsets.at(middle);
      if (found < offset) low = middle + 1;
      else if (found > offset) high = middle - 1;
      else return this.#times.at(middle);
    }
    return undefined;
  }
}
