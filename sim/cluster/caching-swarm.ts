import { SeededRandom } from '../random.ts';
import { type ClusterFault, type ClusterFaultKind, type ClusterPlan, PARTITION_LEADER } from './cluster-plan.ts';
import { ClusterStream } from './cluster-swarm.ts';

/** Faults after which a node lacks what it had in memory. */
const LOSSES: readonly ClusterFaultKind[] = ['power', 'kill', 'sync-error', 'full-disk', 'low-disk', 'rot'];
/** Faults that can take a second replica of a partition, or leave it too few. */
const LEFT_OUT: readonly ClusterFaultKind[] = [
  'power-all',
  'starve',
  'wipe',
  'old-copy',
  'reassign',
  'rebalance',
  'remove',
];

/**
 * The plan with `write.caching` on all topics. Only one node loses its memory, again and again, so every invariant still
 * holds; the layers `core` and `log` crash majorities. A plan with fewer than three nodes is returned as it is.
 */
export function withClusterCaching(plan: ClusterPlan): ClusterPlan {
  const { nodes, chaosMs } = plan;
  if (nodes.nodes < 3) return plan;
  const random = new SeededRandom(plan.seed, ClusterStream.caching);
  const victim = random.between(1, nodes.nodes);
  const faults = plan.faults
    .filter(({ kind }) => !LEFT_OUT.includes(kind))
    .map((fault) => (LOSSES.includes(fault.kind) ? ({ ...fault, node: victim } as ClusterFault) : fault));
  for (let atMs = 2_000; atMs < chaosMs; atMs += random.between(1_500, 4_000)) {
    const [node, peer] = random.shuffle([1, 2, 3, 4, 5].filter((each) => each <= nodes.nodes && each !== victim));
    const lagMs = random.between(20, 200);
    faults.push({ atMs, kind: 'cut-link', node: node!, peer: peer!, forMs: lagMs });
    faults.push({ atMs: atMs + lagMs, kind: 'partition', side: [PARTITION_LEADER], forMs: random.pick([1, 2_000]) });
    faults.push({ atMs: atMs + lagMs, kind: 'power', node: victim, operations: 0, downMs: random.below(50) });
  }
  return {
    ...plan,
    caching: { flushMs: random.pick([20, 100, 1_000]), flushBytes: random.pick([2_000, 1 << 20]) },
    nodes: { ...nodes, replicationFactor: Math.max(3, nodes.replicationFactor) },
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}
