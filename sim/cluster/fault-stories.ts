import { EVENTS, EXPIRING, LATEST } from '../client/topic-names.ts';
import type { RareState } from '../run/rare-states.ts';
import { SeededRandom } from '../world/random.ts';
import {
  type ClusterFault,
  type ClusterPlan,
  EXPIRING_LEADER,
  FOR_GOOD_MS,
  type NodesPlan,
  PARTITION_LEADER,
  type RetentionPlan,
  TRIGGERING,
} from './cluster-plan.ts';
import { ClusterStream, makeFault, type ServerFaultKind } from './cluster-swarm.ts';

/**
 * A few faults that belong together, from `atMs` on, and what they need of the plan. Independent draws would hardly ever
 * give their order.
 */
type Story = (random: SeededRandom, plan: ClusterPlan, atMs: number) => Partial<ClusterPlan>;

const MOVE_STATES: readonly RareState[] = [
  'a learner is added',
  'a joint configuration is in force',
  'a replica is empty while its group has records',
  'a snapshot is being received',
];
const TRIGGERS: readonly RareState[] = [
  ...MOVE_STATES,
  'a snapshot replaces a log',
  'a compaction is running',
  'a moved replica is deleted',
  'retention removes records',
];
const TRIGGERED: readonly ServerFaultKind[] = [
  'power',
  'kill',
  'restart',
  'pause',
  'wipe',
  'full-disk',
  'hang-disk',
  'flap',
];
/** Time for the last faults of a story to have their effect. */
const AFTERMATH_MS = 1_000;
const BACKLOG_PERMILLE = 80;
const REPLACEMENT_PERMILLE = 100;
const WRONG_CLOCK_PERMILLE = 100;
const LARGE_PACKETS_PERMILLE = 40;
const PACED_PERMILLE = 150;
const SHORT_RETENTION: RetentionPlan = { defaultMs: 1_500, policy: 'delete', ownMs: null };

/** Adds some stories to the plan. In some runs they replace its faults, which often interrupt them. */
export function withStories(drawn: ClusterPlan): ClusterPlan {
  const random = new SeededRandom(drawn.seed, ClusterStream.stories);
  const ofNodes = [
    awayWhileChanged,
    awayWhileChanged,
    awayWhileChanged,
    shortDiskRestart,
    slowReads,
    restartAll,
    withheldData,
    withheldData,
    surprise,
  ];
  const ofClusters = [moves, moves, lossInAMove, busyMove, outage, outage, outage, damageInAnOutage];
  const stories = drawn.nodes.nodes < 3 ? ofNodes : [...ofNodes, ...ofClusters];
  let plan = random.permille(400) ? { ...drawn, faults: [] } : drawn;
  for (const story of new Set(random.shuffle(stories).slice(0, random.pick([1, 2, 3])))) {
    const { faults = [], ...needs } = story(random, plan, random.between(500, 2_500));
    plan = { ...plan, ...needs, faults: [...plan.faults, ...faults] };
  }
  if (drawn.nodes.replicationFactor >= 3 && random.permille(BACKLOG_PERMILLE)) plan = withBacklog(random, drawn);
  else if (drawn.nodes.nodes >= 3 && random.permille(REPLACEMENT_PERMILLE))
    plan = random.pick([withLossOfOneOfTwo, withLossOfOneOfTwo, withReplacedNode])(random, drawn);
  if (plan.retention !== undefined && random.permille(WRONG_CLOCK_PERMILLE)) {
    const jump = { atMs: 1_000, kind: 'wall-jump', node: EXPIRING_LEADER, byMs: 600_000 } as const;
    plan = { ...plan, faults: [...plan.faults, jump] };
  }
  if (drawn.nodes.replicationFactor >= 3 && random.permille(LARGE_PACKETS_PERMILLE))
    plan = withoutLargePackets(random, drawn);
  if (random.permille(PACED_PERMILLE))
    // A few active groups then space their heartbeats as hundreds do.
    plan = { ...plan, limits: { ...plan.limits, heartbeatMsPerGroup: random.pick([50, 500]) } };
  // With a raised retention, a busy partition grows beyond what the limit for moves can copy within a run.
  if (plan.retention?.isBusy === true && plan.faults.some(({ kind }) => kind === 'retention')) {
    plan = { ...plan, retention: { ...plan.retention, isBusy: false } };
  }
  const lastMs = Math.max(0, ...plan.faults.map(({ atMs }) => atMs));
  return { ...plan, chaosMs: Math.max(2_000, lastMs + AFTERMATH_MS) };
}

