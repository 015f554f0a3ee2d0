import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { batchRecords, eachRecord, type Fetcher, type ReadNetwork, visibleBatches } from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import { batchHeader, iterateBatches } from '../../../protocol/index.ts';
import type { SearchablePartition } from '../../api/index.ts';
import { readCommittedRange } from '../../scan/index.ts';
import { toDocument } from '../document/document.ts';
import { isDamage } from './damage.ts';
import { deleteIndexFile, fileBytes, indexFiles } from './index-file.ts';
import { IndexFileWriter } from './index-file-writer.ts';
import type { PartitionState } from './messages.ts';

/** Maximum time for which one index file is written, because retention deletes only whole files. */
const FILE_MS = 86_400_000;
/** Records per transaction. Larger transactions make a smaller index, but searches see them later. */
const COMMIT_RECORDS = 20_000;
const COMMIT_MS = 500;
const NOTHING = Buffer.alloc(0);

/** Fewer records than this are fetched from the broker instead of being read from segment files. */
const TAIL_RECORDS = 20_000;
const TAIL_LIMITS = { maxBytes: 1024 * 1024, maxWaitMs: 0 };

export interface IndexTools {
  readonly network: ReadNetwork;
  readonly fetcher: Pick<Fetcher, 'read'>;
  readonly decoder: Decoder;
  /** An index file ends with about this many records. */
  readonly fileRecords: number;
  /** Called for each file that is deleted because of damage. */
  readonly onDamage?: (path: string) => void;
}

/** The state of an index file while it is closed. */
type IndexFile = Pick<IndexFileWriter, 'path' | 'first' | 'next' | 'records' | 'isClosed'>;

/** Follows one partition. The only writer of its index files. */
export class PartitionIndex {
  readonly #folder: string;
  readonly #network: ReadNetwork;
  readonly #fetcher: IndexTools['fetcher'];
  readonly #fileRecords: number;
  readonly #decoder: Decoder;
  readonly #onDamage: IndexTools['onDamage'];
  /** The index files in offset order, without overlap. At most one is open, as a writer. */
  #files: IndexFile[];
  #open: IndexFileWriter | undefined;
  #partition: SearchablePartition;
  /** When the newest index file was started, on the monotonic clock. */
  #startedMs = performance.now();
  #isMerging = false;

  constructor(folder: string, partition: SearchablePartition, tools: IndexTools) {
    const { network, fetcher, decoder, fileRecords, onDamage } = tools;
    this.#onDamage = onDamage;
    this.#fileRecords = fileRecords;
    this.#folder = folder;
    this.#partition = partition;
    this.#network = network;
    this.#fetcher = fetcher;
    this.#decoder = decoder;
    mkdirSync(folder, { recursive: true });
    this.#files = [];
    for (const path of indexFiles(folder)) {
      const file = inspect(path);
      if (file === undefined) onDamage?.(path);
      const before = this.#files.at(-1);
      if (file === undefined || (before !== undefined && file.first < before.next)) deleteIndexFile(path);
      else this.#files.push(file);
    }
  }

