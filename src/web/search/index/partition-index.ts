import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { batchRecords, type Fetcher, type ReadNetwork, visibleBatches } from '../../../client/index.ts';
import { batchHeader, iterateBatches } from '../../../protocol/index.ts';
import type { SearchablePartition } from '../../api/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import { readCommittedRange } from '../../scan/index.ts';
import { toDocument } from '../document/document.ts';
import type { PartitionState } from './messages.ts';
import { deleteSlice, sliceBytes, sliceFiles } from './slice-file.ts';
import { SliceWriter } from './slice-writer.ts';

/** A slice ends after so long at the latest: retention deletes whole slices. */
const SLICE_MS = 86_400_000;
/** Records in one transaction: larger ones make a smaller index, and searches see them later. */
const COMMIT_RECORDS = 20_000;
const COMMIT_MS = 500;
const NOTHING = Buffer.alloc(0);

/** Fewer records are asked for without opening files. */
const TAIL_RECORDS = 20_000;
const TAIL_LIMITS = { maxBytes: 1024 * 1024, maxWaitMs: 0 };

export interface IndexTools {
  readonly network: ReadNetwork;
  readonly fetcher: Pick<Fetcher, 'read'>;
  readonly decoder: Decoder;
  /** A slice ends with about so many records. */
  readonly sliceRecords: number;
}

/** What is known of a slice while its file is closed. */
type Slice = Pick<SliceWriter, 'path' | 'first' | 'next' | 'records' | 'isClosed'>;

/** Follows one partition. The only writer of its slices. */
export class PartitionIndex {
  readonly #folder: string;
  readonly #network: ReadNetwork;
  readonly #fetcher: IndexTools['fetcher'];
  readonly #sliceRecords: number;
  readonly #decoder: Decoder;
  /** By offset; they don't overlap. One of them can be open, and is a writer then. */
  #slices: Slice[];
  #open: SliceWriter | undefined;
  #partition: SearchablePartition;
  /** When the newest slice was started, on the monotonic clock. */
  #startedMs = performance.now();
  #isMerging = false;

  constructor(folder: string, partition: SearchablePartition, { network, fetcher, decoder, sliceRecords }: IndexTools) {
    this.#sliceRecords = sliceRecords;
    this.#folder = folder;
    this.#partition = partition;
    this.#network = network;
    this.#fetcher = fetcher;
    this.#decoder = decoder;
    mkdirSync(folder, { recursive: true });
    this.#slices = [];
    for (const path of sliceFiles(folder)) {
      const slice = inspect(path);
      const before = this.#slices.at(-1);
      if (slice === undefined || (before !== undefined && slice.first < before.next)) deleteSlice(path);
      else this.#slices.push(slice);
    }
  }

