import { crc32c } from '@node-rs/crc32';
import { assert, type SharedBuffer } from '../../base/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import { type Entry, EntryKind, type Index, type Term } from '../../raft/index.ts';
import { decodeRemoteHead } from '../remote-head.ts';
import type { Offset, TimestampMs } from '../types.ts';
import { FrameType } from '../wal/wal-format.ts';
import type { WalItem, WalOwner } from '../wal/wal-item.ts';

/** What an entry counts besides its bytes. This object and its slots in lists take most of it. */
export const ENTRY_OVERHEAD_BYTES = 200;

/** The parts of `#state`, which is one field because each takes eight bytes of every batch. */
const KIND = 0b11;
const CACHED = 1 << 2;
const DROPPED = 1 << 3;
/** The holders of the bytes: a bit for the tail, and above it the number of readers. */
const TAIL = 1 << 4;
const READER = 1 << 5;

export interface EntryOwner extends WalOwner {
  /** Number of the log in the write-ahead log. */
  readonly number: number;
}

/** A buffer that has the bytes of entries, of any number of logs. */
export interface EntryBuffer {
  readonly bytes: Buffer;
  readonly shared: SharedBuffer;
  /** Begins with all `count` entries that were placed here, also those that have left. */
  readonly entries: TailEntry[];
  count: number;
  /** `memoryBytes` of those that have not. */
  usedBytes: number;
  /** See EntryMemory. */
  readonly memory: Record<'remove' | 'separate', (entry: TailEntry, buffer: EntryBuffer) => void>;
}

/**
 * An entry in memory. It is the only object that a batch leaves behind: Raft's entry, the frame of the write-ahead log,
 * and what fetches and flushes read. `EntryMemory` gives it its bytes, and may move them unless the entry is retained.
 */
export class TailEntry implements Entry, WalItem {
  readonly owner: EntryOwner;
  readonly index: Index;
  readonly term: Term;
  readonly sizeBytes: number;
  /** Offset of the first record; for Raft-only entries, the offset that the next record gets. */
  readonly baseOffset: Offset;
  /** Offset after the last record. */
  readonly nextOffset: Offset;
  generation: number;
  /** Base offset of the segment to which the entry must be flushed, because it was written there directly; -1: any. */
  segmentBase: Offset = -1;
  /** Position in that segment where this process wrote it; -1: it did not. */
  position = -1;
  /** Number of the append that ends with this entry; 0 if others follow. */
  append = 0;
  /** Position of its bytes in their buffer. */
  at: number;
  /** Undefined once the entry is evicted and released. */
  #buffer: EntryBuffer | undefined;
  #view: Buffer | undefined;
  #state = TAIL;

  /** `nextRecordOffset`: the log end offset before this entry. */
  constructor(owner: EntryOwner, index: Index, term: Term, kind: EntryKind, data: Buffer, nextRecordOffset: Offset) {
    this.owner = owner;
    this.index = index;
    this.term = term;
    this.#state |= kind;
    this.sizeBytes = data.length;
    // As first values of the fields, these would make V8 allocate for each entry once one was given a double.
    this.generation = 0;
    this.at = 0;
    if (kind === EntryKind.Data) {
      this.baseOffset = batchHeader.baseOffset(data, 0);
      this.nextOffset = this.baseOffset + batchHeader.lastOffsetDelta(data, 0) + 1;
    } else {
      this.baseOffset = nextRecordOffset;
      this.nextOffset = Math.max(nextRecordOffset, kind === EntryKind.Remote ? beginAtOf(data) : 0);
    }
  }

