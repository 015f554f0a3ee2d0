import type { Clock, Logger, Steps, Uuid } from '../../base/index.ts';
import type { LinkNote } from '../../log/index.ts';
import type { FetchResponsePartitionData } from '../../protocol/generated/fetch.ts';
import { batchHeader, buildEmptyBatch } from '../../protocol/index.ts';
import type { RaftPartition } from '../../replication/index.ts';
import { acceptsGaps } from '../gaps.ts';
import type { Link, LinkServices, PartitionReport, PartitionState, TopicState } from '../types.ts';
import { Lag } from './lag.ts';
import { withLostMarkers } from './lost-markers.ts';
import { MirrorLog } from './mirror-log.ts';
import { firstHole, readBatches, type SourceBatches } from './source-batches.ts';
import { lastEpoch, type SourceEpoch, truncationOf, withEpochs } from './source-epochs.ts';
import { deleted, lostMarkers, missedTombstones, type Stop, truncated, withheld } from './stop.ts';
import { TombstoneTime } from './tombstone-time.ts';

/** A stopped partition is tried again after this time: the source or a setting may have changed. */
const STOPPED_RETRY_MS = 5_000;
const RETRY_MS = 100;
const RETRY_MS_MAX = 2_000;
/** Consecutive failures that count as failing; a leader change at the source causes fewer. */
const FAILURES_USUAL_MAX = 4;
/** Time without a response after which a partition counts as waiting, even without an error. */
const SILENT_MS = 10_000;
/** Minimum interval between notes of `completeMs`, since notes stay in memory as long as their segments. */
const NOTE_INTERVAL_MS_MIN = 60_000;

/** State shared by the partition mirrors of one link. */
export interface MirrorContext {
  readonly link: Link;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly partitions: Pick<LinkServices['partitions'], 'waitForRoom'>;
  readonly counts: { copiedBytes: number; acceptedGaps: number };
}

/** The leader of a partition at the source. */
export interface Route {
  /** The leader's `host:port`. */
  readonly broker: string;
  readonly leaderEpoch: number;
  /** Whether this leader was checked for having the mirrored records. */
  isChecked: boolean;
  /** Whether nothing was fetched on this route yet. */
  isNew: boolean;
  /** End of a gap: the source has no records from the mirror's end up to this offset. */
  gapEnd?: number | undefined;
  /** The source returns the next records only to a fetch that waits longer. */
  isLoading?: boolean | undefined;
  /** The log start from ListOffsets. That response has no topic id, so it counts only after the next fetch. */
  startOffset?: number;
}

/** Mirrors one partition during one leader term, and interprets the source's responses for it. */
export class PartitionMirror {
  readonly topic: string;
  readonly partition: number;
  readonly sourceTopicId: Uuid;
  readonly log: MirrorLog;
  /** Replaced when the source's leader or epoch changes; a response counts only for the route of its request. */
  route: Route | undefined;
  /** Earliest time at which the partition is routed again. */
  retryAtMs = 0;
  /** Since when the source shows another topic id. */
  otherIdSinceMs: number | undefined;
  /** Since when the source has records that it does not return. */
  stalledSinceMs: number | undefined;
  /** Whether the source added the partition after the mirror was created. Only the others may begin above offset 0. */
  isAdded = false;
  readonly #context: MirrorContext;
  readonly #lag: Lag;
  readonly #tombstoneTime = new TombstoneTime();
  #state: TopicState = 'copying';
  #stop: Stop | undefined;
  /**
   * Offset of a suspected truncation, which the next fetch confirms. Only a fetch names the topic by id; other
   * responses may be about a recreated topic.
   */
  #lostFrom: number | undefined;
  #waiting: string | undefined;
  #failures = 0;
  /** The log end at the last note of `completeMs`. */
  #notedOffset = 0;
  #contactMs: number | undefined;
  #source = { startOffset: 0, stableOffset: -1, endOffset: -1 };
  /** True from a pause until the next response, while `#source` may have an outdated end offset. */
  #isSourceStale = false;

  constructor(partition: RaftPartition, sourceTopicId: Uuid, context: MirrorContext) {
    this.topic = partition.topic;
    this.partition = partition.partition;
    this.sourceTopicId = sourceTopicId;
    this.log = new MirrorLog(partition, context.clock);
    this.#context = context;
    this.#lag = new Lag(this.log.note?.completeMs ?? context.clock.wallMs());
  }

  /** Whether to fetch from the source. */
  get isActive(): boolean {
    const { note, isLeading } = this.log;
    const isWanted = this.#state === 'copying' || this.#state === 'promoting';
    return isWanted && isLeading && note?.fence === undefined && note?.truncatedAt === undefined;
  }

