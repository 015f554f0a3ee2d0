import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { BackupPoints, listBackup, planPrune, prune, Transfer, verifyBackup } from '../../src/backup/index.ts';
import { ZERO_UUID } from '../../src/base/index.ts';
import { KafkaClient } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, refuse } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { backupsOf, removePoints } from './support.ts';

async function setUp(t: TestContext) {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const backups = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 1');
  const night = async (value: string): Promise<string> => {
    await done(cluster, 'produce orders', `${value}\n`);
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    return (await backups.save({ groups: ['billing'] })).point!;
  };
  const common = { parallel: 1, signal: t.signal };
  return {
    ...backups,
    cluster,
    store,
    night,
    contents: (topic = 'copy') => done(cluster, `consume ${topic} --format %v`),
    verify: () => verifyBackup(store, { ...common, topics: null, transfer: new Transfer() }),
    plan: (keep: number) => planPrune(store, { ...common, keep }),
  };
}

test('an unfinished restore continues with its point, and a finished one with the newest', async (t) => {
  const { cluster, store, night, restore, contents } = await setUp(t);
  await night('a');
  const point = await night('b');
  const allow = refuse(store, 'get', /segments\/0+1-/);
  assert.equal((await restore()).failed.length, 1);
  allow();
  const newest = await night('c');
  assert.deepEqual([(await restore()).point, await contents()], [point, 'ab']);
  assert.doesNotMatch(await done(cluster, 'topic describe copy'), /restore\.point/);
  assert.deepEqual([(await restore()).point, await contents()], [newest, 'abc']);
});

test('a backup without points gets one for its former state', async (t) => {
  const { store, night, restore, contents } = await setUp(t);
  await night('a');
  await removePoints(store);
  await night('b');
  const [point] = await new BackupPoints(store).ids();
  const { groups, findings } = await restore({ point, groups: true });
  assert.deepEqual([findings, groups[0]!.partitions, groups[0]!.setBack, await contents()], [[], 1, 0, 'a']);
});

test('a point keeps the damage of imported offsets until their group is saved again', async (t) => {
  const { store, night, save, restore } = await setUp(t);
  await night('a');
  await removePoints(store);
  await store.put((await keysOf(store, /^groups/))[0]!, Buffer.from('?'));
  await save();
  assert.match((await restore({ groups: true })).findings[0]!.text, /groups\/.* is damaged/);
  await night('b');
  assert.deepEqual((await restore({ groups: true })).findings, []);
});

test('the next point records a topic that was deleted after an interrupted run', async (t) => {
  const { cluster, store, night, restore } = await setUp(t);
  await night('a');
  const allow = refuse(store, 'put', /^points/);
  await assert.rejects(night('b'));
  allow();
  for (const line of ['topic delete orders', 'topic create orders --partitions 1']) await done(cluster, line);
  assert.equal(await night('c'), (await restore()).point);
});

test('a damaged point is reported, and neither stops a restore or the next run, nor allows a prune', async (t) => {
  const { store, night, restore, contents, verify, plan } = await setUp(t);
  const point = await night('a');
  await store.put(`points/${point}`, Buffer.from('?'));
  assert.match((await restore()).findings[0]!.text, /points\/.* is damaged/);
  assert.equal(await contents(), 'a');
  for (const work of [() => restore({ point }), verify, () => plan(1)]) await assert.rejects(work, /is damaged/);
  await night('b');
  await verify();
});

test('a restore needs no notes beside the point, and a check reports their loss', async (t) => {
  const { store, night, restore, verify } = await setUp(t);
  await night('a');
  await store.remove(await keysOf(store, /\.json$/));
  const { findings, groups } = await restore({ groups: true });
  assert.deepEqual([findings, groups[0]!.partitions], [[], 1]);
  await assert.rejects(verify(), /topic.json is missing/);
});

test('a lost topic is damage until the next run, which says that it leaves it out', async (t) => {
  const { cluster, store, night, save, verify } = await setUp(t);
  await done(cluster, 'topic create other --partitions 1');
  await save({ topics: ['other'] });
  await night('a');
  await store.remove(await keysOf(store, /^topics\/other/));
  await assert.rejects(verify(), /topics\/other/);
  const notes: string[] = [];
  await save({ onNote: (text) => notes.push(text) });
  assert.match(notes.join(), /other is no longer part of the backup/);
  await verify();
});

