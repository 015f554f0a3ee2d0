import { EMPTY_BYTES } from '../reader.ts';
import { decompressChunks } from './compression.ts';
import * as header from './header.ts';
import { RecordsError } from './records-error.ts';
import { VarintCursor } from './varint.ts';

/**
 * The current record of a scan, which uses one object for all records. Positions refer to `bytes`, which is valid only
 * during the visit.
 */
export interface ScannedRecord {
  readonly bytes: Buffer;
  /** Start and end of the whole record, including its length. */
  readonly from: number;
  readonly to: number;
  readonly offset: number;
  /** Milliseconds since the epoch, from the record itself. */
  readonly timestamp: number;
  /** Start of the part after the timestamp, which does not depend on the batch's base timestamp. */
  readonly restFrom: number;
  /** -1 without a key. */
  readonly keyFrom: number;
  readonly keyTo: number;
  readonly hasValue: boolean;
}

/** Decides when a scan pauses for other work. */
export interface ScanPace {
  /** Counts a record of this size. Returns true if it is time for `turn`. */
  isDue(bytes: number): boolean;
  turn(): Promise<void>;
}

/**
 * Visits the records of the batch at `at`, which must have passed `validateBatch`, without blocking the event loop and
 * without holding all decompressed records in memory. If `visit` returns a promise, the scan waits for it. Throws
 * RecordsError.
 */
export async function scanRecords(
  buffer: Buffer,
  at: number,
  options: {
    readonly uncompressedBytesMax: number;
    readonly pace: ScanPace;
    /** The records of the batch, if the caller has decompressed them. */
    readonly uncompressed?: Buffer | undefined;
  },
  visit: (record: ScannedRecord) => Promise<void> | undefined | void,
): Promise<void> {
  const { pace, uncompressedBytesMax, uncompressed } = options;
  const end = at + header.sizeBytes(buffer, at);
  const stored = buffer.subarray(at + header.HEADER_BYTES, end);
  const record = new Scanned(header.baseOffset(buffer, at), header.baseTimestamp(buffer, at));
  let held: Buffer[] = [];
  let heldBytes = 0;
  let neededBytes = 0;
  let count = 0;
  const chunks =
    uncompressed === undefined
      ? decompressChunks(header.compression(buffer, at), stored, uncompressedBytesMax)
      : [uncompressed];
  for (const chunk of chunks) {
    let bytes = chunk;
    if (heldBytes > 0) {
      held.push(Buffer.from(chunk));
      heldBytes += chunk.length;
      if (heldBytes < neededBytes) {
        if (pace.isDue(chunk.length)) await pace.turn();
        continue;
      }
      bytes = Buffer.concat(held);
    }
    let position = 0;
    record.begin(bytes);
    while (position < bytes.length) {
      neededBytes = record.sizeAt(position);
      if (neededBytes > bytes.length - position) break;
      record.read(position, position + neededBytes);
      position += neededBytes;
      count++;
      const visited = visit(record);
      if (visited !== undefined) await visited;
      if (pace.isDue(neededBytes)) await pace.turn();
    }
    heldBytes = bytes.length - position;
    held = heldBytes === 0 ? [] : [Buffer.from(bytes.subarray(position))];
  }
  if (heldBytes > 0 || count !== header.recordsCount(buffer, at)) {
    throw new RecordsError('invalid', `a batch that ends in or after record ${count}`);
  }
}

/** Largest size of a record's length field. */
const LENGTH_BYTES_MAX = 5;

class Scanned implements ScannedRecord {
  bytes = EMPTY_BYTES;
  from = 0;
  to = 0;
  offset = 0;
  timestamp = 0;
  restFrom = 0;
  keyFrom = -1;
  keyTo = -1;
  hasValue = false;
  readonly #baseOffset: number;
  readonly #baseTimestamp: number;
  #cursor = new VarintCursor(EMPTY_BYTES, 0, 0);

  constructor(baseOffset: number, baseTimestamp: number) {
    this.#baseOffset = baseOffset;
    this.#baseTimestamp = baseTimestamp;
  }

  begin(bytes: Buffer): void {
    this.bytes = bytes;
    this.#cursor = new VarintCursor(bytes, 0, bytes.length);
  }

  /** Size of the record at `position`, or more than the remaining bytes if its length is incomplete. */
  sizeAt(position: number): number {
    const cursor = this.#cursor;
    const left = cursor.end - position;
    if (left < LENGTH_BYTES_MAX && !hasWholeVarint(cursor.bytes, position)) return left + 1;
    cursor.position = position;
    const length = cursor.varint();
    if (length < 0) throw new RecordsError('invalid', `a record of length ${length}`);
    return cursor.position - position + length;
  }

  /** Call it right after `sizeAt` for the same position. */
  read(from: number, to: number): void {
    const cursor = this.#cursor;
    this.from = from;
    this.to = to;
    cursor.position += 1;
    this.timestamp = this.#baseTimestamp + cursor.varlong();
    this.restFrom = cursor.position;
    this.offset = this.#baseOffset + cursor.varint();
    const keyLength = cursor.varint();
    this.keyFrom = keyLength < 0 ? -1 : cursor.position;
    this.keyTo = this.keyFrom + Math.max(0, keyLength);
    if (keyLength > 0) cursor.position += keyLength;
    this.hasValue = cursor.varint() >= 0;
    if (keyLength < -1 || cursor.position > to) {
      throw new RecordsError(
        'invalid',
        `the record with offset ${this.offset} does not have the length that it states`,
      );
    }
  }
}

function hasWholeVarint(bytes: Buffer, from: number): boolean {
  for (let at = from; at < bytes.length; at++) if (bytes[at]! < 0x80) return true;
  return false;
}
