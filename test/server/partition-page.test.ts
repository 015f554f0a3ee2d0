import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MetricsQuery } from '../../src/http/index.ts';
import { type Replica, raftPartitionMetrics } from '../../src/replication/index.ts';
import { GroupMetrics } from '../../src/replication/metrics.ts';
import { PartitionPage } from '../../src/server/metrics/partition-page.ts';
import { ManualClock } from '../log/manual-clock.ts';

const PARTITIONS_MAX = 3;

interface Made {
  readonly topic?: string;
  readonly leaderId?: number;
  readonly lagEntries?: number;
}

/** A partition that node 1 leads, unless `leaderId` is given, with node 2 as its follower. */
function replica(partition: number, { topic = 'orders', leaderId = 1, lagEntries = 0 }: Made = {}): Replica {
  const isLeader = leaderId === 1;
  const members = [
    { id: 1, next: 101, match: 100 },
    { id: 2, next: 101 - lagEntries, match: 100 - lagEntries },
  ];
  const log = {
    lastIndex: 100,
    firstIndex: 1,
    sizeBytes: 10,
    hardState: { vote: 1 },
    lastCompactionMs: -1,
    lastReadMs: 2,
  };
  return {
    topic,
    partition,
    isLeader,
    leaderId,
    leaderEpoch: 1,
    tasks: { isQuiesced: false },
    isr: [1, 2],
    waiting: 0,
    membership: { voters: [1, 2, 3] },
    metrics: new GroupMetrics(0),
    log,
    group: {
      role: isLeader ? 'leader' : 'follower',
      commitIndex: 100,
      lastIndex: 100,
      members: isLeader ? members : [],
    },
    followerState: () => [{ nodeId: 2, lagEntries, lagMs: lagEntries * 10 }],
  } as unknown as Replica;
}

function pageOf(replicas: readonly Replica[]): (query?: Partial<MetricsQuery>) => string {
  const clock = new ManualClock();
  const metrics = raftPartitionMetrics({ nodeId: 1, staleReads: () => 0, clock });
  const page = new PartitionPage({
    nodeId: 1,
    partitions: { all: () => replicas },
    clock,
    metrics,
    partitionsMax: PARTITIONS_MAX,
  });
  return (query) => [...page.text({ partitions: 'auto', topics: new Set(), names: new Set(), ...query })].join('');
}

/** The samples of a metric, without its name. */
function samples(text: string, name: string): string[] {
  const start = `chronik_raft_${name}`;
  return text
    .split('\n')
    .filter((line) => line.startsWith(`${start}{`) || line.startsWith(`${start} `))
    .map((line) => line.slice(start.length).trim());
}

test('each partition has its own metrics series when there are few', () => {
  const text = pageOf([replica(0), replica(1, { leaderId: 2 })])();
  assert.deepEqual(samples(text, 'partition_has_leader'), [
    '{topic="orders",partition="0"} 1',
    '{topic="orders",partition="1"} 1',
  ]);
  assert.deepEqual(samples(text, 'follower_lag_entries'), ['{node_id="1",follower_id="2",partition="orders-0"} 0']);
  assert.deepEqual(samples(text, 'leader_count'), ['{node_id="1"} 1']);
  assert.match(text, /^chronik_partition_series 1$/m);
});

test('with many partitions, metrics are totals, and partitions without a leader are still named', () => {
  const replicas = Array.from({ length: 10_000 }, (_, partition) => replica(partition));
  replicas[7] = replica(7, { lagEntries: 60 });
  const page = pageOf(replicas);
  const healthy = page();
  assert.deepEqual(samples(healthy, 'partition_has_leader'), ['1']);
  assert.deepEqual(samples(healthy, 'follower_lag_entries'), ['{node_id="1",follower_id="2"} 60']);
  assert.deepEqual(samples(healthy, 'log_size_bytes'), ['100000']);
  assert.deepEqual(samples(healthy, 'leader_count'), ['{node_id="1"} 10000']);
  assert.match(healthy, /^chronik_partition_series 0$/m);
  assert.ok(healthy.length < 50_000, `${healthy.length} bytes`);

  replicas[4711] = replica(4711, { leaderId: -1 });
  assert.deepEqual(samples(page(), 'partition_has_leader'), ['{topic="orders",partition="4711"} 0']);
  assert.deepEqual(samples(page(), 'cluster_health'), ['{topic="orders",partition="4711"} 0']);
});

test('all metrics exist for any number of partitions', () => {
  const names = (text: string): string[] => [...text.matchAll(/^# TYPE (\S+ \S+)$/gm)].map(([, name]) => name!);
  const few = pageOf([replica(0)])();
  assert.deepEqual(names(few), names(pageOf([0, 1, 2, 3].map((partition) => replica(partition)))()));
  assert.ok(names(few).length > 50);
});

test('the total of a counter never decreases, even when a partition leaves the node', () => {
  const replicas = [0, 1, 2, 3, 4].map((partition) => replica(partition));
  for (const each of replicas) each.metrics.entriesCommitted = 100;
  for (const each of replicas) each.metrics.observe('commit', 5);
  const page = pageOf(replicas);
  assert.deepEqual(samples(page(), 'commits_total'), ['500']);
  replicas.pop();
  replicas[0]!.metrics.entriesCommitted += 7;
  page();
  replicas[0]!.metrics.entriesCommitted += 7;
  const text = page();
  assert.deepEqual(samples(text, 'commits_total'), ['507']);
  assert.deepEqual(samples(text, 'commit_latency_ms_count'), ['5']);
});

test('a scrape can ask for all partitions, for those of some topics, for some metrics, or for totals only', () => {
  const replicas = [0, 1, 2, 3].map((partition) => replica(partition));
  replicas.push(replica(0, { topic: 'payments' }));
  const page = pageOf(replicas);
  assert.equal(samples(page({ partitions: 'all' }), 'log_size_bytes').length, 5);
  assert.deepEqual(samples(page({ topics: new Set(['payments']) }), 'log_size_bytes'), [
    '{topic="payments",partition="0"} 10',
  ]);
  const one = page({ names: new Set(['chronik_raft_log_size_bytes']) });
  assert.equal(one.split('\n').length, 4, one);
  assert.deepEqual(samples(pageOf([replica(0)])({ partitions: 'none' }), 'log_size_bytes'), ['10']);
});
