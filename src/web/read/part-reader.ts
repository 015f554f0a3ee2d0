import { isMissingPath, LongSteps } from '../../base/index.ts';
import type { ScanRange } from '../scan/index.ts';
import {
  type Bounds,
  boundsIn,
  DamagedStoreError,
  describePart,
  ObjectReadError,
  type PartTools,
  presentPart,
  restOf,
  type UsablePart,
} from '../store/index.ts';
import type { Read } from './read.ts';
import { ReadAhead, type ReadPlan } from './read-ahead.ts';

/** A slower filter restarts on fewer offsets, so that the thread serves others and notices a timeout. */
const SLICE_MS = 100;
const SLICE_OFFSETS_MIN = 64;
/** Work on terms costs each slice the same. So a slice may take this many times as long as one of the smallest. */
const SLICE_GROWTH = 8;

/** The read has to begin again with a new collector, because a part failed after some of it was counted. */
export class StartAgain extends Error {}

/** The same, and the object store is not asked again. */
export class StoreIsDown extends StartAgain {}

/** The request has ended, or its slice of a part takes too long. */
class Interrupted extends Error {}

/** The parts that equal the log within the ranges of one read, and which of their offsets a collector has covered. */
export class PartReader implements Disposable {
  readonly topic: string;
  /** In the order of the ranges, and of their offsets. */
  readonly parts: readonly UsablePart[];
  /** Evicted parts, which can only be described. */
  readonly outlines: readonly UsablePart[];
  readonly covered: ScanRange[] = [];
  readonly #read: Read;
  readonly #onInvalid: PartTools['onInvalid'];
  readonly #steps = new LongSteps();
  /** Whether a part can leave the disk, or return to it, and stay readable. */
  readonly #isTiered: boolean;
  /** Undefined if no object is to be read. */
  #ahead: ReadAhead | undefined;
  #sliceOffsets = Number.POSITIVE_INFINITY;
  #sliceMs = SLICE_MS;
  #sliceEndMs = Number.POSITIVE_INFINITY;
  #mayRepeat = false;

  /** `aheadBytes`: the memory for what is loaded from the object store. Without it, stubs are left to the rest. */
  constructor(read: Read, parts: readonly UsablePart[], onInvalid: PartTools['onInvalid'], aheadBytes?: number) {
    this.topic = read.topic;
    this.parts = parts.filter(({ summary }) => summary.isOutline !== true);
    this.outlines = parts.filter(({ summary }) => summary.isOutline);
    this.#read = read;
    this.#onInvalid = onInvalid;
    this.#isTiered = read.partitions.some(({ objects }) => objects !== undefined);
    if (aheadBytes === undefined || !this.#isTiered) return;
    this.#ahead = new ReadAhead(() => this.isStopped, aheadBytes);
    this.#ahead.expect({ parts: this.parts });
  }

  [Symbol.dispose](): void {
    this.#ahead?.[Symbol.dispose]();
    this.#ahead = undefined;
  }

  /** Tells how the parts will be read, so that those in the object store can be loaded several at once. */
  expect(plan: ReadPlan): void {
    this.#ahead?.expect(plan);
  }

  get isStopped(): boolean {
    return Atomics.load(this.#read.stop, 0) !== 0;
  }

  get rest(): readonly ScanRange[] {
    return restOf(this.#read.ranges, this.covered);
  }

  /**
   * Calls `use` for the offsets of a part, or for slices of them if `use` spends long in `repeatable`. It returns whether
   * it has covered the offsets, and gets the file that has them. A part that cannot be loaded is left out. Throws StartAgain.
   */
  async read(listed: UsablePart, use: (range: ScanRange, path: string) => boolean): Promise<void> {
    let part = this.#present(listed);
    let through: Awaited<ReturnType<ReadAhead['open']>> = (work) => work();
    if (part.summary.object !== undefined)
      try {
        through = await this.#ahead?.open(listed.summary.object === undefined ? part : listed);
      } catch (error) {
        const failure = this.#failure(error, part.path);
        if (!(failure instanceof StartAgain)) throw failure;
        if (failure instanceof StoreIsDown) this[Symbol.dispose]();
        return;
      }
    if (through === undefined) return;
    const { partition } = part;
    for (let from = part.from; from < part.to;) {
      if (this.#steps.isOver) await this.#steps.next();
      if (this.isStopped) return;
      part = this.#present(part);
      const range = { partition, from, to: Math.min(part.to, from + this.#sliceOffsets) };
      const count = range.to - from;
      const startMs = performance.now();
      this.#mayRepeat = count > SLICE_OFFSETS_MIN;
      try {
        if (through(() => use(range, part.path))) this.covered.push(range);
        const tookMs = performance.now() - startMs;
        if (!this.#mayRepeat) this.#sliceMs = Math.max(SLICE_MS, SLICE_GROWTH * tookMs);
        if (tookMs < this.#sliceMs / 4)
          this.#sliceOffsets *= Math.min(SLICE_GROWTH, Math.floor(this.#sliceMs / 2 / tookMs));
        from = range.to;
      } catch (error) {
        if (!(error instanceof Interrupted)) throw this.#failure(error, part.path);
        this.#sliceOffsets = Math.ceil(count / 8);
      }
    }
  }

  /** `boundsIn` for a part, which reads no file for its times. It throws StartAgain. */
  boundsOf(part: UsablePart): (name: string) => Bounds | null | undefined {
    return (name) => {
      if (Object.hasOwn(part.summary.times, name)) return part.summary.times[name];
      const { path } = this.#present(part);
      try {
        return boundsIn(describePart(path).shape, name);
      } catch (error) {
        throw this.#failure(error, path);
      }
    };
  }

  /** For work in `read` that comes before anything is changed. */
  repeatable<Result>(work: () => Result): Result {
    if (this.#mayRepeat) this.#sliceEndMs = performance.now() + this.#sliceMs;
    try {
      return work();
    } finally {
      this.#sliceEndMs = Number.POSITIVE_INFINITY;
    }
  }

  /** Long work in `read` calls this now and then. It throws to end that work. */
  readonly check = (): void => {
    if (this.isStopped || performance.now() > this.#sliceEndMs) throw new Interrupted();
  };

  #present(part: UsablePart): UsablePart {
    try {
      return this.#isTiered ? presentPart(part) : part;
    } catch (error) {
      throw this.#failure(error, part.path);
    }
  }

  #failure(error: unknown, path: string): unknown {
    if (error instanceof ObjectReadError) {
      if (error.failure === 'down') return new StoreIsDown(error.message);
      this.#onInvalid({ kind: error.failure === 'missing' ? 'outdated' : 'damaged', path });
      return new StartAgain(error.message);
    }
    if (isMissingPath(error)) return new StartAgain(`${path} was deleted`);
    if (!(error instanceof DamagedStoreError)) return error;
    this.#onInvalid({ kind: 'damaged', path });
    return new StartAgain(`${path} is damaged`);
  }
}
