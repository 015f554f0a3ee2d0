import {
  coreParts,
  groupSimplifications,
  logParts,
  makePlan,
  minimize,
  type Plan,
  type RunResult,
  runGroup,
  type Trace,
  withCaching,
} from '../sim/index.ts';
import { createRaftNode } from '../src/raft/index.ts';

/** The fields of a plan that the command needs, in any layer. */
export interface AnyPlan {
  readonly seed: number;
  readonly layer: string;
  readonly faults: readonly { readonly atMs: number; readonly kind: string }[];
}

/** Result of a run in any layer. */
export interface Outcome<P> {
  readonly plan: P;
  readonly traceHash: string;
  readonly failure: { readonly invariant: string; readonly message: string; readonly atMs: number } | undefined;
  readonly lines: readonly string[];
  readonly virtualMs: number;
  readonly eventCount: number;
}

/** One layer of the simulator: creates, runs and minimizes its plans. */
export interface SimLayer<P extends AnyPlan> {
  makePlan(seed: number): P;
  run(plan: P, trace?: Trace): Promise<Outcome<P>>;
  /** Describes what was done in the run. */
  achievements(outcome: Outcome<P>): string;
  minimize(plan: P, failedAtMs: number, stillFails: (plan: P) => Promise<boolean>): Promise<P>;
}

export const LAYER_NAMES = ['core', 'log', 'cluster', 'balanced', 'tiered', 'restore', 'links', 'recovery'] as const;
export type LayerName = (typeof LAYER_NAMES)[number];

/** Returns a layer by name. The cluster layer is loaded only if it is needed, because it includes a whole server. */
export async function layerOf(name: LayerName): Promise<SimLayer<AnyPlan>> {
  let layer: unknown;
  if (name === 'core' || name === 'log') layer = groupLayer(name);
  else if (name === 'links') layer = await linksLayer();
  else if (name === 'recovery') layer = await recoveryLayer();
  else layer = name === 'restore' ? await restoreLayer() : await clusterLayer(name);
  // Each layer only receives plans that it created, or that were saved as its own.
  return layer as SimLayer<AnyPlan>;
}

/** Every fourth run has write caching. */
const isCaching = (seed: number): boolean => seed % 4 === 3;

function groupLayer(name: 'core' | 'log'): SimLayer<Plan> {
  const parts = name === 'core' ? coreParts(createRaftNode) : logParts(createRaftNode);
  return {
    makePlan: (seed) => (isCaching(seed) ? withCaching(makePlan(seed, name)) : makePlan(seed, name)),
    run: (plan, trace) => runGroup(plan, parts, trace),
    achievements: (outcome) => {
      const { committedCount, cachedCount, writesAnswered, readsAnswered } = outcome as RunResult;
      return `${committedCount} committed, ${cachedCount} times from memory, ${writesAnswered} writes and ${readsAnswered} reads answered`;
    },
    minimize: (plan, failedAtMs, stillFails) => minimize(plan, failedAtMs, groupSimplifications, stillFails),
  };
}

async function restoreLayer() {
  const { makeRestorePlan, restoreSimplifications, runRestores } = await import('../sim/restore/index.ts');
  const layer: SimLayer<ReturnType<typeof makeRestorePlan>> = {
    makePlan: makeRestorePlan,
    run: runRestores,
    achievements: ({ plan }) => `${plan.faults.filter(({ kind }) => kind === 'backup').length} backups`,
    minimize: (plan, failedAtMs, stillFails) => minimize(plan, failedAtMs, restoreSimplifications, stillFails),
  };
  return layer;
}

async function recoveryLayer() {
  const { makeRecoveryPlan, runRecovery } = await import('../sim/recovery/index.ts');
  const layer: SimLayer<ReturnType<typeof makeRecoveryPlan>> = {
    makePlan: makeRecoveryPlan,
    run: runRecovery,
    achievements: ({ plan }) => `${plan.recordsBefore} records kept, ${plan.recordsMissed} lost`,
    minimize: (plan, failedAtMs, stillFails) => minimize(plan, failedAtMs, [], stillFails),
  };
  return layer;
}

async function linksLayer() {
  const { makeLinkPlan, runLinks } = await import('../sim/links/index.ts');
  const layer: SimLayer<ReturnType<typeof makeLinkPlan>> = {
    makePlan: makeLinkPlan,
    run: runLinks,
    achievements: (outcome) => {
      const { copiedCount, splitCount } = outcome as Awaited<ReturnType<typeof runLinks>>;
      return `${copiedCount} copied records read, ${splitCount} transactions committed by a failover`;
    },
    minimize: (plan, failedAtMs, stillFails) => minimize(plan, failedAtMs, [], stillFails),
  };
  return layer;
}

async function clusterLayer(name: 'cluster' | 'balanced' | 'tiered') {
  const {
    clusterSimplifications,
    makeBalancedPlan,
    makeClusterPlan,
    makeTieredPlan,
    runCluster,
    SOUND_CLUSTER,
    combine,
  } = await import('../sim/cluster/index.ts');
  const generators = { cluster: makeClusterPlan, balanced: makeBalancedPlan, tiered: makeTieredPlan };
  type ClusterPlan = ReturnType<typeof makeClusterPlan>;
  type ClusterResult = Awaited<ReturnType<typeof runCluster>>;
  const layer: SimLayer<ClusterPlan> = {
    makePlan: (seed) => combine(generators[name](seed)),
    run: (plan, trace) => runCluster(plan, SOUND_CLUSTER, trace),
    achievements: (outcome) => {
      const { acknowledgedCount, readCount, sharedCount, storeReadCount } = outcome as ClusterResult;
      const records = `${acknowledgedCount} records acknowledged, ${readCount} read, ${sharedCount} by share consumers`;
      return name === 'tiered' ? `${records}, ${storeReadCount} reads from the store` : records;
    },
    minimize: (plan, failedAtMs, stillFails) => minimize(plan, failedAtMs, clusterSimplifications, stillFails),
  };
  return layer;
}
