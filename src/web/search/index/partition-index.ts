import { mkdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { PRIVATE_FOLDER } from '../../../base/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import type { SearchablePartition } from '../../api/index.ts';
import { createdMs, epochAt, hasDiverged, indexFiles, namesIn, noteSchema, RecordRows } from '../../store/index.ts';
import { headersOf } from '../../values/index.ts';
import { isDamage } from './damage.ts';
import { IndexFile } from './index-file.ts';
import { type LogSource, logRecords } from './log-records.ts';
import type { PartitionState } from './messages.ts';
import { survivingRows } from './surviving-rows.ts';

/** Maximum time for which one index file is written, because retention deletes only whole files. */
const FILE_MS = 86_400_000;
/** An index file that holds deleted records is built again after this time. Retention has usually deleted it by then. */
export const PURGE_MS = FILE_MS;
/** Limits of a transaction. Larger ones make a smaller index, but queries see them later. */
const [COMMIT_RECORDS, COMMIT_BYTES, COMMIT_MS] = [20_000, 4 * 2 ** 20, 500];
/** Time without new records after which small parts are merged sooner. */
const IDLE_MS = 2_000;
/** Interval for noticing files that were deleted by hand. */
const CHECK_MS = 2_000;

export interface IndexTools extends LogSource {
  readonly decoder: Decoder;
  /** An index file ends with about this many records. */
  readonly fileRecords: number;
  /** Called for each file that is deleted because of damage. */
  readonly onDamage?: (path: string) => void;
}

/** Follows one partition. The only writer of its index files. No method may be called while another is running. */
export class PartitionIndex {
  readonly #folder: string;
  readonly #tools: IndexTools;
  /** In offset order, without overlap. */
  #files: IndexFile[] = [];
  /** The only file whose words may be open. */
  #open: IndexFile | undefined;
  #partition: SearchablePartition;
  #addedMs = Number.NEGATIVE_INFINITY;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #isMerging = false;

  constructor(folder: string, partition: SearchablePartition, tools: IndexTools) {
    this.#folder = folder;
    this.#partition = partition;
    this.#tools = tools;
    mkdirSync(folder, PRIVATE_FOLDER);
    for (const listed of indexFiles(folder)) {
      try {
        const file = IndexFile.open(listed);
        if (file.first >= (this.#files.at(-1)?.next ?? 0)) this.#files.push(file);
      } catch (error) {
        if (!isDamage(error)) throw error;
        tools.onDamage?.(listed.path);
      }
    }
    for (const path of namesIn(folder).map((name) => join(folder, name)))
      if (!this.#files.some((file) => file.owns(path))) rmSync(path, { recursive: true, force: true });
    this.#dropInvalid(Date.now());
  }

  /** Takes the partition's current state, and deletes the index files that it makes invalid. */
  update(partition: SearchablePartition, nowMs = Date.now()): void {
    this.#partition = partition;
    this.#dropInvalid(nowMs);
    if (Math.abs(nowMs - this.#checkedMs) < CHECK_MS) return;
    this.#checkedMs = nowMs;
    const names = new Set(namesIn(this.#folder));
    for (const file of this.#files)
      if ([file, ...file.parts.all].some(({ path }) => !names.has(basename(path)))) this.#drop(file);
  }

  #dropInvalid(nowMs: number): void {
    const partition = this.#partition;
    for (const file of this.#files) {
      file.parts.deleteReplaced(performance.now());
      const last = file.parts.all.findLast(({ first }) => first < partition.to);
      const isGone = file.first < partition.from && file.next <= partition.from;
      const mayHoldDeleted = file.parts.all.some((part) => part.hasLostRows || part.revision !== partition.revision);
      if (!isGone) file.setStale(file.first < partition.from || mayHoldDeleted);
      const isOverdue = nowMs - (file.staleSinceMs ?? nowMs) >= PURGE_MS;
      const isOutdated = file.analyzer !== partition.analyzer || (last !== undefined && hasDiverged(partition, last));
      if (isGone || isOverdue || isOutdated) this.#drop(file);
    }
  }

  /** Whether there are records to index, or parts to compare with the compacted log. */
  get isBehind(): boolean {
    return this.#gap() !== undefined || this.#unrevised() !== undefined;
  }

  /** Does one step of that work. Returns false if the log cannot be read yet. */
  async follow(signal: AbortSignal): Promise<boolean> {
    this.#tools.decoder.expireSchemas();
    const gap = this.#gap();
    const file = gap === undefined ? undefined : (gap.file ?? this.#start(gap.from));
    const hasAdded = file !== undefined && (await this.#guarded(file, () => this.#add(file, gap!.to, signal)));
    // Both in each step, so that neither a stream of records nor frequent compaction holds up the other.
    const unrevised = this.#unrevised();
    const hasRevised =
      unrevised !== undefined && (await this.#guarded(unrevised, () => this.#revise(unrevised, signal)));
    return hasAdded || hasRevised;
  }

  /** Indexes some records after the file's last. Each is decoded once, for its words and its columns. */
  async #add(file: IndexFile, to: number, signal: AbortSignal): Promise<boolean> {
    const own = this.#partition;
    const { words } = this.#use(file);
    const schemas = new Map<number | string, string>();
    this.#tools.decoder.onSchema = (key, fingerprint) => noteSchema(schemas, key, fingerprint);
    const decoder = this.#tools.decoder.forTopic(own.topic);
    const rows = new RecordRows(own.partition);
    const rowsMax = Math.min(COMMIT_RECORDS, this.#tools.fileRecords);
    const endMs = performance.now() + COMMIT_MS;
    const first = file.next;
    let next = first;
    reading: for await (const { records, isAppendTime, next: end } of logRecords(this.#tools, own, first, to, signal)) {
      for (const record of records) {
        let [key, value] = [decoder.key(record), decoder.value(record)];
        if (key instanceof Promise || value instanceof Promise) [key, value] = await Promise.all([key, value]);
        const headers = headersOf(record.headers);
        words.add({ offset: record.offset, key: key.value, value: value.value, headers });
        rows.add({ record, isAppendTime, key, value, headers });
        next = record.offset + 1;
        if (rows.bytes >= COMMIT_BYTES) break reading;
      }
      next = end;
      if (rows.rowCount >= rowsMax || (next > first && performance.now() >= endMs)) break;
    }
    if (next === first) return false;
    const origin = { first, next, epoch: epochAt(own, next - 1), revision: own.revision, schemas: [...schemas] };
    file.parts.add(origin, rows);
    try {
      words.commit(next);
    } catch (error) {
      file.parts.dropLast();
      throw error;
    }
    this.#addedMs = performance.now();
    file.parts.mergeSome(own.revision, 'busy');
    return true;
  }

  /** Removes the records that compaction has removed from one part. Their words stay until the file is built again. */
  async #revise(file: IndexFile, signal: AbortSignal): Promise<boolean> {
    const own = this.#partition;
    const part = file.parts.all.find((each) => this.#isUnrevised(each))!;
    const from = Math.min(Math.max(part.first, own.from), part.next);
    const pieces = logRecords(this.#tools, own, from, part.next, signal);
    const survivors = await survivingRows(part.path, from, pieces, this.#tools.decoder.forTopic(own.topic));
    if (survivors === 'unread') return false;
    if (survivors === 'lacking') this.#drop(file);
    else file.parts.revise(part, own.revision, survivors.isKept, survivors.undecoded);
    return true;
  }

  /** Merges parts, and the words of a full index file, in idle time. Returns whether there was work to do. */
  async tidy(): Promise<boolean> {
    const pace = performance.now() - this.#addedMs < IDLE_MS ? 'busy' : 'idle';
    for (const file of this.#files) {
      const isFull = file.records >= this.#tools.fileRecords || file !== this.#files.at(-1);
      const step = (): boolean =>
        file.parts.mergeSome(this.#partition.revision, isFull ? 'complete' : pace) ||
        (isFull && !file.isClosed && this.#mergeWords(file));
      if (await this.#guarded(file, step)) return true;
    }
    return false;
  }

  #mergeWords(file: IndexFile): true {
    const { words } = this.#use(file);
    this.#isMerging = words.merge(!this.#isMerging);
    if (this.#isMerging) return true;
    words.finish();
    file.isClosed = true;
    this.release();
    return true;
  }

  state(): PartitionState {
    const { topicId, partition, from, to } = this.#partition;
    let covered = 0;
    for (const part of this.#files.flatMap(({ parts }) => parts.all))
      if (!this.#isUnrevised(part)) covered += Math.max(0, Math.min(part.next, to) - Math.max(part.first, from));
    return {
      topicId,
      partition,
      sizeBytes: this.#files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      records: this.#files.reduce((sum, { records }) => sum + records, 0),
      lag: Math.max(0, to - from - covered),
    };
  }

  /** An index file that a query found damaged or outdated is made again from the log. */
  dropPath(path: string, isDamaged: boolean): void {
    const file = this.#files.find((each) => each.path === path);
    if (file === undefined) return;
    if (isDamaged) this.#tools.onDamage?.(path);
    this.#drop(file);
  }

  /** Frees disk space. */
  dropOldest(): void {
    if (this.#files.length > 0) this.#drop(this.#files[0]!);
  }

  /** Closes the file that is open; the next record opens it again. */
  release(): void {
    this.#open?.release();
    this.#open = undefined;
    this.#isMerging = false;
  }

  delete(): void {
    this.release();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** After an error, words that were not committed are discarded. A damaged file is deleted. */
  async #guarded(file: IndexFile, step: () => boolean | Promise<boolean>): Promise<boolean> {
    try {
      return await step();
    } catch (error) {
      this.release();
      if (!isDamage(error)) throw error;
      this.dropPath(file.path, true);
      return true;
    }
  }

  /** The oldest offsets that are not indexed, and the index file that they continue, if any. */
  #gap(): { readonly file: IndexFile | undefined; readonly from: number; readonly to: number } | undefined {
    const { from: start, to: end } = this.#partition;
    let from = start;
    let at = 0;
    for (; at < this.#files.length && this.#files[at]!.first <= from; at++)
      from = Math.max(from, this.#files[at]!.next);
    const to = Math.min(end, this.#files[at]?.first ?? end);
    if (from >= to) return undefined;
    const before = this.#files[at - 1];
    const isFull =
      before === undefined ||
      before.next !== from ||
      before.isClosed ||
      before.records >= this.#tools.fileRecords ||
      (before.next > before.first && Date.now() - createdMs(before.path) > FILE_MS);
    return { file: isFull ? undefined : before, from, to };
  }

  #unrevised(): IndexFile | undefined {
    return this.#files.findLast(({ parts }) => parts.all.some((part) => this.#isUnrevised(part)));
  }

  #isUnrevised({ revision, next }: { readonly revision: string; readonly next: number }): boolean {
    return revision !== this.#partition.revision && next <= this.#partition.to;
  }

  #start(first: number): IndexFile {
    this.release();
    mkdirSync(this.#folder, PRIVATE_FOLDER);
    this.#open = IndexFile.create(this.#folder, first, this.#partition.analyzer);
    this.#files = [...this.#files, this.#open].sort((a, b) => a.first - b.first);
    return this.#open;
  }

  #use(file: IndexFile): IndexFile {
    if (this.#open !== file) this.release();
    this.#open = file;
    return file;
  }

  #drop(file: IndexFile): void {
    if (file === this.#open) this.release();
    this.#files = this.#files.filter((each) => each !== file);
    file.delete();
  }
}
