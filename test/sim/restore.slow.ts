import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { makeRestorePlan, runRestores } from '../../sim/restore/index.ts';

test('histories are restored as the model says, and a seed always gives the same run', async () => {
  const results = [];
  for (const seed of [1, 2, 2]) results.push(await runRestores(makeRestorePlan(seed)));
  for (const { failure } of results) assert.equal(failure, undefined);
  assert.equal(results[1]!.traceHash, results[2]!.traceHash);
});

const PLANS = new URL('restore-plans/', import.meta.url);

for (const name of readdirSync(PLANS)) {
  test(`the restore plan ${name}, which found a bug, passes`, async () => {
    const { failure } = await runRestores(JSON.parse(readFileSync(new URL(name, PLANS), 'utf8')));
    assert.equal(failure, undefined, failure?.message);
  });
}