/** A node misses several times its memory, and has a slow disk then. Other stories would have too much to copy. */
function withBacklog(random: SeededRandom, plan: ClusterPlan): ClusterPlan {
  const { 'replica.move.max.bytes.per.second': _, ...settings } = plan.settings ?? {};
  const at = { atMs: 500, node: random.between(1, plan.nodes.nodes) };
  const forMs = 6_000;
  const backMs = at.atMs + forMs;
  const faults: ClusterFault[] = [
    random.pick<ClusterFault>([
      { ...at, kind: 'kill', downMs: forMs },
      { ...at, kind: 'flap', periodMs: forMs, forMs },
      { ...at, kind: 'hang-disk', forMs },
    ]),
    { ...at, atMs: backMs + 50, kind: 'slow-disk', delayMs: random.pick([50, 300]), forMs: 2_000 },
    elect(backMs + 1_500),
  ];
  return {
    ...plan,
    nodes: { ...plan.nodes, minInsyncReplicas: Math.min(2, plan.nodes.minInsyncReplicas), tailBytes: 32_768 },
    retention: { ...SHORT_RETENTION, ownMs: -1, isBusy: true },
    settings: { ...settings, 'log.segment.bytes': 65_536 },
    faults,
  };
}

/** The pings of a leader get through, but not its entries. Other faults would soon end its leadership. */
function withoutLargePackets(random: SeededRandom, plan: ClusterPlan): ClusterPlan {
  const atMs = random.between(500, 1_500);
  const drop = { isInbound: random.permille(250), bytesMax: random.pick([250, 400]), forMs: 10_000 };
  const fault: ClusterFault = { atMs, kind: 'one-way', from: [PARTITION_LEADER], ...drop };
  return { ...plan, faults: [fault, elect(atMs + 9_000)] };
}

/** One of two replicas loses its disk, for good or for a while, and the other fails when it has just removed it. */
function withLossOfOneOfTwo(random: SeededRandom, plan: ClusterPlan): ClusterPlan {
  const { 'balancer.enable': _, ...settings } = plan.settings ?? {};
  const nodes = { ...plan.nodes, replicationFactor: 2, minInsyncReplicas: random.pick([1, 2]) };
  const at = { atMs: random.between(500, 2_500), node: random.between(1, nodes.nodes) };
  const loss: ClusterFault = random.permille(700)
    ? { ...at, kind: 'wipe', downMs: random.pick([0, 1_000]) }
    : { ...at, kind: 'absent-disk', forMs: random.between(100, 1_500) };
  const when = { state: 'one of two voters continues alone', afterMs: random.pick([0, 2, 50, 500]) } as const;
  const strike = { ...makeFault(random, random.pick(TRIGGERED), at.atMs, nodes), node: TRIGGERING, when };
  return { ...plan, nodes, settings, faults: [loss, strike as ClusterFault, elect(at.atMs + 2_500)] };
}

/** A node is removed, which may leave too few, and joins again. The many calls of that wait for each other. */
function withReplacedNode(random: SeededRandom, plan: ClusterPlan): ClusterPlan {
  const atMs = random.between(500, 1_500);
  const faults: ClusterFault[] = [
    { atMs, kind: 'remove', node: random.between(1, plan.nodes.nodes), returns: true },
    { atMs: atMs + random.below(1_500), kind: 'add-partition' },
    elect(atMs + 2_000),
  ];
  const settings = { ...plan.settings, 'balancer.enable': true, 'balancer.delay.ms': 500 };
  // With so few calls at a time, those between nodes wait for their turn.
  return { ...plan, settings, limits: { ...plan.limits, peerCallsMax: 3 }, faults };
}

/** Settings change while a node is away. It returns with outdated metadata, and perhaps finds nobody at first. */
const awayWhileChanged: Story = (random, plan, atMs) => {
  const scope = random.permille(750) ? 'brokers' : 'topic';
  const retention = { ...SHORT_RETENTION, ...plan.retention, defaultMs: 1_500, ownMs: null };
  const retentionMs = random.permille(850) ? -1 : random.pick([300, null]);
  const faults: ClusterFault[] = [{ atMs: atMs + 100, kind: 'retention', scope, retentionMs }];
  // A single replica goes on leading when it is cut off.
  if (random.permille(plan.nodes.replicationFactor === 1 && plan.nodes.nodes > 1 ? 800 : 100)) {
    return {
      retention,
      faults: [...faults, { atMs, kind: 'partition', side: [EXPIRING_LEADER], forMs: 4_000 }, elect(atMs + 3_000)],
    };
  }
  const isCutOff = random.permille(250);
  const node = isCutOff ? random.between(1, plan.nodes.nodes) : EXPIRING_LEADER;
  const downMs = random.between(1_000, 1_500);
  faults.push({ atMs, kind: random.pick(['kill', 'kill', 'restart']), node, downMs });
  if (isCutOff) faults.push({ atMs: atMs + downMs, kind: 'partition', side: [node], forMs: 3_000 });
  return { retention, openingMs: 500, faults: [...faults, elect(atMs + downMs + 1_500)] };
};

