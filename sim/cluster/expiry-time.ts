import type { SimWorld } from '../world/host.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { machinesOf } from './sim-cluster.ts';

/**
 * Returns a function for the latest time by which records may expire. In a cluster, that takes two clocks. Each counts
 * with the furthest that it has been ahead, since nodes remember the answers of others.
 */
export function expiryTime({ nodes }: ClusterPlan, world: () => SimWorld): () => number {
  const ids = machinesOf(nodes);
  let offsetsMs = ids.map(() => Number.NEGATIVE_INFINITY);
  return () => {
    const nowMs = world().scheduler.nowUs / 1000;
    const clocks = ids.map((id) => world().machine(id).clock.wallMs());
    offsetsMs = clocks.map((wallMs, at) => Math.max(offsetsMs[at]!, wallMs - nowMs));
    return Math.min(Math.max(...clocks), nowMs + offsetsMs.toSorted((a, b) => b - a)[nodes.nodes < 3 ? 0 : 1]!);
  };
}
