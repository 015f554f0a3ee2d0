import assert from 'node:assert/strict';
import { mkdirSync, renameSync } from 'node:fs';
import { test } from 'node:test';
import { newestManifest } from '../../../src/disaster-recovery/attached/source-topic.ts';
import { FolderStore } from '../../../src/object-store/folder-store.ts';
import { memoryStore, openObjectStore } from '../../../src/object-store/index.ts';
import type { RaftPartition } from '../../../src/replication/raft-partition.ts';
import { decodeManifest, encodeManifest, manifestKey } from '../../../src/tiering/index.ts';
import { batch } from '../../log/batches.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';
import { ID, StoredPartition } from '../../tiering/read/stored-partition.ts';
import { keysOf } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';
import { storePartition } from '../stored-topic.ts';

test('an attached topic does not show a cached value whose tombstone its source has removed', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const store = await openObjectStore(url);
    const source = new StoredPartition(store, [
      batch({ baseOffset: 0, keys: ['a'], values: ['deleted'] }),
      batch({ baseOffset: 1, keys: ['a'], values: [null] }),
      batch({ baseOffset: 2, keys: ['b'], values: ['kept'] }),
    ]);
    for (const _batch of source.batches) await source.add(1);
    const cluster = await startCluster(t, await openObjectStore(`file://${folder}/own`));
    await done(cluster, `topic attach orders --from ${url}`);
    const attached = () => cluster.servers[0]!.partitions.get('orders', 0);
    await eventually(
      () => attached()?.status.isLeader === true && attached()!.status.highWatermark === 3,
      'the leader',
    );
    await eventually(async () => {
      const read = await attached()!.read(0, 1, true, false);
      read.release();
      return read.sizeBytes > 0;
    }, 'the first record');

    // Compaction removes the value, and later its tombstone.
    const before = decodeManifest(await store.get(source.head.manifest), source.head.manifest);
    const segments = before.segments.slice(2);
    await store.put(manifestKey(ID, { term: 5, counter: 0 }), encodeManifest({ ...before, segments }));
    await eventually(() => attached()!.status.remoteHead?.sizeBytes === segments[0]!.recordsBytes, 'the new head');
    await store.remove(before.segments.slice(0, 2).map(({ key }) => key));

    assert.equal(await done(cluster, 'consume orders').finally(cluster.stop), 'kept\n');
  }));

test('the epochs of an attached partition are ahead of its source, also if the store had nothing of it', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await startCluster(t, await openObjectStore(url));
    await done(source, 'topic create orders --partitions 2 --config remote.storage.enable=true');
    await done(source, 'produce orders --partition 1', 'first\n');
    const stored = source.servers[0]!.partitions.get('orders', 1)!;
    await eventually(() => stored.status.remoteHead?.endOffset === 1, 'the copy');

    const cluster = await startCluster(t, await openObjectStore(`file://${folder}/own`));
    await done(cluster, `topic attach orders --from ${url}`);
    const statusOf = (partition: number) => cluster.servers[0]!.partitions.get('orders', partition)?.status;
    await eventually(() => [0, 1].every((partition) => statusOf(partition)?.isLeader), 'the leaders');
    const areAhead = [0, 1].map((partition) => statusOf(partition)!.leaderEpoch > stored.status.leaderEpoch + 1_000);
    const added = await run(cluster, 'topic alter orders --partitions 3');
    await Promise.all([source.stop(), cluster.stop()]);
    assert.match(added.stderr, /has the partitions of its source/);
    assert.deepEqual(areAhead, [true, true]);
  }));

