import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, startCluster } from './lab.ts';

test('a topic from the bucket of a cluster does not get a retention that was raised after its last upload', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/store`;
    const store = await openObjectStore(url);
    const cluster = await startCluster(t, store);
    const settings = '--config remote.storage.enable=true --config cleanup.policy=delete --config retention.ms=3600000';
    await done(cluster, `topic create orders --partitions 1 ${settings}`);
    await done(cluster, 'produce orders', 'first\n');
    const partition = cluster.servers[0]!.partitions.get('orders', 0)!;
    await eventually(() => partition.status.remoteHead?.endOffset === 1, 'the copy');
    await done(cluster, 'config set topic:orders retention.ms=-1');
    await eventually(
      async () => (await copiedTopic(store, 'orders'))?.configs.get('retention.ms') === '-1',
      'the snapshot of the metadata',
    );

    await done(cluster, `restore orders --from ${url} --as copy`);
    const [{ configs }] = JSON.parse(await done(cluster, 'topic describe copy --json'));
    await cluster.stop();
    assert.equal(configs['retention.ms'], '-1');
  }));
