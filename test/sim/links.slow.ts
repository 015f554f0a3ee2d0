import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeLinkPlan, runLinks } from '../../sim/links/index.ts';

test('a second cluster copies the first under faults, and a seed always gives the same run', async () => {
  const [first, second] = [await runLinks(makeLinkPlan(1)), await runLinks(makeLinkPlan(1))];
  assert.equal(first.failure, undefined);
  assert.ok(first.copiedCount > 0);
  assert.equal(first.traceHash, second.traceHash);
});