test('an attached topic follows a source that ends before what it has shown', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await openObjectStore(url);
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    const { key, manifest } = await storePartition(source, id, [[10], [10], [10]]);
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    await eventually(() => partition.status.highWatermark === 30, 'the records');
    const { log } = partition as RaftPartition;
    const readTo = async (offset: number): Promise<number> => {
      for (;;) {
        const read = await log.read({ offset, endOffset: 30, bytesMax: 1, atLeastOneBatch: true });
        read.release();
        if (read.nextOffset > offset) return read.nextOffset;
      }
    };

    await storePartition(source, id, [[10]], { term: 4, counter: 10, startOffset: 10, hasEpochs: true });
    await source.remove([key, ...manifest.segments.map((segment) => segment.key)]);
    await eventually(() => partition.status.logStartOffset === 10, 'the new start');
    assert.equal(partition.status.highWatermark, 30);
    assert.equal(await readTo(10), 20);
    await assert.rejects(readTo(20), { reason: 'busy' });

    const { remoteHead } = partition.status;
    await storePartition(source, id, [[10], [10]], { term: 4, counter: 20, startOffset: 10, hasEpochs: true });
    await eventually(() => partition.status.remoteHead !== remoteHead, 'the next manifest');
    assert.equal(await readTo(21), 30);
  }));

test('an attached topic keeps its start while the disk of its source is not mounted', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    await storePartition(await openObjectStore(url), id, [[3]]);
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    await eventually(() => partition.status.highWatermark === 3, 'the records');

    renameSync(`${folder}/source`, `${folder}/disk`);
    mkdirSync(`${folder}/source`);
    const { mock } = t.mock.method(FolderStore.prototype, 'list');
    const refreshes = () => mock.calls.filter((call) => call.arguments[0].endsWith('/manifests/')).length;
    await eventually(() => refreshes() >= 3, 'three refreshes');
    assert.equal(partition.status.logStartOffset, 0);
  }));

test('an attached topic writes its manifest again if its own store lacks it', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    const source = await openObjectStore(url);
    await storePartition(source, id, [[3]]);
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    await storePartition(source, id, [[3], [3]], { counter: 10 });
    await eventually(() => partition.status.highWatermark === 6, 'the records');

    const key = (): string => partition.status.remoteHead!.manifest;
    await store.remove([key()]);
    await eventually(() => store.get(key()).catch(() => undefined), 'another manifest');
  }));

test('an attached partition drops its records if the source has deleted only those of that partition', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const source = await openObjectStore(url);
    const topic = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg' };
    for (const partition of [0, 1]) await storePartition(source, { ...topic, partition }, [[3]]);
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach orders --from ${url}`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('orders', 1), 'the partition');
    await source.remove(await keysOf(source, /\/1\//));
    await eventually(() => partition.status.logStartOffset === 3, 'the deletion');
  }));

test('an attached partition proposes no head that it has prepared in an earlier term', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/source`;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 };
    const source = await openObjectStore(url);
    await storePartition(source, id, [[3]]);
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, `topic attach attached --from ${url} --topic orders`);
    const partition = await eventually(() => cluster.servers[0]!.partitions.get('attached', 0), 'the partition');
    const term = partition.status.leaderEpoch;
    const prototype = Object.getPrototypeOf(partition);
    const status = Object.getOwnPropertyDescriptor(prototype, 'status')!.get!;
    const put = store.put.bind(store);
    let stale: string | undefined;
    store.put = (key, ...rest) => {
      // The leadership leaves and returns during this write.
      if (stale === undefined && key.startsWith('topics/attached/')) {
        stale = key;
        Object.defineProperty(partition, 'status', {
          get: () => Object.create(status.call(partition), { leaderEpoch: { value: term + 2 } }),
        });
      }
      return put(key, ...rest);
    };
    const proposals = t.mock.method(prototype, 'proposeRemoteHead');
    await storePartition(source, id, [[3], [3]], { counter: 10 });
    await eventually(() => partition.status.highWatermark === 6, 'the records');
    for (const call of proposals.mock.calls) assert.notEqual(call.arguments[0].manifest, stale);
  }));

type Run = (args: readonly string[], input?: string) => Promise<string>;

function commandsOf({ options }: LostCluster): Run {
  return async (args, input) => {
    // Only the restore also asks a Raft port.
    const own = args[1] === 'restore' ? options : options.slice(0, 2);
    const { code, stdout, stderr } = await runInProcess([...args, ...own], input === undefined ? {} : { input });
    return code === 0 ? stdout : `${code}: ${stderr}`;
  };
}

