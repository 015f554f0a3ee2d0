import { isMissingPath, LongSteps } from '../../../base/index.ts';
import { batchRecords, eachRecord, KafkaError } from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import { ErrorCode, iterateBatches, RecordsError } from '../../../protocol/index.ts';
import { readBatches, type ScanRange } from '../../scan/index.ts';
import { type LogPiece, type LogSource, logRecords } from '../follower/log-records.ts';
import { ObjectReadError } from '../objects/object-bytes.ts';
import { epochAt } from '../parts/names.ts';
import { DamagedStoreError } from '../parts/part-file.ts';
import { SCHEMAS_MAX } from '../parts/part-list.ts';
import { type InvalidFile, type StoredPartition, type UsablePart, usableParts } from '../parts/usable-parts.ts';
import type { KeyTable, KnownRecord, Progress } from './key-table.ts';
import type { MarkedTopic, MarksRequest } from './messages.ts';
import { addIds, addKeys, addPart } from './record-keys.ts';

/** Added records are compared with the others in batches of this size. */
const BATCH_RECORDS = 2 ** 18;
/** `readParts` ends after this many offsets, so that other topics and requests get a turn. */
const FOLLOWED_OFFSETS = 2 ** 19;
/** Records this close to each other are read together. */
const NEAR_OFFSETS = 1_000;

export interface ReaderTools extends LogSource {
  /** That of the topic, for this reader alone. */
  readonly decoder: Decoder;
  /** The offset at which a leader epoch has ended; -1 if the log does not know it. */
  readonly epochEnd: (partition: number, epoch: number) => Promise<number>;
  readonly onInvalid: (file: InvalidFile) => void;
}

/** The marks depend on tombstones that compaction may have removed, so the table needs exact parts. */
export class InexactError extends Error {}

/** Called when the table is settled and has changed. */
type OnBatch = (table: KeyTable) => Promise<void>;

/** Brings tables up to the ranges of one request; or, without a request, up to the parts that the store has. */
export class TableReader {
  readonly topic: string;
  /** Some records count that should not, so the table is of no use. */
  hasFailedToSettle = false;
  readonly #own: MarkedTopic;
  readonly #request: MarksRequest | undefined;
  readonly #ranges: readonly ScanRange[];
  readonly #stored: ReadonlyMap<number, StoredPartition>;
  readonly #tools: ReaderTools;
  readonly #steps = new LongSteps();

  constructor(own: MarkedTopic | MarksRequest, tools: ReaderTools) {
    this.topic = own.topic;
    this.#own = own;
    this.#request = 'ranges' in own ? own : undefined;
    this.#ranges = this.#request?.ranges ?? own.stored;
    this.#stored = new Map(own.stored.map((each) => [each.partition, each]));
    this.#tools = tools;
  }

