import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SegmentCollector } from '../../src/backup/segment-collector.ts';
import { systemClock } from '../../src/base/index.ts';
import { prepareRestored } from '../../src/broker/produce/restored-batches.ts';
import { KafkaClient } from '../../src/client/index.ts';
import { Codecs } from '../../src/codecs/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { buildBatch, UNCOMPRESSED_BYTES_MAX } from '../../src/protocol/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { storePartition } from '../disaster-recovery/stored-topic.ts';
import { backupsOf } from './support.ts';

const [MIN, MAX] = ['min.compaction.lag.ms', 'max.compaction.lag.ms'];
const [HOUR, DAY, WEEK] = ['3600000', '86400000', '604800000'];

for (const [origin, setting] of [
  ['its own', `topic:orders ${MIN}`],
  ['the former default', `broker: log.cleaner.${MIN}`],
]) {
  test(`a restored topic keeps ${origin} minimum compaction lag under a lower default maximum`, async (t) => {
    const cluster = await startCluster(t, memoryStore());
    const { save, restore } = backupsOf(t, cluster, memoryStore(), 'orders');
    const lagsOf = (topic: string) =>
      [MIN, MAX].map((name) => cluster.servers[0]!.parts.node.metadata.state.topic(topic)!.configs.get(name));
    await done(cluster, 'topic create orders --partitions 1 --config cleanup.policy=compact');
    await done(cluster, `config set ${setting}=${DAY}`);
    await done(cluster, 'produce orders --key k', 'a\n');
    await save();
    await done(cluster, `config set broker: log.cleaner.${MIN}=0 log.cleaner.${MAX}=${HOUR}`);

    assert.deepEqual((await restore({ as: 'copy' })).failed, []);
    assert.deepEqual(lagsOf('copy'), [DAY, DAY]);

    assert.match((await restore({ as: 'given', settings: { [MAX]: HOUR } })).failed[0]!.error, /Conflict/);
    assert.deepEqual((await restore({ as: 'given', settings: { [MAX]: WEEK } })).failed, []);
    assert.deepEqual(lagsOf('given'), [DAY, WEEK]);
  });
}

test('an existing topic gets settings that keep more before its records, and lower limits after them', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save, restore } = backupsOf(t, cluster, store, 'orders');
  const settingsOf = (topic: string) =>
    Object.fromEntries(cluster.servers[0]!.parts.node.metadata.state.topic(topic)!.configs);
  for (const topic of ['orders', 'copy', 'other'])
    await done(cluster, `topic create ${topic} --partitions 1 --config cleanup.policy=compact,delete`);
  for (const topic of ['orders', 'other']) await done(cluster, `produce ${topic} --key k`, `${topic}\n`);
  const { point } = await save();
  const keeping = { 'cleanup.policy': 'delete', 'retention.ms': '-1' };
  const settings = { ...keeping, 'retention.bytes': '1000000' };

  assert.equal((await restore({ as: 'other', settings })).failed.length, 1);
  assert.deepEqual(settingsOf('other'), { 'cleanup.policy': 'compact,delete' });

  const get = store.get.bind(store);
  let meanwhile: unknown;
  store.get = (key, ...rest) => {
    if (key.includes('/segments/')) meanwhile = settingsOf('copy');
    return get(key, ...rest);
  };
  assert.deepEqual((await restore({ settings })).failed, []);
  assert.deepEqual(meanwhile, { ...keeping, 'restore.point': `${point} closed` });
  assert.deepEqual(settingsOf('copy'), settings);
});

test('without snapshots, a restore ignores the limits in a manifest, which may have been raised since', async (t) => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  await storePartition(store, id, [[1]], { configs: { 'retention.ms': '60000', 'retention.bytes': '100000' } });
  const cluster = await startCluster(t, memoryStore());
  assert.deepEqual((await backupsOf(t, cluster, store, 'orders').restore()).failed, []);
  const { configs } = cluster.servers[0]!.parts.node.metadata.state.topic('copy')!;
  assert.deepEqual([configs.get('retention.ms'), configs.get('retention.bytes')], ['-1', undefined]);
});

const ZSTD = 4;

test('a batch that compaction has enlarged beyond the limit of producers is saved and restored', async () => {
  const records = [{ key: Buffer.from('key'), value: Buffer.alloc(UNCOMPRESSED_BYTES_MAX), timestamp: 1 }];
  const batch = buildBatch(records, { baseOffset: 0, compression: ZSTD });
  const collector = new SegmentCollector();
  collector.add(batch, [0], []);
  assert.doesNotThrow(() => collector.take());
  assert.ok(Array.isArray(await prepareRestored({ clock: systemClock, codecs: new Codecs() }, batch, 0, 1 << 20)));
});

