import assert from 'node:assert/strict';
import { test } from 'node:test';
import { balanceMutants } from './mutants/balance-mutants.ts';
import { firstClusterCatch } from './mutants/cluster-mutants.ts';

for (const mutant of balanceMutants) {
  test(`the simulator finds the deliberate bug "${mutant.name}" within ${mutant.seedsMax} seeds`, async () => {
    assert.equal((await firstClusterCatch(mutant))?.failure?.invariant, mutant.breaks);
  });
}