test('a prune deletes nothing of a running backup, and nothing at all in a damaged one', async (t) => {
  const { store, night, plan, restore, contents } = await setUp(t);
  for (const value of 'ab') await night(value);
  const upload = store.upload.bind(store);
  store.upload = async (...args) => {
    await upload(...args);
    await prune(await plan(1), t.signal);
  };
  await night('c');
  assert.deepEqual([(await restore()).findings, await contents()], [[], 'abc']);
  assert.equal((await keysOf(store, /manifests/)).length, 2);
  await store.remove((await keysOf(store, /segments/)).slice(-1));
  const { steps, findings } = await plan(1);
  assert.deepEqual([steps, findings.length], [[], 1]);
});

test('a point of 10,000 partitions stores only what has changed', async () => {
  const store = memoryStore();
  const points = new BackupPoints(store);
  const topicsAt = (savedMs: number) =>
    Array.from({ length: 1_000 }, (_, at) => {
      const endOffset = at === 0 ? savedMs : at;
      const ranges = Array(10).fill({ startOffset: 0, endOffset, highWatermark: endOffset });
      const id = { topic: `t${at}`, topicId: `id${at}`, clusterId: 'c' };
      const note = { ...id, partitions: 10, replicationFactor: 1, configs: {}, savedMs, ranges };
      const manifestKeys = ranges.map((_, partition) => `topics/t${at}/id${at}/${partition}/manifests/${endOffset}`);
      return { note, manifestKeys, groups: [{ group: 'a/b', savedMs, offsets: [] }] };
    });
  const head = (timeMs: number) => ({ id: `000000000${timeMs}-00000000`, storeId: 's', clusterId: 'c', timeMs });
  const { id, topics } = await points.write(head(2), topicsAt(2), await points.write(head(1), topicsAt(1)));
  assert.deepEqual(await keysOf(store, new RegExp(id)), [`points/${id}`]);
  assert.ok((await store.get(`points/${id}`)).length < 1_000);
  assert.deepEqual(Object(await new BackupPoints(store).read(id)).topics, topics);
});

test('the topics of a broker without topic ids stay apart', async (t) => {
  const { cluster, save, restore } = await setUp(t);
  await done(cluster, 'topic create other --partitions 2');
  for (const topic of ['orders', 'other'])
    await done(cluster, `group reset-offsets billing --topic ${topic} --to-latest`);
  const { metadata } = KafkaClient.prototype;
  t.mock.method(KafkaClient.prototype, 'metadata', async function (this: KafkaClient, names: string[]) {
    const response = await metadata.call(this, names);
    return { ...response, topics: response.topics.map((topic) => ({ ...topic, topicId: ZERO_UUID })) };
  });
  const { point } = await save({ topics: ['orders', 'other'], groups: ['billing'] });
  t.mock.restoreAll();
  for (const [at, topic] of ['orders', 'other'].entries()) {
    const { topics, groups } = await restore({ point: point!, topics: [topic], as: `copy-${at}`, groups: true });
    assert.deepEqual([topics[0]!.partitions.length, groups[0]!.partitions], [at + 1, at + 1]);
  }
});

test('a group without offsets fails only itself', async (t) => {
  const { night, save } = await setUp(t);
  await night('a');
  const { topics, groups, findings } = await save({ groups: ['retired', 'billing'] });
  assert.deepEqual([topics.length, groups.length, findings.map(({ severity }) => severity)], [1, 1, ['failure']]);
});

test('a restore warns if retention.bytes deletes records again', async (t) => {
  const { night, restore } = await setUp(t);
  await night('a');
  for (const limit of ['10', '1000']) {
    const notes: string[] = [];
    await restore({ as: `copy-${limit}`, settings: { 'retention.bytes': limit }, onNote: (text) => notes.push(text) });
    assert.equal(notes.join().includes('--config retention.bytes=-1'), limit === '10');
  }
});

test('files of a file manager are no damage, and a note names its topic, whatever the case of its folder', async (t) => {
  const { store, night, verify } = await setUp(t);
  await night('a');
  for (const key of await keysOf(store, /./))
    for (const name of ['.DS_Store', '._$&']) await store.put(key.replace(/[^/]+$/, name), Buffer.from('?'));
  await night('b');
  assert.equal((await verify())[0]!.error, null);
  await removePoints(store);
  const list = store.list.bind(store);
  store.list = async function* (prefix, after) {
    for await (const each of list(prefix, after?.replace('Orders', 'orders')))
      yield prefix === 'topics/' ? { ...each, key: each.key.replace('orders', 'Orders') } : each;
  };
  const get = store.get.bind(store);
  store.get = (key, ...rest) => get(key.replace('Orders', 'orders'), ...rest);
  assert.equal((await listBackup(store, ['orders'])).length, 1);
});
