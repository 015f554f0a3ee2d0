import { crc32c } from '@node-rs/crc32';
import { batchHeader } from '../../protocol/index.ts';
import { EntryKind } from '../../raft/index.ts';
import { DiskError } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { FoundEntry } from '../entries/entry-replay.ts';
import type { TailEntry } from '../tail/tail-entry.ts';
import { type Frame, FrameType } from '../wal/wal-format.ts';
import { segmentPath } from './segment.ts';

// Payload of a `DirectEntry` frame, which refers to a batch in a segment. Little endian:
//
// 0 base offset of the segment f64 | 8 position in its file f64 | 16 size of the batch u32 | 20 CRC of the batch u32
// 24 the end of the batch: its bytes behind the last block that was written whole
const HEAD_BYTES = 24;

/** Creates the frame of an entry that was written to its segment up to `writtenTo`; the frame contains the rest. */
export function directEntryFrame(entry: TailEntry, writtenTo: number): Frame {
  const { segmentBase, position } = entry;
  const rest = entry.data.subarray(Math.min(entry.sizeBytes, Math.max(0, writtenTo - position)));
  const payload = Buffer.allocUnsafe(HEAD_BYTES + rest.length);
  payload.writeDoubleLE(segmentBase, 0);
  payload.writeDoubleLE(position, 8);
  payload.writeUInt32LE(entry.sizeBytes, 16);
  payload.writeInt32LE(entry.payloadCrc, 20);
  rest.copy(payload, HEAD_BYTES);
  return {
    type: FrameType.DirectEntry,
    kind: EntryKind.Data,
    flags: 0,
    logNumber: entry.logNumber,
    payload,
    payloadCrc: crc32c(payload),
    index: entry.index,
    term: entry.term,
    extra: entry.baseOffset,
  };
}

const PIECE_BYTES = 256 * 1024;
/** Enough for one piece per log that grew fast before the crash; beyond that, each entry costs a read. */
const PIECES_MAX = 64;

/** A part of a segment file in memory. */
interface Piece {
  readonly position: number;
  readonly bytes: Buffer;
}

/**
 * Reads the batches in segments to which the write-ahead log refers, during the replay, while nothing is written. Reads
 * larger pieces, since the entries of a log follow each other.
 */
export class DirectEntryReader {
  readonly #files: FileCache;
  /** Pieces by path, in the order of reading. */
  readonly #pieces = new Map<string, Piece>();
  /** Total size of the entries read. */
  readBytes = 0;

  constructor(files: FileCache) {
    this.#files = files;
  }

  /**
   * Reads the batch that `frame` refers to; the frame's payload is intact. Errors: DiskError, except for a missing file
   * or a region that the disk has lost.
   */
  async read(folder: string, frame: Frame): Promise<FoundEntry> {
    const payload = frame.payload!;
    const segmentBase = payload.readDoubleLE(0);
    const position = payload.readDoubleLE(8);
    const batch = Buffer.allocUnsafe(payload.readUInt32LE(16));
    const restBytes = payload.length - HEAD_BYTES;
    const fileBytes = batch.length - restBytes;
    const path = segmentPath(folder, segmentBase);
    payload.copy(batch, fileBytes, HEAD_BYTES);
    const isThere = await this.#fill(path, batch.subarray(0, fileBytes), position);
    const isWhole = isThere && isBatchOf(frame, batch, payload.readUInt32LE(20));
    this.readBytes += batch.length;
    return { segmentBase, batch: isWhole ? batch : undefined, where: `${path} at position ${position}` };
  }

  /** Returns false if the file does not have these bytes. */
  async #fill(path: string, target: Buffer, position: number): Promise<boolean> {
    if (target.length === 0) return true;
    if (target.length > PIECE_BYTES / 2) return (await this.#readFile(path, target, position)) === target.length;
    let piece = this.#pieces.get(path);
    if (
      piece === undefined ||
      position < piece.position ||
      position + target.length > piece.position + piece.bytes.length
    ) {
      const buffer = Buffer.allocUnsafe(PIECE_BYTES);
      piece = { position, bytes: buffer.subarray(0, await this.#readFile(path, buffer, position)) };
      this.#pieces.delete(path);
      this.#pieces.set(path, piece);
      if (this.#pieces.size > PIECES_MAX) this.#pieces.delete(this.#pieces.keys().next().value!);
    }
    const at = position - piece.position;
    return piece.bytes.copy(target, 0, at, at + target.length) === target.length;
  }

  /** Returns how many bytes of `target` were read. */
  async #readFile(path: string, target: Buffer, position: number): Promise<number> {
    try {
      return await this.#files.use(path, {}, (file) => file.read(target, 0, target.length, position));
    } catch (error) {
      if (error instanceof DiskError && (error.code === 'ENOENT' || error.code === 'EMEDIUM')) return 0;
      throw error;
    }
  }
}

function isBatchOf(frame: Frame, batch: Buffer, crc: number): boolean {
  return (
    batch.length >= batchHeader.HEADER_BYTES &&
    batchHeader.baseOffset(batch, 0) === frame.extra &&
    batchHeader.sizeBytes(batch, 0) === batch.length &&
    batchHeader.partitionLeaderEpoch(batch, 0) === frame.term &&
    batchHeader.crc(batch, 0) === crc &&
    batchHeader.computeCrc(batch, 0) === crc
  );
}
