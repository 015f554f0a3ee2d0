import { batchHeader } from '../protocol/index.ts';
import { EntryKind } from '../raft/index.ts';

// A Raft message is a record in the head of a frame. `from` and `to` follow from the connection. Every record has:
//   message type u8 | group number u32 | term f64 | fields of the type, in the order of message-types.ts
// with f64 for numbers and u8 for booleans. A granted vote has its `uncertainTerm`, or 0, in place of `commitTerm`.
// An accepted append has 1 in place of `hintIndex` for `commitMayWait`; earlier releases ignore that.
// A record of type 0 defines a group's number on this connection, before its first use:
//   0 u8 | number u32 | topic id, 16 bytes | partition u32
// Numbers start at 0. When the table is full, 0 is defined again, which makes all earlier numbers invalid.
// A record of type 20 precedes a message whose replica ids are not both 0:
//   20 u8 | fromReplica f64 | toReplica f64
// The head describes entries and snapshot data; their bytes follow after the head in the same order:
//   entry kind u8 | checked by u8 | bytes u32 | CRC-32C u32 | with CheckedBy.Batch: payload bytes [0, 21) again

export const DEFINE_GROUP = 0;
/** The type of an Append message with `isCached`. */
export const CACHED_APPEND = 19;
/** Like the next type, sent only from feature level 8 on: before, all replica ids and epochs are 0. */
export const REPLICA_IDS = 20;
/** The type of a Snapshot message whose membership is followed by its epoch and a list of (node, replica id). */
export const SNAPSHOT_WITH_IDS = 21;
/** Definition of the group, replica ids, and type, group and term. */
export const RECORD_HEAD_BYTES_MAX = 1 + 4 + 16 + 4 + (1 + 8 + 8) + (1 + 4 + 8);
/** Limit of group numbers defined on one connection. */
export const GROUPS_MAX = 65_536;
export const DESCRIPTOR_BYTES = 10;
/** Length of the part of a record batch that precedes what its CRC covers. */
export const BATCH_PREFIX_BYTES = 21;
const BATCH_BYTES_MIN = 61;

/** How a payload is checked. These numbers are part of the wire format. */
export const CheckedBy = {
  /** CRC-32C of the whole payload, computed by the sender. */
  Whole: 0,
  /**
   * The record batch's own CRC, which saves the sender a pass over the data. The head repeats the bytes that it does
   * not cover.
   */
  Batch: 1,
} as const;

/** Whether `payload` is exactly one record batch (magic 2), according to its own fields. */
export function isBatch(kind: EntryKind, payload: Buffer): boolean {
  return (
    kind === EntryKind.Data &&
    payload.length >= BATCH_BYTES_MIN &&
    payload[16] === 2 &&
    payload.readInt32BE(8) === payload.length - 12
  );
}

export function batchChecksum(payload: Buffer): number {
  return payload.readUInt32BE(17);
}

/** CRC-32C of the part of a batch that its own CRC covers. */
export function computeBatchChecksum(payload: Buffer): number {
  return batchHeader.computeCrc(payload, 0);
}
