import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { crc32c } from '@node-rs/crc32';
import { LRUCache } from 'lru-cache';
import type { AnalyzerName } from '../../../config/index.ts';
import type { Bounds } from '../columns/bounds.ts';
import { Column, Placement } from '../columns/column.ts';
import { aligned } from '../columns/levels.ts';
import { type Chunk, pageContent, type Section } from '../columns/pages.ts';
import { listDepth, type Path, type Shape } from '../columns/shape.ts';
import { type Zones, zonesIn } from '../columns/zones.ts';
import { ObjectBytes } from '../objects/object-bytes.ts';

export const MAGIC = 'PAR1';
/** Raise this when columns or terms change. Parts of another format are built again. */
export const FORMAT = 17;
/** The magic number, the length and checksum of the description, and the checksum of Parquet's footer. */
export const HEAD_BYTES = 16;
/** Maximum size of the descriptions that a thread keeps. */
const CACHE_BYTES = 8 * 2 ** 20;

/** The content of a file of the store is not what this release writes. `cause` is its path. */
export class DamagedStoreError extends Error {
  override readonly name = 'DamagedStoreError';
}

/** What the rows of a file were made from. They are valid as long as this has not changed. */
export interface Origin {
  /** The file has the committed records of the offsets [first, next). */
  readonly first: number;
  readonly next: number;
  /** The leader epoch of the last offset. */
  readonly epoch: number;
  /** See SearchablePartition. */
  readonly revision: string;
  readonly analyzer: AnalyzerName;
  /** The schemas that the records name, each with the fingerprint of what decoded them. */
  readonly schemas: readonly (readonly [key: number | string, fingerprint: string])[];
}

export interface Undecoded {
  readonly offset: number;
  readonly reason: string;
}

/** The first line of a description. It is enough to choose among parts, of which a topic can have 100,000. */
export interface Summary extends Origin {
  readonly format: number;
  readonly rowCount: number;
  /** Estimated size of the values, with repeated texts counted once; at least that of the largest column with all of them. */
  readonly bytes: number;
  /** The first key and value that could not be decoded. */
  readonly undecoded: Readonly<Partial<Record<'key' | 'value', Undecoded>>>;
  readonly dataBytes: number;
  /** The footer behind the data is at most this long. */
  readonly footerBytes: number;
  readonly hasKeys: boolean;
  /** See `timeBounds`. */
  readonly times: Readonly<Record<string, Bounds | null>>;
  /** The file has no data: see outline.ts. */
  readonly isOutline?: true;
  /** The file is a stub: its data is in the object store, where it begins at `dataAt`. */
  readonly object?: { readonly key: string; readonly dataAt: number };
}

/** Two lines of JSON before the first column, where Parquet allows any bytes. They save parsing the footer, and have checksums. */
export interface Description extends Summary {
  readonly shape: Shape<Chunk>;
}

export interface Head {
  readonly description: Description;
  readonly dataAt: number;
  /** That of the footer, which has the places, sizes and bounds of all columns. */
  readonly checksum: number;
}

/** By path. Parts never change, and their names are not used again. */
const heads = new LRUCache<string, Head>({ maxSize: CACHE_BYTES, sizeCalculation: ({ dataAt }) => dataAt });

/** For bytes that are only checked or parsed. It stays in the processor's cache. */
const piece = Buffer.allocUnsafeSlow(2 ** 17);

/** Throws DamagedStoreError, and errors of the file system. */
export function describePart(path: string): Description {
  return headOf(path).description;
}

export function headOf(path: string): Head {
  const known = heads.get(path);
  if (known !== undefined) return known;
  using file = new PartFile(path);
  return file.head;
}

/** As `headOf`, in a tenth of the time, and without a cache. */
export function summaryOf(path: string): { readonly summary: Summary; readonly checksum: number } {
  const handle = openSync(path, 'r');
  try {
    const bytes = headBytes(handle, path);
    return { summary: summaryIn(bytes, path), checksum: bytes.readUInt32LE(12) };
  } finally {
    closeSync(handle);
  }
}

export function descriptionText({ shape, ...summary }: Description): string {
  return `${JSON.stringify(summary)}\n${JSON.stringify(shape)}`;
}

/** Where the data of the part begins that has these first bytes. */
export function dataAtIn(bytes: Buffer): number {
  return HEAD_BYTES + (bytes.length < HEAD_BYTES ? 0 : bytes.readUInt32LE(4));
}

/** The head in the first bytes of a part. Throws DamagedStoreError. */
export function headIn(bytes: Buffer, path: string): Head {
  const [summary, dataAt] = [summaryIn(bytes, path), dataAtIn(bytes)];
  const shape = JSON.parse(bytes.toString('utf8', bytes.indexOf('\n', HEAD_BYTES), dataAt)) as Shape<Chunk>;
  return { description: { ...summary, shape }, dataAt, checksum: bytes.readUInt32LE(12) };
}

