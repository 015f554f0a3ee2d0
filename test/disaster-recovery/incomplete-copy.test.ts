import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';
import { done, startCluster } from './lab.ts';

for (const kind of ['manifests', 'segments']) {
  test(`a topic restore without the ${kind} of a partition is no success`, async (t) => {
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, 'topic create orders --partitions 2 --config remote.storage.enable=true');
    for (const partition of [0, 1]) await done(cluster, `produce orders --partition ${partition}`, 'one\n');
    const { partitions } = cluster.servers[0]!;
    await eventually(
      () => [0, 1].every((partition) => partitions.get('orders', partition)!.status.remoteHead?.endOffset === 1),
      'the copies',
    );
    const keys: string[] = [];
    for await (const { key } of store.list('topics/orders/')) keys.push(key);
    await store.remove(keys.filter((key) => key.includes(`/1/${kind}/`)));

    const { code, stdout } = await runInProcess(
      ['topic', 'restore', 'orders', '--as', 'saved', ...cluster.options],
      {},
    );
    assert.equal(code, 1, stdout);
    assert.equal(await done(cluster, 'consume saved'), 'one\n');
  });
}
