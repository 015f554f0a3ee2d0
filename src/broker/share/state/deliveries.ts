import type { Offset } from '../../../log/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { Refusal } from '../../requests/api-errors.ts';
import { type AcquiredRecords, type AcquireTerms, planAcquisition, type ReadBatch } from './acquisition.ts';
import { isDeliverable, type RecordRange, RecordRanges, type Run } from './record-ranges.ts';
import { AcknowledgeType, isFinal, RecordState } from './record-state.ts';
import { loadBatches, type StoredBatch, storedBatches } from './stored-batches.ts';

/** Each unfinished record can take one range, and the finished ones behind it another. */
const RANGES_PER_LOCK_MAX = 2;
/** The count is stored in 32 bits, and includes gaps in the offsets. */
const COMPLETE_COUNT_MAX = 2 ** 31 - 1;

/** A consumer's acknowledgement of consecutive offsets: one type for all of them, or one for each. */
export interface Acknowledgement extends Run {
  readonly types: readonly number[];
}

/** The rules for records whose delivery failed. */
export interface ReleaseTerms {
  /** After this number of deliveries, a record is given up. */
  readonly deliveriesMax: number;
  /** Records that are given up go to a dead-letter queue first. */
  readonly hasDeadLetters: boolean;
  /** When a record with this number of deliveries may be delivered again. Undefined: at once. */
  readonly retryAtMs?: ((deliveryCount: number) => number) | undefined;
}

/** Records that were delivered before, and may be delivered again at `untilMs`; 0: now. */
export interface RetryWait extends Run {
  readonly untilMs: number;
}

/** Records for the dead-letter queue. */
export interface DeadLetters extends Run {
  readonly deliveryCount: number;
}

/** A change for the coordinator. */
export interface StateChange {
  readonly startOffset: Offset;
  /** The records from `startOffset` on with which nothing more will happen. */
  readonly completeCount: number;
  readonly batches: readonly StoredBatch[];
}

/**
 * Which records of one partition a share group has received, and what became of them (KIP-932). A state machine without
 * I/O: callers pass the time, and store its changes.
 *
 * It knows the records from the start, before which everything is done, to the end, after which nothing was delivered.
 */
export class Deliveries {
  readonly #ranges = new RecordRanges();
  #startOffset: Offset;
  #endOffset: Offset;
  /** No record before this one can be delivered. */
  #availableFrom: Offset;
  /** The start that the coordinator has; -1 if none. */
  #storedStart: Offset;
  #hasDeadLetters = false;

  /** `stored`: the state of the coordinator; `startOffset` is used if it has none yet. */
  constructor(stored: { readonly startOffset: Offset; readonly batches: readonly StoredBatch[] }, startOffset: Offset) {
    this.#storedStart = stored.startOffset;
    this.#startOffset = stored.startOffset < 0 ? startOffset : stored.startOffset;
    this.#availableFrom = this.#startOffset;
    this.#endOffset = loadBatches(this.#ranges, this.#startOffset, stored.batches);
    this.#hasDeadLetters = this.#ranges.all.some(({ state }) => state === RecordState.Archiving);
    this.#tidy();
  }

  get startOffset(): Offset {
    return this.#startOffset;
  }

  get endOffset(): Offset {
    return this.#endOffset;
  }

  get ranges(): readonly Readonly<RecordRange>[] {
    return this.#ranges.all;
  }

  /**
   * The limit for the records between start and end with which finished ones do not count, so that a record that waits
   * for its retry does not hold up those behind it. They count again when the state has become too large to store.
   */
  locksMaxWithoutFinished(locksMax: number): number {
    return this.#ranges.all.length < RANGES_PER_LOCK_MAX * locksMax ? locksMax + this.#finishedCount() : locksMax;
  }

  /** Whether a record waits for its retry. */
  get hasDelays(): boolean {
    return this.#ranges.all.some(({ state, lockedUntilMs }) => state === RecordState.Available && lockedUntilMs > 0);
  }

