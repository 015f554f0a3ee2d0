import { SeededRandom } from '../../world/random.ts';
import { type Fault, LEADER } from './faults.ts';
import type { Plan } from './plan.ts';
import { Stream } from './swarm.ts';

/** The plan with write caching, and with faults that let a node vote after it has lost acknowledged entries. */
export function withCaching(plan: Plan): Plan {
  const random = new SeededRandom(plan.seed, Stream.caching);
  const { group, chaosMs } = plan;
  const electionMs = group.electionTicks * group.tickMs;
  const flushMs = Math.min(random.pick([5, 100, 1_000, 1_000]), electionMs);
  // The clients of these layers wait for the commit.
  const load = { ...plan.load, timeoutMs: Math.max(plan.load.timeoutMs, 4 * flushMs) };
  const caching = { flushMs, syncedPermille: random.pick([0, 0, 20, 200]), seesGone: random.permille(300) };
  const faults: Fault[] = [...plan.faults];
  for (let atMs = 4 * electionMs; atMs < chaosMs; atMs += random.between(2 * electionMs, 12 * electionMs)) {
    const [lagging, crashing] = [random.between(1, group.voters), random.between(LEADER, group.voters)];
    const lagMs = random.between(2, flushMs);
    // One voter misses the newest entries, another one loses them, and the leader disappears.
    faults.push({ atMs, kind: 'cut-link', node: lagging, forMs: lagMs, isInbound: true });
    faults.push({ atMs: atMs + 1, kind: 'burst', writes: 2 });
    if (random.permille(700))
      faults.push({ atMs: atMs + lagMs, kind: 'partition', side: [LEADER], forMs: 3 * electionMs });
    const downMs = random.below(50);
    faults.push({ atMs: atMs + lagMs, kind: 'crash', node: crashing, point: 'at-once', unsynced: 'all-lost', downMs });
  }
  return {
    ...plan,
    load,
    group: { ...group, caching, storageMode: 'appended' },
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}
