import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeCalls } from '../../src/cluster/node-calls.ts';
import { ApiError } from '../../src/metadata/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { readCommitted, TransactionalClient } from '../support/transactional-client.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, startCluster } from './lab.ts';

test('a late request of a restore does not abort a transaction in the restored topic', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, 'topic create orders --partitions 1');
  await eventually(async () => (await copiedTopic(store, 'orders')) !== undefined, 'the snapshot of the metadata');
  await lost.stop();
  const cluster = await startCluster(t, store);
  const { mock } = t.mock.method(NodeCalls.prototype, 'call');
  await done(cluster, 'cluster restore');
  const finish = mock.calls.find(
    ({ arguments: [, method, request] }) =>
      method === 'recovery.finish' && (request as { topic: string }).topic === 'orders',
  )!;

  const port = Number(cluster.bootstrapServers.split(':')[1]);
  const producer = await TransactionalClient.start(port, 'writer', 2);
  t.after(() => producer.close());
  const produce = (value: string) =>
    eventually(async () => (await producer.produce('orders', 0, value)) === ErrorCode.NONE, 'the record');
  await produce('one');
  // As from a former controller that was paused during its attempt.
  await (finish.this as NodeCalls).call(...finish.arguments).catch((error) => assert.ok(error instanceof ApiError));
  await produce('two');
  assert.equal(await producer.end(true), ErrorCode.NONE);

  assert.deepEqual(await readCommitted(port, 'orders', 0, 1), ['one', 'two']);
});
