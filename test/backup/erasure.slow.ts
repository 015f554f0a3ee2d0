import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { planPrune, prune, Transfer, verifyBackup } from '../../src/backup/index.ts';
import { backUpPartition } from '../../src/backup/partition-backup.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, keysUnder } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { batchesOf } from '../recovery-points/batches.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { scriptedBackup } from './scripted-backup.ts';
import { backupsOf } from './support.ts';

/** The topic has the value `secret` for the key a, and then `kept` for b. Both are in one segment of the backup. */
async function saved(t: TestContext, policy: string) {
  const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
  const cluster = await startCluster(t, memoryStore(), { settings });
  const store = memoryStore();
  const backups = backupsOf(t, cluster, store, 'orders');
  const common = { parallel: 1, signal: t.signal };
  const save = async () => assert.deepEqual((await backups.save({ topics: null, groups: null })).findings, []);
  await done(cluster, `topic create orders --partitions 1 --config cleanup.policy=${policy}`);
  await done(cluster, 'topic create other --partitions 1');
  await done(cluster, 'produce orders --key a', 'secret\n');
  await done(cluster, 'produce orders --key b', 'kept\n');
  await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  await save();
  const plan = (keep: number, keepDeleted = false) => planPrune(store, { ...common, keep, keepDeleted });
  return {
    cluster,
    store,
    save,
    plan,
    prune: async (keep: number, keepDeleted = false) => prune(await plan(keep, keepDeleted), t.signal),
    async compact(): Promise<void> {
      await done(cluster, 'config set topic:orders cleanup.policy=compact max.compaction.lag.ms=20');
      await eventually(async () => !(await done(cluster, 'consume orders')).includes('secret'), 'the compaction');
    },
    async hasSecret(): Promise<boolean> {
      const objects = await Promise.all((await keysUnder(store)).map((key) => store.get(key)));
      return objects.some((bytes) => bytes.includes('secret'));
    },
    async verify(): Promise<void> {
      const checked = await verifyBackup(store, { ...common, topics: null, transfer: new Transfer() });
      for (const { error, missed } of checked) assert.deepEqual([error, missed], [null, null]);
    },
    async restored(): Promise<string> {
      assert.deepEqual((await backups.restore({ withoutDeleted: false })).findings, []);
      const contents = await done(cluster, 'consume copy --format %o=%v,');
      await done(cluster, 'topic delete copy');
      return contents;
    },
  };
}

for (const [policy, value] of [
  ['compact', 'none'],
  ['compact', 'new'],
  ['delete', 'new'],
]) {
  test(`a value that compaction has replaced with ${value} leaves a pruned backup, if the policy was ${policy}`, async (t) => {
    const backup = await saved(t, policy!);
    await done(backup.cluster, 'produce orders --key a --null none', `${value}\n`);
    // This run has all records, so no later one meets a gap in new ones.
    await backup.save();
    await backup.compact();
    await backup.save();
    await backup.prune(2);
    assert.equal(await backup.hasSecret(), true);
    await backup.prune(1);
    assert.equal(await backup.hasSecret(), false);
    const objects = await keysOf(backup.store, /segments/);
    await backup.save();
    assert.deepEqual(await keysOf(backup.store, /segments/), objects);
    await backup.verify();
    assert.match(await backup.restored(), /^1=kept,2=/);
  });
}

for (const steps of [3, 4, 5, 6]) {
  test(`deleted records leave a backup with the last point that had them, also if a prune ends after ${steps} steps`, async (t) => {
    const backup = await saved(t, 'delete');
    await done(backup.cluster, 'topic delete-records orders --before-offset 1 --yes');
    await backup.save();
    await backup.prune(2);
    await backup.prune(1, true);
    assert.equal(await backup.restored(), '0=secret,1=kept,');
    const plan = await backup.plan(1);
    await prune({ ...plan, steps: plan.steps.slice(0, steps) }, t.signal);
    await backup.verify();
    await done(backup.cluster, 'produce orders', 'later\n');
    await backup.save();
    await backup.prune(2);
    assert.deepEqual([await backup.hasSecret(), await keysOf(backup.store, /trimming/)], [false, []]);
    assert.equal(await backup.restored(), '1=kept,2=later,');
  });
}

for (const isCreatedAgain of [false, true]) {
  test(`a topic that was deleted${isCreatedAgain ? ' and created again' : ''} leaves a pruned backup`, async (t) => {
    const backup = await saved(t, 'delete');
    await done(backup.cluster, 'topic delete orders');
    if (isCreatedAgain) await done(backup.cluster, 'topic create orders --partitions 1');
    await backup.save();
    await backup.prune(2);
    await backup.prune(1, true);
    assert.deepEqual([await backup.hasSecret(), (await backup.plan(1)).topics], [true, ['orders']]);
    await backup.prune(1);
    assert.deepEqual([await backup.hasSecret(), await keysOf(backup.store, /^groups/)], [false, []]);
    await backup.verify();
    for (const keepDeleted of [false, true]) assert.deepEqual((await backup.plan(1, keepDeleted)).findings, []);
    await backup.save();
    await backup.verify();
  });
}

