import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Transfer, verifyBackup } from '../../src/backup/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { backupsOf, removePoints } from './support.ts';

/** Two runs have each saved one record of both partitions, and the offsets of a group. */
async function savedTwice(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const backups = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 2');
  for (const round of ['a', 'b']) {
    for (const at of [0, 1]) await done(cluster, `produce orders --partition ${at}`, `${round}${at}\n`);
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    await backups.save({ groups: ['billing'] });
  }
  const restored = async () => (await done(cluster, 'consume copy')).trim().split('\n').sort();
  return { cluster, store, restored, ...backups };
}

for (const [name, pattern, isMissing] of [
  ['damaged segment', /\/0\/segments/, false],
  ['missing segment', /\/0\/segments/, true],
  ['damaged manifest', /\/0\/manifests/, false],
  ['missing manifest', /\/0\/manifests/, true],
] as const) {
  test(`a ${name} stops the restore of its partition only, until it is put back`, async (t) => {
    const { store, restore, restored } = await savedTwice(t);
    const key = (await keysOf(store, pattern)).at(name.endsWith('manifest') ? -1 : 0)!;
    const good = await store.get(key);
    await (isMissing ? store.remove([key]) : store.put(key, Buffer.alloc(good.length)));
    const first = await restore({ groups: true });
    assert.match(first.failed[0]!.error, /^partition 0 /);
    assert.deepEqual(await restored(), ['a1', 'b1']);
    assert.equal(first.groups[0]!.partitions, 1);
    assert.deepEqual((await restore()).failed, first.failed);
    const options = { topics: null, parallel: 1, signal: t.signal, transfer: new Transfer(), onDamage() {} };
    const intact = (await verifyBackup(store, options)).filter(({ error }) => error === null);
    assert.deepEqual(
      intact.map(({ partition }) => partition),
      [1],
    );

    await store.put(key, good);
    const last = await restore({ groups: true });
    assert.deepEqual([last.failed, last.groups[0]!.partitions], [[], 1]);
    assert.deepEqual(await restored(), ['a0', 'a1', 'b0', 'b1']);
  });
}

test('a topic whose records cannot be compared with a damaged backup gets no others', async (t) => {
  const { cluster, store, restore, restored } = await savedTwice(t);
  await done(cluster, 'topic create copy --partitions 2');
  await done(cluster, 'produce copy --partition 0', 'foreign\n');
  await store.remove(await keysOf(store, /\/0\/segments/));
  assert.equal((await restore()).failed.length, 1);
  assert.deepEqual(await restored(), ['foreign']);
});

test('a partition whose manifest is missing from a store without notes gets no offsets of groups', async (t) => {
  const { store, restore } = await savedTwice(t);
  await removePoints(store);
  await store.remove(await keysOf(store, /\/0\/manifests|topic.json/));
  const { failed, groups } = await restore({ groups: true, withoutDeleted: false });
  assert.match(failed[0]!.error, /^partition 0 .*no manifest names/);
  assert.equal(groups[0]!.partitions, 1);
});
