/**
 * Replication settings of a node, in milliseconds and bytes. They can change while it runs, except for those that are
 * read once.
 */
export interface ReplicationSettings {
  /** `raft.heartbeat.interval.ms`: the tick interval of all groups. Read once. */
  readonly heartbeatIntervalMs: number;
  /**
   * `raft.election.timeout.ms`: a follower that hears no leader for this long campaigns. A random time of up to the
   * same length is added. Read once.
   */
  readonly electionTimeoutMs: number;
  /**
   * Kafka's `replica.lag.time.max.ms`: a replica that has not reached the leader's log end for this long is out of
   * sync. Kafka's default is 30 s.
   */
  readonly replicaLagMsMax: number;
  /** Kafka's `auto.leader.rebalance.enable`: the preferred leader leads again when it has caught up. */
  readonly autoLeaderRebalance: boolean;
  /** How long the preferred leader must have kept up before leadership is transferred to it. */
  readonly preferredLeaderDelayMs: number;
  /** Limit for the snapshots that this node fetches, in bytes per second. */
  readonly snapshotBytesPerSecondMax: number;
  /** This event loop's share of `replica.move.max.bytes.per.second`. */
  readonly moveBytesPerSecondMax: number;
  /**
   * `wal.sync.enable`, assumed to be the same on all nodes. If off, a node that lost power may lack entries that it
   * acknowledged.
   */
  readonly syncsLog: boolean;
  /** `log.scrub.interval.ms`: how often the background check reads each segment. */
  readonly scrubIntervalMs: number;
}

export const DEFAULT_REPLICATION_SETTINGS: ReplicationSettings = {
  heartbeatIntervalMs: 100,
  electionTimeoutMs: 600,
  replicaLagMsMax: 10_000,
  autoLeaderRebalance: true,
  preferredLeaderDelayMs: 5_000,
  snapshotBytesPerSecondMax: 200 << 20,
  moveBytesPerSecondMax: 50 << 20,
  syncsLog: true,
  scrubIntervalMs: 86_400_000,
};