  /**
   * Whether the log still gives the table's marks. Retention and compaction leave a superseded record superseded, unless
   * the winner was in another partition.
   */
  async matchesLog(table: KeyTable): Promise<boolean> {
    const { decoder } = this.#tools;
    decoder.expireSchemas();
    for (const [key, fingerprint] of table.schemas) if ((await decoder.fingerprint(key)) !== fingerprint) return false;
    const starts = new Map(this.#ranges.map(({ partition, from }) => [partition, from]));
    const hasRecords = table.progress.some(({ seen }, partition) => seen > (starts.get(partition) ?? 0));
    if (!hasRecords && table.onDisk.length > 0) return false;
    const verdicts = this.#ranges.map(async ({ partition, from }) => {
      const progress = table.progress[partition];
      if (progress === undefined) return true;
      if (from < progress.first || from > progress.firstWinner) return false;
      const own = this.#stored.get(partition);
      const revision = own?.isExact === true ? own.revision : '';
      const isKnown = revision !== '' && progress.revision !== '';
      const mayHaveChanged = isKnown ? revision !== progress.revision : this.#request !== undefined;
      // Without compaction, another revision means a repair.
      if (mayHaveChanged && (table.hasWinningTombstone || (isKnown && !own!.isCompacted))) return false;
      table.mayBeOutdated ||= mayHaveChanged && progress.seen > progress.first;
      return this.#hasRecordsOf(partition, progress);
    });
    return !(await Promise.all(verdicts)).includes(false);
  }

  /** A recovery can give offsets to other records. */
  async #hasRecordsOf(partition: number, progress: Progress): Promise<boolean> {
    const { first, seen, epoch } = progress;
    const leaderEpoch = this.#request?.epochs.get(partition);
    if (seen === first || (leaderEpoch ?? Infinity) <= epoch) return true;
    if (leaderEpoch === undefined) {
      const own = this.#stored.get(partition)!;
      return epochAt(own, Math.min(seen, own.to) - 1) <= epoch;
    }
    return (await this.#tools.epochEnd(partition, epoch)) >= seen;
  }

  /** Throws InexactError, and KafkaError also if some records cannot be read yet. The table keeps what was read. */
  async read(table: KeyTable, onBatch: OnBatch): Promise<void> {
    await this.#readRanges(table, onBatch);
    if (table.hasWinningTombstone && table.mayBeOutdated) throw new InexactError();
  }

  async #readRanges(table: KeyTable, onBatch: OnBatch): Promise<void> {
    await this.#settling(table, onBatch, async () => {
      for (const range of this.#ranges) {
        const progress = this.#open(table, range);
        progress.epoch = Math.max(progress.epoch, this.#request!.epochs.get(range.partition) ?? -1);
        const stable = range.held?.from ?? range.to;
        for (const part of await this.#partsOf({ ...range, from: progress.next })) {
          await this.#readLog(table, range, part.from, onBatch);
          await this.#readPart(table, part, onBatch);
        }
        await this.#readLog(table, range, stable, onBatch);
        if (stable < range.to && progress.next < range.to) await this.#readHeld(table, range, onBatch);
      }
    });
  }

  /** Reads parts up to the first offset that has none. Returns whether it has left some for the next call. */
  async readParts(table: KeyTable, onBatch: OnBatch): Promise<boolean> {
    let left = FOLLOWED_OFFSETS;
    await this.#settling(table, onBatch, async () => {
      for (const own of this.#own.stored) {
        const progress = this.#open(table, own);
        for (const part of left > 0 ? await this.#partsOf({ ...own, from: progress.next }) : []) {
          if (part.from > progress.next || left <= 0) break;
          progress.epoch = Math.max(progress.epoch, epochAt(own, part.to - 1));
          await this.#readPart(table, part, onBatch);
          if (progress.next === part.to) left -= part.to - part.from;
        }
      }
    });
    return left <= 0;
  }

  /** Those of the records that the log no longer has. */
  async compactedAmong(records: readonly KnownRecord[]): Promise<KnownRecord[]> {
    const lost: KnownRecord[] = [];
    for (const [partition, own] of Map.groupBy(records, (each) => each.partition)) {
      if (this.#stored.get(partition)?.isCompacted === false) continue;
      const missing = new Set(own.map(({ offset }) => offset));
      const offsets = Float64Array.from(missing).sort();
      for (let first = 0, last = 0; first < offsets.length; first = ++last) {
        while (offsets[last + 1]! - offsets[last]! <= NEAR_OFFSETS) last++;
        for await (const piece of this.#logRecords(partition, offsets[first]!, offsets[last]! + 1))
          for (const { offset } of piece.records) missing.delete(offset);
      }
      for (const each of own) if (missing.has(each.offset)) lost.push(each);
    }
    return lost;
  }

  #logRecords(partition: number, from: number, to: number): AsyncGenerator<LogPiece, void> {
    const { topic, topicId, source } = this.#request!;
    const flushedOffset = source.flushedOffsets?.[partition] ?? -1;
    return logRecords(this.#tools, { topic, topicId, partition, dataDir: source.dataDir, flushedOffset }, from, to);
  }

  async #settling(table: KeyTable, onBatch: OnBatch, work: () => Promise<void>): Promise<void> {
    const reached = (): number => table.progress.reduce((sum, { first, next }) => sum + next - first, 0);
    const before = reached();
    try {
      await work();
    } finally {
      this.#settle(table);
    }
    if (reached() > before) await onBatch(table);
  }

  #settle(table: KeyTable): void {
    const hadFailed = this.hasFailedToSettle;
    this.hasFailedToSettle = true;
    table.settle();
    this.hasFailedToSettle = hadFailed;
  }

  #open(table: KeyTable, { partition, from }: ScanRange): Progress {
    const [progress, own] = [table.open(partition, from), this.#stored.get(partition)];
    progress.next = Math.max(progress.next, from);
    if (own?.isExact === true) progress.revision = own.revision;
    return progress;
  }

  async #partsOf(range: ScanRange): Promise<UsablePart[]> {
    const { decoder, onInvalid } = this.#tools;
    if (range.from >= range.to) return [];
    return usableParts(this.#own.stored, [range], { fingerprintOf: (key) => decoder.fingerprint(key), onInvalid });
  }

  /**
   * A part may have records that compaction has removed since, or lack some that the leader still has. These are
   * superseded or tombstones, and matter only if a tombstone wins against another partition.
   */
  async #readPart(table: KeyTable, part: UsablePart, onBatch: OnBatch): Promise<void> {
    const isUsable = part.isExact || (this.#stored.get(part.partition)!.isCompacted && !table.needsExactParts);
    try {
      if (!isUsable || !addPart(table, part, this.#own.kind)) return;
    } catch (error) {
      if (error instanceof DamagedStoreError) return this.#tools.onInvalid({ kind: 'damaged', path: part.path });
      if (error instanceof ObjectReadError && error.failure !== 'down')
        return this.#tools.onInvalid({ kind: error.failure === 'missing' ? 'outdated' : 'damaged', path: part.path });
      if (error instanceof ObjectReadError || isMissingPath(error)) return;
      throw error;
    }
    table.mayBeOutdated ||= !part.isExact;
    if (this.#own.kind === 'current') for (const each of part.summary.schemas) noteSchema(table, ...each);
    await this.#reach(table, part.partition, part.to, onBatch);
  }

  async #readLog(table: KeyTable, { partition }: ScanRange, to: number, onBatch: OnBatch): Promise<void> {
    const progress = table.progress[partition]!;
    for await (const { records, next } of this.#logRecords(partition, progress.next, to)) {
      await this.#add(table, partition, records);
      await this.#reach(table, partition, next, onBatch);
    }
    if (progress.next < to)
      throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE, 'its leader is new', `${this.topic}-${partition}`);
  }

  /** The committed records behind an open transaction. They are read again until it has ended. */
  async #readHeld(table: KeyTable, { partition, to, held }: ScanRange, onBatch: OnBatch): Promise<void> {
    const progress = table.progress[partition]!;
    const [from, source] = [progress.next, { ...this.#request!.source, held: new Map([[partition, held!]]) }];
    progress.seen = Math.max(progress.seen, to);
    for await (const batches of readBatches(source, { topic: this.topic, partition }, from, to))
      for (const at of iterateBatches(batches)) {
        await this.#add(table, partition, eachRecord(batchRecords(batches, at, from, to)));
        await this.#reach(table, partition, from, onBatch);
      }
  }

  async #add(table: KeyTable, partition: number, records: LogPiece['records']): Promise<void> {
    const { decoder } = this.#tools;
    if (this.#own.kind === 'current') {
      decoder.onSchema = (key, fingerprint) => noteSchema(table, key, fingerprint);
      return addKeys(table, partition, records, decoder);
    }
    try {
      addIds(table, partition, records);
    } catch (error) {
      // The query's scan names a batch that cannot be decoded.
      if (!(error instanceof RecordsError)) throw error;
    }
  }

  async #reach(table: KeyTable, partition: number, next: number, onBatch: OnBatch): Promise<void> {
    const progress = table.progress[partition]!;
    progress.next = next;
    progress.seen = Math.max(progress.seen, next);
    if (table.addedCount >= BATCH_RECORDS) {
      this.#settle(table);
      await onBatch(table);
    }
    if (this.#steps.isOver) await this.#steps.next();
    if (this.#request !== undefined && Atomics.load(this.#request.stop, 0) !== 0)
      throw new Error('the request has ended');
  }
}

function noteSchema({ schemas }: KeyTable, key: number | string, fingerprint: string): void {
  if (schemas.size < SCHEMAS_MAX) schemas.getOrInsert(key, fingerprint);
}
