import assert from 'node:assert/strict';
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

test('an attached partition proposes no head that it has prepared in an earlier term', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    const source = await openObjectStore(url);
    await storePartition(source, id, [[3]]);
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    const term = partition.status.leaderEpoch;
    const prototype = Object.getPrototypeOf(partition);
    const status = Object.getOwnPropertyDescriptor(prototype, 'status')!.get!;
    const put = store.put.bind(store);
    let stale: string | undefined;
    store.put = (key, ...rest) => {
      // The leadership leaves and returns during this write.
      if (stale === undefined && key.startsWith('topics/attached/')) {
        stale = key;
        Object.defineProperty(partition, 'status', {
          get: () => Object.create(status.call(partition), { leaderEpoch: { value: term + 2 } }),
        });
      }
      return put(key, ...rest);
    };
    const proposals = t.mock.method(prototype, 'proposeRemoteHead');
    await storePartition(source, id, [[3], [3]], { counter: 10 });
    await eventually(() => partition.status.highWatermark === 6, 'the records');
    for (const call of proposals.mock.calls) assert.notEqual(call.arguments[0].manifest, stale);
  }));
