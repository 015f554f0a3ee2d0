import { crc32c } from '@node-rs/crc32';
import { assert } from '../../base/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import { type Entry, EntryKind, type Index, type Term } from '../../raft/index.ts';
import { decodeRemoteHead } from '../remote-head.ts';
import type { Offset, TimestampMs } from '../types.ts';
import type { WalItem, WalOwner } from '../wal/wal.ts';
import { FrameType } from '../wal/wal-format.ts';
import type { StoredBytes } from './entry-memory.ts';

/**
 * Memory that an entry takes besides its bytes: this object, the view and its slots in lists (heap snapshot, Node 24).
 */
const ENTRY_OVERHEAD_BYTES = 300;

/**
 * An entry in memory, which serves Raft and fetches and is the frame of the write-ahead log. Its bytes are its own,
 * usually from a pool, and return there when the tail and all other holders have released the entry.
 */
export class TailEntry implements Entry, WalItem {
  readonly type: FrameType = FrameType.Entry;
  readonly flags = 0;
  readonly index: Index;
  readonly term: Term;
  readonly kind: EntryKind;
  readonly data: Buffer;
  readonly payloadCrc: number;
  readonly owner: WalOwner;
  readonly logNumber: number;
  /** Offset of the first record; for Raft-only entries, the offset that the next record gets. */
  readonly baseOffset: Offset;
  /** Offset after the last record. */
  readonly nextOffset: Offset;
  readonly maxTimestamp: TimestampMs;
  generation = 0;
  /** Base offset of the segment to which the entry must be flushed, because it was written there directly; -1: any. */
  segmentBase: Offset = -1;
  /** Position in that segment where this process wrote it; -1: it did not. */
  position = -1;
  /** Number of the append that ends with this entry; 0 if others follow. */
  append = 0;
  /** Its write was delayed (`write.caching`), so no producer waits for it. */
  isCached = false;
  /** Truncated, or its write failed: a report that it is durable is ignored. */
  dropped = false;
  readonly #lease: StoredBytes['lease'];
  #holders = 1;

  /** `stored`: the bytes that the entry keeps. `nextRecordOffset`: the log end offset before this entry. */
  constructor(owner: WalOwner, logNumber: number, entry: Entry, nextRecordOffset: Offset, stored: StoredBytes) {
    this.owner = owner;
    this.logNumber = logNumber;
    this.index = entry.index;
    this.term = entry.term;
    this.kind = entry.kind;
    this.data = stored.bytes;
    this.#lease = stored.lease;
    if (entry.kind === EntryKind.Data) {
      this.payloadCrc = batchHeader.crc(entry.data, 0);
      this.baseOffset = batchHeader.baseOffset(entry.data, 0);
      this.nextOffset = batchHeader.lastOffset(entry.data, 0) + 1;
      this.maxTimestamp = batchHeader.maxTimestamp(entry.data, 0);
    } else {
      this.payloadCrc = crc32c(entry.data);
      this.baseOffset = nextRecordOffset;
      this.nextOffset = Math.max(nextRecordOffset, beginAtOf(entry));
      this.maxTimestamp = -1;
    }
  }

  get payload(): Buffer {
    return this.data;
  }

  get extra(): number {
    return this.baseOffset;
  }

  get sizeBytes(): number {
    return this.data.length;
  }

  /** Bytes that count towards the limit of `TailBudget`. */
  get memoryBytes(): number {
    return this.data.length + ENTRY_OVERHEAD_BYTES;
  }

  /** Keeps the bytes for another holder than the tail, until `release`. */
  retain(): void {
    this.#holders++;
  }

  release(): void {
    this.#holders--;
    assert(this.#holders >= 0, 'an entry is released as often as it was retained');
    if (this.#holders === 0) this.#lease?.release();
  }
}

/** The offset at which the log continues after this entry, if the entry says so; else 0. */
function beginAtOf({ kind, data }: Entry): Offset {
  return kind === EntryKind.Remote ? (decodeRemoteHead(data).beginAt ?? 0) : 0;
}

/**
 * Retains those of `entries` that belong to a tail. Returns a function that releases them; undefined if there are none.
 */
export function holdEntries(entries: readonly Entry[]): (() => void) | undefined {
  const held = entries.filter((entry) => entry instanceof TailEntry);
  if (held.length === 0) return undefined;
  for (const entry of held) entry.retain();
  return () => {
    for (const entry of held) entry.release();
  };
}
