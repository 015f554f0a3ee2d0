import { batchHeader } from '../../protocol/index.ts';
import { EntryKind, type Term } from '../../raft/index.ts';
import type { LogContext } from '../context.ts';
import { READ_BYTES_MAX } from '../disk/read-buffers.ts';
import type { EntryLog } from '../entries/entry-log.ts';
import { isFatal, toLogError } from '../errors.ts';
import type { LogReader } from '../log-reader.ts';
import type { Segment } from '../segment/segment.ts';
import { checkReceivedSegment } from '../segment/segment-check.ts';
import type { SegmentSet } from '../segment/segment-set.ts';
import { type WalkedBatch, walkBatches } from '../segment/segment-walk.ts';
import type { SegmentAccess } from '../segment-access.ts';
import type { SegmentOwner } from '../segment-owner.ts';
import { LogError } from '../types.ts';
import { type DamagedRange, Remains } from './damage-survey.ts';
import type { DamagedSegment } from './known-damage.ts';
import { LostMarkers } from './lost-markers.ts';
import { Placeholders } from './placeholders.ts';
import { NoSourceError, sameBatches } from './same-batches.ts';
import { type BatchSource, DamagedRecordsError, describeOffsets, type LogDamage, type OffsetRange } from './types.ts';

/** How much before and behind a segment is searched for the transactions that reach into its damage. */
const NEIGHBOUR_BYTES = 256 << 20;

interface RepairedLog {
  readonly entryLog: EntryLog;
  readonly segments: SegmentSet;
  readonly owner: SegmentOwner;
  readonly access: SegmentAccess;
  readonly reader: LogReader;
  closeSegment(): Promise<void>;
}

/** Returns what takes the place of the damaged range with this number. */
type Patch = (range: DamagedRange, at: number) => AsyncIterable<Buffer> | Iterable<Buffer>;

/** Replaces damaged segments by copies in which only the damaged ranges differ. */
export class SegmentRepairs implements LogDamage {
  readonly #context: LogContext;
  readonly #log: RepairedLog;

  constructor(context: LogContext, log: RepairedLog) {
    this.#context = context;
    this.#log = log;
  }

  get ranges(): readonly OffsetRange[] {
    return this.#damaged.flatMap(({ ranges }) => ranges.map(({ fromOffset, toOffset }) => ({ fromOffset, toOffset })));
  }

  get sizeBytes(): number {
    return this.#damaged.reduce((largest, { segment }) => Math.max(largest, segment.sizeBytes), 0);
  }

  get refusedReads(): number {
    return this.#log.access.damage.refusedReads;
  }