  /** Deletes index files whose records are all deleted, but not the file that is being written. */
  update(partition: SearchablePartition): void {
    this.#partition = partition;
    const gone = this.#files.filter(({ first, next }) => first < partition.from && next <= partition.from);
    for (const file of gone) if (file !== this.#open) this.#drop(file);
    // A file that was deleted by hand is built again.
    for (const file of this.#files.filter(({ path }) => !existsSync(path))) this.#drop(file);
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
    const writer = gap.file === undefined ? this.#start(from) : this.#write(gap.file);
    this.#decoder.expireSchemas();
    this.#decoder.onSchema = (key, fingerprint) => writer.noteSchema(key, fingerprint);
    const startMs = performance.now();
    let done = from;
    let count = 0;
    const { topic, partition } = this.#partition;
    for await (const { batches, next } of this.#read(from, to, signal)) {
      for (const at of iterateBatches(batches)) {
        for (const record of eachRecord(batchRecords(batches, at, done, to))) {
          const document = toDocument(record, topic, partition, this.#decoder);
          writer.add(document instanceof Promise ? await document : document);
          count++;
        }
        done = Math.max(done, batchHeader.lastOffset(batches, at) + 1);
        if (count >= Math.min(COMMIT_RECORDS, this.#fileRecords) || performance.now() - startMs >= COMMIT_MS) {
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
   * Reads a large backlog from the segment files, and the newest records as a consumer does. `next` also passes markers
   * and aborted records, but never what was not read: a new leader may not yet know what is committed.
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

  /** Merges a full index file in idle time. Returns whether there was work to do. */
  tidy(): boolean {
    const file = this.#files.find(
      (each) => !each.isClosed && (each.records >= this.#fileRecords || each !== this.#files.at(-1)),
    );
    if (file === undefined) return false;
    const writer = this.#write(file);
    const isUnfinished = writer.merge(!this.#isMerging);
    if (!isUnfinished) writer.finish();
    this.#isMerging = isUnfinished;
    return true;
  }

  state(): PartitionState {
    const { topicId, partition, from, to } = this.#partition;
    let covered = 0;
    for (const file of this.#files) covered += Math.max(0, Math.min(file.next, to) - Math.max(file.first, from));
    return {
      topicId,
      partition,
      sizeBytes: this.#files.reduce((sum, { path }) => sum + fileBytes(path), 0),
      records: this.#files.reduce((sum, { records }) => sum + records, 0),
      lag: Math.max(0, to - from - covered),
    };
  }

  /** A damaged file is made again from the log. */
  dropPath(path: string): void {
    const file = this.#files.find((each) => each.path === path);
    if (file === undefined) return;
    this.#onDamage?.(path);
    this.#drop(file);
  }

  /** Closes the file that is open; the next record opens it again. */
  release(): void {
    const open = this.#open;
    if (open === undefined) return;
    const { path, first, next, records, isClosed } = open;
    this.#files = this.#files.map((each) => (each === open ? { path, first, next, records, isClosed } : each));
    this.#open = undefined;
    this.#isMerging = false;
    open.close();
  }

  delete(): void {
    this.release();
    rmSync(this.#folder, { recursive: true, force: true });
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
    const isNewest = at === this.#files.length;
    const isFull =
      before === undefined ||
      before.next !== from ||
      before.isClosed ||
      before.records >= this.#fileRecords ||
      (isNewest && performance.now() - this.#startedMs > FILE_MS);
    return { file: isFull ? undefined : before, from, to };
  }

  #start(first: number): IndexFileWriter {
    this.release();
    mkdirSync(this.#folder, { recursive: true });
    const writer = IndexFileWriter.create(this.#folder, first);
    this.#files = [...this.#files, writer].sort((a, b) => a.first - b.first);
    this.#startedMs = performance.now();
    this.#open = writer;
    return writer;
  }

  #write(file: IndexFile): IndexFileWriter {
    if (this.#open !== undefined && this.#open === file) return this.#open;
    this.release();
    const writer = IndexFileWriter.open(file.path);
    this.#files = this.#files.map((each) => (each === file ? writer : each));
    this.#open = writer;
    return writer;
  }

  #drop(file: IndexFile): void {
    if (file === this.#open) this.release();
    this.#files = this.#files.filter(({ path }) => path !== file.path);
    deleteIndexFile(file.path);
  }
}

/** Undefined if the file is damaged. */
function inspect(path: string): IndexFile | undefined {
  try {
    const writer = IndexFileWriter.open(path);
    writer.close();
    const { first, next, records, isClosed } = writer;
    return { path, first, next, records, isClosed };
  } catch (error) {
    if (isDamage(error)) return undefined;
    throw error;
  }
}
