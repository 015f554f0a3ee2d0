// Decides how far retention moves the start of a log. Pure; retention.ts gathers the facts and executes the plan.
import type { RemoteHead } from '../remote-head.ts';
import type { Segment } from '../segment/segment.ts';
import { movesToStore } from '../segment/tiered-settings.ts';
import type { LogSettings, Offset, TimestampMs } from '../types.ts';
import type { CleanupBaseline } from './cleanup-baseline.ts';

type SegmentTimes = Pick<Segment, 'maxTimestamp' | 'newestMs' | 'writtenMs'>;

export interface RetentionFacts {
  readonly settings: LogSettings;
  readonly segments: readonly (SegmentTimes & Pick<Segment, 'baseOffset' | 'nextOffset' | 'sizeBytes' | 'sealed'>)[];
  readonly sizeBytes: number;
  /** First offset on this node's disk. */
  readonly startOffset: Offset;
  /** First offset that consumers can read, here or from the object store. */
  readonly logStartOffset: Offset;
  readonly flushedOffset: Offset;
  readonly compactedTo: Offset;
  /** The committed uploads. */
  readonly head: Pick<RemoteHead, 'startOffset' | 'endOffset' | 'maxTimestamp'> | undefined;
  /** Removing local segments up to this offset does not move the log start. */
  readonly servedByStoreTo: Offset;
  readonly hasStore: boolean;
  readonly beginsInStore: boolean;
  /** The log start moves through a Raft entry, so that all replicas agree on it. */
  readonly commitsStart: boolean;
  /** The caller cannot wait for that entry. */
  readonly isAlone: boolean;
  /** `isShort`: removing files would help, also under a quota. `isFull`: writes fail, for whatever reason. */
  readonly disk: { readonly isShort: boolean; readonly isFull: boolean };
}

export interface RetentionPlan {
  /** The new first offset on this node's disk. */
  readonly start: Offset;
  /** The records before `start` must not be read from an object store either. */
  readonly isFinal: boolean;
  /** Readable records will be only in the object store, so the caller first checks that it has them. */
  readonly reliesOnStore: boolean;
  /** A leader proposes `start` as the log start of all replicas. */
  readonly proposes: boolean;
  /** This replica deletes without waiting for a committed log start. */
  readonly deletesNow: boolean;
}

interface Limits {
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** The limits apply only to the node's copies of uploaded segments. */
  readonly areLocal: boolean;
}

/** Returns undefined if all segments stay. */
export function planRetention(
  facts: RetentionFacts,
  baseline: CleanupBaseline,
  startMax = Infinity,
): RetentionPlan | undefined {
  const { settings, head, disk } = facts;
  if (!hasRetention(settings)) return undefined;
  const { start: wanted, isFinal } = movesToStore(settings)
    ? tieredStart(facts, baseline)
    : untieredStart(facts, baseline);
  const start = Math.min(wanted, startMax);
  if (start <= facts.startOffset) return undefined;
  const needsCommit = facts.commitsStart && (isFinal || start > facts.servedByStoreTo);
  // A node without room may be unable to receive or store the entry with the new start.
  const canWait = !facts.isAlone && !disk.isShort && !disk.isFull;
  return {
    start,
    isFinal,
    reliesOnStore: movesToStore(settings) && head !== undefined && start > head.startOffset && start <= head.endOffset,
    proposes: needsCommit && start > facts.logStartOffset && !disk.isFull,
    deletesNow: !needsCommit || !canWait,
  };
}

type Start = Pick<RetentionPlan, 'start' | 'isFinal'>;

function untieredStart(facts: RetentionFacts, baseline: CleanupBaseline): Start {
  const { settings, compactedTo, hasStore, beginsInStore } = facts;
  // If the topic becomes tiered, another replica could upload values whose tombstones this one has removed.
  const isFinal = hasStore && !beginsInStore && (settings.cleanupCompact || compactedTo > 0);
  return { start: startWithin(limitsOf(settings), facts, baseline), isFinal };
}

