import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeRestorePlan, runRestores } from '../../sim/restore/index.ts';

test('histories are restored as the model says, and a seed always gives the same run', async () => {
  const results = [];
  for (const seed of [1, 2, 2]) results.push(await runRestores(makeRestorePlan(seed)));
  for (const { failure } of results) assert.equal(failure, undefined);
  assert.equal(results[1]!.traceHash, results[2]!.traceHash);
});
