import { setImmediate as nextTurn } from 'node:timers/promises';
import { isMissingPath } from '../../../base/index.ts';
import type { AnalyzerName } from '../../../config/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import {
  DamagedStoreError,
  type Description,
  describePart,
  type PartTools,
  restOf,
  type StoredPartition,
  type UsablePart,
  usableParts,
} from '../../store/index.ts';
import type { Table } from '../table/table.ts';
import type { TableCache } from '../table/table-cache.ts';

/** Time after which the other searches of this thread get a turn. */
const TURN_MS = 10;
/** Work that can be repeated is given up after this time, and continues with fewer offsets at a time. */
const SLICE_MS = 100;
const SLICE_OFFSETS_MIN = 64;
/** Maximum number of new starts because a part was merged or deleted meanwhile. */
const STARTS_MAX = 5;

/** Offsets of a topic that are looked up in its store. */
export interface LookUp {
  readonly topic: string;
  /** That of the query; keys need none. After a change of the setting, parts may still have another. */
  readonly analyzer?: AnalyzerName;
  readonly partitions: readonly StoredPartition[];
  readonly ranges: readonly ScanRange[];
  /** Cancellation flag: element 0 becomes 1 when the result is no longer needed. */
  readonly stop: Int32Array<SharedArrayBuffer>;
}

export interface ReaderTools extends PartTools {
  readonly tables: TableCache;
}

/** The work has to begin again, because a part failed after some of it was counted. */
export class StartAgain extends Error {}

/** The request has ended, or its slice of a part takes too long. */
class Interrupted extends Error {}

/** Reads the store for one look-up. Rejects on errors other than damage. */
export async function readParts<Result>(
  lookUp: LookUp,
  tools: ReaderTools,
  work: (reader: PartReader) => Promise<Result>,
): Promise<Result> {
  const damaged = new Set<string>();
  const onInvalid: PartTools['onInvalid'] = (file) => {
    damaged.add(file.path);
    tools.onInvalid(file);
  };
  for (let starts = 1; ; starts++) {
    const count = damaged.size;
    const parts = await usableParts(lookUp.partitions, lookUp.ranges, { ...tools, onInvalid });
    const intact = parts.filter(
      ({ path, summary: { analyzer } }) => !damaged.has(path) && analyzer === (lookUp.analyzer ?? analyzer),
    );
    try {
      return await work(new PartReader(lookUp, intact, { ...tools, onInvalid }));
    } catch (error) {
      if (!(error instanceof StartAgain) || (damaged.size === count && starts >= STARTS_MAX)) throw error;
    }
  }
}

export class PartReader {
  readonly parts: readonly UsablePart[];
  /** The offsets that need no scan. */
  readonly covered: ScanRange[] = [];
  readonly #lookUp: LookUp;
  readonly #tools: ReaderTools;
  #sliceOffsets = Number.POSITIVE_INFINITY;
  #sliceEndMs = Number.POSITIVE_INFINITY;
  #mayRepeat = false;
  #turnMs = performance.now();

  constructor(lookUp: LookUp, parts: readonly UsablePart[], tools: ReaderTools) {
    this.parts = parts;
    this.#lookUp = lookUp;
    this.#tools = tools;
  }

  get isStopped(): boolean {
    return Atomics.load(this.#lookUp.stop, 0) !== 0;
  }

  get rest(): readonly ScanRange[] {
    return restOf(this.#lookUp.ranges, this.covered);
  }

  /**
   * Calls `use` for the part, or for slices of it if `use` spends long in `repeatable`. It returns whether it has covered
   * the offsets.
   */
  async read(part: UsablePart, use: (table: Table, range: ScanRange) => boolean): Promise<void> {
    const { partition } = part;
    for (let from = part.from; from < part.to;) {
      if (performance.now() - this.#turnMs > TURN_MS) {
        await nextTurn();
        this.#turnMs = performance.now();
      }
      if (this.isStopped) return;
      const range = { partition, from, to: Math.min(part.to, from + this.#sliceOffsets) };
      const count = range.to - from;
      const startMs = performance.now();
      this.#mayRepeat = count > SLICE_OFFSETS_MIN;
      try {
        if (this.#tools.tables.use(this.#lookUp.topic, part, this.#check, (table) => use(table, range)))
          this.covered.push(range);
        if (performance.now() - startMs < SLICE_MS / 4) this.#sliceOffsets *= 2;
        from = range.to;
      } catch (error) {
        if (!(error instanceof Interrupted)) throw this.#failure(error, part.path);
        this.#sliceOffsets = Math.ceil(count / 8);
      }
    }
  }

  describe({ path }: UsablePart): Description {
    try {
      return describePart(path);
    } catch (error) {
      throw this.#failure(error, path);
    }
  }

  /** For work in `read` that comes before anything is changed. */
  repeatable<Result>(work: () => Result): Result {
    if (this.#mayRepeat) this.#sliceEndMs = performance.now() + SLICE_MS;
    try {
      return work();
    } finally {
      this.#sliceEndMs = Number.POSITIVE_INFINITY;
    }
  }

  readonly #check = (): void => {
    if (this.isStopped || performance.now() > this.#sliceEndMs) throw new Interrupted();
  };

  #failure(error: unknown, path: string): unknown {
    if (isMissingPath(error)) return new StartAgain(`${path} was deleted`);
    if (!(error instanceof DamagedStoreError)) return error;
    this.#tools.onInvalid({ kind: 'damaged', path });
    return new StartAgain(`${path} is damaged`);
  }
}
