import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

test('a restore that refuses a topic with other records leaves its cleanup policy alone', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const saved = await startCluster(t, store, { settings: { 'log.cleanup.policy': 'compact' } });
    await done(saved, 'topic create events --partitions 1 --config remote.storage.enable=true');
    await done(saved, 'produce events --key k', 'saved\n');
    await eventually(
      () => saved.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await saved.stop();
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create events --partitions 1 --config retention.ms=-1 --config retention.bytes=-1');
    await done(cluster, 'produce events --key k', 'one\ntwo\n');
    const { stdout, stderr } = await run(cluster, `restore events --from ${folder}`);
    assert.match(stdout + stderr, /has other records than the backup/);
    const [{ configs }] = JSON.parse(await done(cluster, 'topic describe events --json'));
    assert.deepEqual(configs, { 'retention.ms': '-1', 'retention.bytes': '-1' });
  }));

test('a restore that refuses a topic with other records writes to none of its partitions', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create saved other --partitions 2');
    await done(cluster, 'produce saved --partition 0', 'saved\n');
    await done(cluster, 'produce saved --partition 1', 'saved\n');
    await done(cluster, 'produce other --partition 1', 'own\n');
    await done(cluster, `backup saved --to ${folder}`);
    const { stderr } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.match(stderr, /other-1 has other records than the backup/);
    assert.equal(await done(cluster, 'consume other'), 'own\n');
  }));

test('a restore refuses a topic that has other records where the backup has none', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create saved --partitions 1');
    await done(cluster, 'topic create other --partitions 1 --config retention.ms=-1 --config retention.bytes=-1');
    await done(cluster, 'produce other', 'own\n');
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    const [{ configs }] = JSON.parse(await done(cluster, 'topic describe other --json'));
    assert.deepEqual(configs, { 'retention.ms': '-1', 'retention.bytes': '-1' });
    assert.equal(code, 1);
  }));

test('a restore refuses an attached topic, whose records are only in its source', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}`));
    await done(source, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    await done(source, 'produce orders', 'one\n');
    await eventually(
      () => source.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await source.stop();
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `topic attach orders --from file://${folder} --topic orders`);
    await eventually(() => cluster.servers[0]!.partitions.get('orders', 0)?.status.highWatermark === 1, 'the records');
    assert.equal((await run(cluster, `restore orders --from ${folder}`)).code, 1);
  }));

test('a repeated restore brings the offsets of groups after a partition that was saved empty has got records', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 2');
    await done(cluster, 'produce orders --partition 0', 'saved\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    await done(cluster, `backup orders --to ${folder} --groups billing`);
    await done(cluster, `restore orders --from ${folder} --as copy --no-groups`);
    for (const partition of [0, 1]) await done(cluster, `produce copy --partition ${partition}`, 'new\n');

    await done(cluster, `restore orders --from ${folder} --as copy`);
    const { offsets }: { offsets: { topic: string; committed: number }[] } = JSON.parse(
      await done(cluster, 'group describe billing --json'),
    );
    assert.ok(offsets.some(({ topic, committed }) => topic === 'copy' && committed === 1));
  }));
