import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('a backup keeps the records that a restored cluster has lost', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(
      lost,
      'topic create events --config remote.storage.enable=true --config remote.copy.interval.ms=3600000',
    );
    await done(lost, 'topic create table --config cleanup.policy=compact');
    await done(lost, 'produce events', 'copied\n');
    await eventually(
      () => lost.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await done(lost, 'produce events', 'saved\n');
    await done(lost, 'produce table --key k', 'saved\n');
    await done(lost, `backup events table --to ${folder}`);
    await done(lost, 'produce events', 'lost\n');
    await lost.stop();

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    await done(cluster, 'produce events', 'new\n');
    await done(cluster, `backup events --to ${folder}`);
    for (let attempt = 0; attempt < 2; attempt++) {
      const { code, stderr } = await run(cluster, `backup table --to ${folder}`);
      assert.deepEqual([code, /table-0 was restored without offset 0/.test(stderr)], [1, true], stderr);
    }
    const restored = async (topic: string): Promise<string> => {
      await done(cluster, `restore ${topic} --from ${folder} --as ${topic}-copy`);
      return done(cluster, `consume ${topic}-copy --format %o=%v,`);
    };
    assert.equal(await restored('events'), '0=copied,1=saved,1000000003=new,');
    assert.equal(await restored('table'), '0=saved,');
  }));
