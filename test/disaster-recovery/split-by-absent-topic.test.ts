import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { memoryStore, type ObjectStore, ObjectStoreError, openObjectStore } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, run, startCluster } from './lab.ts';

async function savedEnd(store: ObjectStore, name: string): Promise<number | undefined> {
  const topic = await copiedTopic(store, name);
  if (topic === undefined) return undefined;
  const [cluster] = (await listClusters(store)).values();
  return (await readClusterSource(store, cluster!, '_schemas')).watermarks.get(topic.id, 0)?.highWatermark;
}

test('a repeated cluster restore names the transaction that is split by a topic that it creates only now', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await openObjectStore(url);
    const lost = await startCluster(t, source);
    const copiedTo = async (topic: string, offset: number): Promise<void> => {
      const head = () => lost.servers[0]!.partitions.get(topic, 0)!.status.remoteHead;
      await eventually(() => head()?.endOffset === offset, 'the copy');
      await eventually(async () => (await savedEnd(source, topic)) === offset, 'the snapshot of the watermarks');
    };
    const topics = ['debits', 'credits'];
    for (const topic of topics)
      await done(lost, `topic create ${topic} --partitions 1 --config remote.storage.enable=true`);
    await done(lost, 'produce debits', 'before\n');
    await copiedTo('debits', 1);
    const producer = await TransactionalClient.start(Number(lost.bootstrapServers.split(':')[1]), 'writer', 2);
    t.after(() => producer.close());
    for (const topic of topics)
      await eventually(async () => (await producer.produce(topic, 0, 'transfer')) === ErrorCode.NONE, 'the record');
    assert.equal(await producer.end(true), ErrorCode.NONE);
    await Promise.all([copiedTo('debits', 3), copiedTo('credits', 2)]);
    await lost.stop();

    const store = memoryStore();
    const cluster = await startCluster(t, store);
    const upload = store.upload.bind(store);
    store.upload = (key, ...rest) =>
      key.startsWith('topics/debits/')
        ? Promise.reject(new ObjectStoreError('busy', 'no answer'))
        : upload(key, ...rest);
    assert.match((await run(cluster, `cluster restore --from ${url}`)).stderr, /debits could not be restored/);
    store.upload = upload;
    const keys = [];
    for await (const { key } of source.list('topics/debits/')) keys.push(key);
    await source.remove([keys.findLast((key) => key.includes('/segments/'))!]);

    const { stdout, stderr } = await run(cluster, `cluster restore --from ${url}`);
    assert.equal(await done(cluster, 'consume debits'), 'before\n');
    assert.equal(await done(cluster, 'consume credits'), 'transfer\n');
    await cluster.stop();
    assert.match(stdout + stderr, /lacks its newest records.* in credits-0 from offset 0/);
  }));
