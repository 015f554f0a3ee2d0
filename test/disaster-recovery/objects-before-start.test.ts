import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Transfer, verifyBackup } from '../../src/backup/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { decodeManifest, encodeManifest } from '../../src/tiering/index.ts';
import { from } from '../../src/tiering/upload/appended-segments.ts';
import { keysOf } from './disasters.ts';
import { storePartition } from './stored-topic.ts';

/** A manifest as a restore has left it: it begins after its first segment. */
async function raised() {
  const store = memoryStore();
  await storePartition(store, { topic: 'orders', topicId: 'CCCCCCCCCCCCCCCCCCCCCC', partition: 0 }, [[1], [1]]);
  const key = (await keysOf(store, /manifests/)).at(-1)!;
  const manifest = { ...decodeManifest(await store.get(key), key), startOffset: 1, epochs: [] };
  await store.put(key, encodeManifest(manifest));
  return { store, manifest };
}

test('a round of uploads drops the segments before a start that has not moved', async () => {
  const { manifest } = await raised();
  assert.deepEqual(from(manifest, 1).segments, manifest.segments.slice(1));
});

test('objects before the start of a manifest are not verified', async (t) => {
  const { store, manifest } = await raised();
  await store.remove([manifest.segments[0]!.key]);
  const transfer = { expect() {}, add() {} } as unknown as Transfer;
  const [verified] = await verifyBackup(store, { topics: null, parallel: 1, signal: t.signal, transfer });
  assert.deepEqual([verified!.error, verified!.records], [null, 1]);
});
