import { mkdirSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { PRIVATE_FOLDER } from '../../../base/index.ts';
import { adoptPart } from './copy.ts';
import { mergedRows, rowsOf } from './merge.ts';
import { joinedOffsets, namesIn, newPart, type Offsets, type Part, partsIn } from './names.ts';
import { writeOutline, writeStub } from './outline.ts';
import {
  DamagedStoreError,
  type Description,
  type Head,
  headOf,
  type Origin,
  PartFile,
  summaryOf,
} from './part-file.ts';
import { type Rows, writePart, writeWhole } from './part-writer.ts';

/** A part whose records name more schemas is not used, because each query would have to check all of them. */
export const SCHEMAS_MAX = 1_000;
/** Limits of a part. A search holds the columns that it needs of one part in memory. */
export const [ROWS_MAX, BYTES_MAX] = [131_072, 24 * 2 ** 20];
/** A part with this share of a limit is not merged again. */
const FULL = 1 / 3;
/** Parts are merged when that makes the largest this many times larger: while records arrive, and when they pause. */
const GROWTH = { busy: 8, idle: 2 };
const [MERGED_MIN, MERGED_MAX] = [3, 64];
/** Replaced parts stay this long, for queries that have just listed them. */
const REPLACED_MS = 2_000;

export interface KnownPart extends Part, Pick<Origin, 'epoch' | 'revision' | 'analyzer'> {
  readonly rowCount: number;
  readonly fileBytes: number;
  readonly hasKeys: boolean;
  /** Whether the file has no data, as an outline or a stub. */
  readonly isOutline: boolean;
  readonly object: Description['object'];
  /** See Head. */
  readonly checksum: number;
  /** When this process has first known it, by `performance.now`. */
  readonly addedMs: number;
  /** The size that it has, or had, as a whole part. */
  readonly dataBytes: number;
  /** Its share of the limits of a part. */
  readonly weight: number;
}

/** Notes the schema that decoded a record. If one id had different ones, the part matches none of them. */
export function noteSchema(schemas: Map<number | string, string>, key: number | string, fingerprint: string): void {
  const known = schemas.get(key);
  if (known === fingerprint) return;
  if (known !== undefined) schemas.set(key, 'mixed');
  else if (schemas.size <= SCHEMAS_MAX) schemas.set(key, fingerprint);
}

/** The parts of one partition, for their only writer. */
export class PartList {
  /** In offset order, without overlap. */
  all: readonly KnownPart[] = [];
  readonly #folder: string;
  readonly #rowsMax: number;
  readonly #onDamage: (path: string) => void;
  #joined: { readonly all: readonly KnownPart[]; readonly spans: readonly Offsets[] } | undefined;
  #replaced: (Part & { readonly untilMs: number })[] = [];

  /** Deletes all else in the folder: drafts, damaged and replaced parts, and the files of earlier releases. */
  constructor(folder: string, rowsMax: number, onDamage: (path: string) => void) {
    this.#folder = folder;
    this.#rowsMax = rowsMax;
    this.#onDamage = onDamage;
    this.all = partsIn(folder).flatMap((part) => {
      try {
        return this.#known(part);
      } catch (error) {
        if (!(error instanceof DamagedStoreError)) throw error;
        onDamage(part.path);
        return [];
      }
    });
    const own = new Set(this.all.map(({ path }) => basename(path)));
    for (const name of namesIn(folder))
      if (!own.has(name)) rmSync(join(folder, name), { recursive: true, force: true });
  }

  /** The offsets of all parts, joined. The indexer asks several times a second, also if there are 100,000. */
  get spans(): readonly Offsets[] {
    if (this.#joined?.all !== this.all) this.#joined = { all: this.all, spans: joinedOffsets(this.all) };
    return this.#joined.spans;
  }

  /** Writes a part, in place of those that it overlaps. */
  add(origin: Origin, rows: Rows): void {
    this.#add(origin, (path) => writePart(path, origin, rows));
  }

  /** The same for the bytes of another replica's part, if they fit this log. Throws DamagedStoreError. */
  addCopy(theirs: Part, bytes: Buffer, theirRevision: string, own: Pick<Origin, 'revision' | 'analyzer'>): void {
    if (!adoptPart(bytes, theirRevision, own)) return;
    this.#add(theirs, (path) => writeWhole(path, [bytes]));
    // A replaced part that reaches beyond the copy would hide it, or its neighbor.
    const overlaps = this.#replaced.filter(({ first, next }) => first < theirs.next && next > theirs.first);
    if (overlaps.some(({ first, next }) => first < theirs.first || next > theirs.next))
      this.deleteReplaced(Number.POSITIVE_INFINITY);
  }

  /** Replaces a stub by the bytes of its object. False if they are not that part. */
  refill(stub: KnownPart, bytes: Buffer): boolean {
    try {
      const isWhole = bytes.length > stub.object!.dataAt + stub.dataBytes;
      if (!isWhole || !adoptPart(bytes, undefined, stub)) return false;
    } catch (error) {
      if (error instanceof DamagedStoreError) return false;
      throw error;
    }
    this.#add(stub, (path) => writeWhole(path, [bytes]));
    return true;
  }

  /** Writes stubs for objects, each from its offset `first` on, in place of the parts that they overlap. They ascend. */
  addStubs(
    stubs: readonly { readonly key: string; readonly head: Head; readonly first: number }[],
    revision: string,
  ): void {
    const [from, to] = [stubs[0]?.first ?? 0, stubs.at(-1)?.head.description.next ?? 0];
    const overlaps = ({ first, next }: Part): boolean =>
      first < to && next > from && stubs.some((stub) => first < stub.head.description.next && next > stub.first);
    // A part that reaches beyond a stub would hide it.
    this.deleteReplaced(Number.POSITIVE_INFINITY);
    this.drop(overlaps);
    const added: KnownPart[] = [];
    try {
      for (const { key, head, first } of stubs)
        added.push(this.#write({ first, next: head.description.next }, (path) => writeStub(path, head, key, revision)));
    } finally {
      this.all = [...this.all, ...added].sort((a, b) => a.first - b.first);
    }
  }

  #write(offsets: Omit<Part, 'path'>, write: (path: string) => void): KnownPart {
    const part = newPart(this.#folder, offsets.first, offsets.next);
    // The folder may have been deleted.
    mkdirSync(this.#folder, PRIVATE_FOLDER);
    write(part.path);
    return this.#known(part);
  }

  #add(offsets: Omit<Part, 'path'>, write: (path: string) => void): void {
    const part = this.#write(offsets, write);
    const isReplaced = ({ first, next }: Part): boolean => first < part.next && next > part.first;
    for (const old of this.all.filter(isReplaced))
      this.#replaced.push({ ...old, untilMs: performance.now() + REPLACED_MS });
    this.all = [...this.all.filter((each) => !isReplaced(each)), part].sort((a, b) => a.first - b.first);
  }

  /** Merges some small parts of those that `isCurrent`. Returns whether there were any. */
  mergeSome(isCurrent: (part: KnownPart) => boolean, pace: keyof typeof GROWTH): boolean {
    const run = this.#runToMerge(isCurrent, GROWTH[pace]);
    if (run === undefined) return false;
    using stack = new DisposableStack();
    try {
      const files = run.map(({ path }) => stack.use(new PartFile(path)));
      const schemas = new Map<number | string, string>();
      for (const { description } of files) for (const each of description.schemas) noteSchema(schemas, ...each);
      const { next, epoch, revision, analyzer } = run.at(-1)!;
      this.add(
        { first: run[0]!.first, next, epoch, revision, analyzer, schemas: [...schemas] },
        mergedRows(files.map(rowsOf)),
      );
    } catch (error) {
      if (!(error instanceof DamagedStoreError)) throw error;
      this.#onDamage(error.cause as string);
      this.drop(({ path }) => path === error.cause);
    }
    return true;
  }

  /** Leaves only a stub of a part if the object `key` is a copy of it, and otherwise its outline. */
  evict(old: KnownPart, key?: string): void {
    try {
      const head = headOf(old.path);
      // A query must find either the part or its stub.
      if (key !== undefined) this.#add(old, (path) => writeStub(path, head, key, old.revision));
      else {
        // First, since the disk may be full.
        this.drop((part) => part === old);
        this.#add(old, (path) => writeOutline(path, head.description));
      }
    } finally {
      this.drop((part) => part === old);
      this.deleteReplaced(Number.POSITIVE_INFINITY);
    }
  }

  /** Returns the number of parts that it has deleted. */
  drop(isDropped: (part: KnownPart) => boolean): number {
    const dropped = new Set(this.all.filter(isDropped));
    if (dropped.size === 0) return 0;
    // Otherwise queries would find the parts again that these have replaced.
    this.deleteReplaced(Number.POSITIVE_INFINITY);
    for (const { path } of dropped) rmSync(path, { force: true });
    this.all = this.all.filter((part) => !dropped.has(part));
    return dropped.size;
  }

  /** Forgets the parts that were deleted by hand. */
  dropMissing(): void {
    const names = new Set(namesIn(this.#folder));
    this.drop(({ path }) => !names.has(basename(path)));
  }

  deleteReplaced(nowMs: number): void {
    for (const { path, untilMs } of this.#replaced) if (untilMs <= nowMs) rmSync(path, { force: true });
    this.#replaced = this.#replaced.filter(({ untilMs }) => untilMs > nowMs);
  }

  #known(part: Part): KnownPart {
    const { summary, checksum } = summaryOf(part.path);
    const { epoch, revision, analyzer, rowCount, bytes, hasKeys, dataBytes, object } = summary;
    const weight = Math.max(Math.max(1, rowCount) / this.#rowsMax, bytes / BYTES_MAX);
    return {
      ...part,
      epoch,
      revision,
      analyzer,
      rowCount,
      weight,
      hasKeys,
      isOutline: summary.isOutline === true || object !== undefined,
      object,
      checksum,
      addedMs: performance.now(),
      dataBytes,
      fileBytes: statSync(part.path).size,
    };
  }

  #runToMerge(isCurrent: (part: KnownPart) => boolean, growth: number): readonly KnownPart[] | undefined {
    let run: KnownPart[] = [];
    let weight = 0;
    for (const part of this.all) {
      const isSmall = part.weight < FULL && !part.isOutline && isCurrent(part);
      if (!isSmall || part.first !== run.at(-1)?.next || weight + part.weight > 1 || run.length === MERGED_MAX) {
        // The run cannot grow any more.
        if (run.length > 1) return run;
        [run, weight] = [[], 0];
      }
      if (!isSmall) continue;
      run.push(part);
      weight += part.weight;
    }
    for (; run.length >= MERGED_MIN; weight -= run.shift()!.weight)
      if (weight >= growth * Math.max(...run.map((each) => each.weight))) return run;
    return undefined;
  }
}
