import assert from 'node:assert/strict';
import { test } from 'node:test';
import { transferSegments } from '../../src/disaster-recovery/restore/transfer.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { storePartition } from './stored-topic.ts';

const ID = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEE', partition: 0 };

test('a transfer leaves the intact one of two segments with the same key and size', async (t) => {
  for (const side of ['from', 'to'] as const) {
    for (const at of [65, -5]) {
      const stores = { from: memoryStore(), to: memoryStore() };
      const { segments } = (await storePartition(stores.from, ID, [[3]])).manifest;
      const { key } = segments[0]!;
      const good = await stores.from.get(key);
      const damaged = Buffer.from(good);
      damaged[at < 0 ? good.length + at : at]! ^= 1;
      await stores.to.put(key, good);
      await stores[side].put(key, damaged);
      await transferSegments(stores.from, stores.to, ID, segments, t.signal);
      assert.ok(good.equals(await stores.to.get(key)), `byte ${at} in "${side}"`);
    }
  }
});
