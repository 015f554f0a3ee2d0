import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCatch } from './findings/finding.ts';
import { budgetOf, findings } from './findings/index.ts';

for (const finding of findings) {
  const { name, layer, firstSeed } = finding;
  const budget = budgetOf(finding);
  test(`${budget} seeds of the layer ${layer} find the former defect "${name}"`, async () => {
    assert.ok(firstSeed <= budget);
    const caught = (await findCatch(finding, firstSeed, firstSeed)) ?? (await findCatch(finding, 1, budget));
    assert.ok(caught !== undefined, `no seed up to ${budget} failed`);
  });
}
