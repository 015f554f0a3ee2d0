import { CONSUMER_OFFSETS } from '../../src/metadata/index.ts';
import { firstIdOf } from '../group/plan/swarm.ts';
import type { LinkQuality } from '../world/network.ts';
import { SeededRandom } from '../world/random.ts';
import {
  type ClusterFault,
  type ClusterFaultKind,
  type ClusterLoad,
  type ClusterPlan,
  type ClusterTarget,
  CONTROLLER,
  type NodesPlan,
  PARTITION_LEADER,
} from './cluster-plan.ts';

/** Random streams of one seed, in addition to those of `SimWorld`. */
export const ClusterStream = {
  plan: 21,
  faults: 22,
  rot: 23,
  metadata: 24,
  starvation: 25,
  transactions: 26,
  share: 27,
  tiering: 28,
  store: 29,
  loops: 30,
  pipelining: 31,
  disks: 40,
  balance: 46,
  caching: 50,
  combination: 51,
  stories: 52,
  quiet: 53,
  files: 60,
  overload: 62,
  load: 100_000,
} as const;

/** The other faults are added to plans afterwards. */
export type ServerFaultKind = Exclude<
  ClusterFaultKind,
  | 'bad-store'
  | 'store-outage'
  | 'store-cut'
  | 'old-copy'
  | 'low-disk'
  | 'restart-all'
  | 'absent-disk'
  | 'missing-files'
  | 'lost-side-files'
  | 'slow-reads'
  | 'slow-links'
  | 'hang-data-disk'
  | 'retention'
>;

const NODE_FAULTS: readonly ServerFaultKind[] = [
  'power',
  'kill',
  'power-all',
  'restart',
  'pause',
  'slow-node',
  'bad-links',
  'slow-disk',
  'hang-disk',
  'full-disk',
  'sync-error',
  'clock-rate',
  'wall-jump',
  'add-partition',
  'delete-records',
  'recreate',
];
const CLUSTER_FAULTS: readonly ServerFaultKind[] = [
  ...NODE_FAULTS,
  'partition',
  'one-way',
  'cut-link',
  'flap',
  'elect',
  'reassign',
  'join',
  'wipe',
  'transfer',
  'rebalance',
  'remove',
  'rolling-restart',
];

/** Faults that are dangerous in combination. Some runs use only one of these sets. */
const THEMES: readonly (readonly ServerFaultKind[])[] = [
  ['partition', 'one-way', 'cut-link', 'pause', 'elect'],
  ['power', 'kill', 'power-all', 'sync-error', 'hang-disk'],
  ['reassign', 'elect', 'kill', 'partition'],
  ['restart', 'elect', 'slow-node'],
  ['join', 'reassign', 'kill', 'partition'],
  ['wipe', 'kill', 'pause', 'elect'],
  ['delete-records', 'partition', 'kill', 'reassign', 'join'],
  ['recreate', 'kill', 'power', 'restart', 'partition'],
  ['remove', 'join', 'rebalance', 'kill', 'recreate'],
  ['rolling-restart', 'transfer', 'rebalance'],
];

/** Duration of a run on an overloaded machine, long enough for repeated elections to add up. */
const STARVED_MS = 15_000;

/** Creates a plan from a seed, as `swarm.ts` does for single groups. `nodeCount`: 0 leaves it to the seed. */
export function makeClusterPlan(seed: number, nodeCount = 0): ClusterPlan {
  const random = new SeededRandom(seed, ClusterStream.plan);
  const metadataSnapshotEvents = new SeededRandom(seed, ClusterStream.metadata).pick([10, 50, 1_000]);
  const loops = new SeededRandom(seed, ClusterStream.loops).pick([1, 1, 1, 1, 2]);
  const nodes = { firstId: firstIdOf(seed), ...nodesPlan(random, nodeCount), metadataSnapshotEvents, loops };
  const chaosMs = random.pick([3_000, 5_000, 10_000]);
  const all = nodes.nodes === 1 ? NODE_FAULTS : CLUSTER_FAULTS;
  const share = random.pick([250, 500]);
  const hasTheme = nodes.nodes > 1 && random.permille(400);
  const kinds = hasTheme ? random.pick(THEMES) : all.filter(() => random.permille(share));
  const gapMs = random.pick([300, 800, 2_000]);
  const starved = starvation(new SeededRandom(seed, ClusterStream.starvation), nodes);
  const plan: ClusterPlan = {
    seed,
    layer: 'cluster',
    nodes,
    load: {
      ...loadPlan(random, kinds),
      ...transactionsPlan(new SeededRandom(seed, ClusterStream.transactions)),
      ...sharePlan(new SeededRandom(seed, ClusterStream.share)),
      pipeliningGapMs: new SeededRandom(seed, ClusterStream.pipelining).pick([0, 0, 0, 0, 5, 20]),
    },
    linkQuality: linkPlan(random),
    chaosMs: starved === undefined ? chaosMs : STARVED_MS,
    settleMs: 60_000,
    faults:
      starved ??
      withRot(
        new SeededRandom(seed, ClusterStream.rot),
        faultSchedule(new SeededRandom(seed, ClusterStream.faults), kinds, nodes, chaosMs, gapMs),
        nodes,
        chaosMs,
      ),
  };
  return starved === undefined ? withDiskFaults(new SeededRandom(seed, ClusterStream.disks), plan) : plan;
}

