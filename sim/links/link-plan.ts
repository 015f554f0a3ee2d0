import type { ClusterFault, ClusterPlan, NodesPlan } from '../cluster/cluster-plan.ts';
import { makeClusterPlan } from '../cluster/cluster-swarm.ts';
import { makeTieredPlan } from '../cluster/tiered-swarm.ts';
import { SeededRandom } from '../world/random.ts';

const STREAM = 41;
const GROUP_STREAM = 43;
/** The second cluster has the plan of another seed. */
const TARGET_SEEDS = 1_000_000_007;
/** Above the ids of the source's nodes and clients. */
const TARGET_ID = 101;

/** A request of the operator, which is repeated until it is answered. */
export interface LinkStep {
  readonly atMs: number;
  readonly action: 'pause' | 'resume' | 'promote' | 'cancel' | 'failover';
  /** Missing: the whole link. */
  readonly topic?: string;
}

const GROUP_ACTIONS = [
  'read',
  'read',
  'restart',
  'move',
  'add-topic',
  'add-partition',
  'copy-again',
  'trial',
  'trial-as-member',
] as const;

/** What happens to the group that moves. A step that fails is not repeated. */
export interface GroupStep {
  readonly atMs: number;
  readonly action: (typeof GROUP_ACTIONS)[number];
}

/** A run of the layer `cluster` or `tiered`, whose cluster is the source of a link to a second one. */
export interface LinkPlan extends Omit<ClusterPlan, 'layer'> {
  readonly layer: 'links';
  readonly target: { readonly nodes: NodesPlan; readonly faults: readonly ClusterFault[] };
  readonly acceptsGaps: boolean;
  readonly bytesPerSecond: number;
  /** A link that these have not ended is promoted when the clients of the source are done. */
  readonly steps: readonly LinkStep[];
  readonly groupSteps: readonly GroupStep[];
}

export function makeLinkPlan(seed: number): LinkPlan {
  const random = new SeededRandom(seed, STREAM);
  const source = random.permille(150) ? makeTieredPlan(seed) : makeClusterPlan(seed);
  const { nodes, faults } = makeClusterPlan(seed + TARGET_SEEDS);
  const { chaosMs, tiering } = source;
  // Two producers with long transactions, so that a failover finds some open.
  const transactions = {
    producers: 2,
    chain: 0,
    protocol: 0,
    sharedId: false,
    partitions: 2,
    timeoutMs: 2_000,
    thinkMs: 20,
  } as const;
  const excluded = ['recreate', 'delete-records', 'old-copy'];
  // These also separate the nodes of the source. Only a peer that has heard from a node recognizes its old copy.
  if (source.faults.some(({ kind }) => kind === 'old-copy')) excluded.push('partition', 'one-way');
  return {
    ...source,
    layer: 'links',
    ...(tiering && { tiering: { ...tiering, losesCluster: false } }),
    load: { ...source.load, pipeliningGapMs: 0, transactions: source.load.transactions ?? transactions },
    target: {
      nodes: { ...nodes, firstId: TARGET_ID },
      faults: faults.filter(({ kind, atMs }) => !excluded.includes(kind) && atMs < chaosMs),
    },
    acceptsGaps: random.permille(400),
    bytesPerSecond: random.pick([0, 0, 0, 30_000, 200_000]),
    steps: stepsOf(random, chaosMs),
    groupSteps: groupStepsOf(new SeededRandom(seed, GROUP_STREAM), chaosMs),
  };
}

function stepsOf(random: SeededRandom, chaosMs: number): LinkStep[] {
  const steps: LinkStep[] = [];
  const at = (): number => random.between(chaosMs >> 2, chaosMs);
  for (const [action, undo] of [
    ['pause', 'resume'],
    ['promote', 'cancel'],
  ] as const) {
    const atMs = at();
    if (random.permille(250)) steps.push({ atMs, action }, { atMs: atMs + random.between(10, 2_000), action: undo });
  }
  if (random.permille(300)) steps.push({ atMs: at(), action: 'failover', topic: random.pick(['events', 'orders']) });
  if (random.permille(600))
    steps.push({ atMs: at(), action: random.pick(['failover', 'failover', 'promote'] as const) });
  return steps.sort((a, b) => a.atMs - b.atMs);
}

function groupStepsOf(random: SeededRandom, chaosMs: number): GroupStep[] {
  const actions = GROUP_ACTIONS.filter((action) => random.permille(action.startsWith('trial') ? 350 : 700));
  return actions.map((action) => ({ atMs: random.between(0, chaosMs), action })).sort((a, b) => a.atMs - b.atMs);
}
