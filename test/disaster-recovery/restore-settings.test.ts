import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('a restore fails, and creates no topic, if a value of --config is invalid', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 1');
    await done(cluster, 'produce orders', 'a\n');
    await done(cluster, `backup orders --to ${folder}`);
    const { code, stdout, stderr } = await run(
      cluster,
      `restore orders --from ${folder} --as copy --config retention.ms=1y`,
    );
    assert.notEqual(code, 0);
    assert.match(stdout + stderr, /copy is not restored, because --config is refused: .*retention\.ms/);
    assert.equal(cluster.servers[0]!.partitions.get('copy', 0), undefined);
  }));