/** Makes half of the flipped bits and of the full disks milder, and gives some runs an old copy of a disk. */
function withDiskFaults(random: SeededRandom, plan: ClusterPlan): ClusterPlan {
  if (random.permille(100) && plan.nodes.replicationFactor >= 3) return withOldCopy(plan);
  const faults = plan.faults.map((fault): ClusterFault => {
    if (fault.kind === 'rot') return { ...fault, isLive: random.permille(500) };
    if (fault.kind !== 'full-disk' || random.permille(500)) return fault;
    return { ...fault, kind: 'low-disk', freePermille: random.pick([30, 60, 110]), forMs: fault.forMs + 2_000 };
  });
  return { ...plan, faults };
}

/** Faults that leave a witness of an old copy: a node that has heard of later writes, and can be asked. */
const BESIDE_OLD_COPY: readonly ClusterFaultKind[] = [
  'elect',
  'transfer',
  'add-partition',
  'delete-records',
  'recreate',
];

/**
 * One node returns with an old copy of its disk. In most runs another one has missed the same writes, and the third is
 * down then, so that the vote of the first would lose them.
 */
export function withOldCopy(plan: ClusterPlan): ClusterPlan {
  const random = new SeededRandom(plan.seed, ClusterStream.disks + 1);
  const [restored, lagging, killed] = random.shuffle([1, 2, 3]) as [number, number, number];
  const [atMs, ageMs] = [random.between(1_500, 2_500), 3_000];
  const faults = plan.faults.filter(({ kind }) => BESIDE_OLD_COPY.includes(kind));
  faults.push({ atMs, kind: 'old-copy', node: restored, ageMs, downMs: random.pick([0, 50, 500]) });
  if (random.permille(700)) {
    faults.push({ atMs: atMs + 1_500, kind: 'cut-link', node: lagging, peer: killed, forMs: ageMs });
    faults.push({ atMs: atMs + ageMs, kind: 'kill', node: killed, downMs: 3_000 });
  }
  const linkQuality = { ...plan.linkQuality, lossPermille: 0 };
  return { ...plan, linkQuality, chaosMs: 9_000, faults: faults.sort((a, b) => a.atMs - b.atMs) };
}

/** Some runs only restart all nodes on an overloaded machine, where every election but the first is unnecessary. */
function starvation(random: SeededRandom, { nodes }: NodesPlan): ClusterFault[] | undefined {
  if (nodes < 3 || !random.permille(60)) return undefined;
  const [runMs, stallMs, diskMs] = [random.pick([20, 50]), random.pick([300, 800]), random.pick([300, 500])];
  return [
    { atMs: 200, kind: 'power-all', downMs: 0 },
    { atMs: 600, kind: 'starve', runMs, stallMs, diskMs, forMs: STARVED_MS - 1_000 },
  ];
}

/** In some runs, damages a segment of one node in addition to the other faults. */
function withRot(random: SeededRandom, faults: ClusterFault[], nodes: NodesPlan, chaosMs: number): ClusterFault[] {
  if (random.permille(700)) return faults;
  const rot = makeFault(random, 'rot', random.between(chaosMs >> 2, chaosMs), nodes);
  return [...faults, rot].sort((a, b) => a.atMs - b.atMs);
}

