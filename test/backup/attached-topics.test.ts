import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { partitionOf, TIERED, upload } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { backupsOf } from './support.ts';

for (const keys of [
  ['changed', 'kept'],
  ['kept', 'changed'],
]) {
  test(`the backup of an attached topic has the keys ${keys.join(' and ')} if its source is compacted meanwhile`, (t) =>
    withFolder(async (folder) => {
      const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
      const source = await startCluster(t, await openObjectStore(`file://${folder}`), { settings });
      await done(
        source,
        'topic create table --partitions 1 --config cleanup.policy=compact --config max.compaction.lag.ms=20 --config remote.storage.enable=true',
      );
      for (const key of keys) await done(source, `produce table --key ${key}`, 'old\n');
      await upload(partitionOf(source, 'table'), 2);
      const reader = await startCluster(t, memoryStore());
      await done(reader, `topic attach view --from file://${folder} --topic table`);
      const read = (topic: string) => done(reader, `consume ${topic} --format %k=%v,`);
      const store = memoryStore();
      const put = store.put.bind(store);
      store.put = async (...args) => {
        store.put = put;
        await done(source, 'produce table --key changed', 'new\n');
        await eventually(async () => (await read('view')) === 'kept=old,changed=new,', 'the compaction');
        return put(...args);
      };

      const { save, restore } = backupsOf(t, reader, store, 'view');
      await save();
      await restore();
      assert.equal(await read('copy'), 'kept=old,changed=new,');
    }));
}

test('the backup of an attached topic that ends in a gap can be attached', (t) =>
  withFolder(async (folder) => {
    const [source, attached, target] = await Promise.all([1, 2, 3].map(() => startCluster(t, memoryStore())));
    await done(source!, 'topic create orders --partitions 1');
    await done(source!, 'produce orders', 'a\nb\n');
    await done(source!, `backup orders --to ${folder}/1`);
    await done(source!, 'produce orders', 'c\n');
    await done(source!, 'topic delete-records orders --all --yes');
    await done(source!, `backup orders --to ${folder}/1 --accept-gaps orders`);
    await done(attached!, `topic attach orders --from file://${folder}/1/backup`);
    await done(attached!, `backup orders --to ${folder}/2`);

    await done(target!, `topic attach orders --from file://${folder}/2/backup`);
    assert.equal(await done(target!, 'consume orders'), 'a\nb\n');
  }));

test('a restore from the store of a cluster creates no topic for an attached one', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}/source`));
    await done(source, `topic create orders --partitions 1 ${TIERED}`);
    await done(source, 'produce orders', 'one\n');
    await upload(partitionOf(source, 'orders'), 1);
    const reader = await startCluster(t, await openObjectStore(`file://${folder}/reader`));
    await done(reader, `topic attach view --from file://${folder}/source --topic orders`);

    const target = await startCluster(t, memoryStore());
    const all = await run(target, `restore --from ${folder}/reader`);
    const named = await run(target, `restore view --from ${folder}/reader`);
    assert.deepEqual([all.code, named.code], [0, 1]);
    for (const { stderr } of [all, named]) assert.match(stderr, /view is not restored: it is attached/);
    assert.equal(target.servers[0]!.partitions.get('view', 0), undefined);
  }));

test('the backup of an attached topic keeps all records, whatever the defaults of its cluster are', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}/source`));
    await done(source, `topic create orders --partitions 1 ${TIERED}`);
    await done(source, 'produce orders', 'one\n');
    await upload(partitionOf(source, 'orders'), 1);
    const settings = { 'log.retention.ms': 60_000, 'log.cleanup.policy': 'compact,delete' };
    const reader = await startCluster(t, memoryStore(), { settings });
    await done(reader, `topic attach view --from file://${folder}/source --topic orders`);
    const { stderr } = await run(reader, `backup view --to ${folder}/saved`);
    await done(reader, `restore view --from ${folder}/saved --as copy`);
    const { configs } = reader.servers[0]!.parts.node.metadata.state.topic('copy')!;
    assert.deepEqual(
      ['cleanup.policy', 'retention.ms', 'retention.bytes'].map((name) => configs.get(name)),
      ['delete', '-1', '-1'],
    );
    assert.match(stderr, /view is attached/);
  }));