const shortDiskRestart: Story = (random, { nodes }, atMs) => {
  const at = { atMs: atMs + 1_500, node: random.between(1, nodes.nodes) };
  const freePermille = random.pick([60, 150]);
  return {
    faults: [
      { ...at, kind: 'low-disk', freePermille, forMs: 2_000 },
      { ...at, kind: 'restart', downMs: 0 },
    ],
  };
};

/** A partition moves twice, and perhaps back, while a replica is away; then something strikes in the middle of it. */
const moves: Story = (random, plan, atMs) => {
  const { nodes, load, retention } = plan;
  const topic = random.pick([EVENTS, ...(retention ? [EXPIRING] : []), ...(load.latestPartitions > 0 ? [LATEST] : [])]);
  const all = random.shuffle(numbers(nodes.nodes + 1));
  const count = Math.min(nodes.replicationFactor, nodes.nodes);
  const faults = [join(nodes), move(atMs, topic, all.slice(0, count)), move(atMs + 1_000, topic, all.slice(-count))];
  if (random.permille(500)) faults.push(move(atMs + 2_000, topic, all.slice(0, count)));
  if (random.permille(300)) faults.push({ atMs: atMs + 800, kind: 'kill', node: all[0]!, downMs: 2_000 });
  if (random.permille(300)) faults.push(...slowReads(random, plan, atMs + 1_000).faults!);
  const when = { state: random.pick(MOVE_STATES), afterMs: random.pick([0, 5, 50]) };
  const wipe = { atMs: atMs + 1_000, kind: 'wipe', node: all.at(-1)!, downMs: random.pick([0, 500]) } as const;
  const strike = random.permille(300) ? restartAll(random, plan, atMs + 1_000).faults![0]! : wipe;
  return { nodes: { ...nodes, spares: 1 }, faults: [...faults, { ...strike, when }] };
};

/** The node to which a replica moves loses its disk before it has caught up. */
const lossInAMove: Story = (random, { nodes }, atMs) => {
  const node = nodes.nodes + 1;
  const wipe = {
    atMs,
    kind: 'wipe',
    node,
    downMs: 0,
    when: { state: 'a learner is added', afterMs: random.below(50) },
  } as const;
  const faults = [join(nodes), move(atMs + 1_000, EVENTS, numbers(node).slice(-nodes.replicationFactor))];
  return { nodes: { ...nodes, spares: 1 }, faults: [...faults, { ...wipe, atMs: atMs + 1_000 }] };
};

/** A partition with a short retention is written faster than it may be copied. */
const busyMove: Story = (_random, { nodes, settings, load }, atMs) => {
  // The limit is too low for the records of a heavy load.
  if (load.producers > 1 || load.windowMax > 1 || load.recordBytesMax > 250) return {};
  const replicas = numbers(nodes.nodes + 1).slice(-nodes.replicationFactor);
  return {
    nodes: { ...nodes, spares: 1, tailBytes: 131_072 },
    retention: { ...SHORT_RETENTION, isBusy: true },
    settings: {
      ...settings,
      'log.segment.bytes': 8_192,
      'replica.move.max.bytes.per.second': 8_000,
    },
    faults: [join(nodes), move(atMs + 2_000, EXPIRING, replicas)],
    // Producers write about twice the limit, so each second that a fault delays the copy costs several more.
    settleMs: 120_000,
  };
};