  get isPromoting(): boolean {
    return this.#state === 'promoting';
  }

  get isFailing(): boolean {
    return this.#failures >= FAILURES_USUAL_MAX;
  }

  /** The next offset to fetch. */
  get position(): number {
    return Math.max(this.log.endOffset, this.log.note?.startOffset ?? 0);
  }

  get lastEpoch(): SourceEpoch | undefined {
    const last = lastEpoch(this.log.note?.epochs ?? [], this.log.endOffset);
    return last !== undefined && last[0] >= 0 ? last : undefined;
  }

  /** Applies the topic's state. Called regularly, and when the state changes. */
  follow(state: TopicState): void {
    const { log } = this;
    this.#state = state;
    if (log.isLeading) log.partition.setPromoting(state === 'promoting' || state === 'stopping');
    if (!this.isActive) this.route = undefined;
    // After a pause, a promotion must wait for a new response from the source.
    if (state === 'paused') {
      this.#contactMs = undefined;
      this.#isSourceStale = true;
    }
    const { note } = log;
    if (state === 'stopping') log.fence(note ?? this.#firstNote(0), this.#comparableEnd());
    if (note === undefined || log.note?.fence !== undefined) return;
    // Do not delete after a stop: the mirror may have the only remaining records.
    if (this.route?.isChecked === true && this.#stop === undefined && this.#lostFrom === undefined)
      log.deleteBefore(Math.max(note.startOffset, this.#source.startOffset));
    const { cleanupCompact, deleteRetentionMs } = log.partition.settings;
    const { completeMs } = this.#lag;
    const isDue = completeMs - note.completeMs > Math.max(NOTE_INTERVAL_MS_MIN, deleteRetentionMs / 4);
    const tombstoneMs = this.#tombstoneMs();
    // Write the time only after new records; otherwise notes alone would fill a segment.
    const isWanted = tombstoneMs !== note.tombstoneMs || (cleanupCompact && isDue && log.endOffset > this.#notedOffset);
    if (isWanted && log.write({ ...log.note!, completeMs, tombstoneMs })) this.#notedOffset = log.endOffset;
  }

  /** Schedules a retry after a transient error. `message` is undefined for a leader change, which is not reported. */
  wait(message: string | undefined): void {
    this.route = undefined;
    this.retryAtMs = this.#context.clock.monotonicMs() + Math.min(RETRY_MS_MAX, RETRY_MS * this.#failures++);
    this.#waiting =
      message ?? this.#waiting ?? (this.isFailing ? 'the leaders of the partition are changing' : undefined);
  }

  stop(stop: Stop): void {
    const { link, logger, clock } = this.#context;
    const { topic, partition, log } = this;
    if (stop.reason !== this.#stop?.reason)
      logger.error(
        { link: link.name, topic, partition, offset: stop.offset },
        `stopped copying ${topic}-${partition}: ${stop.message}`,
      );
    this.#stop = stop;
    this.route = undefined;
    this.retryAtMs = clock.monotonicMs() + STOPPED_RETRY_MS;
    // Persist the truncation: the source may grow past the offset again, which would hide the loss.
    if (stop.reason === 'truncated') log.write({ ...(log.note ?? this.#firstNote(0)), truncatedAt: stop.offset });
  }

  /** Applies the OffsetForLeaderEpoch response for {@link lastEpoch}. */
  checkEpoch(route: Route, answer: { readonly leaderEpoch: number; readonly endOffset: number }): void {
    const last = this.lastEpoch;
    this.#lostFrom ??= last && truncationOf(last, this.log.endOffset, answer);
    route.isChecked = true;
  }

  /** Handles OFFSET_OUT_OF_RANGE from a source that has the offsets [startOffset, endOffset). */
  outOfRange(startOffset: number, endOffset: number): void {
    const { log, position } = this;
    const { note } = log;
    this.#source = { ...this.#source, endOffset };
    if (this.isActive) this.#isSourceStale = false;
    if (this.#lostFrom !== undefined) this.stop(truncated(this.#lostFrom));
    else if (startOffset <= position) {
      if (endOffset < position) this.#lostFrom = endOffset;
      else this.wait(undefined);
    } else if ((note === undefined && !this.isAdded) || this.#accepts(deleted(position, startOffset))) {
      if (!log.write({ ...(note ?? this.#firstNote(0)), startOffset })) this.wait(undefined);
    } else this.stop(deleted(position, startOffset));
  }

  /**
   * Appends the records of a successful response; undefined means no change at the source. `askedMs` is the wall time
   * of the request.
   */
  async take(
    route: Route,
    answer: FetchResponsePartitionData | undefined,
    askedMs: number,
    steps: Steps,
  ): Promise<void> {
    const { log } = this;
    if (this.isActive) this.#isSourceStale = false;
    if (answer !== undefined) {
      const { logStartOffset, lastStableOffset, highWatermark } = answer;
      const stableOffset = lastStableOffset < 0 ? highWatermark : lastStableOffset;
      this.#source = { startOffset: logStartOffset, stableOffset, endOffset: highWatermark };
    }
    this.#source.startOffset = Math.max(this.#source.startOffset, route.startOffset ?? 0);
    if (this.#lostFrom !== undefined) return this.stop(truncated(this.#lostFrom));
    // An empty mirror cannot have a key whose tombstone it misses.
    if (log.endOffset === 0) this.#lag.completeMs = askedMs;
    if (log.note === undefined && !log.write(this.#firstNote(0))) return this.wait(undefined);
    const { endOffset } = log;
    const found: SourceBatches = { batches: [], epochs: [] };
    if (answer?.records?.length) {
      route.gapEnd = undefined;
      const limits = { endOffset, batchBytesMax: log.partition.settings.segmentBytesMax };
      for (const _ of readBatches(found, answer.records, answer.abortedTransactions ?? [], limits))
        if (steps.isOver) await steps.next();
    } else this.#fillGap(route, found);
    if (found.batches.length > 0) await this.#append(route, found, endOffset, steps);
    if (this.route !== route) return;
    if (found.stop !== undefined) return this.stop(found.stop);
    route.isLoading &&= this.position < this.#source.stableOffset;
    this.#answered(found.batches.length > 0, askedMs);
  }

  report(): PartitionReport {
    const { log, partition } = this;
    const { clock } = this.#context;
    const { logStartOffset, highWatermark } = log.partition.log;
    const fence = log.note?.fence;
    const truncatedAt = log.note?.truncatedAt;
    const stop = truncatedAt === undefined ? this.#stop : truncated(truncatedAt);
    const isSilent = this.#contactMs !== undefined && clock.monotonicMs() - this.#contactMs > SILENT_MS;
    const suspected =
      this.#lostFrom === undefined
        ? undefined
        : `the source may have lost the records from offset ${this.#lostFrom} on`;
    const waiting = log.failure ?? this.#waiting ?? suspected ?? (isSilent ? 'the source does not answer' : undefined);
    const state = this.#stateOf(stop, waiting);
    const endOffset = fence?.endOffset ?? highWatermark;
    const { stableOffset } = this.#source;
    const sourceEndOffset = fence?.sourceEndOffset ?? this.#comparableEnd();
    const copiedTo = Math.max(endOffset, log.note?.startOffset ?? 0);
    const isHeld = copiedTo >= stableOffset && stableOffset < sourceEndOffset;
    const held = isHeld ? `a transaction is open at the source from offset ${stableOffset} on` : undefined;
    const messages: Partial<Record<PartitionState, string | undefined>> = {
      stopped: stop?.message,
      waiting,
      copying: held,
    };
    const isComplete = state === 'fenced' || (state === 'copying' && copiedTo >= sourceEndOffset);
    return {
      partition,
      state,
      leaderId: log.partition.leaderId,
      leaderEpoch: log.leaderEpoch,
      startOffset: logStartOffset,
      endOffset,
      sourceEndOffset,
      splitOffsets: fence?.splitOffsets ?? [],
      lastEpoch: fence && this.lastEpoch,
      lagRecords: sourceEndOffset < 0 ? -1 : Math.max(0, sourceEndOffset - copiedTo),
      lagMs: isComplete ? 0 : Math.max(0, Math.round(clock.wallMs() - this.#lag.completeMs)),
      reason: stop?.reason ?? null,
      stopOffset: stop?.offset ?? -1,
      message: messages[state] ?? null,
    };
  }

  /** The source's end offset; -1 if it is unknown, or not comparable because the logs differ. */
  #comparableEnd(): number {
    const hasLost = (this.log.note?.truncatedAt ?? this.#lostFrom) !== undefined;
    return hasLost || this.#isSourceStale || this.otherIdSinceMs !== undefined ? -1 : this.#source.endOffset;
  }

  #stateOf(stop: Stop | undefined, waiting: string | undefined): PartitionState {
    if (this.log.isFenced) return 'fenced';
    if (stop !== undefined) return 'stopped';
    if (this.#state === 'paused') return 'paused';
    if (waiting !== undefined) return 'waiting';
    return this.#contactMs === undefined ? 'starting' : 'copying';
  }

  #firstNote(startOffset: number): LinkNote {
    return { startOffset, epochs: [], completeMs: this.#lag.completeMs, tombstoneMs: this.#tombstoneMs() };
  }

  #tombstoneMs(): number | undefined {
    const { partition, note } = this.log;
    return this.#tombstoneTime.of(partition.settings, note, this.#lag.completeMs, this.#context.clock.wallMs());
  }

  /**
   * Adds an empty batch that advances the log to the source's end if its last offsets have no records. Only compaction
   * explains such a gap; otherwise the source may just be withholding records.
   */
  #fillGap(route: Route, found: SourceBatches): void {
    const { position } = this;
    // Advance an empty log too; otherwise the first batch may begin below the source's log start.
    const isEmpty = this.#source.endOffset === position && position > this.log.endOffset;
    const to = isEmpty ? position : (route.gapEnd ?? 0);
    route.gapEnd = undefined;
    if (to <= this.log.endOffset) return;
    const isExplained = to <= position || this.log.partition.settings.cleanupCompact;
    if (!isExplained && !this.#accepts(withheld(position, to))) {
      found.stop = withheld(position, to);
      return;
    }
    found.batches.push(buildEmptyBatch(to - 1, to));
    found.epochs.push([route.leaderEpoch, to - 1, true]);
  }

  /** Appends batches until the log refuses one; the next fetch begins at the log end in any case. */
  async #append(route: Route, found: SourceBatches, from: number, steps: Steps): Promise<void> {
    const { log } = this;
    const { clock, counts, partitions } = this.#context;
    const { note } = log;
    if (note === undefined || this.route !== route || log.endOffset !== from) return this.#refused(route);
    const epochs = withEpochs(note.epochs, from, found.epochs);
    if (epochs !== note.epochs && !log.write({ ...note, epochs })) return this.#refused(route);
    const mayMissTombstones = from > 0 && clock.wallMs() - this.#lag.completeMs > (this.#tombstoneMs() ?? Infinity);
    if (mayMissTombstones) this.#checkHoles(found, from, note.startOffset);
    const mayMissMarkers = mayMissTombstones || from < note.startOffset;
    const batches = mayMissMarkers ? withLostMarkers(found.batches, from, log.openTransactions()) : found.batches;
    if (batches === undefined) return this.stop(lostMarkers(from));
    let next = from;
    for (const batch of batches) {
      if (!log.append(batch, next)) return this.#refused(route);
      counts.copiedBytes += batch.length;
      next = batchHeader.lastOffset(batch, 0) + 1;
      // One response can be larger than the memory tail, above all with small batches.
      const pause = partitions.waitForRoom() ?? (steps.isOver ? steps.next() : undefined);
      if (pause !== undefined) await pause;
      if (this.route !== route) return;
    }
  }

  #refused(route: Route): void {
    if (this.route === route) this.wait(undefined);
  }

  /**
   * Ends `found` before the first offset from `startOffset` on that may have had a tombstone, unless gaps are accepted.
   */
  #checkHoles(found: SourceBatches, from: number, startOffset: number): void {
    let next = from;
    for (const [at, batch] of found.batches.entries()) {
      const hole = next < startOffset ? undefined : firstHole(batch, next);
      next = batchHeader.lastOffset(batch, 0) + 1;
      if (hole === undefined) continue;
      if (this.#accepts(missedTombstones(hole))) return;
      found.stop = missedTombstones(hole);
      found.batches.length = at;
      return;
    }
  }

  /** Whether to continue after a loss; if so, counts and logs the gap. */
  #accepts(loss: Stop): boolean {
    const { link, logger, counts } = this.#context;
    const { topic, partition } = this;
    if (!acceptsGaps(link, topic)) return false;
    counts.acceptedGaps++;
    const what = loss.message.slice(0, loss.message.lastIndexOf(';'));
    logger.warn(
      { link: link.name, topic, partition, offset: loss.offset },
      `continuing to copy ${topic}-${partition} after a gap: ${what}`,
    );
    return true;
  }

  #answered(hasRecords: boolean, askedMs: number): void {
    const nowMs = this.#context.clock.monotonicMs();
    const { position } = this;
    const { stableOffset, endOffset } = this.#source;
    this.stalledSinceMs = hasRecords || position >= stableOffset ? undefined : (this.stalledSinceMs ?? nowMs);
    // A stalled partition stays stopped: a full response may have skipped it.
    if (this.stalledSinceMs === undefined) this.#stop = undefined;
    this.#waiting = undefined;
    // An append that timed out may have been committed since.
    if (this.log.partition.log.highWatermark >= this.log.endOffset) this.log.failure = undefined;
    this.#failures = 0;
    this.#contactMs = nowMs;
    if (endOffset >= 0) this.#lag.observe(position, endOffset, askedMs);
  }
}
