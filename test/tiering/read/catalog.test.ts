import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ObjectStoreError } from '../../../src/object-store/index.ts';
import { Catalog } from '../../../src/tiering/read/catalog.ts';
import type { IndexCache } from '../../../src/tiering/read/index-cache.ts';
import { VirtualTime } from './virtual-store.ts';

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
