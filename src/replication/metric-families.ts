import type { Clock, HistogramCounts, MetricFamily } from '../base/index.ts';
import { logGauges } from '../log/index.ts';
import { type NodeId, votedFor } from '../raft/index.ts';
import type { ReplicationMetrics } from './metrics.ts';
import type {
  AnyPartitionMetric,
  DurationMetric,
  Follower,
  FollowerMetric,
  GroupDuration,
  PartitionMetric,
  Replica,
  Total,
  Value,
} from './partition-metric.ts';

export interface RaftMetricSources {
  readonly nodeId: NodeId;
  /** Counts the reads that a replica rejected because its data may be stale. */
  readonly staleReads: (replica: Replica) => number;
  readonly clock: Clock;
}

const PREFIX = 'chronik_raft_';
const STATES = { follower: 0, leader: 1, candidate: 2, 'pre-candidate': 2 } as const;

/**
 * Metrics of each Raft group, under the names that dashboards use. They are read at each scrape and not counted
 * separately.
 */
export function raftPartitionMetrics(sources: RaftMetricSources): AnyPartitionMetric[] {
  return [...healthMetrics(sources), ...lagMetrics(), ...groupMetrics(sources), ...logMetrics()];
}

/** Metrics of this node for all its Raft groups together. */
export function replicationFamilies(nodeId: NodeId, metrics: ReplicationMetrics): MetricFamily[] {
  return [
    {
      name: `${PREFIX}replica_rebuilds_total`,
      help: 'Replicas of this node that were rebuilt from the others because their log was damaged.',
      type: 'counter',
      collect: () => [{ labels: { node_id: nodeId }, value: metrics.rebuilds }],
    },
    {
      name: `${PREFIX}snapshot_reused_bytes_total`,
      help: 'Bytes of snapshots that this node did not fetch again, because an interrupted copy had left them.',
      type: 'counter',
      collect: () => [{ labels: { node_id: nodeId }, value: metrics.snapshotBytesReused }],
    },
    {
      name: `${PREFIX}replica_move_bytes_total`,
      help: 'Bytes that this node has copied for new replicas, within replica.move.max.bytes.per.second.',
      type: 'counter',
      collect: () => [{ labels: { node_id: nodeId }, value: metrics.moveBytes }],
    },
  ];
}

/** Metrics of each partition's log, on standalone nodes too. */
export const logPartitionMetrics: readonly PartitionMetric[] = logGauges.map(({ value, ...gauge }) => ({
  ...gauge,
  kind: 'partition',
  type: 'gauge',
  labels: 'topic',
  value: ({ log }) => value(log),
}));

/** A gauge, labelled with topic and partition. */
function gauge(name: string, total: Total, help: string, value: Value): PartitionMetric {
  return { kind: 'partition', name: PREFIX + name, help, type: 'gauge', labels: 'topic', total, value };
}

function counter(name: string, help: string, value: Value): PartitionMetric {
  return { ...gauge(name, 'sum', help, value), type: 'counter' };
}

/** A gauge, labelled with the node's id and `topic-partition`. */
function ofNode(name: string, total: Total, help: string, value: Value): PartitionMetric {
  return { kind: 'partition', name: PREFIX + name, help, type: 'gauge', labels: 'node', total, value };
}

function ofFollower(name: string, total: Total, help: string, value: (follower: Follower) => number): FollowerMetric {
  return { kind: 'follower', name: PREFIX + name, help, labels: 'node', total, value };
}

function histogram(name: string, labels: 'topic' | 'node', help: string, duration: GroupDuration): DurationMetric {
  const counts = ({ metrics }: Replica): HistogramCounts | undefined => metrics.durations[duration];
  return { kind: 'duration', name: PREFIX + name, help, labels, counts };
}

