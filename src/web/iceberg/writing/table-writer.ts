import { randomUUID } from 'node:crypto';
import { backoffMs, type Clock, counted, type Logger } from '../../../base/index.ts';
import { type IcebergSettings, parsePartitionBy } from '../../../config/index.ts';
import type { ObjectStore } from '../../../object-store/index.ts';
import type { SchemaSource } from '../../../schemas/index.ts';
import type { IcebergTable, TablePointer, TableReport } from '../../api/index.ts';
import { RECORD_COLUMNS } from '../columns/record-columns.ts';
import { dropTable, type Swap } from '../drop-table.ts';
import { specFor } from '../format/partition-spec.ts';
import { emptyMetadata, expiredCount, schemaOf, withSpec } from '../format/table-metadata.ts';
import { isOutOfMemory, type ParquetEngine } from '../parquet/engine.ts';
import { newLocation, type Remove, TableFolder } from '../table-folder.ts';
import { Append, type AppendLimits } from './append.ts';
import { Commit, loadVersion, type TableVersion } from './commit.ts';
import { Merger } from './merger.ts';
import { type Gap, offsetsOf, withProgress } from './progress.ts';
import type { Bounds, TopicSource } from './topic-source.ts';
import { removeUnusedFiles } from './unused-files.ts';

export const LIMITS: AppendLimits = { bytesMax: 96 * 1024 * 1024, filesMax: 1_000 };
/** After each failure for lack of memory, the next one applies. With `bytesMax: 1`, an append has one record. */
const SMALLER_LIMITS: readonly AppendLimits[] = [
  { ...LIMITS, bytesMax: 8 * 1024 * 1024 },
  { ...LIMITS, bytesMax: 1 },
  { ...LIMITS, bytesMax: 1, isUntyped: true },
];
/** Maximum time between two looks at the topic. */
const LOOK_MS = 5_000;
/** This many waiting records are written before the interval has passed, since retention by size may wait for them. */
const EARLY_RECORDS = 100_000;
/** Maximum time between two removals of unused files, each of which lists the table's folder. */
const TIDY_MS = 3_600_000;
const [RETRY_MS, RETRY_MS_MAX] = [1_000, 30_000];
const MERGE_RETRY_MS_MAX = 600_000;

export interface WriterParts {
  readonly store: ObjectStore;
  readonly engine: ParquetEngine;
  readonly schemas: SchemaSource;
  readonly source: TopicSource;
  readonly swap: Swap;
  readonly remove: Remove;
  readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>;
  readonly logger: Pick<Logger, 'warn'>;
  readonly limits?: AppendLimits;
}

/** Another writer has committed first. */
class ConflictError extends Error {}

/** Writes one table. Keeps nothing that it needs after a restart, and may run beside another writer of the table. */
export class TableWriter {
  readonly #parts: WriterParts;
  readonly #merger = new Merger();
  #table: IcebergTable;
  #version: TableVersion | undefined;
  #report: TableReport;
  /** The last commit has left records unread. */
  #isBehind = false;
  #mayMerge = true;
  #isTidy = false;
  /** Monotonic times before which no turn and no maintenance takes place. */
  #turnMs = 0;
  #maintenanceMs = 0;
  /** Monotonic time of the last removal of files. */
  #tidiedMs = Number.NEGATIVE_INFINITY;
  #failures = 0;
  #maintenanceFailures = 0;
  #maintenanceError: string | null = null;

  constructor(table: IcebergTable, parts: WriterParts) {
    this.#table = table;
    this.#parts = parts;
    this.#report = { id: table.id, lagRecords: null, completeMs: 0, error: null, warning: null };
  }

  get isDue(): boolean {
    return this.#parts.clock.monotonicMs() >= this.#turnMs;
  }

  /** Whether the table has a request to flush that no turn has seen. */
  isAskedBy({ flushMs }: IcebergTable): boolean {
    return flushMs !== undefined && flushMs !== this.#table.flushMs;
  }

