import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32c } from '@node-rs/crc32';
import { isMissingPath, PRIVATE_FOLDER } from '../../../base/index.ts';
import { namesIn } from '../parts/names.ts';
import { KeyTable, pairToMerge } from './key-table.ts';
import { type OffsetSet, OffsetSetBuilder, sharedOffsets } from './offset-set.ts';
import { FileRun, type PrefixCache, type Run } from './runs.ts';

/** Names the runs, and has all else. It begins with its checksum. */
const STATE_FILE = 'state';
/** Raise the number when entries, hashes or the state change. V8 reads what its earlier versions have serialized. */
const FORMAT = 1;

type Plain = 'seeds' | 'progress' | 'starts' | 'schemas' | 'hasWinningTombstone' | 'mayBeOutdated';

interface State extends Pick<KeyTable, Plain> {
  readonly counting: readonly OffsetSet[];
  readonly runs: readonly (readonly [name: string, index: Uint32Array])[];
}

/** The files of a table. Nothing is synced: after a crash, it is as at some earlier save, or a checksum shows the damage. */
export class TableFolder {
  readonly #path: string;
  readonly #cache: PrefixCache;
  /** The files of runs that are being written. */
  readonly #drafts = new Set<string>();

  constructor(path: string, cache: PrefixCache) {
    this.#path = path;
    this.#cache = cache;
  }

  /** An empty table if there is no intact one. */
  load(): KeyTable {
    const [table, state] = [new KeyTable(), this.#state()];
    if (state === undefined) return table;
    const { counting, runs, ...plain } = state;
    Object.assign(table, plain, { seeds: Int32Array.from(plain.seeds) });
    for (const { spans, words } of counting) table.counting.push(new OffsetSetBuilder(sharedOffsets(spans, words)));
    table.onDisk = runs.map(([name, index]) => new FileRun(join(this.#path, name), index.slice(), this.#cache));
    return table;
  }

  /** Moves the runs in memory to the disk. The table must be settled, and must not change meanwhile. */
  async save(table: KeyTable): Promise<void> {
    mkdirSync(this.#path, PRIVATE_FOLDER);
    if (table.inMemory.length > 0) await this.#replace(table, table.inMemory);
    const { seeds, progress, starts, schemas, hasWinningTombstone, mayBeOutdated } = table;
    const state: State = {
      ...{ seeds, progress, starts, schemas, hasWinningTombstone, mayBeOutdated },
      counting: table.counting.map((each) => each.result()),
      runs: table.onDisk.map(({ path, index }) => [basename(path), index]),
    };
    const [bytes, crc] = [serialize(state), Buffer.alloc(4)];
    crc.writeUInt32LE(crc32c(bytes, FORMAT));
    const path = join(this.#path, STATE_FILE);
    writeFileSync(`${path}.draft`, Buffer.concat([crc, bytes]), { mode: 0o600 });
    renameSync(`${path}.draft`, path);
    const used = new Set([STATE_FILE, ...this.#drafts, ...state.runs.map(([name]) => name)]);
    for (const name of namesIn(this.#path)) if (!used.has(name)) rmSync(join(this.#path, name), { force: true });
  }

  /** Merges two runs, while the table stays in use. Their files stay until the next save. False if there are none to merge. */
  async merge(table: KeyTable): Promise<boolean> {
    const pair = pairToMerge(table.onDisk);
    if (pair !== undefined) await this.#replace(table, pair);
    return pair !== undefined;
  }

  delete(): void {
    rmSync(this.#path, { recursive: true, force: true });
  }

  async #replace(table: KeyTable, runs: readonly Run[]): Promise<void> {
    const name = randomUUID();
    this.#drafts.add(name);
    try {
      const written = await FileRun.write(join(this.#path, name), runs, table.starts, this.#cache);
      table.inMemory = table.inMemory.filter((run) => !runs.includes(run));
      table.onDisk = [...table.onDisk.filter((run) => !runs.includes(run)), written];
    } finally {
      this.#drafts.delete(name);
    }
  }

  #state(): State | undefined {
    try {
      const bytes = readFileSync(join(this.#path, STATE_FILE));
      const isIntact = bytes.length > 4 && bytes.readUInt32LE() === crc32c(bytes.subarray(4), FORMAT);
      return isIntact ? deserialize(bytes.subarray(4)) : undefined;
    } catch (error) {
      if (isMissingPath(error)) return undefined;
      throw error;
    }
  }
}