/** A node that leads stays faulty to the end, and an operator may move a partition away from it. */
const outage: Story = (random, { nodes, retention }, atMs) => {
  const at = { atMs, node: random.between(1, nodes.nodes) };
  const forMs = FOR_GOOD_MS;
  const fault = random.pick<NonNullable<ClusterPlan['outage']>>([
    { ...at, kind: 'power', operations: 0, downMs: forMs },
    { ...at, kind: 'kill', downMs: forMs },
    { ...at, kind: 'pause', forMs },
    { ...at, kind: 'flap', periodMs: forMs, forMs },
    { ...at, kind: 'hang-disk', forMs },
    { ...at, kind: 'hang-disk', forMs },
    { ...at, kind: 'full-disk', forMs },
    { ...at, kind: 'low-disk', freePermille: 30, forMs },
    { ...at, kind: 'low-disk', freePermille: 60, forMs },
  ]);
  const faults: ClusterFault[] = [{ atMs: atMs - 400, kind: 'transfer', partition: 0, node: at.node }, fault];
  // It returns behind the start of some logs, and has no room for their snapshots.
  const isLow = fault.kind === 'low-disk';
  if (isLow) {
    const peers = numbers(nodes.nodes).filter((each) => each !== at.node);
    faults.push(move(atMs - 400, EXPIRING, [...peers.slice(0, 2), at.node]));
    faults.push({ ...at, kind: 'kill', downMs: 2_500 }, elect(atMs + 2_000));
  }
  const needs = { outage: fault, retention: (isLow ? undefined : retention) ?? SHORT_RETENTION };
  if (random.permille(400)) return { ...needs, faults };
  const others = numbers(nodes.nodes + 1).filter((each) => each !== at.node);
  faults.push(join(nodes), move(atMs + 200, EVENTS, others.slice(-nodes.replicationFactor)));
  return { ...needs, nodes: { ...nodes, spares: 1 }, faults };
};

const slowReads: Story = (random, { nodes }, atMs) => {
  const terms = { atMs, kind: 'slow-reads', delayMs: random.pick([100, 1_000, 3_000]), forMs: 4_000 } as const;
  const all = numbers(nodes.nodes);
  const slow = random.permille(500) ? all : [random.pick(all)];
  return { faults: [...slow.map((node) => ({ ...terms, node })), elect(atMs + 1_000)] };
};

const restartAll: Story = (random, { nodes }, atMs) => {
  const downMs = numbers(nodes.nodes + 1).map(() => random.pick([0, 0, 300, 2_500]));
  return { faults: [{ atMs, kind: 'restart-all', how: random.pick(['restart', 'kill', 'power']), downMs }] };
};

const withheldData: Story = (random, { nodes }, atMs) => {
  const node = random.between(1, nodes.nodes);
  const forMs = random.pick([100, 2_000, 2_000]);
  const kind = random.pick(['absent-disk', 'absent-disk', 'missing-files'] as const);
  // With fewer than three replicas, partitions wait for the former folder.
  const replicationFactor = Math.min(nodes.replicationFactor, random.pick([1, 2, 5]));
  return {
    nodes: { ...nodes, replicationFactor, minInsyncReplicas: Math.min(replicationFactor, nodes.minInsyncReplicas) },
    faults: [
      { atMs, kind, node, forMs },
      { atMs: atMs + forMs + 1_500, kind: 'restart', node, downMs: 0 },
    ],
  };
};

/** The scrub that follows a start finds damage while another node is down. */
const damageInAnOutage: Story = (random, _plan, atMs) => {
  const [down, damaged] = random.shuffle([1, 2, 3]) as [number, number];
  const rot = { kind: 'rot', node: damaged, segment: random.below(1_000), position: random.below(1 << 20) } as const;
  const kill = { atMs, kind: 'kill', node: down, downMs: 4_000 } as const;
  return { faults: [kill, { ...rot, atMs: atMs + 2_000, downMs: 0 }, elect(atMs + 3_000)] };
};

/** Faults of the node that enters a rare state. */
const surprise: Story = (random, { nodes, tiering }, atMs) => {
  const states = tiering === undefined ? TRIGGERS : [...TRIGGERS, 'an upload is running' as const];
  const faults = random
    .shuffle(states)
    .slice(0, 4)
    .map((state) => {
      const fault = makeFault(random, random.pick(TRIGGERED), atMs, nodes);
      return { ...fault, node: TRIGGERING, when: { state, afterMs: random.pick([0, 0, 2, 20]) } } as ClusterFault;
    });
  return { faults: [...faults, elect(atMs + 1_000)] };
};

function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at + 1);
}

function join({ nodes }: NodesPlan): ClusterFault {
  return { atMs: 0, kind: 'join', node: nodes + 1 };
}

function move(atMs: number, topic: string, replicas: readonly number[]): ClusterFault {
  return { atMs, kind: 'reassign', topic, partition: 0, replicas };
}

/** Lets nodes that have returned lead, and keeps the run going until then. */
function elect(atMs: number): ClusterFault {
  return { atMs, kind: 'elect' };
}
