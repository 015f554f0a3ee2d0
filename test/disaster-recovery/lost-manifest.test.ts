import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('the restore of a partition with segments and no manifest is no success', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}`));
    await done(source, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    await done(source, 'produce orders', 'one\n');
    await eventually(
      () => source.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await source.stop();
    const store = await openObjectStore(`file://${folder}`);
    const keys: string[] = [];
    for await (const { key } of store.list('topics/orders/')) keys.push(key);
    await store.remove(keys.filter((key) => key.includes('/manifests/')));
    await store.close();

    const cluster = await startCluster(t, memoryStore());
    const { code, stdout, stderr } = await run(cluster, `restore orders --from ${folder}`);
    assert.equal(code, 1);
    assert.match(stdout + stderr, /no manifest/);
  }));
