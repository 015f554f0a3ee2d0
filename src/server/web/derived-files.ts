// Lets the web processes of other nodes copy this node's parts and vectors, so that each is made only once.
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isMissingPath } from '../../base/index.ts';
import type { FileChunk } from '../../web/api/index.ts';

const CHUNK_BYTES = 512 * 1024;
const NAME = /^[\w-]+(\.vectors|\.parquet)?$/;

/** The files in the folders of `root`, which is null on a node without a data folder. */
export class DerivedFiles {
  readonly #root: string | null;

  constructor(root: string | null) {
    this.#root = root;
  }

  async names(folder: string): Promise<readonly string[]> {
    return this.#root === null ? [] : ((await ifPresent(readdir(this.#pathOf(folder)))) ?? []);
  }

  /** In Base64; null if the file was deleted. */
  async chunk({ folder, name, at, length = CHUNK_BYTES }: FileChunk): Promise<string | null> {
    const file = this.#root === null ? undefined : await ifPresent(open(this.#pathOf(folder, name)));
    if (file === undefined) return null;
    const reading = file.read({ buffer: Buffer.allocUnsafe(Math.min(length, CHUNK_BYTES)), position: at });
    const { buffer, bytesRead } = await reading.finally(() => file.close());
    return buffer.toString('base64', 0, bytesRead);
  }

  #pathOf(...names: readonly string[]): string {
    if (!names.every((name) => NAME.test(name))) throw new Error(`${names.join('/')} is no name of parts or vectors`);
    return join(this.#root!, ...names);
  }
}

function ifPresent<Result>(reading: Promise<Result>): Promise<Result | undefined> {
  return reading.catch((error: unknown) => {
    if (isMissingPath(error)) return undefined;
    throw error;
  });
}
