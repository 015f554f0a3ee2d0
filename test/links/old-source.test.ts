import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '../../src/base/index.ts';
import { LinkStore } from '../../src/links/store.ts';
import { eventually } from '../support/patience.ts';
import { linkedPair } from './linked-pair.ts';

test('a copy that began before its source had topic ids is synced, verified and watched as any other', async (t) => {
  const { addTopic } = LinkStore.prototype;
  t.mock.method(
    LinkStore.prototype,
    'addTopic',
    function (this: LinkStore, ...[link, copy]: Parameters<typeof addTopic>) {
      return addTopic.call(this, link, { ...copy, sourceTopicId: ZERO_UUID });
    },
  );
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  await source.commit('billing', 'orders', 3);
  await pair.create();
  await here.reaches('billing', 3);
  await source.done('topic alter orders --partitions 2');
  await eventually(
    async () => (await here.client.metadata(['orders'])).topics[0]!.partitions.length === 2,
    'the new partition',
  );
  await here.done('link promote move --quiet-seconds 0');
  assert.match((await here.done('link verify move')).stderr, /5 records in 2 partitions/);
  await source.send('orders', 1);
  await here.reports(/^late-writes orders: the source has 1 more offset /);
});
