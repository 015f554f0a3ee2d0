import { GOOD_STORE } from '../object-store/store-quality.ts';
import type { Simplifications } from '../run/minimize.ts';
import { GOOD_LINKS } from '../world/network.ts';
import type { ClusterPlan, TieringPlan, TransactionLoad } from './cluster-plan.ts';

/** Simplifications to try on a failing cluster plan. */
export const clusterSimplifications: Simplifications<ClusterPlan> = [
  (plan) => ({ ...plan, linkQuality: GOOD_LINKS }),
  (plan) => withTiering(plan, { quality: GOOD_STORE }),
  (plan) => withTiering(plan, { historians: 0 }),
  (plan) => ({ ...plan, load: { ...plan.load, members: 0 } }),
  (plan) => ({ ...plan, load: { ...plan.load, shareConsumers: 0 } }),
  (plan) => ({ ...plan, load: { ...plan.load, pipeliningGapMs: 0 } }),
  (plan) => ({ ...plan, load: { ...plan.load, roundsPartitions: 0 } }),
  (plan) => ({ ...plan, load: { ...plan.load, latestPartitions: 0 } }),
  ({ load: { transactions: _, ...load }, ...plan }) => ({ ...plan, load }),
  (plan) => withTransactions(plan, { chain: 0 }),
  (plan) => withTransactions(plan, { producers: 1 }),
  (plan) => withTransactions(plan, { partitions: 1 }),
  (plan) => ({ ...plan, load: { ...plan.load, bothGroups: false } }),
  (plan) => ({ ...plan, nodes: { ...plan.nodes, loops: 1 } }),
  (plan) => ({ ...plan, nodes: { ...plan.nodes, racks: 0 } }),
  (plan) => ({ ...plan, load: { ...plan.load, consumers: 1 } }),
  (plan) => ({ ...plan, load: { ...plan.load, producers: 1 } }),
  (plan) => ({ ...plan, load: { ...plan.load, windowMax: 1 } }),
  (plan) => ({ ...plan, load: { ...plan.load, thinkMs: 100 } }),
  (plan) => ({ ...plan, nodes: { ...plan.nodes, partitions: 1 } }),
  (plan) => ({ ...plan, nodes: { ...plan.nodes, offsetsPartitions: 1 } }),
  (plan) => ({ ...plan, nodes: { ...plan.nodes, diskUs: 100, diskUsMax: 200 } }),
  (plan) => ({ ...plan, nodes: { ...plan.nodes, nodes: Math.min(3, plan.nodes.nodes) } }),
  (plan) => ({ ...plan, chaosMs: Math.ceil(plan.chaosMs / 2) }),
];

function withTransactions(plan: ClusterPlan, change: Partial<TransactionLoad>): ClusterPlan {
  const { transactions } = plan.load;
  if (transactions === undefined) return plan;
  return { ...plan, load: { ...plan.load, transactions: { ...transactions, ...change } } };
}

function withTiering(plan: ClusterPlan, change: Partial<TieringPlan>): ClusterPlan {
  return plan.tiering === undefined ? plan : { ...plan, tiering: { ...plan.tiering, ...change } };
}
