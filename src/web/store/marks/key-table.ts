import { getRandomValues } from 'node:crypto';
import { ENTRY_BYTES, Entries, hashOf, type Judge } from './entries.ts';
import { OffsetSetBuilder } from './offset-set.ts';
import { type FileRun, MemoryRun, type Run } from './runs.ts';

/** Two runs are merged if the larger is at most this many times the size of the smaller. */
const MERGE_RATIO = 2;

/** What a table has read of one partition. Plain data. */
export interface Progress {
  /** The first offset that was read, and the offset before which all records were. */
  first: number;
  next: number;
  /** Behind an open transaction, committed records were read up to this offset. */
  seen: number;
  /** No record that was read has a later leader epoch. */
  epoch: number;
  /** See SearchablePartition; empty if it is unknown. */
  revision: string;
  /** The last record that has superseded another one, or has competed with one of another partition. */
  lastRepeat: number;
  /** The first record that has won against one of another partition. When it is deleted, that one counts again. */
  firstWinner: number;
}

export interface KnownRecord {
  readonly position: number;
  readonly partition: number;
  readonly offset: number;
}

/** One of `count` equal shares of all keys. `count` is a power of two. */
export interface Share {
  readonly index: number;
  readonly count: number;
}

/**
 * The newest record of each key in each partition, and the offsets that count. Offsets decide within a partition.
 * Between partitions, the later timestamp wins, and then the higher partition. Records may come in any order, and twice.
 */
export class KeyTable implements Judge {
  seeds = getRandomValues(new Int32Array(3));
  /** The other keys are ignored. */
  share: Share = { index: 0, count: 1 };
  /** By partition. */
  readonly progress: Progress[] = [];
  readonly counting: OffsetSetBuilder[] = [];
  readonly starts: number[] = [];
  /** The fingerprints of the schemas that have shown which records are deletes. */
  schemas = new Map<number | string, string>();
  /** A tombstone has won against a record of another partition, which counts again if compaction removes it. */
  hasWinningTombstone = false;
  /** Whether compaction may have removed some of its records, and whether it must take no parts for which that holds. */
  mayBeOutdated = false;
  needsExactParts = false;
  inMemory: MemoryRun[] = [];
  onDisk: FileRun[] = [];
  readonly #lanes = new Int32Array(3);
  #added = new Entries();

  get addedCount(): number {
    return this.#added.count;
  }

  get memoryBytes(): number {
    return ENTRY_BYTES * this.inMemory.reduce((sum, { count }) => sum + count, 0);
  }

  /** Notes the start of a partition's log. */
  open(partition: number, start: number): Progress {
    while (this.starts.length <= partition) this.counting[this.starts.push(0) - 1] ??= new OffsetSetBuilder();
    this.starts[partition] = this.counting[partition]!.start = Math.max(start, this.starts[partition]!);
    const unread = { first: start, next: start, seen: start };
    this.progress[partition] ??= { ...unread, epoch: -1, revision: '', lastRepeat: -1, firstWinner: Infinity };
    return this.progress[partition];
  }

  /** The record counts until `settle` finds a newer one. `seeds`: its own, or a hash of the key's scope. */
  add(
    seeds: Int32Array,
    key: Uint8Array,
    from: number,
    to: number,
    partition: number,
    offset: number,
    timestamp: number,
    isTombstone: boolean,
  ): void {
    hashOf(seeds, key, from, to, this.#lanes);
    if ((this.#lanes[1]! & (this.share.count - 1)) !== this.share.index) return;
    this.#added.add(this.#lanes, partition, offset, timestamp, isTombstone);
    if (!isTombstone) this.counting[partition]!.set(offset, true);
  }

  /** Compares the added records with all others. After an error of a run, the table is of no use. */
  settle(): void {
    if (this.#added.count === 0) return;
    const added = this.#added.sorted();
    this.#added = new Entries();
    const known = this.#matching(added);
    const entries = (known.count === 0 ? added : known.mergedWith(added)).thinOut(this.starts, this);
    this.inMemory.push(new MemoryRun(entries));
    this.mergeInMemory();
  }

  /** The newest records of the keys of some entries, each of which has its position as its offset. */
  recordsOf(entries: Entries): KnownRecord[] {
    const wanted = entries.sorted();
    const known = this.#matching(wanted).thinOut(this.starts);
    const found: KnownRecord[] = [];
    for (let at = 0, first = 0; at < wanted.count; at++) {
      first = known.firstFrom(wanted.prefixAt(at), first);
      for (let own = first; own < known.count && known.prefixAt(own) === wanted.prefixAt(at); own++)
        if (known.hasKeyOf(own, wanted, at))
          found.push({ position: wanted.offsetAt(at), partition: known.partitionAt(own), offset: known.offsetAt(own) });
    }
    return found;
  }

  /** Merges runs in memory of similar sizes, or all of them. */
  mergeInMemory(ratio = MERGE_RATIO): void {
    for (let pair = pairToMerge(this.inMemory, ratio); pair !== undefined; pair = pairToMerge(this.inMemory, ratio)) {
      const merged = pair[0].entries.mergedWith(pair[1].entries).thinOut(this.starts);
      this.inMemory = [...this.inMemory.filter((run) => !pair!.includes(run)), new MemoryRun(merged)];
    }
  }

  onSuperseded(entries: Entries, older: number, newer: number): void {
    this.counting[entries.partitionAt(older)]!.set(entries.offsetAt(older), false);
    this.#noteRepeat(entries, newer);
  }

  onSeveral(entries: Entries, from: number, to: number): void {
    for (let left = Array.from({ length: to - from }, (_, at) => from + at); left.length > 1;) {
      const [first] = left as [number];
      const rivals = left.filter((at) => entries.hasKeyOf(at, entries, first));
      if (rivals.length > 1) this.#choose(entries, rivals);
      left = rivals.length === left.length ? [] : left.filter((at) => !entries.hasKeyOf(at, entries, first));
    }
  }

  #choose(entries: Entries, rivals: readonly number[]): void {
    const winner = rivals.reduce((a, b) =>
      (entries.timestampAt(a) - entries.timestampAt(b) || entries.partitionAt(a) - entries.partitionAt(b)) > 0 ? a : b,
    );
    for (const at of rivals) {
      this.counting[entries.partitionAt(at)]!.set(entries.offsetAt(at), at === winner && !entries.isTombstone(at));
      this.#noteRepeat(entries, at);
    }
    const progress = this.progress[entries.partitionAt(winner)]!;
    progress.firstWinner = Math.min(progress.firstWinner, entries.offsetAt(winner));
    this.hasWinningTombstone ||= entries.isTombstone(winner);
  }

  #noteRepeat(entries: Entries, at: number): void {
    const progress = this.progress[entries.partitionAt(at)]!;
    progress.lastRepeat = Math.max(progress.lastRepeat, entries.offsetAt(at));
  }

  #matching(wanted: Entries): Entries {
    const found = [...this.inMemory, ...this.onDisk].map((run) => run.matching(wanted));
    return found.sort((a, b) => a.count - b.count).reduce((all, each) => all.mergedWith(each), new Entries(0));
  }
}

/** The two smallest runs of similar sizes. Merging them keeps the number of runs logarithmic. */
export function pairToMerge<Own extends Run>(runs: readonly Own[], ratio = MERGE_RATIO): [Own, Own] | undefined {
  const sorted = runs.toSorted((a, b) => a.count - b.count);
  const at = sorted.findIndex((run, index) => index > 0 && run.count <= ratio * (1 + sorted[index - 1]!.count));
  return at < 0 ? undefined : [sorted[at - 1]!, sorted[at]!];
}
