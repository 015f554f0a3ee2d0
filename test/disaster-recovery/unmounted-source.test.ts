import assert from 'node:assert/strict';
import { mkdirSync, renameSync } from 'node:fs';
import { test } from 'node:test';
import { FolderStore } from '../../src/object-store/folder-store.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, startCluster } from './lab.ts';
import { storePartition } from './stored-topic.ts';

test('an attached topic keeps its start while the disk of its source is not mounted', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    await storePartition(await openObjectStore(url), id, [[3]]);
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    await eventually(() => partition.status.highWatermark === 3, 'the records');

    renameSync(`${folder}/source`, `${folder}/disk`);
    mkdirSync(`${folder}/source`);
    const { mock } = t.mock.method(FolderStore.prototype, 'list');
    const refreshes = () => mock.calls.filter((call) => call.arguments[0].endsWith('/manifests/')).length;
    await eventually(() => refreshes() >= 3, 'three refreshes');
    assert.equal(partition.status.logStartOffset, 0);
  }));
