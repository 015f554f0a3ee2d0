import { existsSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isMissingPath } from '../../../base/index.ts';
import type { AnalyzerName } from '../../../config/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { type PartTools, restOf, type StoredPartition, type UsablePart, usableParts } from '../../store/index.ts';
import type { Prefilter } from '../query/prefilter.ts';
import { firstFrom } from '../table/rows.ts';
import { Table } from '../table/table.ts';
import { isDamage } from './damage.ts';
import type { Candidates, WordsReader } from './words-reader.ts';

/** Time after which the other searches of this thread get a turn. */
const TURN_MS = 20;
/** Up to this many offsets, one look-up serves all parts of an index file. */
const [FEW_OFFSETS, PREFIX_OFFSETS] = [4_096, 250_000];
/** Maximum number of new starts because a part was merged or deleted meanwhile. */
const STARTS_MAX = 5;

/** Offsets of a topic that are looked up in its store. */
export interface LookUp {
  readonly topic: string;
  /** That of the query; keys need none. After a change of the setting, index files may still have another. */
  readonly analyzer?: AnalyzerName;
  readonly partitions: readonly StoredPartition[];
  readonly ranges: readonly ScanRange[];
  /** Cancellation flag: element 0 becomes 1 when the result is no longer needed. */
  readonly stop: Int32Array<SharedArrayBuffer>;
}

export interface ReaderTools extends PartTools {
  readonly open: (wordsPath: string) => WordsReader;
  readonly close: (wordsPath: string) => void;
}

/** The work has to begin again, because a part failed after some of it was counted. */
export class StartAgain extends Error {}

/** Reads the store for one look-up. Rejects on errors other than damage. */
export async function readParts<Result>(
  lookUp: LookUp,
  tools: ReaderTools,
  work: (reader: PartReader) => Promise<Result>,
): Promise<Result> {
  const damaged = new Set<string>();
  const onInvalid: PartTools['onInvalid'] = (file) => {
    damaged.add(file.path);
    tools.close(file.path);
    tools.onInvalid(file);
  };
  for (let starts = 1; ; starts++) {
    const count = damaged.size;
    const parts = await usableParts(lookUp.partitions, lookUp.ranges, { ...tools, onInvalid });
    const intact = parts.filter(({ wordsPath }) => !damaged.has(wordsPath));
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
  readonly #byFile: ReadonlyMap<string, readonly UsablePart[]>;
  readonly #found = new Map<string, Map<Prefilter, Candidates | undefined>>();
  #turnMs = performance.now();

  constructor(lookUp: LookUp, parts: readonly UsablePart[], tools: ReaderTools) {
    this.parts = parts;
    this.#lookUp = lookUp;
    this.#tools = tools;
    this.#byFile = Map.groupBy(parts, ({ wordsPath }) => wordsPath);
  }

  get isStopped(): boolean {
    return Atomics.load(this.#lookUp.stop, 0) !== 0;
  }

  get rest(): readonly ScanRange[] {
    return restOf(this.#lookUp.ranges, this.covered);
  }

  /** `use` returns whether it has covered the part. */
  read(part: UsablePart, use: (table: Table) => boolean): Promise<void> {
    return this.#guarded(part, () => {
      const { partition, from, to, path, description } = part;
      const findWords = (prefilter: Prefilter): Candidates | undefined => this.findWords(part, prefilter);
      using table = new Table({ topic: this.#lookUp.topic, partition, path, description, findWords });
      if (use(table)) this.covered.push({ partition, from, to });
    });
  }

  /** For the words of the part's whole index file. `use` adds to `covered` itself. */
  readWords(part: UsablePart, use: (words: WordsReader) => void): Promise<void> {
    return this.#guarded(part, () => use(this.#tools.open(part.wordsPath)));
  }

  async #guarded({ path, wordsPath }: UsablePart, work: () => void): Promise<void> {
    if (performance.now() - this.#turnMs > TURN_MS) {
      await nextTurn();
      this.#turnMs = performance.now();
    }
    if (this.isStopped) return;
    try {
      work();
    } catch (error) {
      if (!existsSync(wordsPath) || isMissingPath(error)) throw new StartAgain(`${path} was deleted`);
      if (!isDamage(error)) throw error;
      this.#tools.onInvalid({ kind: 'damaged', path: wordsPath });
      throw new StartAgain(`${path} is damaged`);
    }
  }

  /** See WordsReader.find. */
  findWords(part: UsablePart, prefilter: Prefilter, countMax?: number): Candidates | undefined {
    const { wordsPath, from, to } = part;
    const words = this.#tools.open(wordsPath);
    if (!words.reaches(to) || words.analyzer !== this.#lookUp.analyzer) return undefined;
    const all = this.#byFile.get(wordsPath)!;
    const known = this.#found.get(wordsPath) ?? new Map<Prefilter, Candidates | undefined>();
    this.#found.set(wordsPath, known);
    if (!known.has(prefilter)) {
      // SQLite collects all words with a prefix for each look-up, whatever offsets it asks for.
      const max = JSON.stringify(prefilter).includes('"isPrefix":true') ? PREFIX_OFFSETS : FEW_OFFSETS;
      const end = all.at(-1)!.to;
      known.set(prefilter, words.reaches(end) ? words.find(prefilter, all[0]!.from, end, max) : undefined);
    }
    const found = known.get(prefilter);
    if (found === undefined) return words.find(prefilter, from, to, countMax);
    const offsets = found.offsets.slice(firstFrom(found.offsets, from), firstFrom(found.offsets, to));
    return offsets.length > (countMax ?? offsets.length) ? undefined : { offsets, isExact: found.isExact };
  }
}
