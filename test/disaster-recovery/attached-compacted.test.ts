import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openObjectStore } from '../../src/object-store/index.ts';
import { decodeManifest, encodeManifest, manifestKey } from '../../src/tiering/index.ts';
import { batch } from '../log/batches.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { ID, StoredPartition } from '../tiering/read/stored-partition.ts';
import { done, startCluster } from './lab.ts';

test('an attached topic does not show a cached value whose tombstone its source has removed', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const store = await openObjectStore(url);
    const source = new StoredPartition(store, [
      batch({ baseOffset: 0, keys: ['a'], values: ['deleted'] }),
      batch({ baseOffset: 1, keys: ['a'], values: [null] }),
      batch({ baseOffset: 2, keys: ['b'], values: ['kept'] }),
    ]);
    for (const _batch of source.batches) await source.add(1);
    const cluster = await startCluster(t, await openObjectStore(`file://${folder}/own`));
    await done(cluster, `topic attach orders --from ${url}`);
    const attached = () => cluster.servers[0]!.partitions.get('orders', 0);
    await eventually(
      () => attached()?.status.isLeader === true && attached()!.status.highWatermark === 3,
      'the leader',
    );
    await eventually(async () => {
      const read = await attached()!.read(0, 1, true, false);
      read.release();
      return read.sizeBytes > 0;
    }, 'the first record');

    // Compaction removes the value, and later its tombstone.
    const before = decodeManifest(await store.get(source.head.manifest), source.head.manifest);
    const segments = before.segments.slice(2);
    await store.put(manifestKey(ID, { term: 5, counter: 0 }), encodeManifest({ ...before, segments }));
    await eventually(() => attached()!.status.remoteHead?.sizeBytes === segments[0]!.recordsBytes, 'the new head');
    await store.remove(before.segments.slice(0, 2).map(({ key }) => key));

    assert.equal(await done(cluster, 'consume orders').finally(cluster.stop), 'kept\n');
  }));
