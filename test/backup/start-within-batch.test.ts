import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { planPrune, prune } from '../../src/backup/index.ts';
import { systemClock } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, refuse } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { overridden } from '../log/overridden.ts';
import { eventually } from '../support/patience.ts';
import { backupsOf } from './support.ts';

/** The next run copies the table anew. Its log starts within the first batch. */
async function compacted(t: TestContext, isDeletedFirst: boolean) {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const store = memoryStore();
  const backups = backupsOf(t, cluster, store, 'table');
  await done(cluster, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
  await done(cluster, 'produce table --key k', '1\n2\n3\n');
  if (!isDeletedFirst) await backups.save();
  await partitionOf(cluster, 'table').deleteRecordsBefore(1);
  if (isDeletedFirst) await backups.save();
  for (const value of '456') await done(cluster, 'produce table --key k', `${value}\n`);
  await done(cluster, 'config set topic:table max.compaction.lag.ms=20');
  await eventually(async () => (await done(cluster, 'consume table')) === '6\n', 'the compaction');
  return { cluster, store, ...backups };
}

for (const isInterrupted of [false, true]) {
  test(`the first segment of a replaced backup is no damage${isInterrupted ? ' after an interruption' : ''}`, async (t) => {
    const { cluster, store, save, restore } = await compacted(t, true);
    if (isInterrupted) {
      const allow = refuse(store, 'put', /^points/);
      await assert.rejects(save(), /no answer/);
      allow();
    }
    for (let run = 0; run < 2; run++) assert.deepEqual((await save()).failed, []);
    await prune(store, await planPrune(store, { keep: 1, parallel: 1, signal: t.signal }), t.signal);
    assert.deepEqual([(await keysOf(store, /segments/)).length, (await save()).failed], [1, []]);
    assert.deepEqual((await restore()).failed, []);
    assert.equal(await done(cluster, 'consume copy'), '6\n');
  });
}

test('a lost manifest that is put back too late does not cost its segments', async (t) => {
  const { store, save } = await compacted(t, false);
  const [key, segment] = (await keysOf(store, /manifests|segments/)) as [string, string];
  const good = await store.get(key);
  await store.remove([key]);
  // Within one second, the order of two runs that do not see each other is random.
  await save({ clock: overridden(systemClock, { wallMs: () => Date.now() + 2_000 }) });
  await store.put(key, good);
  assert.ok((await save()).failed[0]?.error.includes(segment));
});
