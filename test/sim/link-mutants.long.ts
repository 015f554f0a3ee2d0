import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type LinkPlan, makeLinkPlan, runLinks } from '../../sim/links/index.ts';
import { linkMutants } from './mutants/link-mutants.ts';

const SEEDS_MAX = 80;
const ALONE = { nodes: 1, spares: 0, loops: 1, replicationFactor: 1, minInsyncReplicas: 1 };

/** One node on each side, without faults. A low rate makes fetches end within transactions. */
function calmPlan(seed: number, { action, groupActions = [] }: (typeof linkMutants)[number]): LinkPlan {
  const { tiering: _, nodes, target, load, ...plan } = makeLinkPlan(seed);
  const transactions = { ...load.transactions!, producers: 2, chain: 0, partitions: 3, thinkMs: 20, sharedId: false };
  return {
    ...plan,
    nodes: { ...nodes, ...ALONE },
    target: { nodes: { ...target.nodes, ...ALONE }, faults: [] },
    load: { ...load, transactions, producers: 1, consumers: 1, members: 0, shareConsumers: 0, thinkMs: 30 },
    faults: [],
    chaosMs: 2_000,
    settleMs: 10_000,
    bytesPerSecond: action === 'failover' ? 20_000 : 0,
    steps: [{ atMs: 1_200, action }],
    groupSteps: groupActions.map((each, at) => ({ atMs: 500 + 800 * at, action: each })),
  };
}

describe('deliberate bugs of links', () => {
  for (const mutant of linkMutants) {
    const { name, invariant, sabotage } = mutant;
    test(`the simulator finds the deliberate bug "${name}"`, async (t) => {
      t.after(sabotage());
      for (let seed = 1; seed <= SEEDS_MAX; seed++) {
        const { failure } = await runLinks(calmPlan(seed, mutant));
        if (failure?.invariant === invariant) return t.diagnostic(`seed ${seed}`);
        if (failure !== undefined) t.diagnostic(`seed ${seed}: ${failure.message.slice(0, 200)}`);
      }
      assert.fail(`no seed up to ${SEEDS_MAX} breaks "${invariant}"`);
    });
  }
});
