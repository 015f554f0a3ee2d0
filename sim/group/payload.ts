import { crc32c } from '@node-rs/crc32';
import { type Entry, EntryKind, type Term } from '../../src/raft/index.ts';

/** Format of client writes in log entries. */
export interface PayloadFormat {
  /**
   * Creates a payload of about `sizeBytes` that contains `writeId`. `baseOffset` and `term`: the position for which it
   * is proposed.
   */
  make(writeId: number, sizeBytes: number, baseOffset: number, term: Term): Buffer;
  /** Undefined for the core's own entries. */
  writeIdOf(entry: Entry): number | undefined;
}

/** Contains only the number of the write, which is enough for the core, since it never reads payloads. */
export const plainPayloads: PayloadFormat = {
  make(writeId, sizeBytes) {
    const payload = Buffer.alloc(Math.max(6, sizeBytes));
    payload.writeUIntBE(writeId, 0, 6);
    return payload;
  },
  writeIdOf: ({ kind, data }) => (kind === EntryKind.Data && data.length >= 6 ? data.readUIntBE(0, 6) : undefined),
};

const HEAD_BYTES = 61;
const BATCH_LENGTH_FROM = 12;
const CRC_FROM = 21;
const RECORDS_MAX = 3;
/** A multiple of RECORDS_MAX, so that compaction removes a batch as a whole or not at all. */
const REPEATED_KEYS = 6;
/** Every so many writes have keys of their own, which compaction must keep. */
const UNIQUE_EVERY = 4;

/**
 * A record batch v2 as producers send it (Kafka protocol, "Record Batch"), because the real log reads its header and
 * checks its CRC. The timestamp contains the number of the write. There are one to three records, so that offsets
 * and indexes differ.
 */
export const batchPayloads: PayloadFormat = {
  make(writeId, sizeBytes, baseOffset, term) {
    const recordCount = 1 + (writeId % RECORDS_MAX);
    const records = Buffer.concat(
      Array.from({ length: recordCount }, (_, delta) => record(keyFor(writeId), delta, sizeBytes)),
    );
    const batch = Buffer.alloc(HEAD_BYTES + records.length);
    batch.writeBigInt64BE(BigInt(baseOffset), 0);
    batch.writeInt32BE(batch.length - BATCH_LENGTH_FROM, 8);
    batch.writeInt32BE(term, 12);
    batch.writeInt8(2, 16);
    batch.writeInt32BE(recordCount - 1, 23);
    batch.writeBigInt64BE(BigInt(writeId), 27);
    batch.writeBigInt64BE(BigInt(writeId), 35);
    batch.writeBigInt64BE(-1n, 43);
    batch.writeInt16BE(-1, 51);
    batch.writeInt32BE(-1, 53);
    batch.writeInt32BE(recordCount, 57);
    records.copy(batch, HEAD_BYTES);
    batch.writeUInt32BE(crc32c(batch.subarray(CRC_FROM)), 17);
    return batch;
  },
  writeIdOf: ({ kind, data }) =>
    kind === EntryKind.Data && data.length >= HEAD_BYTES ? data.readUIntBE(29, 6) : undefined,
};

/** Batches with the same number have the same keys. */
export function keyOf(batch: Buffer): number {
  return keyFor(batch.readUIntBE(29, 6));
}

function keyFor(writeId: number): number {
  return writeId % UNIQUE_EVERY === 0 ? REPEATED_KEYS + writeId : writeId % REPEATED_KEYS;
}

function record(batchKey: number, offsetDelta: number, sizeBytes: number): Buffer {
  const key = Buffer.from(`${batchKey}.${offsetDelta}`);
  const value = Buffer.alloc(Math.max(1, Math.ceil(sizeBytes / RECORDS_MAX)), offsetDelta);
  const body = Buffer.concat([
    Buffer.from([0, 0, ...zigzag(offsetDelta), ...zigzag(key.length), ...key, ...zigzag(value.length)]),
    value,
    Buffer.from(zigzag(0)),
  ]);
  return Buffer.concat([Buffer.from(zigzag(body.length)), body], body.length + zigzag(body.length).length);
}

function zigzag(value: number): number[] {
  const bytes: number[] = [];
  let rest = ((value << 1) ^ (value >> 31)) >>> 0;
  while (rest >= 0x80) {
    bytes.push((rest & 0x7f) | 0x80);
    rest >>>= 7;
  }
  bytes.push(rest);
  return bytes;
}

/** Whether the bytes are one batch without records, with which the log leads a reader over a gap. */
export function isGap(bytes: Buffer): boolean {
  return bytes.length === HEAD_BYTES && bytes.readInt32BE(57) === 0;
}

/** The offsets that a batch covers: [base, next). */
export function offsetsOf(batch: Buffer): { readonly base: number; readonly next: number } {
  const base = Number(batch.readBigInt64BE(0));
  return { base, next: base + batch.readInt32BE(23) + 1 };
}