function nodesPlan(random: SeededRandom, nodeCount: number): Omit<NodesPlan, 'metadataSnapshotEvents'> {
  const drawn = random.pick([1, 3, 3, 3, 3, 3, 4, 5]);
  const nodes = nodeCount === 0 ? drawn : nodeCount;
  const replicationFactor = Math.min(nodes, random.pick([3, 3, 3, 2, 1, 5]));
  const diskUs = random.pick([50, 100, 500]);
  return {
    nodes,
    spares: nodes > 1 ? random.pick([0, 1]) : 0,
    replicationFactor,
    minInsyncReplicas: Math.min(replicationFactor, random.pick([1, 1, 2, 3])),
    partitions: random.pick([1, 2, 3]),
    offsetsPartitions: random.pick([1, 2]),
    heartbeatMs: random.pick([50, 100]),
    electionMs: random.pick([300, 600]),
    segmentBytes: random.pick([8_192, 32_768, 262_144]),
    walSlotBytes: 1 << 16,
    walSlots: random.pick([6, 16]),
    tailBytes: random.pick([131_072, 262_144, 1 << 20]),
    diskUs,
    diskUsMax: diskUs * random.pick([2, 20, 100]),
    racks: random.pick([0, 2, 3]),
    cleanerBackoffMs: random.pick([200, 1_000, 15_000]),
  };
}

function loadPlan(random: SeededRandom, kinds: readonly ClusterFaultKind[]): ClusterLoad {
  return {
    producers: random.pick([1, 2, 3]),
    consumers: random.pick([1, 2]),
    members: random.pick([0, 1, 2, 3]),
    classicGroup: random.permille(500),
    thinkMs: random.pick([10, 30, 100]),
    recordBytesMax: random.pick([16, 200, 1_000]),
    windowMax: random.pick([1, 3, 5]),
    requestTimeoutMs: random.pick([500, 1_000, 3_000]),
    acksTimeoutMs: random.pick([200, 1_000, 3_000]),
    deliveryTimeoutMs: random.pick([2_000, 10_000, 120_000]),
    retryBackoffMs: random.pick([20, 100]),
    sessionTimeoutMs: random.pick([600, 1_500, 6_000]),
    bothGroups: random.permille(300),
    roundsPartitions: kinds.includes('recreate') ? random.pick([1, 2]) : 0,
    latestPartitions: random.permille(300) ? 1 : 0,
    deleteRetentionMs: random.pick([2_000, 86_400_000]),
  };
}

/** Clients that use transactions, in some of the runs. */
function transactionsPlan(random: SeededRandom): Pick<ClusterLoad, 'transactions'> {
  if (!random.permille(400)) return {};
  return {
    transactions: {
      producers: random.pick([1, 2]),
      chain: random.pick([0, 1, 2]),
      protocol: random.pick([0, 1, 2]),
      sharedId: random.permille(200),
      partitions: random.pick([1, 2, 3]),
      timeoutMs: random.pick([500, 2_000, 5_000]),
      thinkMs: random.pick([20, 100]),
    },
  };
}

function linkPlan(random: SeededRandom): LinkQuality {
  const delayUs = random.pick([100, 500, 2_000]);
  return {
    lossPermille: random.pick([0, 0, 0, 10, 50]),
    duplicatePermille: 0,
    delayUs,
    delayUsMax: delayUs * random.pick([2, 10, 50]),
    ordered: true,
    lateCopyPermille: 0,
  };
}

/** Creates faults of the enabled kinds, about `gapMs` apart, sometimes several at once. */
function faultSchedule(
  random: SeededRandom,
  kinds: readonly ServerFaultKind[],
  nodes: NodesPlan,
  chaosMs: number,
  gapMs: number,
): ClusterFault[] {
  const faults: ClusterFault[] = [];
  if (kinds.length === 0) return faults;
  let atMs = random.between(200, 1_500);
  while (atMs < chaosMs) {
    const burst = random.permille(150) ? 2 : 1;
    for (let count = 0; count < burst; count++) faults.push(makeFault(random, random.pick(kinds), atMs, nodes));
    atMs += random.heavyTailed(Math.ceil(gapMs / 3), gapMs * 6);
  }
  return withOneRemoval(faults);
}

/** Of two removed nodes, both may be needed. */
function withOneRemoval(faults: readonly ClusterFault[]): ClusterFault[] {
  const first = faults.find(({ kind }) => kind === 'remove');
  return faults.filter((fault) => fault.kind !== 'remove' || fault === first);
}

