import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Transfer, verifyBackup } from '../../src/backup/index.ts';
import { RestoreMarks } from '../../src/backup/restore-marks.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { backupsOf, consumeRestored, removePoints } from './support.ts';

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
  const restored = async () => (await consumeRestored(cluster, 'copy', '%v,')).split(',').slice(0, -1).sort();
  return { cluster, store, restored, ...backups };
}

for (const [name, pattern, isMissing] of [
  ['damaged segment', /\/0\/segments/, false],
  ['missing segment', /\/0\/segments/, true],
  ['damaged manifest', /\/0\/manifests/, false],
  ['missing manifest', /\/0\/manifests/, true],
] as const) {
  test(`a partition with only ${name}s stops no other, and is restored when they are put back`, async (t) => {
    const { store, restore, restored } = await savedTwice(t);
    const good = new Map<string, Buffer>();
    for (const key of await keysOf(store, pattern)) good.set(key, await store.get(key));
    for (const [key, { length }] of good)
      await (isMissing ? store.remove([key]) : store.put(key, Buffer.alloc(length)));
    const first = await restore({ groups: true });
    assert.match(first.failed[0]!.error, /^partition 0 /);
    assert.match(first.findings.at(-1)!.text, /copy stays closed/);
    assert.deepEqual(await restored(), ['a1', 'b1']);
    assert.equal(first.groups[0]!.partitions, 1);
    assert.deepEqual((await restore()).failed, first.failed);
    const options = { topics: null, parallel: 1, signal: t.signal, transfer: new Transfer(), onDamage() {} };
    const intact = (await verifyBackup(store, options)).filter(({ error }) => error === null);
    assert.deepEqual(
      intact.map(({ partition }) => partition),
      [1],
    );

    for (const [key, body] of good) await store.put(key, body);
    const last = await restore({ groups: true });
    assert.deepEqual([last.failed, last.groups[0]!.partitions], [[], 2]);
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

/** Four runs have saved one record each. The group has read none. */
async function savedNightly(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const backups = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'group reset-offsets billing --topic orders --to-earliest');
  for (const value of 'abcd') {
    await done(cluster, 'produce orders', `${value}\n`);
    await backups.save({ groups: ['billing'] });
  }
  const restored = () => consumeRestored(cluster, 'copy', '%o%v');
  return { cluster, store, restored, segments: await keysOf(store, /segments/), ...backups };
}

test('a restore brings all intact segments, and names their gaps in every attempt, also after a repair', async (t) => {
  const { cluster, store, segments, restore, restored } = await savedNightly(t);
  const good = await Promise.all(segments.map((key) => store.get(key)));
  await store.remove([segments[0]!]);
  await store.put(segments[2]!, Buffer.alloc(good[2]!.length));
  for (const added of [2, 0]) {
    const { findings, topics } = await restore({ groups: true });
    assert.match(
      findings.map(({ severity, text }) => severity + text).join(),
      /^damage.*lacks offsets 0 to 0.* 2 to 2/,
    );
    assert.deepEqual([await restored(), topics[0]!.partitions[0]!.addedRecords], ['1b3d', added]);
    for (const [at, key] of segments.entries()) await store.put(key, good[at]!);
  }
  assert.match(await done(cluster, 'group describe billing'), /copy +0 +1 /);
  assert.doesNotMatch(await done(cluster, 'topic describe copy'), /retention/);
});

test('a restore stops once before a lost last segment, and continues if it is put back', async (t) => {
  const { cluster, store, segments, restore, restored } = await savedNightly(t);
  const good = await store.get(segments[3]!);
  await store.remove([segments[3]!]);
  assert.match((await restore()).failed[0]!.error, /the next attempt leaves it out/);
  assert.deepEqual((await restore()).topics[0]!.partitions[0]!.lost, [[3, 3]]);
  await store.put(segments[3]!, good);
  assert.deepEqual([(await restore()).findings, await restored()], [[], '0a1b2c3d']);
  assert.doesNotMatch(await done(cluster, 'topic describe copy'), /restore\.point/);
});

test('segments that disappear together with their manifest leave no gap', async (t) => {
  const { store, segments, restore, restored } = await savedNightly(t);
  const get = store.get.bind(store);
  store.get = async (key, ...rest) => {
    if (key === segments[1]) await store.remove([key, ...(await keysOf(store, /manifests/))]);
    return get(key, ...rest);
  };
  assert.match((await restore()).failed[0]!.error, /not restored to its end/);
  assert.equal(await restored(), '0a');
});

test('a restore that cannot record a gap leaves none', async (t) => {
  const { store, segments, restore, restored } = await savedNightly(t);
  t.mock.method(RestoreMarks.prototype, 'set', async () => false);
  await store.remove([segments[1]!]);
  assert.match((await restore()).failed[0]!.error, /cannot record the gap/);
  assert.equal(await restored(), '0a');
});

test('a transaction whose abort is in a lost segment stays hidden when its producer commits again', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save, restore } = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 1');
  const start = async (id: string) => {
    const client = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), id, 2);
    t.after(() => client.close());
    return client;
  };
  const [a, b] = [await start('a'), await start('b')];
  const saveAt = async (offset: number) => {
    await eventually(() => partitionOf(cluster, 'orders').status.lastStableOffset === offset, 'the marker');
    await save();
  };
  await a.produce('orders', 0, 'aborted');
  await b.produce('orders', 0, 'lost');
  await a.end(false);
  await saveAt(1);
  await b.end(true);
  await saveAt(4);
  await a.produce('orders', 0, 'kept');
  await a.end(true);
  await saveAt(6);
  await store.remove((await keysOf(store, /segments/)).slice(1, 2));
  for (let run = 0; run < 2; run++) assert.match((await restore()).failed[0]!.error, /lacks offsets 1 to 3/);
  assert.equal(await done(cluster, 'consume copy'), 'kept\n');
});
