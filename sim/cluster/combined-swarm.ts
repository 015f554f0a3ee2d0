import { THRESHOLDS } from '../run/thresholds.ts';
import { SeededRandom } from '../world/random.ts';
import { withClusterCaching } from './caching-swarm.ts';
import type { ClusterFault, ClusterPlan } from './cluster-plan.ts';
import { ClusterStream } from './cluster-swarm.ts';
import { withStories } from './fault-stories.ts';
import { withFileFaults } from './file-swarm.ts';
import { overloadStory } from './overload-stories.ts';

const WEEK_MS = 604_800_000;
const LIGHT_CHAOS_MS = 4_000;

/** Settings of servers, with the values that runs draw beside the default. */
const SETTINGS: Readonly<Record<string, readonly (number | boolean)[]>> = {
  'log.segment.delete.delay.ms': [0, 300],
  'log.index.interval.bytes': [0, 500],
  'log.roll.ms': [300, 2_000],
  'log.cleaner.dedupe.buffer.size': [30_000],
  'replica.lag.time.max.ms': [500, 2_000],
  'auto.leader.rebalance.enable': [false],
  'controlled.shutdown.enable': [false],
};

const BALANCER = { 'balancer.enable': true, 'balancer.delay.ms': 500, 'balancer.node.away.ms': 2_000 };

/** Adds to a plan what users can combine with its faults: settings, retention, caching, an upgrade, time. */
export function combine(drawn: ClusterPlan): ClusterPlan {
  const random = new SeededRandom(drawn.seed, ClusterStream.combination);
  const isLight = random.permille(850);
  let plan = withSettings(random, isLight ? withLightLoad(random, drawn) : drawn, isLight);
  if (!isScripted(plan)) {
    const overloaded = overloadStory(plan);
    if (overloaded !== undefined) return overloaded;
    plan = withFileFaults(withStories(plan));
    if (random.permille(250)) plan = withClusterCaching(plan);
  }
  if (!isLight && plan.caching !== undefined) plan = withRoomInCommits(plan);
  return { ...plan, faults: plan.faults.toSorted((a, b) => a.atMs - b.atMs) };
}

/**
 * With caching, producers do not wait for the disks. Tiny commits would keep these saturated for the whole run, and a new
 * replica gets no vote while its disk is behind.
 */
function withRoomInCommits(plan: ClusterPlan): ClusterPlan {
  if (plan.limits?.walCommitFramesMax === undefined) return plan;
  return { ...plan, limits: { ...plan.limits, walCommitFramesMax: Math.max(...THRESHOLDS.walCommitFramesMax) } };
}

/** These runs judge the balancer, count elections, or need witnesses, so their faults must stay as they are. */
function isScripted({ layer, faults }: ClusterPlan): boolean {
  return layer === 'balanced' || faults.some(({ kind }) => kind === 'starve' || kind === 'old-copy');
}

/** Defects of storage and replication need faults, not many records. Small segments still roll. */
function withLightLoad(random: SeededRandom, plan: ClusterPlan): ClusterPlan {
  const { transactions, ...load } = plan.load;
  const light = { producers: 1, consumers: 1, thinkMs: 150, windowMax: 1, recordBytesMax: 250, pipeliningGapMs: 0 };
  const hasTransactions = transactions !== undefined && random.permille(400);
  const chaosMs = isScripted(plan) ? plan.chaosMs : Math.min(plan.chaosMs, LIGHT_CHAOS_MS);
  const faster = (fault: ClusterFault) => ({ ...fault, atMs: Math.floor((fault.atMs * chaosMs) / plan.chaosMs) });
  return {
    ...plan,
    chaosMs,
    faults: plan.faults.map(faster),
    ...(plan.tiering && { tiering: { ...plan.tiering, historians: 1, taskMs: Math.max(200, plan.tiering.taskMs) } }),
    load: {
      ...load,
      ...light,
      members: random.permille(150) ? 1 : 0,
      shareConsumers: 0,
      latestPartitions: random.permille(500) ? 1 : 0,
      ...(hasTransactions && { transactions: { ...transactions, producers: 1, chain: 0, thinkMs: 100 } }),
    },
    settings: { 'log.segment.bytes': random.pick([2_048, 4_096]) },
  };
}

function withSettings(random: SeededRandom, plan: ClusterPlan, isLight: boolean): ClusterPlan {
  const { transactions } = plan.load;
  const settings = { ...plan.settings, ...drawSome(random, SETTINGS, 300) };
  settings['log.retention.check.interval.ms'] = random.pick([200, 500, 500]);
  if (plan.nodes.nodes > 1 && !isScripted(plan) && random.permille(150)) Object.assign(settings, BALANCER);
  const hasSlowMoves = isLight && plan.layer !== 'balanced' && random.permille(200);
  if (hasSlowMoves) settings['replica.move.max.bytes.per.second'] = random.pick([10_000, 30_000]);
  const retention = {
    defaultMs: random.pick([500, 1_500, 1_500, WEEK_MS]),
    policy: random.pick(['delete', 'delete', 'compact,delete'] as const),
    ownMs: random.pick([null, null, 500, -1]),
  };
  return {
    ...plan,
    settings,
    // Logs have only kilobytes, so a rate limit for moves has an effect only without its lower bound.
    limits: { ...drawSome(random, THRESHOLDS, random.pick([0, 300, 700])), moveShareBytesMin: 1 },
    load: {
      ...plan.load,
      ...(transactions && { transactions: { ...transactions, isCompacted: random.permille(500) } }),
    },
    ...(random.permille(600) && { retention }),
    ...(!isScripted(plan) && random.permille(300) && { openingMs: 500 }),
    ...(random.permille(200) && { movesWal: true }),
    ...(random.permille(120) && { quietDays: random.pick([8, 40]) }),
  };
}

function drawSome<T>(
  random: SeededRandom,
  choices: Readonly<Record<string, readonly T[]>>,
  permille: number,
): Record<string, T> {
  const some = Object.entries(choices).filter(() => random.permille(permille));
  return Object.fromEntries(some.map(([name, values]) => [name, random.pick(values)]));
}