test('a run that has missed deleted records fails, and so does a check until they are pruned', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    const [backUp, verify] = [`backup orders --to ${folder}`, `backup verify --from ${folder}`];
    const miss = async (offset: number): Promise<void> => {
      await done(cluster, 'produce orders', 'x\n');
      await done(cluster, `topic delete-records orders --before-offset ${offset + 1} --yes`);
    };
    await done(cluster, 'topic create orders --partitions 1');
    await miss(0);
    await done(cluster, 'produce orders', 'x\n');
    await done(cluster, backUp);
    await miss(2);
    for (const line of [backUp, verify]) {
      const { code, stderr } = await run(cluster, line);
      assert.deepEqual([code, /orders-0 had deleted the offsets 2 to 2/.test(stderr)], [1, true], stderr);
    }
    assert.match((await run(cluster, `${verify} --accept-gaps other`)).stdout, /incomplete/);
    await miss(3);
    for (const line of [backUp, verify]) await done(cluster, `${line} --accept-gaps ord*`);
    await done(cluster, `backup prune --from ${folder} --keep 1 --yes`);
    await done(cluster, verify);
  }));

test('a run that outlasts the tombstones of a partition reports it if a saved value was compacted meanwhile', async (t) => {
  for (const [tombstoneMs, isCompacted, reports] of [
    [0, true, 1],
    [0, false, 0],
    [60_000, true, 0],
  ] as const) {
    const { context, logOf } = scriptedBackup(t.signal);
    const { log, source } = logOf([batchesOf('0:-'), batchesOf('1:-')]);
    const upload = context.store.upload.bind(context.store);
    context.store.upload = (...given) => {
      if (isCompacted) log.fetch = logOf([batchesOf('1:-')]).log.fetch;
      return upload(...given);
    };
    const damage: string[] = [];
    await backUpPartition({ ...source, tombstoneMs }, undefined, log, {
      ...context,
      onDamage: (text) => damage.push(text),
    });
    assert.equal(damage.filter((text) => text.includes('can show deleted keys')).length, reports);
  }
});

test('a topic stays while a point that lacks it does, since its first run may have been unfinished', async (t) => {
  const backup = await saved(t, 'delete');
  await done(backup.cluster, 'topic create late --partitions 1');
  await done(backup.cluster, 'produce late', 'x\n');
  const before = await keysOf(backup.store, /^points/);
  await backup.save();
  await backup.store.remove((await keysOf(backup.store, /^points/)).filter((key) => !before.includes(key)));
  await done(backup.cluster, 'topic delete late');
  await backup.save();
  assert.deepEqual([(await backup.plan(2)).topics, (await backup.plan(1)).topics], [[], ['late']]);
});

for (const change of ['deletion', 'compaction', 'nothing']) {
  test(`an interrupted restore whose point is pruned continues, or says why it cannot, after ${change}`, async (t) => {
    const backup = await saved(t, 'delete');
    const { cluster } = backup;
    const backups = backupsOf(t, cluster, backup.store, 'orders');
    const { point } = await backups.restore();
    await done(cluster, 'produce orders --key a', 'new\n');
    await done(cluster, 'produce orders --key b', 'newer\n');
    await backup.save();
    if (change === 'deletion') await done(cluster, 'topic delete-records orders --before-offset 3 --yes');
    if (change === 'compaction') await backup.compact();
    await backup.save();
    await backup.prune(1);
    const repeated = async () => (await backups.restore()).findings.map(({ text }) => text).join('\n');
    if (change === 'deletion')
      assert.match(await repeated(), /copy-0 ends before offset 2, and the records to restore begin at 3/);
    await done(cluster, ['config', 'set', 'topic:copy', `restore.point=${point} closed`]);
    if (change !== 'nothing') {
      assert.match(await repeated(), new RegExp(`^[^\\n]*point ${point}, which was pruned.*topic delete copy[^\\n]*$`));
      await done(cluster, 'topic delete copy');
    }
    assert.equal(await repeated(), '');
    assert.match(await done(cluster, 'consume copy'), /newer\n$/);
  });
}

test('a prune says that a deleted record stays in a batch with a live one', async (t) => {
  const backup = await saved(t, 'delete');
  await done(backup.cluster, 'produce orders', 'secret\nkept\n');
  await backup.save();
  const notesAfter = async (offset: number) => {
    await done(backup.cluster, `topic delete-records orders --before-offset ${offset} --yes`);
    await backup.save();
    const { findings } = await backup.plan(1);
    await backup.prune(1);
    return findings.map(({ severity, text }) => `${severity}: ${text}`).join();
  };
  assert.match(await notesAfter(3), /^note: deleted records of orders-0 stay in the backup's files/);
  assert.equal(await backup.hasSecret(), true);
  assert.equal(await notesAfter(4), '');
  assert.equal(await backup.hasSecret(), false);
});
