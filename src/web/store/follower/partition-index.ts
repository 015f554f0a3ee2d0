import { rmSync } from 'node:fs';
import type { Decoder } from '../../../decoding/index.ts';
import { RecordsError } from '../../../protocol/index.ts';
import { isExpired, PURGE_MS, parsePartKey, type SearchablePartition } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { type ObjectTools, StoredParts } from '../objects/stored-parts.ts';
import { mergedRows } from '../parts/merge.ts';
import { createdMs, epochAt, hasDiverged } from '../parts/names.ts';
import { BYTES_MAX, type KnownPart, noteSchema, PartList } from '../parts/part-list.ts';
import { restOf } from '../parts/usable-parts.ts';
import { RecordRows } from '../rows/record-rows.ts';
import { LeaderParts, type LeaderTools } from './leader-parts.ts';
import { type LogSource, logRecords } from './log-records.ts';
import type { PartitionState } from './messages.ts';

/** Maximum time for which a step reads new records. */
const STEP_MS = 4_000;
/**
 * While records keep arriving, steps are this far apart, since a part that needs no merge costs half as much. Queries
 * scan what waits, so the wait is shorter while there are any.
 */
const PACE_MS = { queried: 2_000, unused: 7_000 };
/** A step does not wait if the new records will fill this share of a part. */
const ENOUGH = 0.7;
/** A backlog is indexed from its end, in pieces of about this many parts. */
const BACKLOG_PARTS = 4;
/** Time without new records after which small parts are merged sooner. */
const IDLE_MS = 2_000;
/** Interval for noticing files that were deleted by hand. */
const CHECK_MS = 2_000;

export interface IndexTools extends LogSource, LeaderTools, ObjectTools {
  readonly decoder: Decoder;
  /** Maximum number of records in a part. */
  readonly partRows: number;
  /** Called for each part that is deleted because of damage. */
  readonly onDamage: (path: string) => void;
}

/** Follows one partition. The only writer of its parts. No method may be called while another is running. */
export class PartitionIndex {
  /** A part up to this size returns to the disk. */
  refillBytes = 0;
  readonly #folder: string;
  readonly #tools: IndexTools;
  readonly #parts: PartList;
  readonly #leader: LeaderParts;
  readonly #stored: StoredParts;
  /** Since when each part has been due to be built again. */
  readonly #dueSince = new WeakMap<KnownPart, number>();
  /** The end of each batch that cannot be decoded, by its first offset. Queries scan and name it. */
  readonly #holes = new Map<number, number>();
  #partition: SearchablePartition;
  #isGrowing = false;
  #addedMs = Number.NEGATIVE_INFINITY;
  /** When the last step that added records began. */
  #steppedMs = Number.NEGATIVE_INFINITY;
  #checkedMs = Number.NEGATIVE_INFINITY;

  constructor(folder: string, partition: SearchablePartition, tools: IndexTools) {
    this.#folder = folder;
    this.#partition = partition;
    this.#tools = tools;
    this.#parts = new PartList(folder, tools.partRows, tools.onDamage);
    this.#leader = new LeaderParts(folder, this.#parts, tools);
    this.#stored = new StoredParts(this.#parts, partition, tools);
    this.update(partition);
  }

