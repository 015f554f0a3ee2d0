import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/random.ts';
import { silentLogger } from '../../../src/base/index.ts';
import { RemoteReads } from '../../../src/tiering/index.ts';
import { batch } from '../../log/batches.ts';
import { ID, StoredPartition } from './stored-partition.ts';
import { VirtualTime, virtualStore } from './virtual-store.ts';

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
