import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commitOffsets, committedOffsets } from '../../src/client/index.ts';
import { linkedPair } from './linked-pair.ts';

test('an offset keeps its metadata when the source reads on, and new metadata returns to the source', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 10);
  for (const group of ['ahead', 'moved'])
    await commitOffsets(source.client, group, 'orders', [{ partition: 0, after: 10, metadata: 'old' }]);
  await pair.create();
  await here.caughtUp('move', 10);
  await here.done('link promote move --quiet-seconds 0');

  await commitOffsets(source.client, 'ahead', 'orders', [{ partition: 0, after: 12, metadata: 'later' }]);
  // The second of these groups shows that a whole round of the sync has seen the commit.
  for (const group of ['first', 'second']) {
    await source.commit(group, 'orders', 1);
    await here.reaches(group, 1);
  }
  assert.equal((await committedOffsets(here.client, 'ahead'))[0]?.metadata, 'old');

  await commitOffsets(here.client, 'moved', 'orders', [{ partition: 0, after: 10, metadata: 'new' }]);
  await here.done('link return move --yes');
  assert.equal((await committedOffsets(source.client, 'moved'))[0]?.metadata, 'new');
});
