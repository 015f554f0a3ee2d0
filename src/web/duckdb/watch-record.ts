import type { MemoryExcess } from './memory-watch.ts';

const [BYTES_MAX, RANK, LIMIT_MEGABYTES, IS_OF_CONTAINER] = [0, 1, 2, 3];

/** What the main thread and the thread of the memory watch both know about one process, in shared memory. */
export class WatchRecord {
  readonly numbers: Float64Array;

  constructor(numbers: Float64Array = new Float64Array(new SharedArrayBuffer(4 * Float64Array.BYTES_PER_ELEMENT))) {
    this.numbers = numbers;
  }

  get bytesMax(): number {
    return this.numbers[BYTES_MAX]!;
  }

  set bytesMax(bytes: number) {
    this.numbers[BYTES_MAX] = bytes;
  }

  /** One of `EndRank`. */
  get rank(): number {
    return this.numbers[RANK]!;
  }

  set rank(rank: number) {
    this.numbers[RANK] = rank;
  }

  /** Why the watch has killed the process, if it has. */
  get excess(): MemoryExcess | undefined {
    const limitMegabytes = this.numbers[LIMIT_MEGABYTES]!;
    if (limitMegabytes === 0) return undefined;
    return { of: this.numbers[IS_OF_CONTAINER] === 1 ? 'container' : 'process', limitMegabytes };
  }

  noteExcess({ of, limitMegabytes }: MemoryExcess): void {
    this.numbers[IS_OF_CONTAINER] = Number(of === 'container');
    this.numbers[LIMIT_MEGABYTES] = limitMegabytes;
  }
}
