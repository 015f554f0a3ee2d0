import { crc32c } from '@node-rs/crc32';
import type { EntryKind } from '../../raft/index.ts';

// A commit: what one write adds to the write-ahead log, whole or not at all. Little endian; starts at a multiple of 8.
//
// 0 magic u32 | 4 CRC-32C of [8, end of frames) u32 | 8 version u32 | 12 frame count u32 | 16 generation f64
// 24 sequence f64 | 32 payload bytes f64 | 40 salt, 8 bytes | 48 flags u8 | 49 zeros | 64 frames of 40 bytes each
// then the payloads, in the order of the frames
//
// A frame:
//
// 0 type u8 | 1 entry kind u8 | 2 flags u16 | 4 log number u32 | 8 payload bytes u32 | 12 CRC-32C of the payload u32
// 16 index f64 | 24 term f64 | 32 extra f64
//
// The header, and what its CRC covers, are the same in all versions. A new frame type, or a new meaning of one, needs a
// new version. The payload CRC of a data entry is the CRC of the batch, which covers the batch from byte 21 on; the
// bytes before repeat fields of the frame and are compared with them on reading. Numbers are f64 because offsets,
// indexes and terms are exact JavaScript numbers.

export const COMMIT_MAGIC = 0x4c41_5743;
/** The newest commit version. Commits without `DirectEntry` frames are still written as version 1. */
export const WAL_VERSION = 2;
export const COMMIT_HEADER_BYTES = 64;
export const FRAME_BYTES = 40;
export const COMMIT_ALIGNMENT_BYTES = 8;
export const SALT_BYTES = 8;
const FLAGS_AT = 48;
/** Written without sync: this commit does not prove that earlier ones reached the disk. */
const FLAG_UNSYNCED = 1;

/** The types of frames. The numbers are on disk: never reuse one. */
export const FrameType = {
  /** index, term, kind; payload: the entry's data; extra: the base offset of data. */
  Entry: 1,
  /** index: commit, term: term, extra: vote; flags: FLAG_CACHING or none. */
  HardState: 2,
  /** Payload: JSON of the log's id, with `replicaId` unless that is 0. */
  Create: 3,
  Delete: 4,
  /** extra: the new log start offset; flags: FLAG_REQUESTED or none; index: a hint of the commit index, or 0. */
  LogStart: 5,
  /** Payload: JSON of a compaction's swap. */
  Swap: 6,
  /** Payload: JSON of a membership; index: the entry that it comes from. */
  Membership: 7,
  /** Payload: JSON of the image that replaces the whole log. */
  Install: 8,
  /** As `Entry`, for a batch written directly to its segment; payload: where it is, see direct-entry.ts. */
  DirectEntry: 9,
} as const;
export type FrameType = (typeof FrameType)[keyof typeof FrameType];

/** Whether a frame of this type can delete or replace records. */
export function deletesRecords(type: FrameType): boolean {
  return (
    type === FrameType.Delete || type === FrameType.LogStart || type === FrameType.Swap || type === FrameType.Install
  );
}

/** The entry was copied from an older WAL file; replay skips it if the log already has it. */
export const FLAG_CARRIED = 1;

/** The log start was moved by DeleteRecords, not by retention. */
export const FLAG_REQUESTED = 2;

/** `HardState.isCaching`. */
export const FLAG_CACHING = 4;

/** Of a Delete frame: the folder is to be kept for a while. Releases up to 0.4 ignore it. */
export const FLAG_KEPT = 8;

export interface Frame {
  readonly type: FrameType;
  readonly kind: EntryKind;
  readonly flags: number;
  readonly logNumber: number;
  readonly payload: Buffer | undefined;
  readonly payloadCrc: number;
  readonly index: number;
  readonly term: number;
  readonly extra: number;
}

export interface CommitHeader {
  readonly version: number;
  readonly frameCount: number;
  readonly generation: number;
  readonly sequence: number;
  readonly payloadBytes: number;
  /** All earlier commits were synced before this one was written. */
  readonly isSynced: boolean;
}

