import type { Clock, MetricFamily } from '../../base/index.ts';
import { familyText } from '../../base/index.ts';
import type { ClientTelemetry, RequestMetrics, TopicTraffic } from '../../broker/index.ts';
import { type ClusterNode, clusterFamilies, type NodeState } from '../../cluster/index.ts';
import type { GroupCoordinator } from '../../coordinator/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import { type LogManager, logFamilies } from '../../log/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import {
  type AnyPartitionMetric,
  logPartitionMetrics,
  type ReplicaManager,
  raftPartitionMetrics,
  replicationFamilies,
} from '../../replication/index.ts';
import { type Transport, transportFamilies } from '../../transport/index.ts';
import { clientMetricsText } from './client-metrics.ts';
import { type EndOffsets, endOffsetsFor, groupText } from './group-metrics.ts';
import { PartitionPage } from './partition-page.ts';
import { topicText } from './topic-metrics.ts';

/** The components whose metrics are shown. */
export interface MetricSources {
  readonly node: NodeState;
  readonly broker: RequestMetrics;
  readonly traffic: TopicTraffic;
  readonly telemetry: ClientTelemetry;
  readonly logs: LogManager;
  readonly partitions: ReplicaManager;
  readonly groups: GroupCoordinator;
  readonly metadata: Metadata;
  readonly balancer: ClusterNode['balancer'];
  /** Undefined for a standalone node. */
  readonly transport: Transport | undefined;
  readonly clock: Clock;
  /** Additional metrics, such as those of the process around the server. */
  readonly more?: readonly MetricFamily[];
  /** Additional metrics of each partition. */
  readonly ofPartitions?: readonly AnyPartitionMetric[];
}

const NONE = {};

function gauge(name: string, help: string, value: () => number): MetricFamily {
  return { name, help, type: 'gauge', collect: () => [{ labels: NONE, value: value() }] };
}

function counter(name: string, help: string, value: () => number): MetricFamily {
  return { name, help, type: 'counter', collect: () => [{ labels: NONE, value: value() }] };
}

/**
 * Up to this number of partitions, each has its own series unless a scrape asks for more: about seventy series per
 * partition in a cluster, six on a standalone node.
 */
const PARTITIONS_MAX_IN_CLUSTER = 1_000;
const PARTITIONS_MAX_ALONE = 10_000;

/** Returns the text of /metrics for a query. Raft's metrics are included only in a cluster. */
export function metricsText(sources: MetricSources): {
  local(query: MetricsQuery): Iterable<string>;
  scrape(query: MetricsQuery): Promise<Iterable<string>>;
} {
  const { node, transport, partitions, clock, broker, logs, groups, metadata } = sources;
  const { nodeId } = node.record;
  const families = [
    ...broker.families(),
    ...logFamilies(logs.metrics),
    ...(transport === undefined
      ? []
      : [
          ...clusterFamilies(node, metadata),
          ...sources.balancer.families(),
          ...replicationFamilies(nodeId, partitions.metrics),
          ...transportFamilies(nodeId, transport.metrics, clock),
        ]),
    ...processFamilies(sources),
    ...(sources.more ?? []),
  ];
  const partitionPage = new PartitionPage({
    nodeId,
    partitions,
    clock,
    metrics: [
      ...logPartitionMetrics,
      ...(sources.ofPartitions ?? []),
      ...(transport === undefined ? [] : raftPartitionMetrics({ nodeId, staleReads: broker.staleReads, clock })),
    ],
    partitionsMax: transport === undefined ? PARTITIONS_MAX_ALONE : PARTITIONS_MAX_IN_CLUSTER,
  });
  function* text(query: MetricsQuery, endOffsets: EndOffsets): Iterable<string> {
    const { names, topics } = query;
    yield* partitionPage.text(query);
    yield* topicText(sources.traffic, query);
    yield* groupText(groups, endOffsets, query);
    yield* clientMetricsText(sources.telemetry, query);
    // A scrape for certain topics gets only the metrics of partitions and groups; another scrape has the rest.
    if (topics.size > 0) return;
    for (const family of families) if (names.size === 0 || names.has(family.name)) yield* familyText(family);
  }
  return {
    local: (query) => text(query, (topic, partition) => partitions.get(topic, partition)?.status.highWatermark ?? null),
    scrape: async (query) => text(query, await endOffsetsFor(groups, partitions, query)),
  };
}

function processFamilies({ metadata, clock }: MetricSources): MetricFamily[] {
  const startedMs = clock.monotonicMs();
  return [
    gauge('chronik_topics', 'Topics, including internal ones.', () => metadata.topics().length),
    gauge('chronik_uptime_seconds', 'Time since the start.', () => (clock.monotonicMs() - startedMs) / 1000),
    gauge('chronik_process_resident_memory_bytes', 'Resident memory.', () => process.memoryUsage.rss()),
    gauge('chronik_process_heap_bytes', 'Used JavaScript heap.', () => process.memoryUsage().heapUsed),
    counter('chronik_process_cpu_seconds_total', 'User and system CPU time.', () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1e6;
    }),
  ];
}