test('a restore warns if compaction will remove the deleted records that it was asked for', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  await done(cluster, 'topic create events --partitions 1');
  await done(cluster, 'produce events --key a', '1\n2\n');
  await done(cluster, 'config set topic:events cleanup.policy=compact');
  const { save, restore } = backupsOf(t, cluster, memoryStore(), 'events');
  await save();
  const warns = async (options: Parameters<typeof restore>[0]) => {
    const notes: string[] = [];
    await restore({ ...options, onNote: (text) => notes.push(text) });
    return /removed again after the restore.*cleanup.policy=delete/.test(notes.join());
  };
  assert.equal(await warns({ as: 'all', withoutDeleted: false }), true);
  assert.equal(await warns({ as: 'kept', withoutDeleted: false, settings: { 'cleanup.policy': 'delete' } }), false);
  assert.equal(await warns({ as: 'table' }), false);
});

test('an empty topic without settings gets the saved ones, and any other hears of each difference', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const saved = { 'cleanup.policy': 'compact', 'max.message.bytes': '5000000', 'retention.ms': DAY };
  const flags = Object.entries(saved).map((setting) => `--config ${setting.join('=')}`);
  await done(cluster, `topic create table --partitions 1 ${flags.join(' ')}`);
  await done(cluster, 'produce table --key a', '1\n');
  const { save, restore } = backupsOf(t, cluster, memoryStore(), 'table');
  await save();
  const restored = async (as: string) => {
    const notes: string[] = [];
    assert.deepEqual((await restore({ as, onNote: (text) => notes.push(text) })).findings, []);
    return [
      Object.fromEntries(cluster.servers[0]!.parts.node.metadata.state.topic(as)!.configs),
      notes.join(),
    ] as const;
  };

  await done(cluster, 'topic create blank --partitions 1');
  assert.deepEqual(await restored('blank'), [saved, '']);
  assert.deepEqual(await restored('blank'), [saved, '']);

  await done(cluster, `topic create owned --partitions 1 --config segment.ms=${HOUR} --config retention.ms=${DAY}`);
  const [settings, note] = await restored('owned');
  assert.deepEqual(settings, { 'segment.ms': HOUR, 'retention.ms': DAY });
  assert.match(
    note,
    /: cleanup.policy=delete instead of compact; max.message.bytes=\d+ instead of 5000000; segment.ms=3600000 instead of the default\./,
  );
});

test('records that are near the end of their retention stay after a restore, unless the user lets them expire', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { save, restore } = backupsOf(t, cluster, memoryStore(), 'orders');
  const days = (count: number): number => count * Number(DAY);
  const retentionOf = (topic: string) =>
    cluster.servers[0]!.parts.node.metadata.topic(topic)!.configs.get('retention.ms');
  await done(cluster, 'topic create orders --partitions 1');
  // The manifest has only the time of the second record.
  for (const timestamp of [Date.now() - days(5), Date.now()])
    await done(cluster, 'produce orders --format json', `${JSON.stringify({ value: 'x', timestamp })}\n`);
  await save();
  const after = (count: number, as: string, settings = {}) =>
    restore({ as, settings, clock: { ...systemClock, wallMs: () => Date.now() + days(count) } });

  for (const [count, expected] of [
    [0, NaN],
    [1.5, 13.5],
    [30, 42],
  ] as const) {
    assert.deepEqual((await after(count, `after-${count}`)).findings, []);
    assert.equal(Math.floor((2 * Number(retentionOf(`after-${count}`))) / days(1)) / 2, expected);
  }
  await after(30, 'chosen', { 'retention.ms': WEEK });
  assert.equal(retentionOf('chosen'), WEEK);

  await done(cluster, `topic create owned --partitions 1 --config retention.ms=${WEEK}`);
  assert.match((await after(30, 'owned')).failed[0]!.error, /Add --config retention.ms=-1 to keep them/);
  assert.equal(await done(cluster, 'consume owned'), '');
  assert.deepEqual((await after(30, 'owned', { 'retention.ms': '-1' })).findings, []);
  assert.deepEqual((await after(30, 'after-0')).findings, []);
});

test('a restored topic gets room for its records, and no limit while it waits for a group', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { save, restore } = backupsOf(t, cluster, memoryStore(), 'orders');
  const limit = () => Number(cluster.servers[0]!.parts.node.metadata.topic('orders')!.configs.get('retention.bytes'));
  await done(cluster, 'topic create orders --partitions 1 --config retention.bytes=1000');
  await done(cluster, 'produce orders', `${'x'.repeat(2_000)}\n`);
  await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
  await save({ groups: ['billing'] });
  await done(cluster, 'topic delete orders');
  const refusal = t.mock.method(KafkaClient.prototype, 'coordinator', () => Promise.reject(new Error('no rights')));
  assert.match((await restore({ as: undefined, groups: true })).findings.at(-1)!.text, /stays closed/);
  assert.equal(limit(), -1);
  refusal.mock.restore();
  assert.deepEqual((await restore({ as: undefined, groups: true })).findings, []);
  assert.ok(limit() > 3_000);
});