  /** Deletes slices whose records are all deleted, but not the file that is being written. */
  update(partition: SearchablePartition): void {
    this.#partition = partition;
    const gone = this.#slices.filter(({ first, next }) => first < partition.from && next <= partition.from);
    for (const slice of gone) if (slice !== this.#open) this.#drop(slice);
    // Whoever deletes a file wants it to be made again.
    for (const slice of this.#slices.filter(({ path }) => !existsSync(path))) this.#drop(slice);
  }

  /** Whether there are records to index. */
  get isBehind(): boolean {
    return this.#gap() !== undefined;
  }

  /** Indexes some records, the oldest that are missing. Returns false if they cannot be read yet. */
  async follow(signal: AbortSignal): Promise<boolean> {
    const gap = this.#gap();
    if (gap === undefined) return true;
    const { from, to } = gap;
    const writer = gap.slice === undefined ? this.#start(from) : this.#write(gap.slice);
    this.#decoder.expireSchemas();
    this.#decoder.onSchema = (key, fingerprint) => writer.noteSchema(key, fingerprint);
    const startMs = performance.now();
    let done = from;
    let count = 0;
    const { topic, partition } = this.#partition;
    for await (const { batches, next } of this.#read(from, to, signal)) {
      for (const at of iterateBatches(batches)) {
        for (const record of batchRecords(batches, at, done, to)) {
          const document = toDocument(record, topic, partition, this.#decoder);
          writer.add(document instanceof Promise ? await document : document);
          count++;
        }
        done = Math.max(done, batchHeader.lastOffset(batches, at) + 1);
        if (count >= Math.min(COMMIT_RECORDS, this.#sliceRecords) || performance.now() - startMs >= COMMIT_MS) {
          writer.commit(Math.min(to, done));
          return true;
        }
      }
      done = Math.max(done, next);
    }
    if (done === from) return false;
    writer.commit(Math.min(to, done));
    return true;
  }

  /**
   * A large part is read from the files of the log, and the newest records as a consumer gets them. `next` is behind markers and aborted
   * records as well. Never goes further than what was really read: a leader that was just elected may not know yet what is committed.
   */
  async *#read(
    from: number,
    to: number,
    signal: AbortSignal,
  ): AsyncGenerator<{ readonly batches: Buffer; readonly next: number }, void> {
    const { topic, topicId, partition } = this.#partition;
    let isEmpty = true;
    if (to - from > TAIL_RECORDS) {
      for await (const batches of readCommittedRange(this.#network, this.#partition, from, to, signal)) {
        isEmpty = false;
        yield { batches, next: from };
      }
    }
    for (let offset = from; isEmpty && offset < to; ) {
      const fetched = await this.#fetcher.read({ topic, topicId, partition, offset }, TAIL_LIMITS);
      if (fetched.nextOffset === offset) return;
      offset = fetched.nextOffset;
      for (const batches of visibleBatches(fetched, to)) yield { batches, next: from };
      yield { batches: NOTHING, next: offset };
    }
  }

  /** Joins the parts of a full slice while there is nothing else to do. Returns whether there was something. */
  tidy(): boolean {
    const slice = this.#slices.find(
      (each) => !each.isClosed && (each.records >= this.#sliceRecords || each !== this.#slices.at(-1)),
    );
    if (slice === undefined) return false;
    const writer = this.#write(slice);
    const isUnfinished = writer.merge(!this.#isMerging);
    if (!isUnfinished) writer.finish();
    this.#isMerging = isUnfinished;
    return true;
  }

  state(): PartitionState {
    const { topicId, partition, from, to } = this.#partition;
    let covered = 0;
    for (const slice of this.#slices) covered += Math.max(0, Math.min(slice.next, to) - Math.max(slice.first, from));
    return {
      topicId,
      partition,
      sizeBytes: this.#slices.reduce((sum, { path }) => sum + sliceBytes(path), 0),
      records: this.#slices.reduce((sum, { records }) => sum + records, 0),
      lag: Math.max(0, to - from - covered),
    };
  }

  /** A file that cannot be read is made again from the log. */
  dropPath(path: string): void {
    const slice = this.#slices.find((each) => each.path === path);
    if (slice !== undefined) this.#drop(slice);
  }

  /** Closes the file that is open; the next record opens it again. */
  release(): void {
    const open = this.#open;
    if (open === undefined) return;
    const { path, first, next, records, isClosed } = open;
    this.#slices = this.#slices.map((each) => (each === open ? { path, first, next, records, isClosed } : each));
    this.#open = undefined;
    this.#isMerging = false;
    open.close();
  }

  delete(): void {
    this.release();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** The oldest offsets that are not indexed, and the slice that they continue, if there is one. */
  #gap(): { readonly slice: Slice | undefined; readonly from: number; readonly to: number } | undefined {
    const { from: start, to: end } = this.#partition;
    let from = start;
    let at = 0;
    for (; at < this.#slices.length && this.#slices[at]!.first <= from; at++)
      from = Math.max(from, this.#slices[at]!.next);
    const to = Math.min(end, this.#slices[at]?.first ?? end);
    if (from >= to) return undefined;
    const before = this.#slices[at - 1];
    const isNewest = at === this.#slices.length;
    const isFull =
      before === undefined ||
      before.next !== from ||
      before.isClosed ||
      before.records >= this.#sliceRecords ||
      (isNewest && performance.now() - this.#startedMs > SLICE_MS);
    return { slice: isFull ? undefined : before, from, to };
  }

  #start(first: number): SliceWriter {
    this.release();
    mkdirSync(this.#folder, { recursive: true });
    const writer = SliceWriter.create(this.#folder, first);
    this.#slices = [...this.#slices, writer].sort((a, b) => a.first - b.first);
    this.#startedMs = performance.now();
    this.#open = writer;
    return writer;
  }

  #write(slice: Slice): SliceWriter {
    if (this.#open !== undefined && this.#open === slice) return this.#open;
    this.release();
    const writer = SliceWriter.open(slice.path);
    this.#slices = this.#slices.map((each) => (each === slice ? writer : each));
    this.#open = writer;
    return writer;
  }

  #drop(slice: Slice): void {
    if (slice === this.#open) this.release();
    this.#slices = this.#slices.filter(({ path }) => path !== slice.path);
    deleteSlice(slice.path);
  }
}

/** Undefined if the file is damaged. */
function inspect(path: string): Slice | undefined {
  try {
    const writer = SliceWriter.open(path);
    writer.close();
    const { first, next, records, isClosed } = writer;
    return { path, first, next, records, isClosed };
  } catch {
    return undefined;
  }
}
