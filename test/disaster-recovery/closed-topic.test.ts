import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPLACING, ResourceType } from '../../src/config/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('a topic that an interrupted restore had closed is restored with its records, and reported', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'old\n');
  await upload(partitionOf(lost, 'orders'), 1);
  const { controller } = lost.servers[0]!.parts.node;
  const closing = new Map([['remote.source', REPLACING]]);
  await controller.alterConfigs(ResourceType.Topic, 'orders', closing, { validateOnly: false });
  // A snapshot with a later topic has the setting too.
  await done(lost, 'topic create later --partitions 1');
  await done(lost, 'produce later', 'a\n');
  await savedEnd(store, 'later', 0, 1);
  await lost.stop();
  await store.remove(await keysOf(store, /\/alive\//));

  const cluster = await startCluster(t, store);
  const { code, stdout, stderr } = await run(cluster, 'cluster restore');
  assert.match(stderr, /^restored what is usable/m);
  assert.match(stdout + stderr, /orders was about to be replaced/);
  assert.equal(code, 1);
  await done(cluster, 'produce orders', 'new\n');
  assert.equal(await done(cluster, 'consume orders'), 'old\nnew\n');
});
