import type { StoreQuality } from '../object-store/store-quality.ts';
import { SeededRandom } from '../world/random.ts';
import type { ClusterFault, ClusterPlan, TieringPlan } from './cluster-plan.ts';
import { ClusterStream, makeClusterPlan } from './cluster-swarm.ts';

const STORE_FAULTS = ['bad-store', 'store-outage', 'store-cut'] as const;

/**
 * The plan that the seed gives to a cluster, with an object store: its topics are copied there, and the store has faults
 * of its own beside the others.
 */
export function makeTieredPlan(seed: number, nodeCount = 0): ClusterPlan {
  const plan = makeClusterPlan(seed, nodeCount);
  const random = new SeededRandom(seed, ClusterStream.tiering);
  const tiering = tieringPlan(random, plan.faults);
  const { load } = plan;
  const faults = [...plan.faults, ...storeFaults(random, plan)].sort((a, b) => a.atMs - b.atMs);
  return {
    ...plan,
    layer: 'tiered',
    tiering,
    // Enough records for several segments.
    load: { ...load, thinkMs: Math.min(30, load.thinkMs), recordBytesMax: Math.max(200, load.recordBytesMax) },
    faults,
  };
}

function tieringPlan(random: SeededRandom, faults: readonly ClusterFault[]): TieringPlan {
  // A segment must have room for the largest batch.
  const segmentBytes = random.pick([8_192, 8_192, 16_384]);
  return {
    quality: storeQuality(random),
    segmentBytes,
    localBytes: random.pick([1, 1, 2 * segmentBytes]),
    localMs: random.pick([1, 500, 2_000]),
    taskMs: random.pick([50, 200, 500]),
    deleteDelayMs: random.pick([0, 500]),
    searchMs: random.pick([1_000, 5_000]),
    losesCluster: random.permille(300) && !faults.some(({ kind }) => kind === 'remove'),
    historians: random.pick([1, 2]),
  };
}

function storeQuality(random: SeededRandom): StoreQuality {
  const delayUs = random.pick([500, 5_000, 50_000]);
  return {
    delayUs,
    delayUsMax: delayUs * random.pick([2, 20]),
    refusedPermille: random.pick([0, 0, 20, 200]),
    lostPermille: random.pick([0, 0, 20, 100]),
    latePermille: random.pick([0, 0, 20, 100]),
    lateUsMax: random.pick([10_000, 1_000_000, 5_000_000]),
    stalePermille: random.pick([0, 0, 100, 900]),
    staleUsMax: random.pick([100_000, 2_000_000]),
  };
}

/** In two of three runs, the store has faults at random times. */
function storeFaults(random: SeededRandom, { chaosMs, nodes }: ClusterPlan): ClusterFault[] {
  const count = random.pick([0, 2, 5]);
  return Array.from({ length: count }, (): ClusterFault => {
    const atMs = random.between(200, chaosMs);
    const forMs = random.heavyTailed(200, chaosMs);
    const kind = random.pick(STORE_FAULTS);
    if (kind === 'bad-store') return { atMs, kind, quality: storeQuality(random), forMs };
    if (kind === 'store-cut') return { atMs, kind, node: random.between(0, nodes.nodes), forMs };
    return { atMs, kind, outage: random.pick(['refuses', 'silent', 'denies']), forMs };
  });
}
