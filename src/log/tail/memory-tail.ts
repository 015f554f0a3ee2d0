import { assert, type Limits } from '../../base/index.ts';
import { EntryKind, type Index, type Term } from '../../raft/index.ts';
import type { Offset } from '../types.ts';
import type { TailBudget, TailHolder } from './tail-budget.ts';
import type { TailEntry } from './tail-entry.ts';

/** The last flushed entry. */
export interface FlushedEnd {
  readonly index: Index;
  readonly term: Term;
  /** Offset after the last record in segments. */
  readonly nextOffset: Offset;
}

/**
 * The newest entries of a log, contiguous by index: all unflushed ones, and before them some flushed ones as a cache.
 * `TailBudget` limits the memory of all tails of a node.
 */
export class MemoryTail implements TailHolder {
  /** Index and term of the log's last entry, in memory or flushed; `endOffset` is the offset after its last record. */
  lastIndex: Index = 0;
  lastTerm: Term = 0;
  endOffset: Offset = 0;
  readonly #budget: TailBudget;
  readonly #limits: Limits;
  /** The entries are at [#head, #end). The other places are empty, and are used again. */
  #entries: (TailEntry | undefined)[] = [];
  #head = 0;
  #end = 0;
  #flushed: FlushedEnd;
  #unflushedBytes = 0;
  /** The part of `#unflushedBytes` that belongs to Raft-only entries, which segments do not contain. */
  #unflushedOwnBytes = 0;
  /** See RaftLogStorage.peerNextIndex. */
  #peerNextIndex: Index = 0;
  /** See RaftLogStorage.lacksQuorum: the unflushed bytes when it was last set to true; 0 while it is false. */
  #bytesWithoutQuorum = 0;
  #role: 'leader' | 'follower' = 'leader';
  /** `memoryBytes` of the unflushed entries, and of those among them up to `#committedIndex`. See `countAs`. */
  #memoryBytes = 0;
  #committedBytes = 0;
  #committedIndex: Index = 0;

  constructor(budget: TailBudget, flushed: FlushedEnd, limits: Limits) {
    this.#limits = limits;
    this.#budget = budget;
    this.#flushed = flushed;
    this.#noteEnd(flushed);
  }

  get flushed(): FlushedEnd {
    return this.#flushed;
  }

  get isOfFollower(): boolean {
    return this.#role === 'follower';
  }

  get unflushedBytes(): number {
    return this.#unflushedBytes;
  }

  /** Size of the unflushed batches, without Raft-only entries. */
  get unflushedBatchBytes(): number {
    return this.#unflushedBytes - this.#unflushedOwnBytes;
  }

  get first(): TailEntry | undefined {
    return this.#entries[this.#head];
  }

  get last(): TailEntry | undefined {
    return this.#head === this.#end ? undefined : this.#entries[this.#end - 1];
  }

  at(index: Index): TailEntry | undefined {
    // Counted from the end, since the first entry is rarely in the processor's cache.
    const at = this.#end - 1 - (this.lastIndex - index);
    return at < this.#head || index > this.lastIndex ? undefined : this.#entries[at];
  }

