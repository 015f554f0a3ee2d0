import { laggingReplicas } from '../../api/index.ts';
import { familyText, type MetricSample } from '../../base/index.ts';
import { expectedFactors, inSyncMin, minInsyncOf } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import type { PartitionMetric, Replica } from '../../replication/index.ts';

/** Partitions that are read before the generator yields, so that other work can run. */
const PARTITIONS_AT_ONCE = 256;

const COUNTS = [
  [
    'underReplicated',
    'chronik_under_replicated_partitions',
    'Led partitions with a replica out of sync, except for moves.',
  ],
  ['atMin', 'chronik_at_min_isr_partitions', 'Led partitions that need all their in-sync replicas for acks=all.'],
  ['underMin', 'chronik_under_min_isr_partitions', 'Led partitions with too few in-sync replicas for acks=all.'],
  [
    'reduced',
    'chronik_too_few_replicas_partitions',
    'Led partitions with fewer replicas than their replication factor.',
  ],
  ['notPreferred', 'chronik_not_preferred_leader_partitions', 'Led partitions whose preferred leader is another node.'],
  ['moving', 'chronik_reassigning_partitions', 'Led partitions that are being moved.'],
  ['offline', 'chronik_offline_partitions', 'Partitions without a leader; 0 except on the controller.'],
] as const;

/**
 * The state of the replicas, from the same metadata as the status of the cluster. As in Kafka, each partition counts
 * only on its leader, so the sum of all nodes is the figure of the cluster.
 */
export function* redundancyText(
  nodeId: number,
  metadata: Metadata,
  config: LiveConfig,
  names: ReadonlySet<string>,
): Iterable<string> {
  const { state } = metadata;
  const counts = { underReplicated: 0, atMin: 0, underMin: 0, reduced: 0, notPreferred: 0, moving: 0, offline: 0 };
  const nodes = Map.groupBy(state.members.values(), (member) => state.ownerOf(member.nodeId));
  const outOfSync = new Map<number, number>();
  const isController = metadata.controllerId === nodeId;
  const factorOf = expectedFactors(state);
  let seen = 0;
  for (const topic of metadata.topics()) {
    for (const image of topic.partitions) {
      if (++seen % PARTITIONS_AT_ONCE === 0) yield '';
      const { partition, leaderId, replicas, isr, addingReplicas } = image;
      if (leaderId === -1 && isController) counts.offline++;
      if (leaderId !== nodeId) continue;
      const lagging = laggingReplicas(image).map((id) => state.ownerOf(id));
      for (const id of lagging) outOfSync.set(id, (outOfSync.get(id) ?? 0) + 1);
      const needed = inSyncMin(image, minInsyncOf(topic, config));
      counts.underReplicated += Number(lagging.length > 0);
      counts.atMin += Number(isr.length === needed);
      counts.underMin += Number(isr.length < needed);
      counts.reduced += Number(replicas.length < factorOf(topic, partition));
      counts.notPreferred += Number(replicas[0] !== nodeId);
      counts.moving += Number(addingReplicas !== undefined);
    }
  }
  const gauge = (name: string, help: string, samples: readonly MetricSample[]): Iterable<string> =>
    names.size === 0 || names.has(name) ? familyText({ name, help, type: 'gauge', collect: () => samples }) : [];
  for (const [field, name, help] of COUNTS) yield* gauge(name, help, [{ labels: {}, value: counts[field] }]);
  yield* gauge(
    'chronik_out_of_sync_replicas',
    'Replicas of the led partitions that are out of sync, by their node, except for moves.',
    [...nodes.keys()].map((id) => ({ labels: { follower_id: id }, value: outOfSync.get(id) ?? 0 })),
  );
  yield* gauge(
    'chronik_member_fenced',
    '1 for a node that the controller has taken out of service, unless it is being removed.',
    [...nodes].map(([id, loops]) => ({
      labels: { member_id: id },
      value: Number(loops.some(({ fenced, draining }) => fenced && !draining)),
    })),
  );
  yield* gauge('chronik_active_controller', '1 on the controller.', [{ labels: {}, value: Number(isController) }]);
}

/** Metrics of each partition that this node leads. */
export function leaderMetrics(nodeId: number): readonly PartitionMetric[] {
  const gauge = (name: string, help: string, value: (replica: Replica) => number): PartitionMetric => ({
    kind: 'partition',
    type: 'gauge',
    labels: 'topic',
    total: 'min',
    name,
    help,
    value: (replica) => (replica.isLeader ? value(replica) : Number.NaN),
  });
  return [
    gauge(
      'chronik_raft_min_insync_replicas',
      'The setting min.insync.replicas, on the leader.',
      ({ settings }) => settings.minInsyncReplicas,
    ),
    gauge(
      'chronik_raft_leader_is_preferred',
      '1 if the leader is the first of the replicas, on the leader.',
      ({ replicas }) => Number(replicas[0] === nodeId),
    ),
  ];
}