export function makeFault(random: SeededRandom, kind: ServerFaultKind, atMs: number, plan: NodesPlan): ClusterFault {
  const node = target(random, plan.nodes);
  const forMs = random.heavyTailed(Math.ceil(plan.electionMs / 2), 8 * plan.electionMs);
  const downMs = random.permille(400) ? random.below(50) : forMs;
  switch (kind) {
    case 'power':
      return { atMs, kind, node, operations: random.permille(500) ? 0 : random.between(1, 20), downMs };
    case 'kill':
    case 'restart':
      return { atMs, kind, node, downMs };
    case 'power-all':
      return { atMs, kind, downMs };
    case 'wipe':
      return { atMs, kind, node, downMs };
    case 'rot':
      return { atMs, kind, node, downMs, segment: random.below(1_000), position: random.below(1 << 20) };
    case 'join':
      return { atMs, kind, node: plan.nodes + 1 };
    case 'pause':
    case 'hang-disk':
    case 'full-disk':
      return { atMs, kind, node, forMs };
    case 'sync-error':
      return { atMs, kind, node };
    case 'slow-node':
      return { atMs, kind, node, delayMs: random.pick([2, 20, 200]), forMs };
    case 'partition':
      return { atMs, kind, side: side(random, plan.nodes), forMs };
    case 'one-way':
      return { atMs, kind, from: side(random, plan.nodes), isInbound: random.permille(500), forMs };
    case 'cut-link':
      return { atMs, kind, node, peer: random.between(1, plan.nodes), forMs };
    case 'flap':
      return { atMs, kind, node, periodMs: random.between(5, plan.electionMs), forMs };
    case 'bad-links':
      return { atMs, kind, linkQuality: linkPlan(random), forMs };
    case 'slow-disk':
      return { atMs, kind, node, delayMs: random.pick([5, 50, 500]), forMs };
    case 'clock-rate':
      return { atMs, kind, node, partsPerMillion: random.pick([-40_000, -5_000, 5_000, 40_000]), forMs: forMs * 4 };
    case 'wall-jump':
      return { atMs, kind, node, byMs: random.between(-1_500_000, 1_500_000) };
    case 'reassign': {
      const all = random.shuffle(Array.from({ length: plan.nodes + plan.spares }, (_, position) => position + 1));
      const count = random.permille(700) ? plan.replicationFactor : random.between(1, plan.nodes);
      const replicas = random.permille(100) ? [] : all.slice(0, count);
      if (random.permille(200)) {
        return { atMs, kind, topic: CONSUMER_OFFSETS, partition: random.below(plan.offsetsPartitions), replicas };
      }
      return { atMs, kind, partition: random.below(plan.partitions), replicas };
    }
    case 'transfer':
      return { atMs, kind, partition: random.below(plan.partitions), node: random.between(1, plan.nodes) };
    case 'remove':
      return { atMs, kind, node, returns: random.permille(500) };
    case 'rolling-restart':
      return { atMs, kind, downMs: random.pick([0, 50, 1_000]) };
    case 'delete-records':
      return { atMs, kind, partition: random.below(plan.partitions), keep: random.pick([0, 5, 50]) };
    case 'starve':
      return { atMs, kind, runMs: 50, stallMs: plan.electionMs, diskMs: 100, forMs };
    case 'elect':
    case 'add-partition':
    case 'recreate':
    case 'rebalance':
      return { atMs, kind };
  }
}

function target(random: SeededRandom, nodeCount: number): ClusterTarget {
  if (random.permille(300)) return PARTITION_LEADER;
  return random.permille(150) ? CONTROLLER : random.between(1, nodeCount);
}

function side(random: SeededRandom, nodeCount: number): ClusterTarget[] {
  if (random.permille(400)) return [PARTITION_LEADER];
  if (random.permille(200)) return [CONTROLLER];
  const nodes = Array.from({ length: nodeCount }, (_, position) => position + 1);
  return random.shuffle(nodes).slice(0, random.between(1, Math.max(1, nodeCount - 1)));
}

function sharePlan(random: SeededRandom): Pick<ClusterPlan['load'], 'shareConsumers' | 'shareBackoffMs'> {
  return { shareConsumers: random.pick([0, 0, 1, 3]), shareBackoffMs: random.pick([0, 0, 100, 1000]) };
}
