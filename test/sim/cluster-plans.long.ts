import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { type ClusterPlan, runCluster } from '../../sim/cluster/index.ts';

const PLANS = new URL('cluster-plans/', import.meta.url);

for (const name of readdirSync(PLANS)) {
  test(`the cluster plan ${name}, which found a bug, passes`, async () => {
    const plan = JSON.parse(readFileSync(new URL(name, PLANS), 'utf8')) as ClusterPlan;
    const { failure } = await runCluster(plan);
    assert.equal(failure, undefined, failure?.message);
  });
}
