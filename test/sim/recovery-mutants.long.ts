import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeRecoveryPlan, runRecovery } from '../../sim/recovery/index.ts';
import { NodeState, SurvivorRecovery } from '../../src/cluster/index.ts';
import type { PartitionLog } from '../../src/log/index.ts';
import { patch } from './mutants/cluster-mutant.ts';

const SEEDS_MAX = 200;

const MUTANTS = [
  {
    name: 'continue with the next term',
    invariant: 'leader epochs rise after a recovery',
    sabotage: () =>
      patch(SurvivorRecovery.prototype, 'termFor', () => ({ value: (log: PartitionLog) => log.hardState.term + 1 })),
  },
  {
    name: 'skip no producer ids',
    invariant: 'producer ids are not used again',
    sabotage: () => patch(SurvivorRecovery.prototype, 'nextProducerId', () => ({ value: () => 1 })),
  },
  {
    name: 'admit revoked folders',
    invariant: 'lost nodes stay away',
    sabotage: () => patch(NodeState.prototype, 'admit', () => ({ value: () => undefined })),
  },
];

for (const { name, invariant, sabotage } of MUTANTS) {
  test(`the simulator finds the deliberate bug "${name}"`, async (t) => {
    t.after(sabotage());
    for (let seed = 1; seed <= SEEDS_MAX; seed++) {
      const { failure } = await runRecovery(makeRecoveryPlan(seed));
      if (failure === undefined) continue;
      assert.equal(failure.invariant, invariant, failure.message);
      t.diagnostic(`found by seed ${seed}`);
      return;
    }
    assert.fail(`not found by ${SEEDS_MAX} seeds`);
  });
}
