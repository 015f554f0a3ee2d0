import { setImmediate } from 'node:timers/promises';
import { batchRecords, gapStart, LONG_GAP_OFFSETS } from '../../../client/index.ts';
import { iterateBatches, type KafkaRecord } from '../../../protocol/index.ts';
import { readBatches, type ScanRange, type ScanSource } from '../../scan/index.ts';
import { memoryBytes } from './found-record.ts';

/** Of the records that are kept when reading backwards. Older ones are read again. */
const PIECE_BYTES_MAX = 16 * 1024 * 1024;
/** Backwards, records are read in pieces of this many offsets at first; compaction may have left few of them. */
const PIECE_OFFSETS_MAX = 100_000;

export interface RunOptions {
  readonly source: ScanSource;
  readonly topic: string;
  readonly isNewestFirst: boolean;
  readonly readUncommitted?: boolean;
  /** About how many records will be taken. */
  readonly expected: number;
  readonly signal: AbortSignal;
}

/** The records of a part of a partition, one after the other, from either end. */
export class PartitionRun {
  readonly partition: number;
  readonly #source: ScanSource;
  readonly #topic: string;
  readonly #isNewestFirst: boolean;
  readonly #readUncommitted: boolean;
  readonly #signal: AbortSignal;
  /** What is not read yet. */
  #from: number;
  #to: number;
  #pieceOffsets: number;
  #records: readonly KafkaRecord[] = [];
  #next = 0;
  #forward: AsyncIterator<readonly KafkaRecord[]> | undefined;

  constructor(
    { partition, from, to }: ScanRange,
    { source, topic, isNewestFirst, readUncommitted = false, expected, signal }: RunOptions,
  ) {
    this.#source = source;
    this.#topic = topic;
    this.partition = partition;
    this.#from = from;
    this.#to = to;
    this.#isNewestFirst = isNewestFirst;
    this.#readUncommitted = readUncommitted;
    this.#pieceOffsets = expected;
    this.#signal = signal;
  }

  /** The next record; undefined after the last, and until `fill` has been called. */
  get head(): KafkaRecord | undefined {
    return this.#records[this.#next];
  }

  /** Moves on. Afterwards `fill` must be called if there is no head. */
  take(): void {
    this.#next++;
  }

  /** Reads on until there is a head or the end. */
  async fill(): Promise<void> {
    while (this.head === undefined && this.#from < this.#to) {
      this.#next = 0;
      this.#records = await (this.#isNewestFirst ? this.#readBack() : this.#readOn());
    }
  }

  /** Ends reading before its end. */
  async close(): Promise<void> {
    await this.#forward?.return?.();
  }

  async #readBack(): Promise<readonly KafkaRecord[]> {
    let from = Math.max(this.#from, this.#to - this.#pieceOffsets);
    let pieceOffsets = 4 * this.#pieceOffsets;
    const found: KafkaRecord[] = [];
    let bytes = 0;
    for await (const records of this.#read(from, this.#to)) {
      for (const record of records) {
        found.push(record);
        bytes += memoryBytes(record);
        if (bytes <= PIECE_BYTES_MAX || found.length === 1) continue;
        for (const dropped of found.splice(0, found.length >> 1)) bytes -= memoryBytes(dropped);
        from = found[0]!.offset;
        pieceOffsets = this.#to - from;
      }
    }
    const isInGap = found.length === 0 && this.#to - from >= LONG_GAP_OFFSETS;
    this.#to = isInGap ? await gapStart(this.#from, from, (low, high) => this.#read(low, high)) : from;
    this.#pieceOffsets = Math.min(pieceOffsets, PIECE_OFFSETS_MAX);
    return found.reverse();
  }

  async #readOn(): Promise<readonly KafkaRecord[]> {
    this.#forward ??= this.#read(this.#from, this.#to);
    const { done, value } = await this.#forward.next();
    if (done !== true) return value;
    this.#from = this.#to;
    return [];
  }

  /** Batch by batch. */
  async *#read(from: number, to: number): AsyncGenerator<readonly KafkaRecord[], void> {
    const place = { topic: this.#topic, partition: this.partition, readUncommitted: this.#readUncommitted };
    for await (const batches of readBatches(this.#source, place, from, to, this.#signal)) {
      for (const at of iterateBatches(batches)) {
        let parts = 0;
        for (const records of batchRecords(batches, at, from, to)) {
          // A very large batch must not hold up other requests.
          if (++parts > 1) await setImmediate();
          yield records;
        }
      }
    }
  }
}
