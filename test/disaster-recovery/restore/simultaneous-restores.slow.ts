import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../../src/object-store/index.ts';
import { partitionOf, savedEnd, uploaded } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

test('two restores that begin together in one store do not both get its objects', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1 --config remote.storage.enable=true');
  await done(lost, 'produce orders', 'one\n');
  await uploaded(partitionOf(lost, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  await lost.stop();
  const clusters = [await startCluster(t, store), await startCluster(t, store)] as const;
  // Each has looked for other owners before either leaves its mark.
  const bothMark = Promise.withResolvers<void>();
  const put = store.put.bind(store);
  let marks = 0;
  t.mock.method(store, 'put', async (key: string, body: Buffer) => {
    if (key.includes('/successors/')) {
      if (++marks === 2) bothMark.resolve();
      await bothMark.promise;
    }
    return put(key, body);
  });

  const outcomes = await Promise.all(clusters.map((each) => run(each, 'cluster restore')));
  const refused = outcomes.findIndex(({ code }) => code !== 0);
  assert.notEqual(refused, -1, 'one is refused');
  assert.match(outcomes[refused]!.stderr, /has begun the same restore/);
  assert.doesNotMatch(await done(clusters[refused]!, 'topic list'), /orders/);

  await clusters[refused]!.stop();
  const other = clusters[1 - refused]!;
  if (outcomes[1 - refused]!.code !== 0) await done(other, 'cluster restore');
  assert.equal(await done(other, 'consume orders'), 'one\n');
});