const RECORDS = ['--format', '%o %v\n'];

/** Writes each text as a batch of its own, and waits until the store has them. */
async function write(cluster: LostCluster, topic: string, texts: readonly string[]): Promise<void> {
  for (const text of texts) await commandsOf(cluster)(['produce', topic], `${text}\n`);
  const partition = cluster.servers[0]!.partitions.get(topic, 0)!;
  await eventually(() => partition.status.remoteHead?.endOffset === texts.length, `${topic} is copied`);
}

test('an attached topic follows a source that has rewritten its manifest, or deleted those of a later term', async () => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: 'A'.repeat(22), partition: 0 };
  const [current, givenUp] = [3, 9].map((term) => manifestKey(id, { term, counter: 0 })) as [string, string];
  for (const key of [current, givenUp]) await store.put(key, Buffer.from('x'));
  const { version } = (await newestManifest(store, id))!;
  assert.equal(await newestManifest(store, id, version), undefined);
  await store.put(givenUp, Buffer.from('pruned'));
  assert.equal((await newestManifest(store, id, version))?.bytes.toString(), 'pruned');
  await store.remove([givenUp]);
  assert.equal((await newestManifest(store, id, version))?.key, current);
});

test('a topic is restored to an offset or a time under another name, and attached in another cluster', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/here`;
    const here = await startCluster(t, await openObjectStore(url));
    const there = await startCluster(t, await openObjectStore(`file://${folder}/there`));
    const [run, runThere] = [commandsOf(here), commandsOf(there)];
    await run(['topic', 'create', 'orders', '--partitions', '1', '--config', 'remote.storage.enable=true']);
    await write(here, 'orders', ['one', 'two', 'three']);
    await run(['topic', 'restore', 'orders', '--as', 'first', '--to', '2']);
    assert.equal(await run(['consume', 'first', ...RECORDS]), '0 one\n1 two\n');
    await run(['topic', 'restore', 'orders', '--as', 'none', '--to', '2020-01-01T00:00:00Z']);
    assert.equal(await run(['consume', 'none', ...RECORDS]), '');
    assert.match(await run(['topic', 'restore', 'orders', '--as', 'first']), /already exists/);
    // It is a topic like others.
    await run(['produce', 'first'], 'other\n');
    assert.match(await run(['consume', 'first', ...RECORDS]), /2 other/);

    assert.match(await runThere(['topic', 'attach', 'nothing', '--from', url]), /has no topic nothing/);
    await runThere(['topic', 'attach', 'mirror', '--from', url, '--topic', 'orders']);
    assert.equal(await runThere(['consume', 'mirror', ...RECORDS]), '0 one\n1 two\n2 three\n');
    assert.match(await runThere(['produce', 'mirror'], 'mine\n'), /only shows records of another cluster/);
    await run(['produce', 'orders'], 'four\n');
    await eventually(
      async () => (await runThere(['consume', 'mirror', ...RECORDS])).endsWith('3 four\n'),
      'new records',
    );
    await runThere(['topic', 'attach', 'orphan', '--from', url, '--topic', 'orders']);
    await runThere(['topic', 'delete', 'mirror']);
    assert.match(await run(['consume', 'orders', ...RECORDS]), /^0 one\n/);
    const orphan = there.servers[0]!.partitions.get('orphan', 0)!;
    renameSync(`${folder}/here/topics/orders`, `${folder}/away`);
    await eventually(() => orphan.status.logStartOffset === 4, 'the records of a source that is gone are dropped');
    assert.equal(await runThere(['consume', 'orphan', ...RECORDS]), '');
    renameSync(`${folder}/away`, `${folder}/here/topics/orders`);
    await eventually(() => orphan.status.logStartOffset === 0, 'they come back with their source');
    await Promise.all([here.stop(), there.stop()]);
  }));
