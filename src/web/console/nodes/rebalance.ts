import { logBytesOf, UNKNOWN_SIZE } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, type Preview, sized } from '../preview.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { followCluster, withCluster } from './cluster-client.ts';
import type { Operations } from './operations.ts';

export interface RebalanceBody {
  readonly replicationFactor?: number;
}

export const rebalanceBody = {
  type: 'object',
  properties: {
    replicationFactor: {
      type: 'integer',
      minimum: 1,
      description: 'raises partitions with fewer replicas to this many',
    },
  },
} as const;

const NONE = { replicas: 0, leaders: 0 };

/** Spreads replicas and leaders evenly over the nodes, with few moves. */
export async function rebalance(
  services: WebServices,
  operations: Operations,
  options: RebalanceBody,
  isDryRun: boolean,
): Promise<Preview> {
  const plan = await withCluster(services, (client) => client.planRebalance(options));
  if (plan.moves.length === 0) return { effects: [] };
  const { topics } = await snapshotsOf(services).latest();
  const bytes = plan.moves.reduce((sum, { topic, partition, from, to }) => {
    const size = logBytesOf(topics.get(topic)?.partitions.find((each) => each.partition === partition) ?? UNKNOWN_SIZE);
    return sum + size * to.filter((id) => !from.includes(id)).length;
  }, 0);
  const nodes = [...new Set([...plan.before.keys(), ...plan.after.keys()])].sort((a, b) => a - b);
  const changes = nodes.flatMap((nodeId) => {
    const [before, after] = [plan.before.get(nodeId) ?? NONE, plan.after.get(nodeId) ?? NONE];
    const parts = [
      ...(before.replicas === after.replicas
        ? []
        : [`has ${counted(after.replicas, 'replica')} instead of ${before.replicas}`]),
      ...(before.leaders === after.leaders ? [] : [`leads ${after.leaders} instead of ${before.leaders}`]),
    ];
    return parts.length === 0 ? [] : [`Node ${nodeId} ${parts.join(' and ')}.`];
  });
  if (!isDryRun)
    operations.start('Rebalance the cluster', (signal) =>
      followCluster(services, (client) => client.rebalance(options, signal)),
    );
  const { replicationFactor } = options;
  return {
    effects: [
      `Copies ${counted(plan.replicasMoved, 'replica')} (${sized(bytes)}) and moves ${counted(plan.leadersMoved, 'leader')}.`,
      ...changes,
    ],
    command: chronikCommand(
      services.node.facts,
      'cluster',
      'rebalance',
      ...(replicationFactor === undefined ? [] : ['--replication-factor', replicationFactor]),
    ),
  };
}
