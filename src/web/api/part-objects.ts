// The parts of a tiered partition in the object store. The web process writes and reads them, and the node deletes them.
//
// <partition's prefix>parts/<first offset, 20 digits>-<next offset>-<epoch>-<kind>-<checksum>-<batch CRC>-<writer>-<time>

/** A part with deleted records is built again when it has this age, which limits how often that happens. */
export const PURGE_MS = 3_600_000;

const OFFSET_DIGITS = 20;
const NAME = /\/parts\/(\d{20})-(\d+)-(\d+)-([\w.]+)-(\d+)-(\d+)-([\da-f]+)-(\d+)$/;

export interface PartObject {
  readonly key: string;
  readonly first: number;
  readonly next: number;
  /** The leader epoch of its last offset. */
  readonly epoch: number;
  /** Its format and analyzer. */
  readonly kind: string;
  /** The checksum of the part's footer. A file with the same offsets and checksum has its columns at the same places. */
  readonly checksum: number;
  /** The CRC of the batch with its last offset. */
  readonly batchCrc: number;
  /** A random name for one leader in one epoch. */
  readonly writer: string;
  /** Later than that of the objects that it replaces. */
  readonly timeMs: number;
}

/** Where the object store has the parts of a partition. */
export interface PartObjects {
  readonly prefix: string;
  /** The end of the records that the store has. A part follows its records there. */
  readonly to: number;
  readonly mayUpload: boolean;
}

export function partsPrefix(partitionPrefix: string): string {
  return `${partitionPrefix}parts/`;
}

export function partObject(prefix: string, object: Omit<PartObject, 'key'>): PartObject {
  const { first, next, epoch, kind, checksum, batchCrc, writer, timeMs } = object;
  const fields = [String(first).padStart(OFFSET_DIGITS, '0'), next, epoch, kind, checksum, batchCrc, writer, timeMs];
  return { ...object, key: prefix + fields.join('-') };
}

/** Sorts before the keys of the parts that begin at this offset or later. */
export function keyBefore(prefix: string, first: number): string {
  return prefix + String(first).padStart(OFFSET_DIGITS, '0');
}

/** Undefined for other keys. */
export function parsePartKey(key: string): PartObject | undefined {
  const match = NAME.exec(key);
  if (match === null) return undefined;
  const number = (at: number): number => Number(match[at]);
  return {
    key,
    first: number(1),
    next: number(2),
    epoch: number(3),
    kind: match[4]!,
    checksum: number(5),
    batchCrc: number(6),
    writer: match[7]!,
    timeMs: number(8),
  };
}

/** Whether an object has to go because the log now begins at `from`. */
export function isExpired({ first, next, timeMs }: PartObject, from: number, nowMs: number): boolean {
  return next <= from || (first < from && Math.abs(nowMs - timeMs) >= PURGE_MS);
}
