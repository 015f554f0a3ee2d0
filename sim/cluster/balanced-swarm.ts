import { SeededRandom } from '../world/random.ts';
import { type ClusterFault, type ClusterPlan, CONTROLLER, FOR_GOOD_MS } from './cluster-plan.ts';
import { ClusterStream, makeClusterPlan } from './cluster-swarm.ts';
import { makeTieredPlan } from './tiered-swarm.ts';

const AWAY_MS = 5_000;

/**
 * A run in which only the balancer moves replicas, except for some that an operator places early. A fourth node joins,
 * a node is down for a moment, and then one stays away while the controller may fail. Some runs have an object
 * store.
 */
export function makeBalancedPlan(seed: number): ClusterPlan {
  const random = new SeededRandom(seed, ClusterStream.balance);
  const plan = random.permille(300) ? makeTieredPlan(seed, 3) : makeClusterPlan(seed, 3);
  const faults: ClusterFault[] = [
    ...[0, 1, 2].map((partition): ClusterFault => ({ atMs: 100, kind: 'reassign', partition, replicas: [1, 2, 3] })),
    { atMs: 600, kind: 'join', node: 4 },
    { atMs: 1_500 + random.below(2_500), kind: 'kill', node: random.pick([CONTROLLER, 1, 2, 3]), downMs: 700 },
    { atMs: 6_000, kind: 'kill', node: 1 + random.below(4), downMs: FOR_GOOD_MS },
  ];
  if (random.permille(500)) {
    faults.push({ atMs: 6_000 + AWAY_MS + random.below(600), kind: 'kill', node: CONTROLLER, downMs: 300 });
  }
  return {
    ...plan,
    layer: 'balanced',
    nodes: {
      ...plan.nodes,
      spares: 1,
      partitions: 6,
      replicationFactor: 3,
      minInsyncReplicas: 2,
      racks: 0,
      balancer: { delayMs: 500, awayMs: AWAY_MS },
    },
    // Moves need time, not many records.
    load: { ...plan.load, thinkMs: Math.max(100, plan.load.thinkMs), pipeliningGapMs: 0 },
    chaosMs: 12_000,
    faults,
  };
}
