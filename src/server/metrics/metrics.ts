import type { Clock, MetricFamily } from '../../base/index.ts';
import { familyText, plainFamily } from '../../base/index.ts';
import type { ClientTelemetry, RequestMetrics, TopicTraffic } from '../../broker/index.ts';
import { type ClusterNode, clusterFamilies, type NodeState } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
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
import { type Transport, TransportMetrics, transportFamilies } from '../../transport/index.ts';
import { clientMetricsText } from './client-metrics.ts';
import { type EndOffsets, endOffsetsFor, groupText } from './group-metrics.ts';
import { PartitionPage } from './partition-page.ts';
import { leaderMetrics, redundancyText } from './redundancy-metrics.ts';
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
  readonly config: LiveConfig;
  /** Metrics that need I/O before each scrape. */
  readonly measured: readonly { families(): readonly MetricFamily[]; refresh(): Promise<void> }[];
  /** Additional metrics, such as those of the process around the server. */
  readonly more?: readonly MetricFamily[];
  /** Additional metrics of each partition. */
  readonly ofPartitions?: readonly AnyPartitionMetric[];
}

/**
 * Up to this number of partitions, each has its own series unless a scrape asks for more: about seventy series per
 * partition in a cluster, six on a standalone node.
 */
const PARTITIONS_MAX_IN_CLUSTER = 1_000;
const PARTITIONS_MAX_ALONE = 10_000;

/** Returns the text of /metrics for a query. Raft's metrics are included in a cluster, and with the setting `raft`. */
export function metricsText(sources: MetricSources): {
  local(query: MetricsQuery): Iterable<string>;
  scrape(query: MetricsQuery): Promise<Iterable<string>>;
} {
  const { node, transport, partitions, clock, broker, logs, groups, metadata } = sources;
  const { nodeId } = node.record;
  const hasRaft = transport !== undefined || sources.config.boolean('raft');
  const families = [
    ...broker.families(),
    ...logFamilies(logs.metrics),
    ...(!hasRaft
      ? []
      : [
          ...clusterFamilies(node, metadata),
          ...sources.balancer.families(),
          ...replicationFamilies(nodeId, partitions.metrics),
          ...transportFamilies(nodeId, transport?.metrics ?? new TransportMetrics(), clock),
        ]),
    plainFamily('chronik_topics', 'Topics, including internal ones.', 'gauge', () => metadata.topics().length),
    ...sources.measured.flatMap((source) => source.families()),
    ...(sources.more ?? []),
  ];
  const partitionPage = new PartitionPage({
    nodeId,
    partitions,
    clock,
    metrics: [
      ...logPartitionMetrics,
      ...(sources.ofPartitions ?? []),
      ...(hasRaft ? raftPartitionMetrics({ nodeId, staleReads: broker.staleReads, clock }) : []),
      ...(hasRaft ? leaderMetrics(nodeId) : []),
    ],
    partitionsMax: hasRaft ? PARTITIONS_MAX_IN_CLUSTER : PARTITIONS_MAX_ALONE,
  });
  function* text(query: MetricsQuery, endOffsets: EndOffsets): Iterable<string> {
    const { names, topics } = query;
    yield* partitionPage.text(query);
    yield* topicText(sources.traffic, query);
    yield* groupText(groups, endOffsets, query);
    yield* clientMetricsText(sources.telemetry, query);
    // A scrape for certain topics gets only the metrics of partitions and groups; another scrape has the rest.
    if (topics.size > 0) return;
    yield* redundancyText(nodeId, metadata, sources.config, names);
    for (const family of families) if (names.size === 0 || names.has(family.name)) yield* familyText(family);
  }
  return {
    local: (query) => text(query, (topic, partition) => partitions.get(topic, partition)?.status.highWatermark ?? null),
    async scrape(query) {
      const refreshes = sources.measured.map((source) => source.refresh());
      const [endOffsets] = await Promise.all([endOffsetsFor(groups, partitions, query), ...refreshes]);
      return text(query, endOffsets);
    },
  };
}