  /** The first record that can be delivered; undefined if none can be before others are acknowledged. */
  nextOffset(locksMax: number): Offset | undefined {
    const ranges = this.#ranges.all;
    for (let at = this.#ranges.indexOf(this.#availableFrom); at < ranges.length; at++) {
      const range = ranges[at]!;
      if (!isDeliverable(range)) continue;
      this.#availableFrom = range.first;
      return range.first;
    }
    this.#availableFrom = this.#endOffset;
    return this.#endOffset - this.#startOffset < locksMax ? this.#endOffset : undefined;
  }

  /**
   * Gives records to a consumer. `batches`: what the log returned for a read at `from`. Hidden and missing records are
   * archived on the way.
   */
  acquire(from: Offset, batches: readonly ReadBatch[], terms: AcquireTerms): readonly AcquiredRecords[] {
    const end = this.#endOffset;
    const lastRead = batches.at(-1)?.last ?? -1;
    if (lastRead >= end) {
      this.#ranges.extend(end, lastRead);
      this.#endOffset = lastRead + 1;
    }
    const start = Math.max(from, this.#startOffset);
    const at = this.#ranges.indexOf(start);
    const { runs, acquired } = planAcquisition(this.#ranges.all, at, start, batches, end, terms);
    this.#ranges.change(runs, (range, { isHidden }) => {
      if (isHidden) finish(range, RecordState.Archived);
      else {
        range.state = RecordState.Acquired;
        range.deliveryCount++;
        range.memberId = terms.memberId;
        range.lockedUntilMs = terms.lockedUntilMs;
      }
    });
    this.#tidy();
    return acquired;
  }