  push(entry: TailEntry): void {
    assert(this.#head === this.#end || entry.index === this.lastIndex + 1, 'entries are contiguous');
    if (this.#end === this.#entries.length) this.#makeRoom();
    this.#entries[this.#end++] = entry;
    this.#noteEnd(entry);
    this.#unflushedBytes += entry.sizeBytes;
    this.#unflushedOwnBytes += ownBytes(entry);
    this.#count(entry.memoryBytes, 0);
    this.#budget.added(entry.memoryBytes);
  }

  /** Moves the entries to the front of a list that they fill at most by half. */
  #makeRoom(): void {
    const from = this.#entries;
    const count = this.#end - this.#head;
    const isSuitable = 2 * count < from.length && !this.#isSparse;
    const to = isSuitable ? from : new Array<TailEntry | undefined>(count === 0 ? 1 : 3 * count);
    for (let at = 0; at < count; at++) {
      const entry = from[this.#head + at];
      from[this.#head + at] = undefined;
      to[at] = entry;
    }
    this.#entries = to;
    this.#head = 0;
    this.#end = count;
  }

  /** Whether the list keeps much room from a time when the log was busier. */
  get #isSparse(): boolean {
    const count = this.#end - this.#head;
    return this.#entries.length > 4 * count + (count === 0 ? 1 : this.#limits.tailFreePlacesMax);
  }

  /** Iterates over the entries from `index` on; changes made meanwhile are visible. */
  *from(index: Index): Generator<TailEntry> {
    const first = this.first;
    if (first === undefined) return;
    for (let at = Math.max(index, first.index), entry = this.at(at); entry !== undefined; entry = this.at(++at)) {
      yield entry;
    }
  }

  unflushed(): Iterable<TailEntry> {
    return this.from(this.#flushed.index + 1);
  }

  /** Index of the last unflushed batch whose records are all below `offset`; 0 if there is none. */
  unflushedBelow(offset: Offset): Index {
    let index = 0;
    for (const entry of this.unflushed()) {
      if (entry.nextOffset > offset) break;
      if (entry.kind === EntryKind.Data) index = entry.index;
    }
    return index;
  }

  /** Entries up to and including `last`, of `bytes`, were written to a segment: they are only a cache from now on. */
  onFlushed(last: TailEntry, bytes: number): void {
    let memoryBytes = 0;
    for (let index = this.#flushed.index + 1; index <= last.index; index++) {
      const entry = this.at(index)!;
      memoryBytes += entry.memoryBytes;
      this.#unflushedOwnBytes -= ownBytes(entry);
    }
    this.#flushed = { index: last.index, term: last.term, nextOffset: last.nextOffset };
    this.#unflushedBytes -= bytes;
    this.#count(-memoryBytes, -Math.min(memoryBytes, this.#committedBytes));
    this.#budget.flushed(this, last.index, memoryBytes);
  }

  /** Removes the entries from `index` on, none of which is flushed, and returns them, oldest first. */
  truncateFrom(index: Index): readonly TailEntry[] {
    const first = this.first;
    const from = first === undefined ? this.#head : Math.min(this.#end, this.#head + Math.max(0, index - first.index));
    const entries = this.#entries.slice(from, this.#end) as TailEntry[];
    this.#entries.fill(undefined, from, this.#end);
    this.#end = from;
    let memoryBytes = 0;
    for (const entry of entries) {
      entry.drop();
      this.#unflushedBytes -= entry.sizeBytes;
      this.#unflushedOwnBytes -= ownBytes(entry);
      memoryBytes += entry.memoryBytes;
    }
    this.#noteEnd(this.last ?? this.#flushed);
    if (index <= this.#committedIndex) this.#forgetCommitted();
    this.#count(-memoryBytes, 0);
    this.#budget.truncated(memoryBytes);
    return entries;
  }

  /** Removes all entries and continues after `flushed`; returns the unflushed ones, oldest first. */
  clear(flushed: FlushedEnd): readonly TailEntry[] {
    this.lacksQuorum = false;
    this.evict(this.#flushed.index);
    const entries = this.truncateFrom(0);
    this.#flushed = flushed;
    this.#noteEnd(flushed);
    return entries;
  }

  #noteEnd({ index, term, nextOffset }: FlushedEnd): void {
    this.lastIndex = index;
    this.lastTerm = term;
    this.endOffset = nextOffset;
  }

  /** Tells the budget whose share the unflushed entries take. Leaders may wait for those up to `committedIndex`. */
  countAs(role: 'leader' | 'follower', committedIndex: Index): void {
    if (role !== this.#role || committedIndex < this.#committedIndex) {
      this.#forgetCommitted();
      const bytes = this.#memoryBytes;
      this.#count(-bytes, 0);
      this.#role = role;
      this.#count(bytes, 0);
      this.#budget.update();
    }
    const last = Math.min(committedIndex, this.lastIndex);
    for (let index = Math.max(this.#committedIndex, this.#flushed.index) + 1; index <= last; index++) {
      this.#count(0, this.at(index)!.memoryBytes);
    }
    this.#committedIndex = last;
  }

  #forgetCommitted(): void {
    this.#count(0, -this.#committedBytes);
    this.#committedIndex = 0;
  }

  #count(bytes: number, committedBytes: number): void {
    this.#memoryBytes += bytes;
    this.#committedBytes += committedBytes;
    if (this.#role === 'follower') this.#budget.addOfFollower(bytes, committedBytes);
  }

  get peerNextIndex(): Index {
    return this.#peerNextIndex;
  }

  set peerNextIndex(index: Index) {
    if (index === this.#peerNextIndex) return;
    this.#peerNextIndex = index;
    this.#budget.onPeerProgress();
  }

  get lacksQuorum(): boolean {
    return this.#bytesWithoutQuorum > 0;
  }

  set lacksQuorum(lacksQuorum: boolean) {
    const bytes = lacksQuorum ? this.#unflushedBytes : 0;
    if (bytes === this.#bytesWithoutQuorum) return;
    this.#budget.addWithoutQuorum(bytes - this.#bytesWithoutQuorum);
    this.#bytesWithoutQuorum = bytes;
  }

  isNeededByPeer(index: Index): boolean {
    const from = this.#peerNextIndex;
    return from > 0 && from <= index && this.at(from) !== undefined;
  }

  /** Evicts flushed entries up to and including `index`, which must not be served from memory any more. */
  evict(index: Index): void {
    this.#budget.released(this.dropFlushed(index));
  }

  /** For `TailBudget`: evicts flushed entries up to and including `index`; returns the freed bytes. */
  dropFlushed(index: Index): number {
    const last = Math.min(index, this.#flushed.index);
    let bytes = 0;
    for (let entry = this.first; entry !== undefined && entry.index <= last; entry = this.first) {
      bytes += entry.memoryBytes;
      entry.evict();
      this.#entries[this.#head++] = undefined;
    }
    if (this.#isSparse) this.#makeRoom();
    return bytes;
  }

  /** The first entry whose `nextOffset` is above `offset`. */
  firstPast(offset: Offset): TailEntry | undefined {
    let high = this.#end;
    // Most readers want the newest entries, so the search goes back from the end in growing steps.
    let low = high;
    for (let step = 1; low > this.#head && this.#entries[low - 1]!.nextOffset > offset; step *= 2) {
      high = low - 1;
      low = Math.max(this.#head, low - step);
    }
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#entries[middle]!.nextOffset > offset) high = middle;
      else low = middle + 1;
    }
    return low < this.#end ? this.#entries[low] : undefined;
  }

  /** Entries in [from, end), which must be in memory, up to `bytesMax` but at least one. */
  entries(from: Index, end: Index, bytesMax: number): readonly TailEntry[] {
    let count = 0;
    for (let bytes = 0; from + count < end; count++) {
      bytes += this.at(from + count)!.sizeBytes;
      if (count > 0 && bytes > bytesMax) break;
    }
    const at = this.#end - 1 - (this.lastIndex - from);
    return this.#entries.slice(at, at + count) as TailEntry[];
  }
}

function ownBytes(entry: TailEntry): number {
  return entry.kind === EntryKind.Data ? 0 : entry.sizeBytes;
}
