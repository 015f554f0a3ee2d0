import { LRUCache } from 'lru-cache';
import { HttpError, isMissingPath, isSystemError, Limiter } from '../../../base/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { DamagedStoreError } from '../parts/part-file.ts';
import { Entries, hashOf } from './entries.ts';
import { KeyTable, type KnownRecord } from './key-table.ts';
import type { DocumentId, Marks, MarksRequest } from './messages.ts';
import type { TableFolder } from './table-folder.ts';
import { InexactError, type TableReader } from './table-reader.ts';

/** If the keys fit neither on the disk nor into memory, each of several passes takes a share of them. A power of two. */
const PASSES_MAX = 16;
/** Entries in memory go to the disk at this size, and otherwise after this time. */
const [SAVE_BYTES, SAVE_MS] = [4 * 2 ** 20, 20_000];
/** Marks that no table has are kept this long, for the next page or the other searches of a dashboard. */
const KEPT_MS = 60_000;

/** One attempt can find damage, and the next one inexact parts. */
const ATTEMPTS_MAX = 3;

/** The table has more keys than its memory holds. */
class TableFullError extends Error {}

export interface MarksTools {
  /** The most memory for the runs of one table. */
  readonly bytesMax: number;
  readonly hasDiskSpace: () => boolean;
  readonly onProblem: (message: string) => void;
}

/** The marks of one kind for one topic. Its table takes each record once, for whichever request comes first. */
export class TopicMarks {
  usedMs = performance.now();
  /** The number of requests and merges that are under way. */
  uses = 0;
  /** Undefined if the topic has no store, and the table stays in memory. */
  readonly folder: TableFolder | undefined;
  readonly #tools: MarksTools;
  readonly #turns = new Limiter(1);
  readonly #kept = new LRUCache<string, Marks>({ max: 4, ttl: KEPT_MS, ttlAutopurge: true, updateAgeOnGet: true });
  #table: KeyTable;
  /** Above 1, there is no table to continue. */
  #passes = 1;
  #unsavedSinceMs: number | undefined;
  #isMerging = false;

  constructor(folder: TableFolder | undefined, tools: MarksTools) {
    this.folder = folder;
    this.#tools = tools;
    this.#table = folder?.load() ?? new KeyTable();
    // A save deletes the draft of a merge that was interrupted, and begins that again.
    if (this.#table.onDisk.length > 1) this.#unsavedSinceMs = Number.NEGATIVE_INFINITY;
  }

  get memoryBytes(): number {
    return this.#table.memoryBytes;
  }

  get isSaved(): boolean {
    return this.#unsavedSinceMs === undefined || this.folder === undefined;
  }

  /** About how many offsets `marks` would have to read. */
  unread({ ranges, isPinned }: Pick<MarksRequest, 'ranges' | 'isPinned'>): number {
    if (this.#kept.has(JSON.stringify(ranges))) return 0;
    const progress = isPinned && this.#isBeyond(ranges) ? [] : this.#table.progress;
    return ranges.reduce(
      (sum, { partition, from, to }) => sum + Math.max(0, to - (progress[partition]?.next ?? from)),
      0,
    );
  }

  /** Throws KafkaError, and HttpError if the topic has too many keys. */
  async marks(request: MarksRequest, reader: TableReader): Promise<Marks> {
    const name = JSON.stringify(request.ranges);
    const known = await this.#turns.run(async () => {
      if (this.#kept.has(name)) return this.#kept.get(name);
      if (!(await this.#advance(reader, (table) => reader.read(table, this.#onBatch)))) return undefined;
      return request.isPinned && this.#isBeyond(request.ranges) ? undefined : marksOf(this.#table, request.ranges);
    });
    const marks = known ?? (await this.#inPasses(request, reader));
    if (known === undefined || request.isPinned) this.#kept.set(name, marks);
    return marks;
  }

  /** The positions of the ids that have a record; none if the topic has too many to keep a table. */
  async known(ids: readonly DocumentId[], reader: TableReader): Promise<number[]> {
    const found = await this.#recordsOf(ids, reader);
    // A document that is refused for a record that compaction has removed would be lost.
    const lost = new Set(await reader.compactedAmong(found.filter(({ position }) => ids[position]!.mustBeNew)));
    return found.flatMap((each) => (lost.has(each) ? [] : each.position));
  }

  #recordsOf(ids: readonly DocumentId[], reader: TableReader): Promise<KnownRecord[]> {
    return this.#turns.run(async () => {
      let found: KnownRecord[] = [];
      await this.#advance(reader, async (table) => {
        await reader.read(table, this.#onBatch);
        const [entries, lanes] = [new Entries(ids.length), new Int32Array(3)];
        for (const [at, own] of ids.entries()) {
          const [day, id] = [Buffer.from(own.day), Buffer.from(own.id)];
          hashOf(table.seeds, day, 0, day.length, lanes);
          hashOf(lanes, id, 0, id.length, lanes);
          entries.add(lanes, 0, at, 0, false);
        }
        found = table.recordsOf(entries);
      });
      return found;
    });
  }

