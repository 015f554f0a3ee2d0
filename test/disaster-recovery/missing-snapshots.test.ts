import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from './disasters.ts';
import { done, type LostCluster, run, startCluster } from './lab.ts';

/** A cluster with something for each kind of snapshot. */
async function startSaved(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const cluster = await startCluster(t, store);
  await done(cluster, `topic create orders --partitions 1 ${TIERED}`);
  await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  await done(cluster, 'topic create _schemas --partitions 1 --config cleanup.policy=compact');
  await done(cluster, 'produce orders', 'one\n');
  await upload(partitionOf(cluster, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  await done(cluster, 'produce _schemas --key one', 'one\n');
  await eventually(async () => {
    const key = (await keysOf(store, /\/schemas\//)).at(-1) ?? '';
    return (await store.get(key).catch(() => '')).includes('one');
  }, 'the snapshot of the schemas');
  return cluster;
}

async function restoreWithout(t: TestContext, pattern: RegExp): Promise<{ code: number; text: string }> {
  const store = memoryStore();
  await (await startSaved(t, store)).stop();
  // Without a heartbeat, the restore does not wait.
  await store.remove([...(await keysOf(store, pattern)), ...(await keysOf(store, /\/alive\//))]);
  const { code, stdout, stderr } = await run(await startCluster(t, store), 'cluster restore');
  assert.match(stdout, /^orders +0 +0 +1 /m);
  return { code, text: stdout + stderr };
}

test('a restore of a cluster that has snapshots, but none of its metadata, is no success', async (t) => {
  const { code, text } = await restoreWithout(t, /\/metadata\//);
  assert.match(text, /none of its metadata/);
  assert.match(text, /The schemas are missing too/);
  assert.equal(code, 1);
});

for (const [name, pattern, notes] of [
  ['the offsets', /\/offsets\//, ['no copy of the committed offsets']],
  ['the watermarks', /\/watermarks\//, ['no copy of the high watermarks']],
  ['nothing', /^$/, []],
] as const) {
  test(`the report says what is missing if the snapshots lack ${name}`, async (t) => {
    const { code, text } = await restoreWithout(t, pattern);
    assert.deepEqual(text.match(/no copy of the \w+ \w+/g) ?? [], notes);
    assert.equal(code, notes.length);
  });
}
