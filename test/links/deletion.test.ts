import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '../../src/base/index.ts';
import { LinkAdmin } from '../../src/links/admin.ts';
import { LinkStore } from '../../src/links/store.ts';
import { transition } from '../../src/links/transitions.ts';
import type { Link, LinkServices } from '../../src/links/types.ts';
import { AdminServices } from '../broker/support/admin-services.ts';

/** A link with one copy, whose deletion runs `meanwhile` while it waits for the table, and `atLast` after its last check. */
async function start() {
  const { services } = await AdminServices.start();
  const { metadata, controller } = services;
  const store = new LinkStore(services);
  await store.create({ name: 'l', ending: 'none', isPaused: false } as Link);
  await store.addTopic({ name: 'l' }, { name: 't', sourceTopicId: ZERO_UUID, partitions: 1, configs: new Map() });
  const remove = (meanwhile?: () => Promise<void>, atLast?: () => Promise<void>) => {
    const slow: Pick<LinkServices, 'controller' | 'aroundDeletion'> = {
      async aroundDeletion(_, deleteNow) {
        await meanwhile?.();
        await deleteNow();
      },
      controller: {
        ...controller,
        async deleteTopic(id, options) {
          await atLast?.();
          await controller.deleteTopic(id, options);
        },
      },
    };
    return new LinkAdmin({ ...services, ...slow } as never, store).delete({ name: 'l', deletesCopies: true });
  };
  return {
    remove,
    failOver: () => store.update('l', (link, topics) => transition('failover', link, topics, false)),
    open: () => store.open(metadata.topic('t')!),
    left: () => [metadata.topic('t')?.name, store.link('l')?.name],
  };
}

test('a link is deleted with its paused copy', async () => {
  const { remove, left } = await start();
  await remove();
  assert.deepEqual(left(), [undefined, undefined]);
});

test('a copy is kept if it fails over while its deletion waits for the table', async () => {
  const { remove, failOver, left } = await start();
  await assert.rejects(remove(failOver), /t was resumed or promoted meanwhile/);
  assert.deepEqual(left(), ['t', 'l']);
});

test('a copy is kept if it opens just before the controller deletes it', async () => {
  const { remove, open, left } = await start();
  await assert.rejects(remove(undefined, open), /t was promoted meanwhile/);
  assert.deepEqual(left(), ['t', 'l']);
});
