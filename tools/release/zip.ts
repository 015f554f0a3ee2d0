import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { crc32, deflateRawSync } from 'node:zlib';

/** A file that is compressed once, for any number of archives. */
export interface ZipEntry {
  readonly name: string;
  readonly deflated: Buffer;
  readonly size: number;
  readonly crc: number;
  readonly sha256: string;
  readonly mode: number;
}

const DEFLATE = 8;
const VERSION = 20;
const MADE_ON_UNIX = 3 << 8;
const UTF8_NAMES = 1 << 11;
/** 1 January 2020 as an MS-DOS date, so that the same files give the same archive. */
const DATE = (40 << 9) | (1 << 5) | 1;

export function zipEntry(name: string, content: Buffer | string, isExecutable = false): ZipEntry {
  const bytes = Buffer.from(content);
  const sha256 = createHash('sha256').update(bytes).digest('base64url');
  const mode = isExecutable ? 0o100755 : 0o100644;
  return { name, deflated: deflateRawSync(bytes), size: bytes.length, crc: crc32(bytes), sha256, mode };
}

/** The files below a folder, named by their relative paths. */
export function folderEntries(folder: string, isWanted: (name: string) => boolean = () => true): ZipEntry[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => name.replaceAll(sep, '/'));
  return names
    .sort()
    .filter(isWanted)
    .flatMap((name) => {
      const stats = statSync(join(folder, name));
      return stats.isFile() ? [zipEntry(name, readFileSync(join(folder, name)), (stats.mode & 0o100) !== 0)] : [];
    });
}

export function below(prefix: string, entries: readonly ZipEntry[]): ZipEntry[] {
  return entries.map((entry) => ({ ...entry, name: `${prefix}/${entry.name}` }));
}

/** Writes a ZIP file (PKWARE's APPNOTE, section 4.3). Throws beyond 65,535 files or 4 GB. */
export function writeZip(path: string, entries: readonly ZipEntry[]): void {
  const files: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const { name, deflated, size, crc, mode } of entries) {
    const nameBytes = Buffer.from(name);
    const common = [
      u16(VERSION, UTF8_NAMES, DEFLATE, 0, DATE),
      u32(crc, deflated.length, size),
      u16(nameBytes.length, 0),
    ];
    const header = Buffer.concat([u32(0x04034b50), ...common, nameBytes]);
    directory.push(
      u32(0x02014b50),
      u16(MADE_ON_UNIX | VERSION),
      ...common,
      u16(0, 0, 0),
      u32(mode * 2 ** 16, offset),
      nameBytes,
    );
    files.push(header, deflated);
    offset += header.length + deflated.length;
  }
  const listing = Buffer.concat(directory);
  const end = [u32(0x06054b50), u16(0, 0, entries.length, entries.length), u32(listing.length, offset), u16(0)];
  writeFileSync(path, Buffer.concat([...files, listing, ...end]));
}

const u16 = (...values: number[]): Buffer => littleEndian(2, values);
const u32 = (...values: number[]): Buffer => littleEndian(4, values);

function littleEndian(width: number, values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(width * values.length);
  for (const [index, value] of values.entries()) bytes.writeUIntLE(value, index * width, width);
  return bytes;
}
