import type { SeededRandom } from '../../world/random.ts';
import { type Fault, LEADER, SUBJECT } from './faults.ts';
import type { Plan } from './plan.ts';

/** Election timeouts for a move away and back, and what follows. */
const ROUND_TIMEOUTS = 24;

/** The plan with replicas that move as in a cluster, instead of an administrator's changes of members. */
export function withMoves(plan: Plan, random: SeededRandom): Plan {
  const voters = random.pick([1, 2, 3, 3, 3, 3, 3, 5]);
  const spares = Math.max(2, voters - 1);
  const { tickMs, electionTicks } = plan.group;
  const electionMs = electionTicks * tickMs;
  const roundMs = ROUND_TIMEOUTS * electionMs;
  const chaosMs = Math.max(plan.chaosMs, roundMs);
  const nodes = Array.from({ length: voters + spares }, (_, position) => position + 1);
  const anywhere = (): number[] => random.shuffle(nodes).slice(0, Math.max(1, voters + random.pick([-1, 0, 0, 0, 1])));
  const faults = plan.faults.map((fault): Fault => {
    if (fault.kind === 'membership') return { atMs: fault.atMs, kind: 'move', to: anywhere() };
    return fault.kind === 'bit-rot' ? { atMs: fault.atMs, kind: 'wipe', node: fault.node, downMs: electionMs } : fault;
  });
  for (let atMs = 3 * electionMs; atMs < chaosMs - roundMs / 2; atMs += roundMs) {
    faults.push(...awayAndBack(random, atMs, nodes.slice(0, voters), nodes.slice(voters), electionMs));
  }
  const moves = {
    metadataLagMsMax: random.pick([2 * tickMs, electionMs, 8 * electionMs]),
    copyMsMax: random.pick([20, electionMs, 4 * electionMs]),
  };
  // A log that is whole and travels in small pieces lets a new replica stop in any earlier membership.
  const wholeLog = random.permille(500) ? { compactEveryEntries: 0, messageBytesMax: 64 } : {};
  const members = { voters, learners: 0, spares, startIndex: 0 };
  const lateCopyPermille = random.pick([0, 10, 50]);
  const identitiesFromMs = random.pick([undefined, undefined, 0, 0, random.below(chaosMs)]);
  return {
    ...plan,
    group: {
      ...plan.group,
      ...members,
      ...wholeLog,
      moves: identitiesFromMs === undefined ? moves : { ...moves, identitiesFromMs },
      checkQuorum: true,
    },
    storage: { ...plan.storage, storesMembership: true },
    linkQuality: { ...plan.linkQuality, lateCopyPermille },
    chaosMs,
    faults,
  };
}

/** One node misses a move away from `home` and back, and returns while a replica that was erased is filled again. */
function awayAndBack(
  random: SeededRandom,
  atMs: number,
  home: readonly number[],
  spares: readonly number[],
  electionMs: number,
): Fault[] {
  const [absent, ...others] = random.shuffle(home);
  const away = [...others.slice(0, random.pick([0, 0, 1])), ...spares].slice(0, home.length);
  const faults: Fault[] = [];
  const freezesLeader = home.length >= 3 && random.permille(450);
  if (home.length < 3) {
    faults.push({ atMs, kind: 'move', to: away });
  } else if (!freezesLeader) {
    faults.push({ atMs, kind: 'absence', node: absent!, isFrozen: random.permille(300) });
    faults.push({ atMs, kind: 'move', to: away });
  } else {
    // A new leader knows nothing of its followers, so it would fill an empty one.
    const when = 'a new leader takes over';
    faults.push({ atMs, kind: 'transfer', to: absent!, deafMs: 0 });
    faults.push({ atMs, when, kind: 'absence', node: SUBJECT, isFrozen: true });
    faults.push({ atMs, when, kind: 'move', to: away });
  }
  if (random.permille(200)) {
    const node = random.pick([LEADER, SUBJECT, ...away]);
    faults.push({ atMs, when: 'an empty replica is opened', kind: 'wipe', node, downMs: random.below(electionMs) });
  }
  faults.push({ atMs, when: 'a node erases its log', afterMs: random.below(electionMs), kind: 'move', to: home });
  if (random.permille(500)) {
    const afterMs = random.pick([0, random.below(electionMs)]);
    faults.push({ atMs, when: 'an erased replica is opened again', afterMs, kind: 'echo', node: SUBJECT });
  }
  if (freezesLeader && random.permille(800)) {
    const when = 'an erased replica is opened again';
    return [...faults, { atMs, when, kind: 'return', with: [SUBJECT], forMs: 6 * electionMs }];
  }
  const when = random.pick([
    'an erased replica is opened again',
    'an erased replica is opened again',
    'an erased replica gets its first entries',
    'an erased replica gets its first entries',
    'a snapshot is being copied',
    'a node erases its log',
  ] as const);
  faults.push({ atMs, when, kind: 'return', with: [SUBJECT], forMs: random.between(2, 6) * electionMs });
  if (random.permille(300)) {
    const downMs = [...home, ...spares].map(() => random.pick([0, 0, 4 * electionMs]));
    faults.push({ atMs, when, kind: 'restart-all', unsynced: random.pick(['all-lost', 'all-kept'] as const), downMs });
  }
  return faults;
}