  get #damaged(): readonly DamagedSegment[] {
    return this.#log.access.damage.list();
  }

  giveUp(): void {
    const [first] = this.#damaged;
    if (first !== undefined) this.#log.entryLog.fail(new LogError('damaged', first.message));
  }

  supply(range: OffsetRange): Promise<Buffer> {
    return this.#log.reader.readForPeer(range);
  }

  repair(sources: readonly BatchSource[], onMissing?: () => void): Promise<boolean> {
    const own: BatchSource = (range) => this.#log.reader.readElsewhere(range).catch(unlessLogError);
    return this.#guarded(async () => {
      for (const damaged of this.#damaged) if (!(await this.#repair(damaged, [own, ...sources]))) onMissing?.();
      return this.#damaged.length === 0;
    });
  }

  find(): Promise<readonly OffsetRange[]> {
    const { access } = this.#log;
    return this.#guarded(async () => {
      for (const { segment, cause } of this.#damaged) await access.damage.survey(segment, cause);
      if (this.#damaged.length > 0) {
        // Transactions reach across segments, so their lost markers can only be placed with all damage nearby.
        const near = new Set(this.#damaged.map(({ segment }) => segment));
        for (const each of near) {
          if (access.damage.of(each) === undefined) await access.damage.survey(each, `${each.path} is damaged`);
          if (access.damage.of(each) !== undefined)
            for (const other of around(this.#log.segments.all, each)) near.add(other);
        }
        return this.ranges;
      }
      this.#log.segments.markUnchecked();
      const dueBeforeMs = this.#context.clock.wallMs();
      while ((await access.verifySome(READ_BYTES_MAX, dueBeforeMs).catch(unlessDamagedRecords)) !== 0);
      return this.ranges;
    });
  }

  async skip(onSkipped: (ranges: readonly OffsetRange[]) => void): Promise<void> {
    await this.find();
    await this.#guarded(async () => {
      // Newest first: a commit marker may come later than it did, but not earlier.
      for (const damaged of this.#damaged.toReversed()) {
        // Unlike a repair, this fails while the object store does not answer: it may have the records.
        if (await this.#repair(damaged, [(range) => this.#log.reader.readElsewhere(range)])) continue;
        const current = await this.#close(damaged);
        if (current === undefined) continue;
        const placeholders = await this.#placeholdersFor(current);
        await this.#replace(current, (_range, at) => placeholders.of(at), placeholders.hasGaps);
        onSkipped(current.ranges.map(({ fromOffset, toOffset }) => ({ fromOffset, toOffset })));
        this.#log.access.damage.noteEnded(`${current.cause}. Skipped ${describeOffsets(current.ranges)} on request`);
      }
    });
  }

  /** Returns false if no source has some batch. */
  async #repair(damaged: DamagedSegment, sources: readonly BatchSource[]): Promise<boolean> {
    const { segment } = damaged;
    const patch = (range: DamagedRange) =>
      sameBatches(segment, new Remains(this.#context.files, segment), range, sources);
    try {
      // Attempts are repeated, so ask before a whole segment is copied.
      for (const range of damaged.ranges) await patch(range).next();
      const current = await this.#close(damaged);
      if (current === undefined) return true;
      await this.#replace(current, patch);
      this.#log.access.damage.noteEnded(
        `${current.cause}. Restored ${describeOffsets(current.ranges)} from a copy`,
        'damage repaired',
      );
      return true;
    } catch (error) {
      if (error instanceof NoSourceError) return false;
      throw error;
    }
  }

  /** Closes the segment, and returns its damage as of now; undefined if it has none, or has left the log. */
  async #close({ segment, cause }: DamagedSegment): Promise<DamagedSegment | undefined> {
    const { access, segments } = this.#log;
    if (segments.open === segment) await this.#log.closeSegment();
    await access.damage.survey(segment, cause);
    return this.#damaged.find((each) => each.segment === segment);
  }

  async #replace({ segment, ranges }: DamagedSegment, patch: Patch, addsGaps = false): Promise<void> {
    const { files } = this.#context;
    const { owner, access, entryLog, segments } = this.#log;
    const ownEntries = await access.ownEntries(segment);
    const isReplaced = await owner.repair(segment.id, async (target) => {
      target.ownEntries = ownEntries;
      await files.use(target.path, { create: true }, async (file) => {
        target.sizeBytes = 0;
        for await (const bytes of this.#patched(segment, ranges, patch)) {
          entryLog.throwIfFailed();
          if (bytes.length > 0) await file.write(bytes, 0, bytes.length, target.sizeBytes);
          target.sizeBytes += bytes.length;
        }
        await file.sync();
      });
      target.hasGaps ||= addsGaps;
      await this.#describe(target);
      await checkReceivedSegment(files, target, entryLog.state.terms, segments.settings.indexIntervalBytes);
    });
    if (!isReplaced) throw new LogError('busy', `${segment.path} is being written or replaced; try again`);
  }

  async *#patched(segment: Segment, ranges: readonly DamagedRange[], patch: Patch): AsyncIterable<Buffer> {
    const remains = new Remains(this.#context.files, segment);
    for (const [at, { from, to }] of intactParts(segment, ranges).entries()) {
      for (let position = from; position < to;) {
        const bytes = (await remains.from(position, 1)).subarray(0, to - position);
        position += bytes.length;
        yield bytes;
      }
      if (at < ranges.length) yield* patch(ranges[at]!, at);
    }
  }

  /** Sets the fields that depend on the sizes and timestamps of the batches. */
  async #describe(target: Segment): Promise<void> {
    const positions: number[] = [];
    const { ownEntries, firstIndex, sizeBytes } = target;
    target.maxTimestamp = -1;
    target.maxTimestampOffset = -1;
    const visit = (batch: WalkedBatch): boolean => {
      while ((ownEntries[positions.length]?.index ?? batch.index) < batch.index) positions.push(batch.position);
      if (batch.maxTimestamp <= target.maxTimestamp) return true;
      target.maxTimestamp = batch.maxTimestamp;
      target.maxTimestampOffset = batch.lastOffset;
      return true;
    };
    await walkBatches(this.#context.files, target, { position: 0, index: firstIndex }, sizeBytes, visit, {
      ownEntries,
    });
    target.ownEntries = ownEntries.map((own, at) => ({ ...own, position: positions[at] ?? sizeBytes }));
  }

  async #placeholdersFor({ segment, ranges }: DamagedSegment): Promise<Placeholders> {
    const { entryLog, segments, access } = this.#log;
    const markers = new LostMarkers(entryLog.state.transactions, ranges);
    const intact = new Map<Term, number>();
    for (const { term } of await access.ownEntries(segment)) intact.set(term, (intact.get(term) ?? 0) + 1);
    const note = (isOwn: boolean, { bytes }: WalkedBatch): boolean => {
      const term = batchHeader.partitionLeaderEpoch(bytes, 0);
      if (isOwn) intact.set(term, (intact.get(term) ?? 0) + 1);
      // The log forgets whether emptied batches were aborted. Deleted ones need any marker, since new replicas replay them.
      if (batchHeader.recordsCount(bytes, 0) > 0 && batchHeader.isTransactional(bytes, 0)) markers.note(bytes);
      return true;
    };
    for (const each of around(segments.all, segment)) {
      // A neighbour may have damage that nobody has met yet.
      if (each !== segment)
        await access.damage.survey(each, access.damage.of(each)?.cause ?? `${each.path} is damaged`);
      for (const { from, to } of intactParts(
        each,
        each === segment ? ranges : (access.damage.of(each)?.ranges ?? []),
      )) {
        if (from === to) continue;
        const visit = (batch: WalkedBatch): boolean => note(each === segment, batch);
        await walkBatches(this.#context.files, each, { position: from, index: each.firstIndex }, to, visit, {
          whole: true,
        });
      }
    }
    for (const { kind, data } of entryLog.unflushed())
      if (kind === EntryKind.Data && batchHeader.isTransactional(data, 0)) markers.note(data);
    return new Placeholders(segment, entryLog.state.terms, ranges, markers, intact);
  }

  async #guarded<Result>(action: () => Promise<Result>): Promise<Result> {
    this.#log.entryLog.throwIfFailed();
    try {
      return await action();
    } catch (error) {
      const failure = toLogError(error, this.#log.entryLog.name);
      if (isFatal(error)) this.#context.onFatal(failure);
      throw failure;
    }
  }
}

/** The positions before, between and behind the ranges. */
function intactParts({ sizeBytes }: Segment, ranges: readonly DamagedRange[]): readonly { from: number; to: number }[] {
  const starts = [0, ...ranges.map(({ toPosition }) => toPosition)];
  return starts.map((from, at) => ({ from, to: ranges[at]?.fromPosition ?? sizeBytes }));
}

/** The segment with its neighbours, oldest first. */
function around(all: readonly Segment[], segment: Segment): readonly Segment[] {
  let first = all.indexOf(segment);
  let last = first;
  for (let bytes = 0; first > 0 && bytes < NEIGHBOUR_BYTES;) bytes += all[--first]!.sizeBytes;
  for (let bytes = 0; last < all.length - 1 && bytes < NEIGHBOUR_BYTES;) bytes += all[++last]!.sizeBytes;
  return all.slice(first, last + 1);
}

function unlessLogError(error: unknown): undefined {
  if (!(error instanceof LogError)) throw error;
  return undefined;
}

function unlessDamagedRecords(error: unknown): undefined {
  if (!(error instanceof DamagedRecordsError)) throw error;
  return undefined;
}
