import type { PartitionLog } from '../../log/index.ts';
import type { HardState, Index, NodeId, PeerView, Snapshot, SnapshotMessage } from '../../raft/index.ts';
import type { GroupMetrics } from '../metrics.ts';

/** A snapshot that is complete and verified on this node's disk, but has not replaced the log yet. */
export interface ReceivedSnapshot {
  readonly index: Index;
  /** See `SnapshotInstall.finish`. */
  finish(hardState: HardState | undefined): Promise<void>;
  abort(): void;
}

/** A Raft group, as far as snapshots need to know it. */
export interface SnapshotGroup {
  readonly log: PartitionLog;
  readonly metrics: GroupMetrics;
  readonly isLeader: boolean;
  /** Empty unless this node leads. */
  readonly members: readonly PeerView[];
  /** The snapshot for `peer` has arrived there, or it failed. */
  reportSnapshot(peer: NodeId, succeeded: boolean): void;
  /** A snapshot was received completely: it replaces the log if the Raft node accepts `message`. */
  install(message: SnapshotMessage, received: ReceivedSnapshot): void;
}

/** Provides snapshots to followers, and fetches them from leaders. */
export interface SnapshotSource {
  /** Returns a snapshot of the group's log for followers if there is one; otherwise starts to create one. */
  offer(group: SnapshotGroup): Snapshot | undefined;
  /** The Snapshot message is on its way to a follower, which will request the rest. */
  sent(group: SnapshotGroup, to: NodeId): void;
  /** Returns a follower's `lagEntries` less the part of its snapshot that it has fetched, estimated by size. */
  entriesLeft(group: SnapshotGroup, peer: NodeId, lagEntries: number): number;
  /** Fetches the snapshot that a leader has offered, then calls `group.install`. */
  fetch(group: SnapshotGroup, message: SnapshotMessage): void;
  /** Whether the last snapshot for the group did not fit on this node's disk. */
  lacksRoom(group: SnapshotGroup): boolean;
  /** Stops the transfers of a group that is closed on this node. */
  forget(group: SnapshotGroup): void;
}