  /** Takes some of the parts that the table lacks. Returns whether there are more. */
  follow(reader: TableReader): Promise<boolean> {
    return this.#turns.run(async () => {
      let hasMore = false;
      await this.#advance(reader, async (table) => {
        hasMore = await reader.readParts(table, this.#onBatch);
      });
      if (performance.now() - (this.#unsavedSinceMs ?? Infinity) >= SAVE_MS) await this.#save();
      return hasMore;
    });
  }

  /** Runs `work` on a table that equals the log so far. False if the keys are too many for one. */
  async #advance(reader: TableReader, work: (table: KeyTable) => Promise<void>): Promise<boolean> {
    // The disk may have space again.
    if (this.folder !== undefined && this.#tools.hasDiskSpace() && this.#kept.size === 0) this.#passes = 1;
    if (this.#passes > 1) return false;
    if (!(await reader.matchesLog(this.#table))) this.#restart();
    for (let attempt = 1; ; attempt++) {
      try {
        await work(this.#table);
        return true;
      } catch (error) {
        const isDamaged = error instanceof DamagedStoreError || isMissingPath(error);
        const mayRepeat = isDamaged || error instanceof InexactError;
        if (mayRepeat || error instanceof TableFullError || reader.hasFailedToSettle) this.#restart();
        if (error instanceof TableFullError) {
          this.#passes = 2;
          return false;
        }
        if (!mayRepeat || attempt === ATTEMPTS_MAX) throw error;
        if (isDamaged)
          this.#tools.onProblem(`the marks of ${reader.topic} are made again: ${(error as Error).message}`);
      }
    }
  }

  #restart(): void {
    this.#table = Object.assign(new KeyTable(), { needsExactParts: this.#table.hasWinningTombstone });
    this.folder?.delete();
  }

  readonly #onBatch = async (table: KeyTable): Promise<void> => {
    this.#unsavedSinceMs ??= performance.now();
    if (table.memoryBytes >= SAVE_BYTES) await this.#save();
    this.#limitMemory(table);
  };

  #limitMemory(table: KeyTable): void {
    if (table.memoryBytes <= this.#tools.bytesMax) return;
    table.mergeInMemory(Number.POSITIVE_INFINITY);
    if (table.memoryBytes > 0.9 * this.#tools.bytesMax) throw new TableFullError();
  }

  /** Without disk space, the entries stay in memory. */
  async #save(): Promise<void> {
    if (this.folder === undefined || !this.#tools.hasDiskSpace()) return;
    try {
      await this.folder.save(this.#table);
      this.#unsavedSinceMs = undefined;
      void this.#merge(this.folder, this.#table);
    } catch (error) {
      if (!isSystemError(error)) throw error;
      this.#unsavedSinceMs = performance.now();
      this.#tools.onProblem(`cannot write the marks of a topic: ${(error as Error).message}`);
    }
  }

  async #merge(folder: TableFolder, table: KeyTable): Promise<void> {
    if (this.#isMerging) return;
    this.#isMerging = true;
    this.uses++;
    try {
      // The next save deletes the merged runs.
      while (table === this.#table && (await folder.merge(table))) this.#unsavedSinceMs = Number.NEGATIVE_INFINITY;
    } catch (error) {
      if (table !== this.#table) return;
      this.#tools.onProblem(`cannot merge the marks of a topic: ${(error as Error).message}`);
      if (error instanceof DamagedStoreError || isMissingPath(error))
        await this.#turns.run(async () => this.#restart());
    } finally {
      this.#isMerging = false;
      this.uses--;
    }
  }

  /** Whether a record that the ranges lack has superseded another one. */
  #isBeyond(ranges: readonly ScanRange[]): boolean {
    const ends = new Map(ranges.map(({ partition, to, held }) => [partition, held?.from ?? to]));
    return this.#table.progress.some(({ lastRepeat }, partition) => lastRepeat >= (ends.get(partition) ?? Infinity));
  }

  async #inPasses(request: MarksRequest, reader: TableReader): Promise<Marks> {
    for (let count = this.#passes; count <= PASSES_MAX; count *= 2) {
      const table = Object.assign(new KeyTable(), { needsExactParts: request.kind === 'current' });
      try {
        for (let index = 0; index < count; index++) {
          [table.share, table.inMemory, table.progress.length] = [{ index, count }, [], 0];
          await reader.read(table, async () => this.#limitMemory(table));
        }
        if (this.#passes > 1) this.#passes = count;
        return marksOf(table, request.ranges);
      } catch (error) {
        if (!(error instanceof TableFullError)) throw error;
      }
    }
    const what = request.kind === 'ids' ? 'document ids' : 'keys for [current]';
    const advice = request.isPinned ? 'begin again' : this.folder ? 'free disk space' : 'set searchable=true';
    throw new HttpError(400, `${request.topic} has too many ${what} to compare them in memory: ${advice}`);
  }
}

function marksOf({ counting }: KeyTable, ranges: readonly ScanRange[]): Marks {
  return new Map(ranges.map(({ partition }) => [partition, counting[partition]!.result()]));
}
