import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, startCluster } from './lab.ts';
import { storePartition } from './stored-topic.ts';

test('an attached topic follows a source that ends before what it has shown', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await openObjectStore(url);
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    const { key, manifest } = await storePartition(source, id, [[10], [10], [10]]);
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    await eventually(() => partition.status.highWatermark === 30, 'the records');
    const { log } = partition as RaftPartition;
    const readTo = async (offset: number): Promise<number> => {
      for (;;) {
        const read = await log.read({ offset, endOffset: 30, bytesMax: 1, atLeastOneBatch: true });
        read.release();
        if (read.nextOffset > offset) return read.nextOffset;
      }
    };

    await storePartition(source, id, [[10]], { term: 4, counter: 10, startOffset: 10, hasEpochs: true });
    await source.remove([key, ...manifest.segments.map((segment) => segment.key)]);
    await eventually(() => partition.status.logStartOffset === 10, 'the new start');
    assert.equal(partition.status.highWatermark, 30);
    assert.equal(await readTo(10), 20);
    await assert.rejects(readTo(20), { reason: 'busy' });

    const { remoteHead } = partition.status;
    await storePartition(source, id, [[10], [10]], { term: 4, counter: 20, startOffset: 10, hasEpochs: true });
    await eventually(() => partition.status.remoteHead !== remoteHead, 'the next manifest');
    assert.equal(await readTo(21), 30);
  }));
