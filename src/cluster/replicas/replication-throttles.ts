import { ResourceType } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { ReplicaCopy, Throttle } from '../../replication/index.ts';
import type { ClusterOptions } from '../cluster-options.ts';

/** A batch is copied as a whole, and a copy notices a new rate only after the pause for its last one. */
const BYTES_PER_SECOND_MIN = 1 << 16;

const SETTINGS = {
  leader: { replicas: 'leader.replication.throttled.replicas', rate: 'leader.replication.throttled.rate' },
  follower: { replicas: 'follower.replication.throttled.replicas', rate: 'follower.replication.throttled.rate' },
} as const;

/**
 * Returns the throttles that `kafka-reassign-partitions --throttle` sets for a copy: that of the leader and that of the
 * follower, each if the topic lists the replica and its broker has a rate.
 */
export function replicationThrottles(
  { config, node }: Pick<ClusterOptions, 'config' | 'node'>,
  metadata: MetadataView,
): (copy: ReplicaCopy) => Throttle[] {
  const rateOf = (broker: NodeId, name: string): number => {
    const set = (resource: string): string | undefined =>
      metadata.dynamicConfigs(ResourceType.Broker, resource).get(name);
    // The static settings of other nodes are not known.
    const fallback = broker === node.record.nodeId ? config.number(name) : Number(set('') ?? Number.POSITIVE_INFINITY);
    return Number(set(String(broker)) ?? fallback);
  };
  return (copy) =>
    (['leader', 'follower'] as const).flatMap((role) => {
      const listed = metadata.topic(copy.topic)?.configs.get(SETTINGS[role].replicas);
      if (listed === undefined || !isListed(listed, `${copy.partition}:${copy[role]}`)) return [];
      const rate = rateOf(copy[role], SETTINGS[role].rate);
      if (rate > Number.MAX_SAFE_INTEGER) return [];
      return [{ key: `${role} ${copy[role]}`, bytesPerSecond: Math.max(BYTES_PER_SECOND_MIN, rate) }];
    });
}

function isListed(replicas: string, replica: string): boolean {
  return replicas === '*' || new RegExp(`(^|,)\\s*${replica}\\s*(,|$)`).test(replicas);
}