  /** Does a bounded amount of work: at most one append, one merge and one cleanup. Never rejects. */
  async turn(table: IcebergTable): Promise<TableReport> {
    const { clock, engine } = this.#parts;
    this.#table = table;
    let error: string | null = null;
    let pauseMs = 0;
    try {
      const problem = await this.#follow();
      await this.#maintain();
      if (problem !== undefined) throw problem;
      this.#failures = 0;
      const isMerging = this.#mayMerge && this.#maintenanceError === null;
      if (!this.#isBehind && !isMerging) pauseMs = Math.min(LOOK_MS, this.#settings.commitIntervalMs);
    } catch (failure) {
      if (!(failure instanceof ConflictError)) error = (failure as Error).message;
      pauseMs = backoffMs(++this.#failures, RETRY_MS, RETRY_MS_MAX);
    }
    await engine.clear().catch((failure: Error) => {
      error ??= failure.message;
    });
    this.#turnMs = clock.monotonicMs() + pauseMs;
    return { ...this.#report, error: error ?? this.#maintenanceError };
  }

  get #settings(): IcebergSettings {
    return this.#table.settings!;
  }

  get #folder(): TableFolder {
    return new TableFolder(this.#parts.store, this.#version!.pointer.location);
  }

  /** Appends new records if that is due. Returns the error of a partition that cannot be read, while the others go on. */
  async #follow(): Promise<Error | undefined> {
    const { clock, source } = this.#parts;
    const nowMs = clock.wallMs();
    const found = await source.bounds();
    const { pointer, metadata } = await this.#open(found);
    const offsets = offsetsOf(metadata);
    const bounds = found.map((each, partition) => {
      if (each instanceof Error || each.end >= (offsets[partition] ?? 0)) return each;
      return new Error(
        `partition ${partition} ends at ${each.end}, but the table has it up to ${offsets[partition]}: if the topic has lost records, drop the table`,
      );
    });
    const problem = bounds.find((each) => each instanceof Error);
    const measure = (): number => {
      const next = offsetsOf(this.#version!.metadata);
      const lag = bounds.reduce((sum, each, at) => sum + (each instanceof Error ? 0 : each.end - (next[at] ?? 0)), 0);
      const completeMs = lag === 0 && problem === undefined ? nowMs : this.#report.completeMs;
      this.#report = { ...this.#report, lagRecords: problem === undefined ? lag : null, completeMs };
      return lag;
    };
    const lag = measure();
    const waitedMs = Math.abs(nowMs - (pointer.appendedMs ?? Number.NEGATIVE_INFINITY));
    // Once deletion has passed the table, the remaining records are next.
    const isOvertaken = bounds.some((each, at) => !(each instanceof Error) && each.start > (offsets[at] ?? 0));
    const isUrgent = this.#isBehind || isOvertaken || this.#table.flushMs !== undefined;
    const isDue = isUrgent || lag >= EARLY_RECORDS || waitedMs >= this.#settings.commitIntervalMs;
    if (lag > 0 && isDue) await this.#appendWithinMemory(bounds, nowMs);
    this.#isBehind = measure() > 0 && isDue;
    this.#checkSpec();
    return problem;
  }

  /** Loads the version that the pointer names, or creates the table. */
  async #open(bounds: readonly (Bounds | Error)[]): Promise<TableVersion> {
    const { store, swap, remove } = this.#parts;
    let { pointer } = this.#table;
    if (pointer?.isDropped === true) {
      if (!(await dropTable(store, this.#table, swap, remove))) throw new ConflictError();
      pointer = null;
    }
    pointer ??= await this.#reserve();
    const folder = new TableFolder(store, pointer.location);
    if (pointer.metadata === null) {
      const starts = bounds.map((each) => {
        if (each instanceof Error) throw each;
        return each.start;
      });
      const empty = emptyMetadata(pointer.uuid, pointer.location, RECORD_COLUMNS);
      const { spec } = specFor(this.#terms(), schemaOf(empty), []);
      this.#version = { pointer, metadata: withProgress(withSpec(empty, spec), starts, []), manifests: [] };
      await this.#publish(new Commit(this.#version, folder));
    } else if (pointer.metadata !== this.#version?.pointer.metadata) {
      this.#version = await loadVersion(folder, pointer);
      [this.#mayMerge, this.#isTidy] = [true, false];
    }
    // Release 0.7 has left the offsets out of the pointer.
    const { pointer: current, metadata } = this.#version!;
    if (`${current.nextOffsets}` !== `${offsetsOf(metadata)}`) await this.#publish(new Commit(this.#version!, folder));
    return this.#version!;
  }

  /** Records the table's folder before anything is written there, so that no file is left without an owner. */
  async #reserve(): Promise<TablePointer> {
    const { store, swap, clock } = this.#parts;
    const [{ topic }, uuid, createdMs] = [this.#table, randomUUID(), clock.wallMs()];
    const pointer: TablePointer = {
      topic,
      uuid,
      location: newLocation(store, topic, uuid),
      createdMs,
      version: 0,
      metadata: null,
      isDropped: false,
      appendedMs: null,
      completeMs: createdMs,
      rows: 0,
      files: 0,
      sizeBytes: 0,
      misfitRecords: 0,
      missedRecords: 0,
    };
    if (!(await swap(null, pointer))) throw new ConflictError();
    return pointer;
  }

  /** Tries less at once, and finally gives up the columns of one record, so that no record stops the table. */
  async #appendWithinMemory(bounds: readonly (Bounds | Error)[], nowMs: number): Promise<void> {
    for (const limits of [this.#parts.limits ?? LIMITS, ...SMALLER_LIMITS]) {
      try {
        return await this.#append(bounds, nowMs, limits);
      } catch (error) {
        if (!isOutOfMemory(error) || limits.isUntyped === true) throw error;
      }
    }
  }

  async #append(bounds: readonly (Bounds | Error)[], nowMs: number, limits: AppendLimits): Promise<void> {
    const { engine, schemas, logger } = this.#parts;
    const { topic } = this.#table;
    const { pointer, metadata } = this.#version!;
    const commit = new Commit(this.#version!, this.#folder);
    const timeFields = this.#table.settings?.timeFields;
    const append = await Append.begin(commit, this.#terms(), { topic, schemas, engine, limits, timeFields });
    const known = offsetsOf(metadata);
    const offsets = Array.from({ length: Math.max(known.length, bounds.length) }, (_, at) => known[at] ?? 0);
    const gaps: Gap[] = [];
    const isRead = (each: Bounds | Error, at: number): boolean => !(each instanceof Error) && offsets[at]! >= each.end;
    // The partition with the largest lag goes first, so that none starves.
    const waiting = bounds.flatMap((each, at) => (each instanceof Error || isRead(each, at) ? [] : [{ ...each, at }]));
    for (const { at, ...range } of waiting.sort((a, b) => b.end - offsets[b.at]! - (a.end - offsets[a.at]!))) {
      offsets[at] = await this.#read(append, at, offsets[at]!, range, gaps);
      if (append.isFull) break;
    }
    await append.finish();
    commit.metadata = withProgress(commit.metadata, offsets, gaps);
    await this.#publish(commit, {
      appendedMs: nowMs,
      completeMs: bounds.every(isRead) ? nowMs : Math.max(pointer.completeMs, this.#report.completeMs),
      ...((append.misfits > 0 || gaps.length > 0) && { incompleteMs: nowMs }),
      misfitRecords: pointer.misfitRecords + append.misfits,
      missedRecords: gaps.reduce((sum, { from, to }) => sum + to - from, pointer.missedRecords),
    });
    if (append.misfits > 0)
      logger.warn(
        { topic },
        `the columns of the Iceberg table of ${topic} lack values of ${counted(append.misfits, 'new record')}, first at ${append.firstMisfit}: the column _error says why, and _value has their bytes`,
      );
    for (const { partition, from, to } of gaps)
      logger.warn(
        { topic, partition },
        `the Iceberg table of ${topic} lacks the offsets ${from} to ${to - 1} of partition ${partition}, which were deleted first: by a request, while the table was off, or on a disk that was short of space`,
      );
  }

  /** Reads a partition until the append is full, and returns the next offset. */
  async #read(append: Append, partition: number, first: number, { start, end }: Bounds, gaps: Gap[]): Promise<number> {
    let next = first;
    const skipTo = (logStart: number): void => {
      const to = Math.min(logStart, end);
      if (to > next) gaps.push({ partition, from: next, to });
      next = Math.max(next, to);
    };
    skipTo(start);
    for await (const event of this.#parts.source.read(partition, next, end)) {
      if ('logStart' in event) {
        skipTo(event.logStart);
        continue;
      }
      const records = event.records.filter(({ offset }) => offset >= next);
      if (records.length === 0) continue;
      next = records[(await append.add(partition, records)) - 1]!.offset + 1;
      if (append.isFull) return next;
    }
    return end;
  }

  /** Merges, expires and deletes. A failure is reported, but does not delay appends. */
  async #maintain(): Promise<void> {
    const { clock, engine } = this.#parts;
    if (clock.monotonicMs() < this.#maintenanceMs) return;
    try {
      const commit = this.#mayMerge ? await this.#merger.merge(this.#version!, this.#folder, engine) : undefined;
      if (commit === undefined) this.#mayMerge = false;
      else await this.#publish(commit);
      const tidyMs = this.#tidiedMs + Math.min(TIDY_MS, this.#settings.snapshotRetentionMs);
      if (!this.#isTidy && clock.monotonicMs() >= tidyMs) await this.#tidy();
      [this.#maintenanceError, this.#maintenanceFailures] = [null, 0];
    } catch (error) {
      if (error instanceof ConflictError) throw error;
      this.#maintenanceError = `cannot merge or delete files: ${(error as Error).message}`;
      this.#maintenanceMs = clock.monotonicMs() + backoffMs(++this.#maintenanceFailures, RETRY_MS, MERGE_RETRY_MS_MAX);
    }
  }

  async #tidy(): Promise<void> {
    const { clock } = this.#parts;
    const { snapshotRetentionMs } = this.#settings;
    if (expiredCount(this.#version!.metadata, clock.wallMs() - snapshotRetentionMs) > 0)
      await this.#publish(new Commit(this.#version!, this.#folder));
    const isSwept = await removeUnusedFiles(this.#parts.remove, this.#version!, this.#folder);
    this.#isTidy = isSwept && this.#version!.metadata.snapshots.length <= 1;
    this.#tidiedMs = clock.monotonicMs();
  }

  /** Deletes nothing after a failure, because the commit may have succeeded all the same. */
  async #publish(commit: Commit, changes?: Partial<TablePointer>): Promise<void> {
    const { clock, swap } = this.#parts;
    const next = await commit.finish(clock.wallMs(), this.#settings.snapshotRetentionMs, changes);
    if (!(await swap(this.#version!.pointer, next.pointer))) throw new ConflictError();
    this.#version = next;
    [this.#mayMerge, this.#isTidy] = [true, false];
  }

  #terms() {
    return parsePartitionBy(this.#settings.partitionBy)!;
  }

  #checkSpec(): void {
    const { pointer, metadata } = this.#version!;
    const { unusable } = specFor(this.#terms(), schemaOf(metadata), metadata['partition-specs']);
    // Columns come with the first records.
    const isApplied = unusable.length === 0 || pointer.rows === 0;
    const warning = isApplied ? null : `iceberg.partition.by is not fully applied: ${unusable.join('; ')}`;
    this.#report = { ...this.#report, warning };
  }
}
