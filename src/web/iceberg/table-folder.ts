import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';

const PIECE_BYTES = 4 * 1024 * 1024;
const DELETIONS_AT_ONCE = 1_000;
const VERSION_DIGITS = 10;
const OWN_FILE = new RegExp(`/(?:data|metadata)/(\\d{${VERSION_DIGITS}})-[\\da-f-]{36}\\.[a-z.]+$`);

/** Deletes objects, or returns false if that has to wait; see the request `icebergRemove`. */
export type Remove = (keys: readonly string[]) => Promise<boolean>;

/** The URL of the folder of a new table. */
export function newLocation(store: ObjectStore, topic: string, uuid: string): string {
  return `${store.description}/iceberg/${topic}/${uuid}`;
}

export function isInStore(store: ObjectStore, location: string): boolean {
  return location.startsWith(`${store.description}/iceberg/`);
}

/** The version for which a file was written; undefined unless `newFile` has named it. */
export function versionOf(url: string): number | undefined {
  const digits = OWN_FILE.exec(url)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

function explainMissing(error: unknown): never {
  if (!(error instanceof ObjectStoreError) || error.reason !== 'missing') throw error;
  const remedy = 'Readers need that file: bring it back, or drop the table to build it anew from the topic.';
  throw new ObjectStoreError('missing', `${error.message} ${remedy}`, { cause: error });
}

/** The files of a table, by the URLs that its metadata has. Methods throw ObjectStoreError. */
export class TableFolder {
  readonly #store: ObjectStore;
  readonly #location: string;

  constructor(store: ObjectStore, location: string) {
    if (!isInStore(store, location))
      throw new Error(
        `the table is at ${location}, but this node has the object store ${store.description}: correct object.store.url, or drop the table`,
      );
    this.#store = store;
    this.#location = location;
  }

  /** Returns a URL that was never used. */
  newFile(version: number, extension: 'parquet' | 'avro' | 'list.avro' | 'metadata.json'): string {
    const name = `${String(version).padStart(VERSION_DIGITS, '0')}-${randomUUID()}.${extension}`;
    return `${this.#location}/${extension === 'parquet' ? 'data' : 'metadata'}/${name}`;
  }

  get(url: string): Promise<Buffer> {
    return this.#store.get(this.#key(url)).catch(explainMissing);
  }

  put(url: string, content: Buffer): Promise<void> {
    return this.#store.put(this.#key(url), content);
  }

  /** Returns the size of the file. */
  async upload(url: string, path: string): Promise<number> {
    const { size } = await stat(path);
    const pieces = createReadStream(path, { highWaterMark: Math.min(size, PIECE_BYTES) });
    await this.#store.upload(this.#key(url), size, pieces).finally(() => pieces.destroy());
    return size;
  }

  async download(url: string, sizeBytes: number, path: string): Promise<void> {
    const file = await open(path, 'w');
    try {
      for (let from = 0; from < sizeBytes; from += PIECE_BYTES)
        await file.writeFile(
          await this.#store
            .get(this.#key(url), { from, to: Math.min(sizeBytes, from + PIECE_BYTES) })
            .catch(explainMissing),
        );
    } finally {
      await file.close();
    }
  }

  /** Deletes the files that `isGarbage` selects, among those that `newFile` has named. False: see `Remove`. */
  async sweep(remove: Remove, isGarbage: (url: string, version: number) => boolean): Promise<boolean> {
    const keys: string[] = [];
    for await (const { key } of this.#store.list(`${this.#key(this.#location)}/`)) {
      const version = versionOf(key);
      if (version !== undefined && isGarbage(`${this.#store.description}/${key}`, version)) keys.push(key);
      if (keys.length === DELETIONS_AT_ONCE && !(await remove(keys.splice(0)))) return false;
    }
    return keys.length === 0 || remove(keys);
  }

  #key(url: string): string {
    return url.slice(this.#store.description.length + 1);
  }
}
