import { crc32, crc32c } from '@node-rs/crc32';
import type { LogId } from '../types.ts';

// A checkpoint of version 2 is a line of text, in which every release finds the version, followed by binary records. A
// record, little endian:
//
// 0 magic u32 | 4 CRC-32C of [8, end of name) u32 | 8 type u8 | 9 zero | 10 name bytes u16 | 12 log number u32
// 16 payload bytes u32 | 20 CRC-32C of the payload u32 | 24 name | payload
//
// The name identifies the log, so that this is certain even if the payload is damaged.

const RECORD_MAGIC = 0x3243_4b43;
export const RECORD_HEAD_BYTES = 24;
/** Limit for the name: topic, topic id and partition. */
export const RECORD_NAME_BYTES_MAX = 512;
/** Digits of the checksum at the start of a line. */
const CRC_DIGITS = 8;

/** The types of records. The numbers are on disk: never reuse one. */
export const RecordType = {
  /** State of a log without its producers. Replaces earlier ones of this log. */
  Log: 1,
  /** Producers of a log that were added, changed or forgotten. */
  Producers: 2,
  /** As `Producers`, but replaces everything that earlier records say about the log's producers. */
  FirstProducers: 3,
  /** The log was deleted. */
  Removed: 4,
  /** Ends a checkpoint. Written when everything before it is on disk; records after the last one do not count. */
  End: 5,
  /** As `Log`, but its lists continue those of the log's previous record. See `log-changes.ts`. */
  LogChanges: 6,
} as const;
export type RecordType = (typeof RecordType)[keyof typeof RecordType];

export interface RecordHead {
  readonly type: RecordType;
  readonly logNumber: number;
  /** Empty except in records of the type `Log`. */
  readonly name: string;
  /** Size of head and name. */
  readonly headBytes: number;
  readonly payloadBytes: number;
  readonly payloadCrc: number;
}

export function recordName({ topic, topicId, partition }: LogId): string {
  return `${topic} ${topicId} ${partition}`;
}

/** The reverse of `recordName`. */
export function logIdOf(name: string): LogId {
  const [topic, topicId, partition] = name.split(' ');
  return { topic: topic!, topicId: topicId!, partition: Number(partition) };
}

/** Writes the head of the record in [at, end) of `bytes`, whose name and payload are already there. */
export function sealRecord(
  bytes: Buffer,
  at: number,
  nameBytes: number,
  end: number,
  about: { readonly type: RecordType; readonly logNumber: number },
): void {
  const payloadAt = at + RECORD_HEAD_BYTES + nameBytes;
  bytes.writeUInt32LE(RECORD_MAGIC, at);
  bytes.writeUInt16LE(about.type, at + 8);
  bytes.writeUInt16LE(nameBytes, at + 10);
  bytes.writeUInt32LE(about.logNumber, at + 12);
  bytes.writeUInt32LE(end - payloadAt, at + 16);
  bytes.writeUInt32LE(crc32c(bytes.subarray(payloadAt, end)), at + 20);
  bytes.writeUInt32LE(crc32c(bytes.subarray(at + 8, payloadAt)), at + 4);
}

/** Reads the head of a record at the start of `bytes`; undefined if there is none, or it is damaged. */
export function readRecordHead(bytes: Buffer): RecordHead | undefined {
  if (bytes.length < RECORD_HEAD_BYTES || bytes.readUInt32LE(0) !== RECORD_MAGIC) return undefined;
  const headBytes = RECORD_HEAD_BYTES + bytes.readUInt16LE(10);
  if (headBytes > bytes.length || crc32c(bytes.subarray(8, headBytes)) !== bytes.readUInt32LE(4)) return undefined;
  return {
    type: bytes[8] as RecordType,
    logNumber: bytes.readUInt32LE(12),
    name: bytes.toString('utf8', RECORD_HEAD_BYTES, headBytes),
    headBytes,
    payloadBytes: bytes.readUInt32LE(16),
    payloadCrc: bytes.readUInt32LE(20),
  };
}

/** Positions in `bytes` where a record may begin. */
export function* recordStarts(bytes: Buffer): Iterable<number> {
  const magic = Buffer.alloc(4);
  magic.writeUInt32LE(RECORD_MAGIC);
  for (let at = bytes.indexOf(magic); at !== -1; at = bytes.indexOf(magic, at + 1)) yield at;
}

/** Encodes a line of text, with its checksum in front. */
export function encodeLine(text: string): string {
  return `${crc32(text).toString(16).padStart(CRC_DIGITS, '0')} ${text}\n`;
}

/** Decodes such a line, without its line end; undefined if it is damaged. */
export function decodeLine(line: string): string | undefined {
  const text = line.slice(CRC_DIGITS + 1);
  return Number.parseInt(line.slice(0, CRC_DIGITS), 16) === crc32(text) ? text : undefined;
}
