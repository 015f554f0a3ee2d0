import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstSeed, seedCount } from '../support/seeds.ts';
import { CrashRun } from './crash-model.ts';
import { FOLLOWER_EVENTS, FollowerRun } from './follower-model.ts';

const SEEDS = seedCount(10);
const FOLLOWER_SEEDS = seedCount(20);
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

test(`${FOLLOWER_SEEDS} followers with replaced entries, snapshots and full disks lose nothing that was durable`, async (context) => {
  const runs: FollowerRun['statistics'][] = [];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + FOLLOWER_SEEDS; seed++) {
    const run = new FollowerRun(seed);
    try {
      await run.run(6);
    } catch (error) {
      throw new Error(`seed ${seed}`, { cause: error });
    }
    runs.push(run.statistics);
  }
  const total = FOLLOWER_EVENTS.map((key) => [key, runs.reduce((sum, run) => sum + run[key], 0)] as const);
  context.diagnostic(JSON.stringify(Object.fromEntries(total)));
  if (FOLLOWER_SEEDS >= 20) for (const [key, count] of total) assert.ok(count > 0, key);
});
