import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstSeed, seedCount } from '../support/seeds.ts';
import { CrashRun } from './crash-model.ts';

const SEEDS = seedCount(10);
const FIRST_SEED = firstSeed();

test(`${SEEDS} random histories of crashes at any operation lose nothing that was durable`, async (context) => {
  const total = { lives: 0, entriesFound: 0, checkpoints: 0, truncations: 0, removals: 0, directBytes: 0 };
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const run = new CrashRun(seed);
    try {
      await run.run(4, 400);
    } catch (error) {
      throw new Error(`seed ${seed}`, { cause: error });
    }
    for (const key of Object.keys(total) as (keyof typeof total)[]) total[key] += run.statistics[key];
  }
  context.diagnostic(JSON.stringify(total));
  assert.ok(total.directBytes > 0, 'some of it went straight into segments');
});
