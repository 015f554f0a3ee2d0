import { test } from 'node:test';
import { makeProcedure, runProcedure } from '../../sim/restore/procedures.ts';

const [first = 1, last = first] = (process.env['PROCEDURE_SEEDS'] ?? '1..16').split('..').map(Number);

for (let seed = first; seed <= last; seed++) {
  const plan = makeProcedure(seed);
  test(`every acknowledged record is restored or reported: seed ${seed}, ${plan.way}, mishap: ${plan.mishap}`, () =>
    runProcedure(plan));
}
