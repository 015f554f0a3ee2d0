import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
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
