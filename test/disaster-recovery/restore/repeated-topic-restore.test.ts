import assert from 'node:assert/strict';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { memoryStore } from '../../../src/object-store/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

/** Restores, as `copy`, a topic of which only the marker of a transaction is left. */
async function restoreMarker(t: TestContext, folder: string) {
  const cluster = await startCluster(t, memoryStore());
  const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'writer', 2);
  t.after(() => producer.close());
  await done(cluster, 'topic create saved --partitions 1');
  await eventually(async () => (await producer.produce('saved', 0, 'one')) === ErrorCode.NONE, 'the record');
  assert.equal(await producer.end(true), ErrorCode.NONE);
  await eventually(() => cluster.servers[0]!.partitions.get('saved', 0)!.status.highWatermark === 2, 'the marker');
  await done(cluster, 'topic delete-records saved --before-offset 1 --yes');
  await done(cluster, `backup saved --to ${folder}`);
  await done(cluster, `restore saved --from ${folder} --as copy`);
  return cluster;
}

test('the restore of a topic that has only a marker can be repeated', (t) =>
  withFolder(async (folder) => {
    await done(await restoreMarker(t, folder), `restore saved --from ${folder} --as copy`);
  }));

test('a restore continues behind the marker that is all that an earlier one has written', (t) =>
  withFolder(async (folder) => {
    const cluster = await restoreMarker(t, folder);
    await done(cluster, 'produce saved', 'two\n');
    await done(cluster, `backup saved --to ${folder}`);
    await done(cluster, `restore saved --from ${folder} --as copy`);
    assert.equal(await done(cluster, 'consume copy'), 'two\n');
  }));

test('the restore of a backup that ends with a long gap can be repeated', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create saved --partitions 1');
    await done(cluster, 'produce saved', 'one\n');
    await done(cluster, `backup saved --to ${folder}`);
    await done(cluster, 'produce saved', 'deleted\n'.repeat(200));
    await done(cluster, 'topic delete-records saved --before-offset 201 --yes');
    await done(cluster, `backup saved --to ${folder} --accept-gaps *`);
    await done(cluster, `restore saved --from ${folder} --as copy`);
    await done(cluster, `restore saved --from ${folder} --as copy`);
  }));

test('a topic of which only a marker is left does not take a backup with earlier records', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    for (const topic of ['saved', 'other']) {
      const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), topic, 2);
      t.after(() => producer.close());
      await done(cluster, `topic create ${topic} --partitions 1`);
      await eventually(async () => (await producer.produce(topic, 0, topic)) === ErrorCode.NONE, 'the record');
      assert.equal(await producer.end(true), ErrorCode.NONE);
      await eventually(() => cluster.servers[0]!.partitions.get(topic, 0)!.status.highWatermark === 2, 'the marker');
    }
    await done(cluster, 'topic delete-records other --before-offset 1 --yes');
    await done(cluster, `backup saved --to ${folder}`);
    const { code, stderr } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.equal(code, 1);
    assert.match(stderr, /other records/);
  }));

test('a restore says how to get the topics if the offsets of a group are damaged', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create saved --partitions 1');
    await done(cluster, 'produce saved', 'one\n');
    await done(cluster, 'group reset-offsets billing --topic saved --to-latest');
    await done(cluster, `backup saved --to ${folder} --groups billing`);
    await rm(`${folder}/backup/points`, { recursive: true });
    const [name] = await readdir(`${folder}/backup/groups`);
    await writeFile(`${folder}/backup/groups/${name}`, 'damaged');
    assert.match((await run(cluster, `restore saved --from ${folder} --as copy`)).stderr, /--no-groups restores/);
    await done(cluster, `restore saved --from ${folder} --as copy --no-groups`);
    assert.equal(await done(cluster, 'consume copy'), 'one\n');
  }));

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
