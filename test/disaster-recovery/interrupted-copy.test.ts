import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from './disasters.ts';
import { done, run, startCluster } from './lab.ts';

test('the objects of an interrupted topic restore are deleted, also if the controller did not run it', async (t) => {
  const store = memoryStore();
  const cluster = await startCluster(t, store, { nodes: 3 });
  const { servers } = cluster;
  await done(cluster, 'topic create orders --partitions 1 --config remote.storage.enable=true');
  await done(cluster, 'produce orders', 'one\n');
  await eventually(
    () => servers.some(({ partitions }) => partitions.get('orders', 0)?.status.remoteHead?.endOffset === 1),
    'the copy',
  );
  const { controllerId } = servers[0]!.parts.node.metadata;
  const controller = servers.find(({ nodeId }) => nodeId === controllerId)!;
  const other = servers.find((server) => server !== controller)!;
  const steps = other.recovery!.restoreTopic({ topic: 'orders', as: 'copy', to: 'end' }, new AbortController().signal);
  for await (const { message } of steps) if (message.startsWith('completing')) break;
  const { state } = controller.parts.node.metadata;
  assert.equal(state.topic('copy'), undefined);
  for await (const { key } of store.list('topics/copy/')) assert.fail(`${key} is left`);
});

test('a cluster restore reports a topic that a topic restore had not finished', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create orders --partitions 1 ${TIERED}`);
  await done(lost, 'produce orders', 'one\n');
  await upload(partitionOf(lost, 'orders'), 1);
  const { signal } = new AbortController();
  const steps = lost.servers[0]!.recovery!.restoreTopic({ topic: 'orders', as: 'copy', to: 'end' }, signal);
  const atDisaster = memoryStore();
  for await (const { message } of steps) {
    if (!message.startsWith('completing')) continue;
    await savedEnd(store, 'copy', 0, 1);
    for (const key of await keysOf(store, /./))
      await store.get(key).then(
        (body) => atDisaster.put(key, body),
        () => {},
      );
  }
  await lost.stop();
  const { code, stderr } = await run(await startCluster(t, atDisaster), 'cluster restore');
  assert.match(stderr, /^copy was still being restored/m);
  assert.equal(code, 1);
});

test('a topic restore whose copy was deleted does not open the next copy of that name', async (t) => {
  const cluster = await startCluster(t, memoryStore(), { nodes: 3 });
  const { servers } = cluster;
  await done(cluster, 'topic create orders --partitions 1 --config remote.storage.enable=true');
  await done(cluster, 'produce orders', 'one\n');
  await eventually(
    () => servers.some(({ partitions }) => partitions.get('orders', 0)?.status.remoteHead?.endOffset === 1),
    'the upload',
  );
  const { metadata } = servers[0]!.parts.node;
  const begin = async (node: number) => {
    const earlierId = metadata.topic('copy')?.id;
    const request = { topic: 'orders', as: 'copy', to: 'end' } as const;
    const steps = servers[node]!.recovery!.restoreTopic(request, t.signal)[Symbol.asyncIterator]();
    await steps.next();
    assert.match((await steps.next()).value.message, /^completing/);
    await eventually(() => ![undefined, earlierId].includes(metadata.topic('copy')?.id), 'the copy');
    return steps;
  };
  const first = await begin(0);
  await done(cluster, 'topic delete copy');
  const second = await begin(1);

  await assert.rejects(first.next(), /copy was deleted/);
  assert.equal(metadata.topic('copy')!.configs.get('remote.source'), 'restore');
  assert.equal((await second.next()).value.message, 'copy is ready');
  assert.equal(await done(cluster, 'consume copy'), 'one\n');
});