function majority(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

function healthMetrics({ nodeId, clock }: RaftMetricSources): AnyPartitionMetric[] {
  const countOf = (name: string, help: string, isCounted: (replica: Replica) => boolean): AnyPartitionMetric => {
    const value = (replica: Replica): number => (isCounted(replica) ? 1 : 0);
    return { kind: 'node', name: PREFIX + name, help, labels: 'node', value };
  };
  return [
    countOf('leader_count', 'Partitions that this node leads.', (replica) => replica.isLeader),
    countOf('follower_count', 'Partitions that this node follows.', (replica) => !replica.isLeader),
    ofNode('node_state', 'max', '0 follower, 1 leader, 2 candidate.', ({ group }) => STATES[group.role]),
    gauge('cluster_size', 'min', 'Members of a partition that vote.', ({ membership }) => membership.voters.length),
    gauge('quorum_size', 'min', 'Voters that are a majority.', ({ membership }) => majority(membership.voters.length)),
    {
      ...gauge('cluster_health', 'min', '1 while the partition has a leader with a majority in sync.', (replica) => {
        if (!replica.isLeader) return replica.leaderId === -1 ? 0 : 1;
        return replica.isr.length >= majority(replica.membership.voters.length) ? 1 : 0;
      }),
      alarm: 0,
    },
    {
      ...gauge('partition_has_leader', 'min', '1 while this node knows a leader.', ({ leaderId }) =>
        leaderId === -1 ? 0 : 1,
      ),
      alarm: 0,
    },
    ofNode(
      'last_heartbeat_ts',
      'max',
      'Time of the last message from the leader, in seconds since the epoch.',
      ({ metrics }, _followers, nowMs) =>
        metrics.lastHeartbeatMs < 0 ? Number.NaN : (clock.wallMs() - (nowMs - metrics.lastHeartbeatMs)) / 1000,
    ),
    ofNode('is_voter', 'min', '1 voter, 0 learner.', ({ membership }) => (membership.voters.includes(nodeId) ? 1 : 0)),
    gauge('isr_size', 'min', 'In-sync replicas, on the leader.', (replica) =>
      replica.isLeader ? replica.isr.length : Number.NaN,
    ),
    counter(
      'isr_shrinks_total',
      'Times that a replica left the in-sync replicas.',
      ({ metrics }) => metrics.isrShrinks,
    ),
    counter(
      'isr_expands_total',
      'Times that a replica joined the in-sync replicas.',
      ({ metrics }) => metrics.isrExpands,
    ),
  ];
}

function lagMetrics(): AnyPartitionMetric[] {
  const largest = (name: string, help: string, value: (follower: Follower) => number): PartitionMetric =>
    ofNode(name, 'max', help, (replica, followers) =>
      replica.isLeader ? followers.reduce((most, each) => Math.max(most, value(each)), 0) : Number.NaN,
    );
  return [
    ofFollower(
      'follower_lag_entries',
      'max',
      'Entries that a follower has not acknowledged.',
      (each) => each.lagEntries,
    ),
    ofFollower('follower_lag_ms', 'max', 'Time since a follower last had the whole log.', (each) => each.lagMs),
    largest(
      'max_follower_lag_entries',
      'Largest lag of a follower in entries, on the leader.',
      (each) => each.lagEntries,
    ),
    largest('max_follower_lag_ms', 'Largest lag of a follower in time, on the leader.', (each) => each.lagMs),
    ofFollower('follower_next_index', 'sum', 'Next entry to send to a follower.', (each) => each.next),
    ofFollower('follower_match_index', 'sum', 'Last entry that a follower has acknowledged.', (each) => each.match),
    ofNode(
      'slow_followers_count',
      'sum',
      'Followers that are not in sync, on the leader.',
      ({ isLeader, membership, isr }) => (isLeader ? membership.voters.length - isr.length : Number.NaN),
    ),
    {
      ...ofNode(
        'replication_rate_entries_per_sec',
        'sum',
        'Entries per second that followers acknowledge.',
        (replica, followers) => (replica.isLeader ? followers.reduce((sum, { match }) => sum + match, 0) : Number.NaN),
      ),
      isRate: true,
    },
    histogram(
      'replication_latency_ms',
      'node',
      'Time from an append until a majority has it; one append at a time is measured.',
      'replication',
    ),
  ];
}

function groupMetrics({ staleReads }: RaftMetricSources): AnyPartitionMetric[] {
  const sinceMs = (thenMs: number, nowMs: number): number => (thenMs < 0 ? Number.NaN : nowMs - thenMs);
  return [
    counter('election_count_total', 'Elections in which this node was a candidate.', (each) => each.metrics.elections),
    counter(
      'election_timeout_count',
      'Elections that this node started because it had no contact with a leader.',
      (each) => each.metrics.electionTimeouts,
    ),
    gauge('current_term', 'max', 'Term of the partition.', (each) => each.leaderEpoch),
    gauge('voted_for', 'max', 'The node that this node voted for in the current term; -1: none.', ({ log }) =>
      votedFor(log.hardState.vote),
    ),
    counter('leader_changes_total', 'Changes of the leader that this node saw.', (each) => each.metrics.leaderChanges),
    histogram('election_duration_ms', 'topic', 'Time from becoming a candidate until a leader is known.', 'election'),
    gauge('time_since_election_ms', 'min', 'Time since this node was last a candidate.', (each, _followers, nowMs) =>
      sinceMs(each.metrics.lastElectionMs, nowMs),
    ),
    histogram('commit_latency_ms', 'topic', 'Time from an append with acks=all until it is committed.', 'commit'),
    gauge('applied_index', 'sum', 'Last entry that this node can serve.', (each) => each.group.commitIndex),
    gauge('commit_index', 'sum', 'Last entry that this node knows to be committed.', (each) => each.group.commitIndex),
    gauge('last_applied', 'sum', 'The same as applied_index.', (each) => each.group.commitIndex),
    {
      ...gauge(
        'commit_rate_entries_per_sec',
        'sum',
        'Entries committed per second.',
        (each) => each.metrics.entriesCommitted,
      ),
      isRate: true,
    },
    gauge('proposal_queue_size', 'sum', 'Entries of the leader that are not committed yet.', (each) =>
      each.isLeader ? each.group.lastIndex - each.group.commitIndex : Number.NaN,
    ),
    gauge('pending_proposals', 'sum', 'Producers that wait for an acknowledgement.', (each) => each.waiting),
    counter('commits_total', 'Entries committed since the start.', (each) => each.metrics.entriesCommitted),
    counter(
      'commit_failures_total',
      'Appends that were not committed in time or were truncated.',
      (each) => each.metrics.commitFailures,
    ),
    counter(
      'consensus_failures_total',
      'Times that this node lost its majority as a leader, or could not write.',
      ({ metrics }) => metrics.quorumLosses + metrics.storageFailures,
    ),
    counter(
      'stale_reads_total',
      'Reads that were refused because the data of this replica may be outdated.',
      staleReads,
    ),
    counter(
      'snapshot_count_total',
      'Snapshots sent and installed.',
      ({ metrics: each }) => each.snapshotsSent + each.snapshotsInstalled,
    ),
    gauge(
      'snapshot_size_bytes',
      'max',
      'Size of the newest snapshot; 0: none yet.',
      (each) => each.metrics.lastSnapshotBytes,
    ),
    gauge(
      'last_snapshot_index',
      'max',
      'Last entry of the newest snapshot; 0: none yet.',
      (each) => each.metrics.lastSnapshotIndex,
    ),
    counter(
      'snapshot_failures_total',
      'Snapshots that could not be sent or installed.',
      (each) => each.metrics.snapshotFailures,
    ),
    histogram('snapshot_create_duration_ms', 'topic', 'Time to prepare a snapshot for a follower.', 'snapshotCreate'),
    histogram('snapshot_apply_duration_ms', 'topic', 'Time to replace a log by a snapshot.', 'snapshotApply'),
    gauge('quorum_commit_index', 'sum', 'Last entry that a majority has, on the leader.', (each) =>
      each.isLeader ? each.group.commitIndex : Number.NaN,
    ),
    gauge(
      'partition_uptime_seconds',
      'min',
      'Time since this replica was opened.',
      (each, _followers, nowMs) => (nowMs - each.metrics.openedMs) / 1000,
    ),
    ofNode(
      'leadership_duration_seconds',
      'min',
      'Time since this node became the leader.',
      (each, _followers, nowMs) => (each.isLeader ? sinceMs(each.metrics.leaderSinceMs, nowMs) / 1000 : Number.NaN),
    ),
  ];
}

function logMetrics(): AnyPartitionMetric[] {
  const known = (valueMs: number): number => (valueMs < 0 ? Number.NaN : valueMs);
  return [
    gauge('log_size_entries', 'sum', 'Entries in the log.', ({ log }) => log.lastIndex - log.firstIndex + 1),
    gauge('log_size_bytes', 'sum', 'Size of the log.', ({ log }) => log.sizeBytes),
    gauge('log_first_index', 'sum', 'First entry of the log.', ({ log }) => log.firstIndex),
    gauge('log_last_index', 'sum', 'Last entry of the log.', ({ log }) => log.lastIndex),
    counter('log_truncate_count', 'Times that uncommitted entries were truncated.', (each) => each.metrics.truncations),
    {
      ...gauge(
        'log_append_rate_entries_per_sec',
        'sum',
        'Entries appended per second.',
        (each) => each.metrics.entriesAppended,
      ),
      isRate: true,
    },
    gauge('log_compaction_duration_ms', 'max', 'Duration of the last compaction.', ({ log }) =>
      known(log.lastCompactionMs),
    ),
    gauge('log_read_latency_ms', 'max', 'Duration of the last read of segments.', ({ log }) => known(log.lastReadMs)),
  ];
}
