import { check } from '../run/violation.ts';

type Offset = number;

/** Number of deliveries after which the simulated share group gives a record up. */
export const DELIVERIES_MAX = 10;
/** Duration of its locks, milliseconds. */
export const LOCK_MS = 1_000;
/** Shorter than a millisecond on the fastest clock. */
const CERTAIN_US_PER_MS = 900;

interface ShareRecord {
  /** Who was told that its acknowledgement is stored. */
  acceptedBy: string | undefined;
  /** It certainly had the lock at that time. */
  isExclusive: boolean;
  /** Some acknowledgement had no certain result. */
  mayBeAccepted: boolean;
  /** The largest delivery count that a consumer has seen. */
  deliveries: number;
  /** By delivery count: when the first fetch that had this result was sent. */
  readonly sentUs: number[];
}

/** Tracks what became of the records of one partition in a share group, and checks it while it happens. */
export class ShareHistory {
  readonly name: string;
  acceptedCount = 0;
  /**
   * Whether the group has assigned the partition to a member. Before that, a coordinator may initialize its state again.
   * Real consumers do not fetch it yet, but the simulated ones do.
   */
  isAssigned = false;
  /** Fetches whose response did not arrive: each may have delivered any record. */
  unanswered = 0;
  private readonly records = new Map<Offset, ShareRecord>();

  constructor(name: string) {
    this.name = name;
  }

  delivered(offset: Offset, deliveryCount: number): void {
    const record = this.at(offset);
    record.deliveries = Math.max(record.deliveries, deliveryCount);
  }

  /** The delivery happened between `sentUs` and `nowUs`. The group's delay is `backoffMs`, and doubles once. */
  checkDelay(offset: Offset, deliveryCount: number, backoffMs: number, sentUs: number, nowUs: number): void {
    const times = this.at(offset).sentUs;
    times[deliveryCount] = Math.min(times[deliveryCount] ?? sentUs, sentUs);
    const beforeUs = times[deliveryCount - 1];
    const delayMs = deliveryCount === 2 ? backoffMs : 2 * backoffMs;
    if (beforeUs === undefined) return;
    check(nowUs - beforeUs >= delayMs * CERTAIN_US_PER_MS, 'a share record waits for its retry', () => {
      return `${this.name}: delivery ${deliveryCount} of ${offset} came after ${nowUs - beforeUs} µs, not ${delayMs} ms`;
    });
  }

  /**
   * A late acknowledgement succeeds as well, as in Kafka, if the group has done everything up to that record. So a record
   * may be accepted twice if a lock had expired, or ended with its leader's term.
   */
  accepted(offset: Offset, consumer: string, isExclusive: boolean): void {
    const record = this.at(offset);
    const isFirst = record.acceptedBy === undefined;
    check(isFirst || !record.isExclusive || !isExclusive, 'a share record is accepted once', () => {
      return `${this.name}: ${consumer} has accepted the record ${offset}, and ${record.acceptedBy} before`;
    });
    record.acceptedBy = consumer;
    record.isExclusive ||= isExclusive;
    if (isFirst) this.acceptedCount++;
  }

  uncertain(offset: Offset): void {
    this.at(offset).mayBeAccepted = true;
  }

  /** The first record in [start, end) that the group still has to deliver; undefined: it is done. */
  missing(start: Offset, end: Offset): Offset | undefined {
    for (let offset = start; offset < end; offset++) {
      const record = this.records.get(offset);
      const isDone = record?.acceptedBy !== undefined || record?.mayBeAccepted === true;
      if (!isDone && (record?.deliveries ?? 0) + this.unanswered < DELIVERIES_MAX) return offset;
    }
    return undefined;
  }

  private at(offset: Offset): ShareRecord {
    let record = this.records.get(offset);
    if (record === undefined) {
      record = { acceptedBy: undefined, isExclusive: false, mayBeAccepted: false, deliveries: 0, sentUs: [] };
      this.records.set(offset, record);
    }
    return record;
  }
}
