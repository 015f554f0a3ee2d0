import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Transfer, verifyBackup } from '../../src/backup/index.ts';
import { KafkaClient } from '../../src/client/index.ts';
import { memoryStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { ApiKey, ErrorCode } from '../../src/protocol/index.ts';
import { keysUnder, refuse, startProducer } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { WireClient } from '../support/wire-client.ts';
import { backupsOf, consumeRestored, removePoints } from './support.ts';

async function setUp(t: TestContext, store = memoryStore()) {
  const cluster = await startCluster(t, memoryStore());
  for (const topic of ['import', 'orders']) {
    await done(cluster, `topic create ${topic} --partitions 2`);
    await done(cluster, `produce ${topic} --partition 0`, 'a\n');
  }
  const { save, restore } = backupsOf(t, cluster, store, 'orders');
  const notes: string[] = [];
  const onNote = (text: string) => void notes.push(text);
  return {
    cluster,
    store,
    notes,
    save: (options: Parameters<typeof save>[0] = {}) => save({ topics: null, onNote, ...options }),
    restore: (options: Parameters<typeof restore>[0] = {}) => restore({ onNote, ...options }),
    async restoreAll() {
      const other = backupsOf(t, await startCluster(t, memoryStore()), store, 'orders');
      return other.restore({ topics: null, as: undefined, onNote });
    },
    async incomplete() {
      const all = await verifyBackup(store, { topics: null, parallel: 1, signal: t.signal, transfer: new Transfer() });
      return all.filter(({ error, uncopiedOffsets }) => error !== null || uncopiedOffsets > 0);
    },
  };
}

const namesOf = (rows: readonly { readonly topic: string }[]) => rows.map(({ topic }) => topic);

test('a missing topic, or one with a partition that cannot be read, stops no other', async (t) => {
  const { save } = await setUp(t);
  const missing = await save({ topics: ['retired', 'orders'] });
  assert.deepEqual([namesOf(missing.topics), namesOf(missing.failed)], [['orders'], ['retired']]);

  const { metadata } = KafkaClient.prototype;
  t.mock.method(KafkaClient.prototype, 'metadata', async function (this: KafkaClient, names: string[] | null) {
    const response = await metadata.call(this, names);
    const partition = response.topics.find(({ name }) => name === 'import')?.partitions[1];
    // A partition without a leader would get the same treatment, after 15 s.
    Object.assign(partition ?? {}, { leaderId: -1, errorCode: ErrorCode.UNKNOWN_SERVER_ERROR });
    return response;
  });
  const offline = await save();
  assert.deepEqual([namesOf(offline.topics), namesOf(offline.failed)], [['orders'], ['import']]);
});

test('a topic that is deleted during a run for all topics keeps its last complete state', async (t) => {
  const { cluster, store, notes, save, incomplete } = await setUp(t);
  await save();
  await done(cluster, 'produce import --partition 0', 'b\n');
  const put = store.put.bind(store);
  store.put = async (key, ...rest) => {
    if (/^topics\/orders.*topic.json/.test(key)) await done(cluster, 'topic delete import');
    return put(key, ...rest);
  };
  const { topics, findings } = await save();
  assert.deepEqual([namesOf(topics), findings, notes], [['orders'], [], ['import was deleted during the backup']]);
  assert.deepEqual(await incomplete(), []);
});

for (const earlier of [true, false])
  for (const isRecreated of [true, false])
    test(`an interrupted ${earlier ? 'later' : 'first'} run of a topic that is ${isRecreated ? 'created again' : 'deleted'} raises no lasting alarm`, async (t) => {
      const { cluster, store, save, restore, restoreAll, incomplete } = await setUp(t);
      if (earlier) await save();
      await done(cluster, 'produce import --partition 0', 'b\nc\n');
      await done(cluster, 'produce import --partition 1', 'd\n');
      const allow = [refuse(store, 'put', /import\/.*\/1\//), refuse(store, 'upload', /import\/.*\/1\//)];
      await assert.rejects(save({ topics: ['import'] }));
      for (const each of allow) each();
      assert.notDeepEqual(await incomplete(), []);
      const { id } = cluster.servers[0]!.parts.node.metadata.topic('import')!;
      await done(cluster, 'topic delete import');
      if (isRecreated) await done(cluster, 'topic create import --partitions 1');
      const { point } = await save();

      assert.deepEqual(await incomplete(), []);
      const all = await restoreAll();
      assert.deepEqual([all.point, all.findings], [point, []]);
      if (earlier) {
        assert.deepEqual((await restore({ topics: ['import'], generation: '1' })).findings, []);
        assert.equal(await done(cluster, 'consume copy --format %v'), 'a');
      }
      assert.notDeepEqual((await restore({ topics: ['import'], generation: id, as: 'most' })).findings, []);
      assert.equal(await consumeRestored(cluster, 'most', '%v'), 'abc');
    });

test('a deleted topic is restored only by name, and does not date the others', async (t) => {
  const { cluster, notes, save, restore, restoreAll } = await setUp(t);
  await save();
  await done(cluster, 'topic delete import');
  const producer = await startProducer(t, cluster);
  await producer.write(0, 'b');
  await producer.commit();
  const beforeMs = Date.now();
  await save();
  const { topics, savedUntil } = await restoreAll();
  assert.deepEqual([namesOf(topics), Date.parse(savedUntil!) >= beforeMs], [['orders'], true]);
  assert.match(notes.join(), /had been deleted, and are restored only if you name them: import/);
  assert.deepEqual(namesOf((await restore({ topics: ['import'] })).topics), ['copy']);
});

test('a restore names the records behind a transaction that was open at the backup', async (t) => {
  const { cluster, notes, save, restore } = await setUp(t);
  await (await startProducer(t, cluster)).write(0, 'b');
  await done(cluster, 'produce orders --partition 0', 'c\n');
  await save();
  await restore();
  assert.match(notes.join(), /copy lacks at least its last 2 offsets.* open transaction.*: 1 to 2 in partition 0/);
});

test('another cluster takes over the names in a backup only on request', async (t) => {
  const first = await setUp(t);
  await first.save();
  const second = await setUp(t, first.store);
  await assert.rejects(second.save(), /of the cluster .* add --new-cluster/);
  await second.save({ newCluster: true });
  assert.match(second.notes.join(), /was of another cluster/);
  assert.deepEqual((await second.save()).findings, []);
  await assert.rejects(first.save(), /--new-cluster/);
});

test('a copy that was restored from a backup does not save there unasked, not even a topic of its own', async (t) => {
  const first = await setUp(t);
  await first.save();
  const cluster = await startCluster(t, memoryStore());
  const { save, restore } = backupsOf(t, cluster, first.store, 'orders');
  await restore({ topics: null, as: undefined });
  await done(cluster, 'topic create refunds');
  for (const hasPoints of [true, false]) {
    if (!hasPoints) await removePoints(first.store);
    const before = await keysUnder(first.store);
    for (const topics of [null, ['refunds']]) await assert.rejects(save({ topics }), /--new-cluster/);
    assert.deepEqual(await keysUnder(first.store), before);
  }
  assert.deepEqual((await first.save()).findings, []);
});

test('a new cluster judges only its own topics as deleted', async (t) => {
  const first = await setUp(t);
  await first.save();
  await done(first.cluster, 'topic delete import');
  await first.save();
  const second = await setUp(t, first.store);
  await done(second.cluster, 'topic delete import orders');
  await done(second.cluster, 'topic create logs');
  assert.deepEqual(namesOf((await second.save({ newCluster: true })).topics), ['logs']);
  assert.deepEqual(namesOf((await first.restoreAll()).topics).sort(), ['logs', 'orders']);
});

test('a topic stays closed if the store refuses its records, also after AlterConfigs', async (t) => {
  const { cluster, store, save, restore } = await setUp(t);
  await save();
  const get = store.get.bind(store);
  const refusing = t.mock.method(store, 'get', (...[key, ...rest]: Parameters<typeof get>) =>
    !key.includes('/segments/') ? get(key, ...rest) : Promise.reject(new ObjectStoreError('denied', 'it has expired')),
  );
  assert.match((await restore()).findings.at(-1)!.text, /copy stays closed/);
  refusing.mock.restore();
  assert.match((await run(cluster, 'doctor')).stdout, /unfinished restore keeps copy closed/);

  const client = await WireClient.connect(cluster.servers[0]!.kafka.port);
  t.after(() => client.close());
  const configs = Object.entries({ 'retention.ms': '-1', 'retention.bytes': '-1' }).map(([name, value]) => ({
    name,
    value,
  }));
  await client.request(ApiKey.AlterConfigs, 2, { resources: [{ resourceType: 2, resourceName: 'copy', configs }] });
  const { configs: after } = cluster.servers[0]!.parts.node.metadata.topic('copy')!;
  assert.deepEqual([after.has('cleanup.policy'), after.get('restore.point')?.endsWith(' closed')], [false, true]);
  assert.deepEqual((await restore()).findings, []);
  assert.equal(await done(cluster, 'consume copy --format %v'), 'a');
  assert.doesNotMatch((await run(cluster, 'doctor')).stdout, /closed/);
});

test('the metadata log, which has secret settings, is refused by name', async (t) => {
  const { store, save } = await setUp(t);
  const put = t.mock.method(store, 'put');
  await assert.rejects(save({ topics: ['__meta'] }), /__meta contains secret settings.*disaster recovery/);
  const { topics, failed } = await save({ topics: ['__meta', 'orders'] });
  assert.deepEqual([namesOf(topics), namesOf(failed)], [['orders'], ['__meta']]);
  assert.ok(put.mock.calls.every(({ arguments: [key] }) => !key.includes('__meta')));
});
