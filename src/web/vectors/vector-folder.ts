import { rmSync } from 'node:fs';
import { mkdir, open, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { PRIVATE_FOLDER } from '../../base/index.ts';
import { namesIn } from '../store/index.ts';
import { type NamedFile, named, parseNames } from './file-names.ts';
import { type Head, VectorFile, type VectorRows, vectorFileBytes } from './vector-file.ts';

/** An empty file whose time says since when its folder belongs to no topic. */
export const UNUSED_MARK = 'unused';

/** The files of one topic on this node, for their only writer. Methods throw DamagedStoreError. */
export class VectorFolder {
  readonly path: string;
  readonly #heads = new Map<string, Head>();

  constructor(path: string) {
    this.path = path;
    for (const name of namesIn(path))
      if (name.endsWith('.new') || name === UNUSED_MARK) rmSync(join(path, name), { force: true });
  }

  /** By partition. A search deletes a file that it finds damaged, so the folder is listed each time. */
  list(): Map<number, NamedFile[]> {
    return parseNames(namesIn(this.path));
  }

  open({ name }: NamedFile): VectorFile {
    return new VectorFile(join(this.path, name));
  }

  head(own: NamedFile): Head {
    if (!this.#heads.has(own.name)) {
      using file = this.open(own);
      this.#heads.set(own.name, file.head);
    }
    return this.#heads.get(own.name)!;
  }

  write(file: Omit<NamedFile, 'name'>, rows: VectorRows): Promise<void> {
    return this.add(named(file), [vectorFileBytes(rows)]);
  }

  /** Syncs, unlike the other indexes, because the file may replace others whose vectors were paid for. */
  async add({ name }: NamedFile, pieces: Iterable<Buffer> | AsyncIterable<Buffer>): Promise<void> {
    const temporary = join(this.path, `${name}.new`);
    await mkdir(this.path, PRIVATE_FOLDER);
    try {
      {
        await using file = await open(temporary, 'w');
        for await (const piece of pieces) await file.appendFile(piece);
        await file.sync();
      }
      {
        using file = new VectorFile(temporary);
        file.codes();
        for (let row = 0; row < file.head.count; row++) file.read(row);
      }
      await rename(temporary, join(this.path, name));
    } finally {
      rmSync(temporary, { force: true });
    }
  }

  delete({ name }: NamedFile): void {
    rmSync(join(this.path, name), { force: true });
    this.#heads.delete(name);
  }
}
