import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { keysOf } from './disasters.ts';
import { done, startCluster } from './lab.ts';
import { storePartition } from './stored-topic.ts';

test('an attached topic writes its manifest again if its own store lacks it', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    const source = await openObjectStore(url);
    await storePartition(source, id, [[3]]);
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    await storePartition(source, id, [[3], [3]], { counter: 10 });
    await eventually(() => partition.status.highWatermark === 6, 'the records');

    const key = (): string => partition.status.remoteHead!.manifest;
    await store.remove([key()]);
    await eventually(() => store.get(key()).catch(() => undefined), 'another manifest');
  }));

test('an attached partition drops its records if the source has deleted only those of that partition', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await openObjectStore(url);
    const topic = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg' };
    for (const partition of [0, 1]) await storePartition(source, { ...topic, partition }, [[3]]);
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach orders --from ${url}`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('orders', 1), 'the partition');
    await source.remove(await keysOf(source, /\/1\//));
    await eventually(() => partition.status.logStartOffset === 3, 'the deletion');
  }));
