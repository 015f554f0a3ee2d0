import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, isMissingPath } from '../../base/index.ts';
import { indexFolder, vectorsFolder } from '../../web/api/index.ts';

/** A measurement is used again for this many times as long as it took. */
const REUSE_FACTOR = 20;
/** The folder of a partition's parts, and that of a topic's vectors. The first group is the topic's id. */
const PARTS_FOLDER = /^(.+)-(\d+)$/;
const VECTORS_FOLDER = /^(.+)-[\da-f]{16}$/;

/** Bytes by `TOPICID-PARTITION`. */
type Sizes = ReadonlyMap<string, number>;

/** Measures the search indexes and vectors in a node's data folder, also while the web process does not run. */
export class IndexSizes {
  readonly #dataDir: string;
  readonly #clock: Clock;
  /** By path. A finished file never changes, so each is measured once. */
  #files: Sizes = new Map();
  #latest: Promise<Sizes> | undefined;
  #validUntilMs = 0;

  constructor(dataDir: string, clock: Clock) {
    this.#dataDir = dataDir;
    this.#clock = clock;
  }

  /** Resolves with a function that gives the bytes of a partition. */
  async measure(): Promise<(topicId: string, partition: number) => number> {
    const startMs = this.#clock.monotonicMs();
    if (this.#latest === undefined || startMs >= this.#validUntilMs) {
      this.#validUntilMs = Number.POSITIVE_INFINITY;
      this.#latest = this.#walk().finally(() => {
        this.#validUntilMs = startMs + REUSE_FACTOR * (this.#clock.monotonicMs() - startMs);
      });
    }
    const sizes = await this.#latest;
    return (topicId, partition) => sizes.get(`${topicId}-${partition}`) ?? 0;
  }

  async #walk(): Promise<Sizes> {
    const [sizes, files] = [new Map<string, number>(), new Map<string, number>()];
    const add = async (key: string, path: string): Promise<void> => {
      // A merge may have replaced the file since it was listed.
      const bytes = this.#files.get(path) ?? (await stat(path).catch(unlessMissing))?.size ?? 0;
      files.set(path, bytes);
      sizes.set(key, (sizes.get(key) ?? 0) + bytes);
    };
    for await (const [folder, name, path] of filesIn(indexFolder(this.#dataDir), PARTS_FOLDER))
      if (name.endsWith('.parquet')) await add(folder[0], path);
    for await (const [folder, name, path] of filesIn(vectorsFolder(this.#dataDir), VECTORS_FOLDER))
      if (name.endsWith('.vectors')) await add(`${folder[1]}-${Number.parseInt(name, 10)}`, path);
    this.#files = files;
    return sizes;
  }
}

/** The files in those folders of `root` whose names match. */
async function* filesIn(
  root: string,
  pattern: RegExp,
): AsyncGenerator<[folder: RegExpExecArray, name: string, path: string]> {
  for (const entry of (await readdir(root, { withFileTypes: true }).catch(unlessMissing)) ?? []) {
    const folder = entry.isDirectory() ? pattern.exec(entry.name) : null;
    if (folder === null) continue;
    for (const name of (await readdir(join(root, entry.name)).catch(unlessMissing)) ?? [])
      yield [folder, name, join(root, entry.name, name)];
  }
}

function unlessMissing(error: unknown): undefined {
  if (!isMissingPath(error)) throw error;
}
