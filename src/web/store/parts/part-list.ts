import { rmSync, statSync } from 'node:fs';
import { mergedRows } from './merge.ts';
import { newPart, type Part } from './names.ts';
import { ColumnFile, describeFile, type Origin } from './part-file.ts';
import { type Rows, writeColumnFile } from './part-writer.ts';

/** A part whose records name more schemas is not used, because each query would have to check all of them. */
export const SCHEMAS_MAX = 1_000;
/** Limits of a part. A search holds the columns that it needs of one part in memory. */
const [ROWS_MAX, BYTES_MAX] = [131_072, 24 * 2 ** 20];
/** Parts are merged when that makes the largest this many times larger: while records arrive, and when they pause. */
const [BUSY_GROWTH, IDLE_GROWTH] = [6, 1.5];
const MERGED_MAX = 64;
/** Replaced parts stay this long, for queries that have just listed them. */
const REPLACED_MS = 2_000;

export interface KnownPart extends Part, Pick<Origin, 'epoch' | 'revision' | 'hasLostRows'> {
  readonly rowCount: number;
  readonly fileBytes: number;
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

/** The parts of one index file, for its writer. Methods throw DamagedStoreError. */
export class PartList {
  readonly all: KnownPart[];
  readonly #wordsPath: string;
  #replaced: { readonly path: string; readonly untilMs: number }[] = [];

  constructor(wordsPath: string, parts: readonly Part[]) {
    this.#wordsPath = wordsPath;
    this.all = parts.map(known);
  }

  add(origin: Origin, rows: Rows): void {
    this.all.push(this.#write(origin, rows));
  }

  /** Deletes the newest part, whose words could not be stored. */
  dropLast(): void {
    rmSync(this.all.pop()!.path, { force: true });
  }

  /** Merges some small parts of this revision. Returns whether there were any. */
  mergeSome(revision: string, pace: 'busy' | 'idle' | 'complete'): boolean {
    const run = this.#runToMerge(revision, pace);
    if (run === undefined) return false;
    using stack = new DisposableStack();
    const files = run.map(({ path }) => stack.use(new ColumnFile(path)));
    const schemas = new Map<number | string, string>();
    for (const { description } of files) for (const each of description.schemas) noteSchema(schemas, ...each);
    const { next, epoch } = run.at(-1)!;
    const hasLostRows = run.some((part) => part.hasLostRows);
    this.#replace(
      run,
      { first: run[0]!.first, next, epoch, revision, hasLostRows, schemas: [...schemas] },
      mergedRows(files),
    );
    return true;
  }

  /** Writes a part again for a new revision, with only the rows that `isKept`. */
  revise(part: KnownPart, revision: string, isKept: Uint8Array, undecoded: Rows['undecoded']): void {
    using file = new ColumnFile(part.path);
    const { first, next, epoch, schemas } = file.description;
    const hasLostRows = part.hasLostRows || isKept.includes(0);
    this.#replace(
      [part],
      { first, next, epoch, revision, hasLostRows, schemas },
      { ...mergedRows([file], isKept), undecoded },
    );
  }

  deleteReplaced(nowMs: number): void {
    for (const { path, untilMs } of this.#replaced) if (untilMs <= nowMs) rmSync(path, { force: true });
    this.#replaced = this.#replaced.filter(({ untilMs }) => untilMs > nowMs);
  }

  #replace(run: readonly KnownPart[], origin: Origin, rows: Rows): void {
    this.all.splice(this.all.indexOf(run[0]!), run.length, this.#write(origin, rows));
    for (const { path } of run) this.#replaced.push({ path, untilMs: performance.now() + REPLACED_MS });
  }

  #write(origin: Origin, rows: Rows): KnownPart {
    const part = newPart(this.#wordsPath, origin.first, origin.next);
    writeColumnFile(part.path, origin, rows);
    return known(part);
  }

  #runToMerge(revision: string, pace: 'busy' | 'idle' | 'complete'): readonly KnownPart[] | undefined {
    let run: KnownPart[] = [];
    let weight = 0;
    for (const part of this.all) {
      if (part.revision !== revision) return undefined;
      if (weight + part.weight > 1 || run.length === MERGED_MAX) {
        if (run.length > 1) return run;
        [run, weight] = [[], 0];
      }
      run.push(part);
      weight += part.weight;
    }
    const growth = pace === 'complete' ? 0 : pace === 'idle' ? IDLE_GROWTH : BUSY_GROWTH;
    for (; run.length > 1; weight -= run.shift()!.weight)
      if (weight >= growth * Math.max(...run.map((each) => each.weight))) return run;
    return undefined;
  }
}

function known(part: Part): KnownPart {
  const { epoch, revision, hasLostRows = false, rowCount, bytes } = describeFile(part.path);
  const weight = Math.max(1 / ROWS_MAX, rowCount / ROWS_MAX, bytes / BYTES_MAX);
  const { path, first, next } = part;
  return { path, first, next, epoch, revision, hasLostRows, rowCount, weight, fileBytes: statSync(path).size };
}