function summaryIn(bytes: Buffer, path: string): Summary {
  const text = bytes.subarray(HEAD_BYTES, dataAtIn(bytes));
  const isWhole = bytes.toString('latin1', 0, 4) === MAGIC && text.length > 0 && dataAtIn(bytes) <= bytes.length;
  if (!isWhole || crc32c(text) !== bytes.readUInt32LE(8)) throw damageIn(path);
  const summary = JSON.parse(text.subarray(0, text.indexOf('\n') >>> 0).toString()) as Summary;
  if (summary.format !== FORMAT) throw new DamagedStoreError(`${path} is of another release`);
  return summary;
}

/** They are valid until the next call. */
function headBytes(handle: number, path: string): Buffer {
  const length = dataAtIn(piece.subarray(0, readSync(handle, piece, 0, HEAD_BYTES, 0)));
  if (length > piece.length && length > fstatSync(handle).size) throw damageIn(path);
  const bytes = length > piece.length ? Buffer.allocUnsafe(length) : piece;
  return bytes.subarray(0, readSync(handle, bytes, 0, length, 0));
}

function damageIn(path: string): DamagedStoreError {
  return new DamagedStoreError(`${path} is cut off, or does not match its checksum`, { cause: path });
}

/** An open part. It stays readable when it is deleted. Throws DamagedStoreError, and for a stub ObjectReadError. */
export class PartFile implements Disposable {
  readonly path: string;
  readonly head: Head;
  readonly description: Description;
  readonly #handle: number;
  readonly #dataAt: number;

  constructor(path: string) {
    this.path = path;
    this.#handle = openSync(path, 'r');
    try {
      this.head = heads.get(path) ?? this.#readHead();
      this.description = this.head.description;
      this.#dataAt = this.head.dataAt;
    } catch (error) {
      closeSync(this.#handle);
      throw error;
    }
  }

  column(path: Path, chunk: Chunk): Column {
    return new Column(chunk, this.bytesOf(chunk), listDepth(path), this.description.rowCount);
  }

  /** Only for a chunk that has `placement`. */
  placement(path: Path, chunk: Chunk): Placement {
    const page = pageContent(chunk, this.bytesOf(chunk.placement!), chunk.placement!.uncompressedLength);
    return new Placement(chunk, page, listDepth(path), this.description.rowCount);
  }

  zones(section: Section): Zones {
    return zonesIn(new Float64Array(...aligned(this.bytesOf(section), 8), section.length / 8));
  }

  /** Without `crc`, the caller checks the bytes. */
  bytesOf({ at, length, crc }: Omit<Section, 'crc'> & Partial<Section>): Buffer {
    const { object } = this.description;
    if (object === undefined) return this.#read(this.#dataAt + at, length, crc);
    const [stored, bytes, from] = [ObjectBytes.of(object.key), alignedBuffer(length), object.dataAt + at];
    bytes.set(stored.read({ from, to: from + length }));
    if (crc === undefined || crc32c(bytes) === crc) return bytes;
    stored.forget();
    throw this.#damage();
  }

  /** Checks sections that only DuckDB reads, and the footer. */
  check(sections: Iterable<Section>): void {
    const at = this.description.dataBytes;
    const length = Math.max(0, fstatSync(this.#handle).size - this.#dataAt - at);
    for (const section of [...sections, { at, length, crc: this.head.checksum }]) {
      let crc = 0;
      for (let done = 0; done < section.length; done += piece.length) {
        const bytes = piece.subarray(0, section.length - done);
        if (readSync(this.#handle, bytes, 0, bytes.length, this.#dataAt + section.at + done) < bytes.length)
          throw this.#damage();
        crc = crc32c(bytes, crc);
      }
      if (crc !== section.crc) throw this.#damage();
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#handle);
  }

  #readHead(): Head {
    const head = headIn(headBytes(this.#handle, this.path), this.path);
    heads.set(this.path, head);
    return head;
  }

  #read(at: number, length: number, crc?: number): Buffer {
    const bytes = alignedBuffer(length);
    const isWhole = readSync(this.#handle, bytes, 0, length, at) === length;
    if (!isWhole || (crc !== undefined && crc32c(bytes) !== crc)) throw this.#damage();
    return bytes;
  }

  #damage(): DamagedStoreError {
    return damageIn(this.path);
  }
}

/** It ends at a multiple of 8 in memory, so that the numbers at the end of a page can be used in place. */
function alignedBuffer(length: number): Buffer {
  // With room behind it, which saves `Deltas` a copy.
  const end = Math.ceil(length / 8) * 8;
  return Buffer.allocUnsafe(end + 8).subarray(end - length, end);
}