  /** Takes the partition's current state, and deletes the parts that it makes invalid. */
  update(partition: SearchablePartition, nowMs = Date.now()): void {
    this.#isGrowing = partition.to > this.#partition.to;
    if (partition.revision !== this.#partition.revision) this.#holes.clear();
    this.#partition = partition;
    const { from, analyzer, revision, objects } = partition;
    this.#stored.update(partition);
    this.#parts.deleteReplaced(performance.now());
    this.#parts.drop((part) => {
      // An object is valid in every revision, so it is adopted again.
      if (part.revision !== revision && (part.object ?? this.#stored.copyOf(part)) !== undefined) return true;
      if (part.object !== undefined && objects === undefined) return true;
      const isDue = part.revision !== revision || (part.first < from && hasToBePurged(part, from, nowMs));
      if (!isDue) this.#dueSince.delete(part);
      else if (!this.#dueSince.has(part)) this.#dueSince.set(part, nowMs);
      // Its deleted records must go also if it cannot be built again.
      const isOverdue = nowMs - (this.#dueSince.get(part) ?? nowMs) >= PURGE_MS;
      return isOverdue || part.next <= from || part.analyzer !== analyzer || hasDiverged(partition, part);
    });
    if (Math.abs(nowMs - this.#checkedMs) < CHECK_MS) return;
    this.#checkedMs = nowMs;
    this.#parts.dropMissing();
  }

  /** Whether there are records to index, or parts to build again. */
  get isBehind(): boolean {
    return this.#gaps().length > 0 || this.#outdated() !== undefined;
  }

  /** See PartitionState. */
  get hasStubs(): boolean {
    return this.#stored.hasStubs;
  }

  /** Begins an upload, a download or a listing in the background, if one is due. */
  exchange(): void {
    this.#stored.exchange(this.refillBytes);
  }

  /** Whether the next step should wait for more records. */
  isEarly(use: keyof typeof PACE_MS): boolean {
    const gaps = this.#gaps();
    return gaps.length <= 1 && this.#waits(gaps[0], use);
  }

  #waits(gap: ScanRange | undefined, use: keyof typeof PACE_MS): boolean {
    const { from = 0, to = this.#partition.to } = gap ?? {};
    if (to < this.#partition.to) return false;
    const last = this.#parts.all.at(-1);
    if (last === undefined || !this.#isGrowing || performance.now() - this.#steppedMs >= PACE_MS[use]) return false;
    return ((gap === undefined ? 0 : to - from) * last.weight) / (last.next - last.first) < ENOUGH;
  }

  /** Does one step of that work. Returns false if the log cannot be read yet. */
  async follow(signal: AbortSignal, use: keyof typeof PACE_MS = 'queried'): Promise<boolean> {
    this.#tools.decoder.expireSchemas();
    const [all, startMs, end] = [this.#gaps(), performance.now(), this.#partition.to];
    if (await this.#leader.copySome(this.#partition, all)) {
      this.#addedMs = performance.now();
      return true;
    }
    // The leader's pace is too slow for queries here.
    const overdue = this.#leader.overdue(all, end);
    const gaps = all.filter((gap) => overdue.includes(gap) || (use === 'queried' && gap.to === end));
    // The newest records come first. While they wait for more, or cannot be read yet, older ones are indexed.
    const skipsNewest = gaps.length > 1 && this.#waits(gaps.at(-1), use);
    let hasAdded = false;
    for (const { from, to } of gaps.slice(-2, skipsNewest ? -1 : undefined).reverse()) {
      hasAdded = await this.#build(Math.max(from, to - this.#backlogOffsets(to)), to, false, signal);
      if (!hasAdded) continue;
      if (to === this.#partition.to) this.#steppedMs = startMs;
      this.#addedMs = performance.now();
      this.tidy();
      this.exchange();
      break;
    }
    // Both in each step, so that neither a stream of records nor frequent compaction holds up the other.
    const old = this.#outdated();
    return (
      (old !== undefined && (await this.#build(Math.max(old.first, this.#partition.from), old.next, true, signal))) ||
      hasAdded
    );
  }

  /** Writes a part that begins at `first`. Unless it `isWhole`, it may end before `to`. */
  async #build(first: number, to: number, isWhole: boolean, signal: AbortSignal): Promise<boolean> {
    const own = this.#partition;
    const schemas = new Map<number | string, string>();
    this.#tools.decoder.onSchema = (key, fingerprint) => noteSchema(schemas, key, fingerprint);
    const decoder = this.#tools.decoder.forTopic(own.topic);
    const rows = new RecordRows(own.partition);
    // A part that is built again can be larger than it was, if it was read from a leader that had compacted more.
    const [rowsMax, bytesMax] = isWhole ? [2 * this.#tools.partRows, 2 * BYTES_MAX] : [this.#tools.partRows, BYTES_MAX];
    const isFull = (): boolean => rows.rowCount >= rowsMax || rows.bytes >= bytesMax;
    const endMs = performance.now() + STEP_MS;
    let next = first;
    reading: for await (const { records, isAppendTime, next: end } of logRecords(this.#tools, own, first, to, signal)) {
      try {
        for (const record of records) {
          let key = decoder.key(record);
          if (key instanceof Promise) key = await key;
          if (!rows.addJson(record, isAppendTime, key)) {
            const value = decoder.value(record);
            rows.addDecoded(record, isAppendTime, key, value instanceof Promise ? await value : value);
          }
          next = record.offset + 1;
          if (isFull()) break reading;
        }
      } catch (error) {
        if (!(error instanceof RecordsError)) throw error;
        if (end > next) this.#holes.set(next, end);
        break;
      }
      next = end;
      if (!isWhole && next > first && performance.now() >= endMs) break;
    }
    const hasHole = this.#holes.has(next);
    if (next === first || (isWhole && next < to && !isFull() && !hasHole)) return hasHole && !isWhole;
    const { revision, analyzer } = own;
    const origin = { first, next, epoch: epochAt(own, next - 1), revision, analyzer, schemas: [...schemas] };
    this.#parts.add(origin, rows.hasLeftOut ? mergedRows([rows]) : rows);
    // The old part may begin earlier, and would then hide the new one.
    if (isWhole) {
      this.#parts.deleteReplaced(Number.POSITIVE_INFINITY);
      this.exchange();
    }
    return true;
  }

  /** Merges some parts. Returns whether there was work to do. */
  tidy(): boolean {
    const { from, revision } = this.#partition;
    const pace = performance.now() - this.#addedMs < IDLE_MS || this.#isGrowing ? 'busy' : 'idle';
    // While records arrive, the leader's merges are copied.
    if (this.#leader.isFollowed && performance.now() - this.#addedMs < 2 * PACE_MS.unused) return false;
    return this.#parts.mergeSome((part) => part.first >= from && part.revision === revision, pace);
  }

  state(): PartitionState {
    const { topicId, partition, from, to, revision } = this.#partition;
    const { hasStubs } = this;
    const lag = Math.max(0, to - from);
    const state = { topicId, partition, sizeBytes: 0, records: 0, lag, hasKeys: false, hasStubs };
    for (const part of this.#parts.all) {
      state.sizeBytes += part.fileBytes;
      state.hasKeys ||= part.hasKeys;
      if (!part.isOutline || part.object !== undefined) state.records += part.rowCount;
      if (part.revision === revision) state.lag -= Math.max(0, Math.min(part.next, to) - Math.max(part.first, from));
    }
    return state;
  }

  /** A part that a query found damaged or outdated is made again from the log. */
  dropPath(path: string, isDamaged: boolean): void {
    const invalid = this.#parts.all.find((part) => part.path === path);
    if (invalid === undefined) return;
    this.#stored.refuse(invalid);
    this.#parts.drop((part) => part === invalid);
    if (isDamaged) this.#tools.onDamage(invalid.object?.key ?? path);
  }

  /** Replaces the oldest part by a stub or its outline. Returns the bytes that it had, 0 if there is none, and whether the object store has or will get it. */
  evictOldest(): { readonly bytes: number; readonly isStored: boolean } {
    const oldest = this.#parts.all.find(({ isOutline }) => !isOutline);
    if (oldest === undefined) return { bytes: 0, isStored: false };
    this.#parts.evict(oldest, this.#stored.copyOf(oldest)?.key);
    return { bytes: oldest.fileBytes, isStored: this.#partition.objects !== undefined };
  }

  dropAll(): void {
    this.#parts.drop(() => true);
  }

  delete(): void {
    this.#stored.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** The offsets that are in no part and should be indexed now, in ascending order. */
  #gaps(): ScanRange[] {
    const { partition, from, to } = this.#partition;
    const holes = Array.from(this.#holes, ([first, next]) => ({ from: first, to: next }));
    const covered = [...this.#parts.spans, ...holes, ...this.#stored.expected()];
    const within = covered.flatMap((each) => (each.from < to ? { partition, ...each } : []));
    return restOf([{ partition, from, to }], within).filter((gap) => !this.#stored.isHeldUp(gap));
  }

  /** Compaction and aborted transactions thin out the offsets, so the part behind them tells how many are needed. */
  #backlogOffsets(to: number): number {
    const { first = 0, next = 0, weight = 1 } = this.#parts.all.find((part) => part.first === to) ?? {};
    return BACKLOG_PARTS * Math.max(this.#tools.partRows, Math.ceil((next - first) / Math.max(weight, 1 / 16)));
  }

  #outdated(): KnownPart | undefined {
    const { all } = this.#parts;
    const outlines = all.filter((part) => part.isOutline && part.object === undefined && !this.#stored.mayHave(part));
    const newest = outlines.at(-1);
    const unstored = outlines.findLast((part) => this.#stored.wantsBuilt(part));
    const isWanted = (part: KnownPart): boolean =>
      this.#dueSince.has(part) || part === unstored || (part === newest && part.dataBytes < this.refillBytes);
    return all.findLast((part) => isWanted(part) && part.next <= this.#partition.to);
  }
}

/** For a part that begins before the log. A stub is as old as its object. */
function hasToBePurged(part: KnownPart, from: number, nowMs: number): boolean {
  const object = part.object && parsePartKey(part.object.key);
  return object === undefined ? nowMs - createdMs(part) >= PURGE_MS : isExpired(object, from, nowMs);
}
