import type { SeededRandom } from '../../world/random.ts';
import { type Fault, LEADER, SUBJECT } from './faults.ts';
import type { Plan } from './plan.ts';

// Plans that drive the real log into its rare states. Each adds sequences of faults to the single ones.

const FLIPS = 16;
const KILL = { kind: 'crash', node: SUBJECT, point: 'at-once', unsynced: 'all-kept', downMs: 0 } as const;

/** A compacted log, whose followers stall in a pass and fall behind, so that they get a snapshot meanwhile. */
export function withCompaction(plan: Plan, random: SeededRandom): Plan {
  return withRounds(compacted(plan, 4_096), 700, (atMs) => {
    const time = { atMs, when: 'a follower compacts new records' } as const;
    const cutMs = random.between(400, 700);
    return [
      { ...time, kind: 'stall', node: SUBJECT, work: 'compaction', forMs: cutMs + random.between(200, 500) },
      { ...time, kind: 'cut-link', node: SUBJECT, forMs: cutMs, isInbound: true },
    ];
  });
}

/** Retention in the middle of a pass of compaction, and a crash soon after the two have met. */
export function withRetainedCompaction(plan: Plan, random: SeededRandom): Plan {
  return withRounds(compacted(plan, 4_096), 300, (atMs) => {
    const time = { atMs, when: 'a follower compacts records again' } as const;
    const when = 'retention overtakes compaction';
    return [
      { ...time, kind: 'stall', node: SUBJECT, work: 'commit', forMs: 40 },
      { ...time, kind: 'expire', node: SUBJECT },
      { atMs, when, kind: 'stall', node: SUBJECT, work: 'checkpoint', forMs: 200 },
      { ...KILL, atMs, when, afterMs: random.between(50, 150) },
    ];
  });
}

/** Large writes that go directly to their segments, and uploads that add Raft-only entries between them. */
export function withUploads(plan: Plan, random: SeededRandom): Plan {
  const limits = { ...plan.limits, segmentBytesMax: 262_144, raftOnlyEntriesMax: random.pick([5, 8]) };
  return withRounds(busy({ ...plan, limits }, 3_000), 500, (atMs) => {
    return Array.from({ length: 6 }, (): Fault => {
      const time = { atMs: atMs + random.below(100) };
      return random.permille(500) ? { ...time, kind: 'upload' } : { ...time, kind: 'burst', writes: 3 };
    });
  });
}

/** Starts that follow a stop at a bad moment. */
export function withBadStops(plan: Plan, random: SeededRandom): Plan {
  const limits = { ...plan.limits, walSlots: random.pick([4, 6]) };
  return withRounds(busy({ ...plan, limits }, 9_000), 500, (atMs): Fault[] => {
    const node = random.between(LEADER, plan.group.voters);
    switch (random.pick(['checkpoint', 'checkpoint', 'checkpoint', 'creation', 'creation', 'orderly'] as const)) {
      case 'checkpoint': {
        const afterMs = random.between(5, 50);
        // The last synced checkpoint needs files of the write-ahead log that are reused now, most of them just before the next.
        const time =
          afterMs % 2 === 0
            ? ({ when: 'a node writes after a kill that left its checkpoint unsynced', afterMs } as const)
            : ({ when: 'a checkpoint begins after a kill that left the last one unsynced' } as const);
        return [
          { ...KILL, atMs, when: 'a checkpoint is written but not synced' },
          { ...KILL, atMs, ...time, unsynced: 'all-lost' },
        ];
      }
      case 'creation':
        return [
          { atMs, kind: 'full-disk', node, forMs: random.pick([5, 20]), refusesOverwrites: true },
          { atMs, kind: 'new-log', node },
          { atMs: atMs + 150, kind: 'new-log', node },
          { ...KILL, atMs, when: 'a refused log is created after a newer one' },
        ];
      case 'orderly': {
        const when = 'a follower stores entries that are not committed';
        return [{ atMs, when, kind: 'stop', node: SUBJECT, downMs: 10, damagesLastWrite: random.permille(700) }];
      }
    }
  });
}

/**
 * Further flips for a plan that has `bit-rot`. The drawn ones mostly come before any segment exists, or hit other files.
 * A damaged segment ends its replica, and Raft tolerates only one such loss, so indexes come first.
 */
export function withFlipsInSegments(plan: Plan, random: SeededRandom): Plan {
  if (!plan.faults.some(({ kind }) => kind === 'bit-rot')) return plan;
  const flips = Array.from({ length: FLIPS }, (_, at): Fault => {
    const atMs = Math.floor((plan.chaosMs * (at + 1)) / (FLIPS + 1));
    return {
      atMs,
      kind: 'bit-rot',
      node: random.between(LEADER, plan.group.voters),
      place: at < FLIPS / 2 ? 'index' : 'segment',
    };
  });
  return { ...plan, faults: [...plan.faults, ...flips] };
}

function compacted(plan: Plan, segmentBytesMax: number): Plan {
  const group = { ...plan.group, compactEveryEntries: 0 };
  return busy({ ...plan, group, limits: { ...plan.limits, segmentBytesMax, compactionMs: 100 } }, 1_000);
}

/** A short run of three voters that write steadily: slow runs would not get anywhere. */
function busy(plan: Plan, payloadBytes: number): Plan {
  const { group, storage, load, faults } = plan;
  const chaosMs = 9_000;
  const flow = { messageBytesMax: 1 << 20, inflightBytesMax: 1 << 20, proposalBytesMax: 1 << 20 };
  return {
    ...plan,
    group: { ...group, ...flow, voters: 3, learners: 0, tickMs: 20 },
    storage: { ...storage, syncUsMax: Math.min(storage.syncUsMax, 10_000) },
    load: { ...load, clients: 2, payloadBytes, readPermille: 100, thinkMs: 40, strayPermille: 50, timeoutMs: 200 },
    linkQuality: { ...plan.linkQuality, delayUs: 500, delayUsMax: 5_000 },
    chaosMs,
    faults: faults.filter(({ atMs }) => atMs < chaosMs),
  };
}

function withRounds(plan: Plan, everyMs: number, round: (atMs: number) => Fault[]): Plan {
  const faults = [...plan.faults];
  for (let atMs = 500; atMs < plan.chaosMs; atMs += everyMs) faults.push(...round(atMs));
  return { ...plan, faults };
}