function tieredStart(facts: RetentionFacts, baseline: CleanupBaseline): Start {
  const { settings, startOffset, compactedTo, disk } = facts;
  if (disk.isShort || disk.isFull) {
    // A node without room may get no further head, which would cover these records or delete them.
    const expired = startWithin({ ...settings, areLocal: false }, facts, baseline);
    if (expired > Math.max(startOffset, facts.servedByStoreTo)) return { start: expired, isFinal: compactedTo > 0 };
  }
  const retained = startWithin(limitsOf(settings), facts, baseline);
  // The store may still have values whose tombstones compaction has removed here. So it must not replace only some of
  // the compacted segments.
  return { start: retained < compactedTo ? startOffset : retained, isFinal: false };
}

/** The start without the segments that exceed the limits: always the oldest ones, never the open one. */
function startWithin(
  { retentionMs, retentionBytes, areLocal }: Limits,
  facts: RetentionFacts,
  baseline: CleanupBaseline,
): Offset {
  const { settings, segments, head } = facts;
  const { nowMs, committedOffset } = baseline;
  if (!areLocal && !settings.cleanupDelete) return facts.startOffset;
  const removableTo = areLocal ? (head?.endOffset ?? 0) : Infinity;
  const dropsUploaded = areLocal && facts.disk.isShort;
  const older = facts.beginsInStore && (facts.hasStore || movesToStore(settings)) ? head : undefined;
  let excessBytes = Math.min(baseline.sizeBytes, facts.sizeBytes) - retentionBytes;
  let start = facts.startOffset;
  for (const [at, segment] of segments.entries()) {
    if (!segment.sealed || segment.nextOffset > Math.min(removableTo, committedOffset)) break;
    const tooMuch = dropsUploaded || (retentionBytes >= 0 && excessBytes >= segment.sizeBytes);
    // A start beyond the uploads deletes them too. They were written earlier, but may have later timestamps.
    const mayPass = tooMuch || isExpired(retentionMs, Math.max(segment.writtenMs, older?.maxTimestamp ?? -1), nowMs);
    const endMax = older === undefined || mayPass ? removableTo : Math.min(removableTo, older.endOffset);
    const sinceMs = areLocal ? agesFrom(settings, segment, nowMs) : segment.newestMs;
    const isOld = segment.nextOffset <= endMax && isExpired(retentionMs, sinceMs, nowMs);
    if (!tooMuch && !isOld) break;
    excessBytes -= segment.sizeBytes;
    // After a jump of the offsets, the next segment begins beyond the end of the uploads.
    start = Math.min(endMax, segments[at + 1]?.baseOffset ?? facts.flushedOffset);
  }
  return start;
}

export function hasRetention({ cleanupDelete, cleanupCompact, remoteEnabled }: LogSettings): boolean {
  return cleanupDelete || (remoteEnabled && !cleanupCompact);
}

/** The limits for the segments on this node's disk. */
export function limitsOf(settings: LogSettings): Limits {
  return movesToStore(settings)
    ? { retentionMs: settings.localRetentionMs, retentionBytes: settings.localRetentionBytes, areLocal: true }
    : { retentionMs: settings.retentionMs, retentionBytes: settings.retentionBytes, areLocal: false };
}

export function isExpired(retentionMs: number, timestamp: TimestampMs, nowMs: TimestampMs): boolean {
  return retentionMs >= 0 && nowMs - timestamp > retentionMs;
}

/**
 * The time from which the age of a segment counts. As in Kafka (KAFKA-20609), a timestamp in the future keeps no
 * segment on the node that an object store gets: its last write counts then.
 */
export function agesFrom(settings: LogSettings, segment: SegmentTimes, nowMs: TimestampMs): TimestampMs {
  return segment.maxTimestamp > nowMs && movesToStore(settings) ? segment.writtenMs : segment.newestMs;
}