  /**
   * Applies the acknowledgements of a consumer, which ascend and do not overlap: all, or none if one is refused.
   * Records before the start are ignored: retention has deleted them.
   */
  acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    terms: ReleaseTerms & { readonly lockedUntilMs: number },
  ): Refusal | undefined {
    for (const each of acknowledgements) {
      const refusal = this.#check(memberId, each);
      if (refusal !== undefined) return refusal;
    }
    const runs = acknowledgements.flatMap((each) => runsOf(each, this.#startOffset));
    this.#ranges.change(runs, (range, { type }) => {
      if (type === AcknowledgeType.Accept) finish(range, RecordState.Acknowledged);
      else if (type === AcknowledgeType.Gap) finish(range, RecordState.Archived);
      else if (type === AcknowledgeType.Reject) this.#giveUp(range, terms);
      else if (type === AcknowledgeType.Renew) range.lockedUntilMs = terms.lockedUntilMs;
      else this.#release(range, terms);
    });
    this.#tidy();
    return undefined;
  }

  /** Releases what a consumer holds. Returns whether there was something. */
  releaseMember(memberId: string, terms: ReleaseTerms): boolean {
    return this.#releaseIf((range) => range.memberId === memberId, terms);
  }

  /** Releases the records whose lock has expired. Returns whether there were some. */
  expire(nowMs: number, terms: ReleaseTerms): boolean {
    return this.#releaseIf((range) => range.lockedUntilMs <= nowMs, terms);
  }

  /** Ends the retry delays that are over. Returns whether there were some. */
  endDelays(nowMs: number): boolean {
    return this.#ranges.changeAll((range) => {
      if (range.state !== RecordState.Available || range.lockedUntilMs === 0 || range.lockedUntilMs > nowMs)
        return false;
      range.lockedUntilMs = 0;
      this.#availableFrom = Math.min(this.#availableFrom, range.first);
      return true;
    });
  }

  /** The records that have failed before and will be delivered again. `retryAtMs`: their delays begin again. */
  retries(retryAtMs?: ReleaseTerms['retryAtMs']): RetryWait[] {
    return this.#ranges.all.filter(isRetried).map(({ first, last, deliveryCount, lockedUntilMs }) => {
      return { first, last, untilMs: retryAtMs?.(deliveryCount) ?? lockedUntilMs };
    });
  }

  /** After loading: lets records wait, since the stored state has no times. */
  delay(waits: readonly RetryWait[]): void {
    this.#ranges.change(waits, (range, { untilMs }) => {
      if (isRetried(range)) range.lockedUntilMs = untilMs;
    });
  }

  /** When the next lock or retry delay ends; undefined without any. */
  nextExpiryMs(): number | undefined {
    let next: number | undefined;
    for (const { lockedUntilMs } of this.#ranges.all) {
      if (lockedUntilMs > 0 && (next === undefined || lockedUntilMs < next)) next = lockedUntilMs;
    }
    return next;
  }

  /**
   * The log begins at `offset`: older records are done, unless a consumer may still reject them or they wait for their
   * dead letters. Call this before each `nextOffset`, since they may have been released.
   */
  startAt(offset: Offset): void {
    if (offset <= this.#startOffset) return;
    this.#ranges.extend(this.#endOffset, offset - 1);
    this.#endOffset = Math.max(this.#endOffset, offset);
    this.#ranges.change([{ first: this.#startOffset, last: offset - 1 }], (range) => {
      if (range.state === RecordState.Available) finish(range, RecordState.Archived);
    });
    this.#tidy();
  }

  /**
   * The next records for the dead-letter queue, once the coordinator knows that they were given up. `inFlight`: the
   * change that was taken, but is not stored yet.
   */
  deadLetters(inFlight?: StateChange): DeadLetters | undefined {
    if (!this.#hasDeadLetters) return undefined;
    const waiting = this.#ranges.all.filter(({ state }) => state === RecordState.Archiving);
    this.#hasDeadLetters = waiting.length > 0;
    const isInFlight = ({ first, last }: Run): boolean =>
      inFlight?.batches.some(({ firstOffset, lastOffset }) => firstOffset <= last && first <= lastOffset) === true;
    const ready = waiting.find((range) => !range.isUnstored && !isInFlight(range));
    return ready && { first: ready.first, last: ready.last, deliveryCount: ready.deliveryCount };
  }

  /** The records are in the dead-letter queue, or cannot be put there. */
  finishDeadLetters(letters: Run): void {
    this.#ranges.change([letters], (range) => finish(range, RecordState.Archived));
    this.#tidy();
  }

  /** Makes the next `takeChange` return a change, even if there is none. */
  storeAgain(): void {
    this.#storedStart = -1;
  }

  /** Returns the changes since the last call; undefined if there are none. */
  takeChange(): StateChange | undefined {
    if (this.hasDelays) this.#joinFinished();
    const batches = storedBatches(this.#ranges);
    if (batches.length === 0 && this.#startOffset === this.#storedStart) return undefined;
    this.#storedStart = this.#startOffset;
    return {
      startOffset: this.#startOffset,
      completeCount: Math.min(this.#finishedCount(), COMPLETE_COUNT_MAX),
      batches,
    };
  }

  /**
   * Finished records pile up behind a waiting one, and differ in ways that no longer matter, as records and the markers
   * of transactions do. They get the state and count that win at the coordinator, so that they become one range there
   * too.
   */
  #joinFinished(): void {
    const runs: { first: Offset; last: Offset; deliveryCount: number; ranges: number }[] = [];
    for (const { first, last, state, deliveryCount } of this.#ranges.all) {
      if (!isFinal(state)) continue;
      const run = runs.at(-1);
      if (run?.last !== first - 1) runs.push({ first, last, deliveryCount, ranges: 1 });
      else
        Object.assign(run, { last, deliveryCount: Math.max(run.deliveryCount, deliveryCount), ranges: run.ranges + 1 });
    }
    this.#ranges.change(
      runs.filter(({ ranges }) => ranges > 1),
      (range, { deliveryCount }) => {
        finish(range, RecordState.Archived);
        range.deliveryCount = deliveryCount;
      },
    );
  }

  #finishedCount(): number {
    let count = 0;
    for (const { state, first, last } of this.#ranges.all) if (isFinal(state)) count += last - first + 1;
    return count;
  }

  #check(memberId: string, { first, last }: Acknowledgement): Refusal | undefined {
    if (last < this.#startOffset) return undefined;
    const ranges = this.#ranges.all;
    if (ranges.length > 0 && last >= this.#endOffset) {
      return refuse(ErrorCode.INVALID_REQUEST, `No record after offset ${this.#endOffset - 1} was delivered.`);
    }
    const from = Math.max(first, this.#startOffset);
    let at = this.#ranges.indexOf(from);
    if (at === ranges.length) return refuse(ErrorCode.INVALID_RECORD_STATE, `The record ${from} was not delivered.`);
    for (; at < ranges.length && ranges[at]!.first <= last; at++) {
      const range = ranges[at]!;
      if (range.state === RecordState.Acquired && range.memberId === memberId) continue;
      const offset = Math.max(from, range.first);
      return refuse(
        ErrorCode.INVALID_RECORD_STATE,
        `The consumer does not hold the record ${offset}, or not any more.`,
      );
    }
    return undefined;
  }

  #releaseIf(isDue: (range: RecordRange) => boolean, terms: ReleaseTerms): boolean {
    const hasReleased = this.#ranges.changeAll((range) => {
      if (range.state !== RecordState.Acquired || !isDue(range)) return false;
      this.#release(range, terms);
      return true;
    });
    if (hasReleased) this.#tidy();
    return hasReleased;
  }

  #release(range: RecordRange, terms: ReleaseTerms): void {
    if (range.deliveryCount >= terms.deliveriesMax) {
      this.#giveUp(range, terms);
      return;
    }
    finish(range, RecordState.Available);
    range.lockedUntilMs = terms.retryAtMs?.(range.deliveryCount) ?? 0;
    this.#availableFrom = Math.min(this.#availableFrom, range.first);
  }

  #giveUp(range: RecordRange, { hasDeadLetters }: ReleaseTerms): void {
    finish(range, hasDeadLetters ? RecordState.Archiving : RecordState.Archived);
    if (hasDeadLetters) this.#hasDeadLetters = true;
  }

  /** Moves the start behind the records that are done, and the end before those that nobody has received. */
  #tidy(): void {
    const unread = this.#ranges.removeUntouchedEnd();
    if (unread !== undefined) this.#endOffset = unread;
    const open = this.#ranges.all.find(({ state }) => !isFinal(state));
    this.#startOffset = open?.first ?? this.#endOffset;
    this.#ranges.removeBefore(this.#startOffset);
    this.#availableFrom = Math.min(Math.max(this.#availableFrom, this.#startOffset), this.#endOffset);
  }
}

function isRetried({ state, deliveryCount }: Readonly<RecordRange>): boolean {
  return state === RecordState.Available && deliveryCount > 0;
}

/** Ends the lock of a range and gives it a new state, which has to be stored. */
function finish(range: RecordRange, state: RecordState): void {
  range.state = state;
  range.memberId = '';
  range.lockedUntilMs = 0;
  range.isUnstored = true;
}

/** Divides an acknowledgement where its type changes. */
function runsOf({ first, last, types }: Acknowledgement, startOffset: Offset): (Run & { readonly type: number })[] {
  const runs: (Run & { readonly type: number })[] = [];
  let from = Math.max(first, startOffset);
  const typeAt = (offset: Offset): number => (types.length === 1 ? types[0]! : types[offset - first]!);
  while (from <= last) {
    const type = typeAt(from);
    let to = types.length === 1 ? last : from;
    while (to < last && typeAt(to + 1) === type) to++;
    runs.push({ first: from, last: to, type });
    from = to + 1;
  }
  return runs;
}

function refuse(errorCode: number, errorMessage: string): Refusal {
  return { errorCode, errorMessage };
}