/** Writes header and frames of a commit into `target`, which must have room; returns their length. */
export function encodeCommitHead(
  target: Buffer,
  frames: readonly Frame[],
  generation: number,
  sequence: number,
  salt: Buffer,
  isSynced: boolean,
): number {
  let payloadBytes = 0;
  let version = 1;
  let at = COMMIT_HEADER_BYTES;
  const view = new DataView(target.buffer, target.byteOffset, target.length);
  for (const frame of frames) {
    const { type, payload } = frame;
    const length = payload === undefined ? 0 : payload.length;
    payloadBytes += length;
    if (type === FrameType.DirectEntry) version = 2;
    view.setUint8(at, type);
    view.setUint8(at + 1, frame.kind);
    view.setUint16(at + 2, frame.flags, true);
    view.setUint32(at + 4, frame.logNumber, true);
    view.setUint32(at + 8, length, true);
    view.setUint32(at + 12, frame.payloadCrc, true);
    view.setFloat64(at + 16, frame.index, true);
    view.setFloat64(at + 24, frame.term, true);
    view.setFloat64(at + 32, frame.extra, true);
    at += FRAME_BYTES;
  }
  target.writeUInt32LE(COMMIT_MAGIC, 0);
  target.writeUInt32LE(version, 8);
  target.writeUInt32LE(frames.length, 12);
  target.writeDoubleLE(generation, 16);
  target.writeDoubleLE(sequence, 24);
  target.writeDoubleLE(payloadBytes, 32);
  salt.copy(target, 40);
  target.fill(0, FLAGS_AT, COMMIT_HEADER_BYTES);
  if (!isSynced) target[FLAGS_AT] = FLAG_UNSYNCED;
  target.writeUInt32LE(crc32c(target.subarray(8, at)), 4);
  return at;
}

/**
 * Reads the header at the start of `source`, whose commit may be incomplete; undefined if it is no header of this log.
 */
export function peekHeader(
  source: Buffer,
  salt: Buffer,
): Pick<CommitHeader, 'generation' | 'sequence' | 'isSynced'> | undefined {
  if (source.readUInt32LE(0) !== COMMIT_MAGIC || source.compare(salt, 0, SALT_BYTES, 40, 48) !== 0) return undefined;
  return {
    generation: source.readDoubleLE(16),
    sequence: source.readDoubleLE(24),
    isSynced: isSyncedAt(source, 0),
  };
}

function isSyncedAt(source: Buffer, at: number): boolean {
  return (source[at + FLAGS_AT]! & FLAG_UNSYNCED) === 0;
}

/** Decodes the commit header at `at`, of any version; undefined unless its CRC is valid and it has this log's salt. */
export function decodeCommitHeader(source: Buffer, at: number, salt: Buffer): CommitHeader | undefined {
  if (at + COMMIT_HEADER_BYTES > source.length || source.readUInt32LE(at) !== COMMIT_MAGIC) return undefined;
  if (source.compare(salt, 0, SALT_BYTES, at + 40, at + 40 + SALT_BYTES) !== 0) return undefined;
  const frameCount = source.readUInt32LE(at + 12);
  const framesEnd = at + COMMIT_HEADER_BYTES + frameCount * FRAME_BYTES;
  if (framesEnd > source.length) return undefined;
  if (crc32c(source.subarray(at + 8, framesEnd)) !== source.readUInt32LE(at + 4)) return undefined;
  return {
    version: source.readUInt32LE(at + 8),
    frameCount,
    generation: source.readDoubleLE(at + 16),
    sequence: source.readDoubleLE(at + 24),
    payloadBytes: source.readDoubleLE(at + 32),
    isSynced: isSyncedAt(source, at),
  };
}

/** Decodes the frame at `at`; its payload is a view that starts at `payloadAt`. The caller checks the payload's CRC. */
export function decodeFrame(source: Buffer, at: number, payloadAt: number): Frame {
  const length = source.readUInt32LE(at + 8);
  return {
    type: source[at] as FrameType,
    kind: source[at + 1] as EntryKind,
    flags: source.readUInt16LE(at + 2),
    logNumber: source.readUInt32LE(at + 4),
    payload: source.subarray(payloadAt, payloadAt + length),
    payloadCrc: source.readUInt32LE(at + 12),
    index: readInteger(source, at + 16),
    term: readInteger(source, at + 24),
    extra: readInteger(source, at + 32),
  };
}

/** Without `trunc`, V8 would store the number as a double, and from then on the same field of all such objects. */
function readInteger(source: Buffer, at: number): number {
  return Math.trunc(source.readDoubleLE(at));
}

export function alignCommit(position: number): number {
  return Math.ceil(position / COMMIT_ALIGNMENT_BYTES) * COMMIT_ALIGNMENT_BYTES;
}
