import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { done, startCluster } from './lab.ts';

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
