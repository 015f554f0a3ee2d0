import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { silentLogger } from '../../../src/base/index.ts';
import { ObjectStoreError } from '../../../src/object-store/index.ts';
import { RemoteReads } from '../../../src/tiering/index.ts';
import { Catalog } from '../../../src/tiering/read/catalog.ts';
import type { IndexCache } from '../../../src/tiering/read/index-cache.ts';
import { batch } from '../../log/batches.ts';
import { ID, StoredPartition } from './stored-partition.ts';
import { VirtualTime, virtualStore } from './virtual-store.ts';

test('a read that misses a replaced object is repeated although another read has loaded the new manifest', async () => {
  const time = new VirtualTime();
  let head = { startOffset: 0, endOffset: 10, sizeBytes: 0, manifest: 'old', epochs: [] };
  const indexes = { manifest: () => undefined, loadManifest: async () => head };
  const catalog = new Catalog(time.clock, indexes as unknown as IndexCache, () => head);
  await catalog.manifest(0);
  head = { ...head, manifest: 'new' };
  let attempts = 0;
  const read = async (): Promise<void> => {
    if (++attempts > 1) return;
    await catalog.manifest(0);
    throw new ObjectStoreError('missing', 'The object was replaced.');
  };
  await time.run(catalog.run(read));
  assert.equal(attempts, 2);
});

test('a partition is readable if its manifest and an index do not fit into the cache together', async () => {
  const time = new VirtualTime();
  const virtual = virtualStore(time, new SeededRandom(1));
  const batches = Array.from({ length: 70 }, (_, baseOffset) =>
    batch({ baseOffset, term: 1, values: ['x'], timestamps: [1_000] }),
  );
  const partition = new StoredPartition(virtual.store, batches);
  for (const _batch of batches) await partition.add(1);
  const settings = () => ({ indexBytesMax: 20_000 });
  const reads = new RemoteReads({ store: virtual.store, clock: time.clock, logger: silentLogger, settings });
  const request = { offset: 0, endOffset: 70, bytesMax: 1, atLeastOneBatch: true };
  const read = await time.run(Promise.resolve(reads.open(ID, () => partition.head).read(request, 70)));
  read.release();
  await time.pass(5_000);
  assert.deepEqual({ nextOffset: read.nextOffset, requests: virtual.requests }, { nextOffset: 1, requests: 2 });
});
