import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { makeRestorePlan, type RestorePlan, runRestores } from '../../sim/restore/index.ts';
import { restoreMutants } from './mutants/restore-mutants.ts';

const SEEDS_MAX = 60;
const ONE_NODE = { nodes: 1, loops: 1 };

describe('deliberate bugs of copies and restores', () => {
  for (const { name, invariant, sabotage, adapt = (plan: RestorePlan) => plan } of restoreMutants) {
    test(`the simulator finds the deliberate bug "${name}"`, async (t) => {
      t.after(sabotage());
      for (let seed = 1; seed <= SEEDS_MAX; seed++) {
        const { failure } = await runRestores({ ...adapt(makeRestorePlan(seed)), source: ONE_NODE, target: ONE_NODE });
        if (failure?.invariant === invariant) return t.diagnostic(`seed ${seed}`);
      }
      assert.fail(`no seed up to ${SEEDS_MAX} breaks "${invariant}"`);
    });
  }
});