  get kind(): EntryKind {
    return (this.#state & KIND) as EntryKind;
  }
  /** Its write was delayed (`write.caching`), so no producer waits for it. */
  get isCached(): boolean {
    return (this.#state & CACHED) !== 0;
  }
  set isCached(isCached: boolean) {
    this.#state = isCached ? this.#state | CACHED : this.#state & ~CACHED;
  }
  /** Truncated, or its write failed: a report that it is durable is ignored. */
  get dropped(): boolean {
    return (this.#state & DROPPED) !== 0;
  }
  /** Valid until the next change of any log, unless the entry is retained. */
  get data(): Buffer {
    return this.#view ?? bytesOf(this.#buffer).subarray(this.at, this.at + this.sizeBytes);
  }
  get maxTimestamp(): TimestampMs {
    return this.kind === EntryKind.Data ? batchHeader.maxTimestamp(bytesOf(this.#buffer), this.at) : -1;
  }
  /** Bytes that count towards the limit of `TailBudget`. */
  get memoryBytes(): number {
    return this.sizeBytes + ENTRY_OVERHEAD_BYTES;
  }
  /** Size of the buffer that stays in use for as long as the entry is retained. */
  get bufferBytes(): number {
    return bytesOf(this.#buffer).length;
  }

  // --- as a frame of the write-ahead log ---

  get type(): FrameType {
    return FrameType.Entry;
  }
  get flags(): number {
    return 0;
  }
  get logNumber(): number {
    return this.owner.number;
  }
  get payload(): Buffer {
    return this.data;
  }
  /** As an int32, since V8 allocates for larger numbers. */
  get payloadCrc(): number {
    if (this.kind !== EntryKind.Data) return crc32c(this.data) | 0;
    return batchHeader.signedCrc(bytesOf(this.#buffer), this.at);
  }
  get producerId(): number {
    return this.kind === EntryKind.Data ? batchHeader.producerId(bytesOf(this.#buffer), this.at) : -1;
  }
  get extra(): number {
    return this.baseOffset;
  }

  /** Copies [from, to) of its bytes to `target`, as far as they fit. Returns their number. */
  copyTo(target: Buffer, targetAt: number, from = 0, to = this.sizeBytes): number {
    return bytesOf(this.#buffer).copy(target, targetAt, this.at + from, this.at + to);
  }

  // --- the life of its bytes ---

  get #holders(): number {
    return this.#state & -TAIL;
  }

  /** For `EntryMemory`. `view`: the bytes, if the caller has a view of them anyway. */
  place(buffer: EntryBuffer, at: number, view: Buffer | undefined): void {
    this.#buffer = buffer;
    this.at = at;
    this.#view = view;
  }

  isMovableFrom(buffer: EntryBuffer): boolean {
    return this.#buffer === buffer && this.#holders === TAIL;
  }

  /** Called when the entry is written. A view that lives longer would double the garbage collector's work. */
  forgetView(): void {
    this.#view = undefined;
  }

  /** Keeps the bytes where they are, also after an eviction, until `release`. */
  retain(): void {
    assert(this.#buffer !== undefined, 'only an entry in memory is retained');
    // The bytes of a dropped entry are never reused.
    if (this.#holders > 0) this.#state += READER;
  }

  /** Like `retain`, for a peer. The bytes may move first. */
  retainForPeer(): void {
    this.#buffer?.memory.separate(this, this.#buffer);
    this.retain();
  }

  release(): void {
    if (this.dropped && this.#holders === 0) return;
    assert(this.#holders >= READER, 'an entry is released as often as it was retained');
    this.#letGo(READER);
  }

  /** The tail has evicted the entry. */
  evict(): void {
    this.#letGo(TAIL);
  }

  /** The entry was truncated. A write or a message may still be on its way, so its bytes stay readable. */
  drop(): void {
    this.#state |= DROPPED;
    this.#buffer!.shared.abandon();
    this.#letGo(TAIL);
  }

  #letGo(holder: number): void {
    this.#state -= holder;
    if (this.#holders > 0) return;
    const buffer = this.#buffer!;
    if (!this.dropped) {
      this.#buffer = undefined;
      this.#view = undefined;
    }
    buffer.memory.remove(this, buffer);
  }
}

function bytesOf(buffer: EntryBuffer | undefined): Buffer {
  assert(buffer !== undefined, 'the bytes of an entry are not read after its eviction');
  return buffer.bytes;
}

/** The offset at which the log continues after this entry of kind `Remote`, if the entry says so; else 0. */
function beginAtOf(data: Buffer): Offset {
  return decodeRemoteHead(data).beginAt ?? 0;
}

/**
 * Retains those of `entries` that belong to a tail. Returns a function that releases them; undefined if there are none.
 */
export function holdEntries(entries: readonly Entry[]): (() => void) | undefined {
  const held = entries.filter((entry) => entry instanceof TailEntry);
  if (held.length === 0) return undefined;
  for (const entry of held) entry.retainForPeer();
  return () => {
    for (const entry of held) entry.release();
  };
}
