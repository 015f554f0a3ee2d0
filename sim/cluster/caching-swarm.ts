import { SeededRandom } from '../world/random.ts';
import { type ClusterPlan, PARTITION_LEADER } from './cluster-plan.ts';
import { ClusterStream } from './cluster-swarm.ts';

/**
 * The plan with `write.caching`. Either all topics have it, and one node loses its memory again and again; further
 * losses happen only where a majority keeps it. Or one topic has it, and all nodes fail at once.
 */
export function withClusterCaching(plan: ClusterPlan): ClusterPlan {
  const { nodes, chaosMs } = plan;
  const random = new SeededRandom(plan.seed, ClusterStream.caching);
  const caching = { flushMs: random.pick([20, 100, 1_000]), flushBytes: random.pick([2_000, 1 << 20]) };
  const faults = [...plan.faults];
  if (nodes.nodes < 3 || random.permille(300)) {
    const downMs = Array.from({ length: nodes.nodes }, () => random.below(500));
    faults.push({
      atMs: random.between(1_000, chaosMs),
      kind: 'restart-all',
      how: random.pick(['kill', 'power']),
      downMs,
    });
    return { ...plan, caching: { ...caching, flushMs: 1_000, isForOneTopic: true }, faults };
  }
  const victim = random.between(1, nodes.nodes);
  for (let atMs = 2_000; atMs < chaosMs; atMs += random.between(1_500, 4_000)) {
    const [node, peer] = random.shuffle([1, 2, 3, 4, 5].filter((each) => each <= nodes.nodes && each !== victim));
    const lagMs = random.between(20, 200);
    faults.push({ atMs, kind: 'cut-link', node: node!, peer: peer!, forMs: lagMs });
    faults.push({ atMs: atMs + lagMs, kind: 'partition', side: [PARTITION_LEADER], forMs: random.pick([1, 2_000]) });
    faults.push({ atMs: atMs + lagMs, kind: 'power', node: victim, operations: 0, downMs: random.below(50) });
  }
  return { ...plan, caching, nodes: { ...nodes, replicationFactor: Math.max(3, nodes.replicationFactor) }, faults };
}
