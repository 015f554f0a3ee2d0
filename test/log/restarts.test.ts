import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstSeed, seedCount } from '../support/seeds.ts';
import { RestartRun } from './restart-model.ts';

/** Each of these seeds needs another rule that keeps or forgets a directly written batch. They depend on the model. */
const FIXED_SEEDS = [9, 14, 21, 55, 82];
const SEEDS = new Set([...FIXED_SEEDS, ...Array.from({ length: seedCount(1) }, (_, at) => firstSeed() + at)]);

test(`${SEEDS.size} histories of direct writes, carried and truncated entries lose nothing over many restarts`, async () => {
  let directBytes = 0;
  for (const seed of SEEDS) {
    const run = new RestartRun(seed);
    try {
      await run.run(12);
    } catch (error) {
      throw new Error(`seed ${seed}: ${run.trace.join(', ')}`, { cause: error });
    }
    directBytes += run.directBytes;
  }
  assert.ok(directBytes > 0, 'some batches went straight into segments');
});
