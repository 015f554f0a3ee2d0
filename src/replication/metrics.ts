import { HistogramCounts } from '../base/index.ts';
import type { Index } from '../raft/index.ts';

const MS_BOUNDS: readonly number[] = [0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000];

/** The durations that are measured for a group, in milliseconds. */
export type GroupDuration = 'commit' | 'replication' | 'election' | 'snapshotCreate' | 'snapshotApply';

/** Counters of one group since it was opened, and times of its latest events (monotonic milliseconds; -1: never). */
export class GroupMetrics {
  /** Elections that this node started, and those of them that it started because it heard no leader. */
  elections = 0;
  electionTimeouts = 0;
  electionsWon = 0;
  leaderChanges = 0;
  lastElectionMs = -1;
  leaderSinceMs = -1;
  lastHeartbeatMs = -1;
  readonly openedMs: number;
  entriesAppended = 0;
  entriesCommitted = 0;
  truncations = 0;
  /** Client appends that were proposed but not acknowledged, because they timed out or were truncated, for example. */
  commitFailures = 0;
  snapshotsSent = 0;
  snapshotsInstalled = 0;
  snapshotFailures = 0;
  lastSnapshotIndex = 0;
  lastSnapshotBytes = 0;
  isrShrinks = 0;
  isrExpands = 0;
  storageFailures = 0;
  /** How often this node led and had to step down because no majority responded. */
  quorumLosses = 0;
  /** Created with their first value, because most of a thousand groups have none. */
  readonly durations: Partial<Record<GroupDuration, HistogramCounts>> = {};

  constructor(openedMs: number) {
    this.openedMs = openedMs;
  }

  observe(duration: GroupDuration, tookMs: number): void {
    this.histogram(duration).observe(tookMs);
  }

  histogram(duration: GroupDuration): HistogramCounts {
    this.durations[duration] ??= new HistogramCounts(MS_BOUNDS);
    return this.durations[duration];
  }

  /** Records a snapshot that was created for a follower, or received. */
  noteSnapshot(index: Index, sizeBytes: number): void {
    this.lastSnapshotIndex = index;
    this.lastSnapshotBytes = sizeBytes;
  }
}

/** Counters for all groups of a node together. */
export class ReplicationMetrics {
  /** Messages for groups that this node does not have: kept for a while, or dropped. */
  messagesHeld = 0;
  messagesDropped = 0;
  leadershipTransfers = 0;
  snapshotBytesSent = 0;
  snapshotBytesReceived = 0;
  /** Bytes of snapshots that an interrupted copy had fetched already. */
  snapshotBytesReused = 0;
  /** Bytes that counted against the rate limit for new replicas. */
  moveBytes = 0;
  /** Damaged logs that were deleted, to be copied again from the other replicas. */
  rebuilds = 0;
}
