import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { copiedTopic } from './copied-topic.ts';
import { partitionOf } from './disasters.ts';
import { done, startCluster } from './lab.ts';

test('a producer that is refused during a restore, and aborts, displaces no record', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(
    lost,
    'topic create state --partitions 1 --config remote.storage.enable=true --config cleanup.policy=compact',
  );
  await done(lost, 'produce state --key a', 'first\n');
  await done(lost, 'produce state --key b', 'second\n');
  await eventually(() => partitionOf(lost, 'state').status.remoteHead?.endOffset === 2, 'the upload');
  await eventually(async () => (await copiedTopic(store, 'state')) !== undefined, 'the copy of the metadata');
  await lost.stop();

  const cluster = await startCluster(t, store);
  const abort = async (): Promise<void> => {
    const port = Number(cluster.bootstrapServers.split(':')[1]);
    const producer = await TransactionalClient.start(port, 'app', 2);
    await producer.produce('state', 0, 'refused', { key: 'c' });
    await producer.end(false);
    producer.close();
    // A new producer with the id has to wait for the markers.
    (await TransactionalClient.start(port, 'app', 2)).close();
  };
  let aborted: Promise<void> | undefined;
  const get = store.get.bind(store);
  t.mock.method(store, 'get', async (...given: Parameters<typeof get>) => {
    if (given[0].startsWith('topics/') && cluster.servers[0]!.partitions.get('state', 0)?.settings.remoteSource) {
      aborted ??= abort();
      await aborted;
    }
    return await get(...given);
  });
  await done(cluster, 'cluster restore');

  assert.notEqual(aborted, undefined);
  assert.equal(await done(cluster, 'consume state --format %o=%v,'), '0=first,1=second,');
});
