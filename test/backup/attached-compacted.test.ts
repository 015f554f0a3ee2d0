import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { partitionOf, upload } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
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
