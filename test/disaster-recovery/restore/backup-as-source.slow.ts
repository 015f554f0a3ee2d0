import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { memoryStore, ObjectStoreError, openObjectStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { keysOf, partitionOf, savedEnd } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

const fromBackup = (folder: string): string => `--from ${pathToFileURL(`${folder}/backup`).href}`;

test('cluster restore and topic attach refuse only those topics of a backup that they would get wrong', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    for (const topic of ['plain', 'broken', 'unbegun']) await done(source, `topic create ${topic} --partitions 1`);
    await done(source, 'topic create short --partitions 2');
    await done(source, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
    const port = Number(source.bootstrapServers.split(':')[1]);
    const [p, q] = [await TransactionalClient.start(port, 'p', 2), await TransactionalClient.start(port, 'q', 2)];
    t.after(() => [p, q].map((each) => each.close()));
    for (const each of [p, q]) await eventually(async () => (await each.produce('broken', 0, 'v')) === 0, 'a record');
    const reach = (end: number) =>
      eventually(() => partitionOf(source, 'broken').status.highWatermark >= end, 'a marker');
    await p.end(false);
    await reach(3);
    const backUp = async (value: string): Promise<void> => {
      for (const topic of ['plain', 'table', 'short'])
        await done(source, `produce ${topic} --key ${value}`, `${value}\n`);
      await done(source, `backup plain broken unbegun short table --to ${folder} --accept-gaps *`);
    };
    await backUp('old');
    await q.end(true);
    await reach(4);
    await done(source, 'produce plain', 'gap\n');
    for (const topic of ['plain', 'broken', 'table']) await done(source, `topic delete-records ${topic} --all --yes`);
    await backUp('new');
    for (const topic of ['short', 'unbegun']) {
      const path = `${folder}/backup/topics/${topic}`;
      rmSync(`${path}/${readdirSync(path)[0]}/0`, { recursive: true });
    }

    const from = fromBackup(folder);
    const [restored, reader] = [await startCluster(t, memoryStore()), await startCluster(t, memoryStore())];
    const { code, stdout, stderr } = await run(restored, `cluster restore ${from}`);
    assert.notEqual(code, 0);
    assert.match(stdout + stderr, /unbegun is a backup whose last run/);
    for (const [topic, reason] of [
      ['broken', 'with a gap'],
      ['short', 'whose last run'],
      ['table', 'of a compacted'],
    ]) {
      const advice = new RegExp(`${topic} is a backup ${reason}[^"]*"chronik restore ${topic} `);
      assert.match(stdout + stderr, advice);
      assert.equal(restored.servers[0]!.partitions.get(topic!, 0), undefined);
      assert.match((await run(reader, `topic attach ${topic} ${from}`)).stderr, advice);
    }
    await done(reader, `topic attach plain ${from}`);
    for (const cluster of [restored, reader])
      assert.equal(await done(cluster, 'consume plain --format %v,'), 'old,new,');
  }));

test('cluster restore leaves out the setting that would delete the restored segments', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create left --partitions 1 --config remote.log.delete.on.disable=true');
    await done(source, 'produce left', 'a\nb\n');
    await done(source, `backup left --to ${folder}`);
    const restored = await startCluster(t, memoryStore());
    const { code, stdout, stderr } = await run(restored, `cluster restore ${fromBackup(folder)}`);
    assert.equal(code, 0);
    assert.equal(partitionOf(restored, 'left').settings.remoteDeleteOnDisable, false);
    assert.match(stdout + stderr, /left is restored without remote.log.delete.on.disable/);
    assert.equal(await done(restored, 'consume left --format %v,'), 'a,b,');
  }));

test('a backup with a damaged description is refused', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create a --partitions 1');
    await done(source, 'produce a', 'a\n');
    await done(source, `backup a --to ${folder}`);
    const path = `${folder}/backup/topics/a/${readdirSync(`${folder}/backup/topics/a`)[0]}/topic.json`;
    const reader = await startCluster(t, memoryStore());
    for (const damaged of ['{', readFileSync(path, 'utf8').replace('ranges', 'rangez')]) {
      writeFileSync(path, damaged);
      for (const command of ['topic attach a', 'cluster restore'])
        assert.match((await run(reader, `${command} ${fromBackup(folder)}`)).stderr, /topic.json is damaged/);
    }
  }));

test('cluster restore does not take a deleted topic for its empty or unfinished successor', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    const names = ['empty', 'unbegun'];
    for (const topic of names) {
      await done(source, `topic create ${topic} --partitions 1`);
      await done(source, `produce ${topic}`, 'deleted\n');
    }
    await done(source, `backup empty unbegun --to ${folder}`);
    for (const topic of names) {
      await done(source, `topic delete ${topic}`);
      await done(source, `topic create ${topic} --partitions 1`);
    }
    await done(source, `backup empty unbegun --to ${folder}`);
    rmSync(`${folder}/backup/topics/unbegun/${partitionOf(source, 'unbegun').topicId}/0`, { recursive: true });
    const restored = await startCluster(t, memoryStore());
    const { stdout, stderr } = await run(restored, `cluster restore ${fromBackup(folder)}`);
    assert.equal(partitionOf(restored, 'empty').topicId, partitionOf(source, 'empty').topicId);
    assert.match(stdout + stderr, /unbegun is a backup whose last run/);
    assert.equal(restored.servers[0]!.partitions.get('unbegun', 0), undefined);
  }));

test('neither following nor a restore shows a state of a backup that topic attach refuses', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create table --partitions 1 --config cleanup.policy=compact,delete');
    await done(source, 'topic create plain --partitions 2');
    const backUp = async (value: string, topics: string[]): Promise<void> => {
      for (const topic of topics) await done(source, `produce ${topic} --key k --partition 0`, `${value}\n`);
      await done(source, `backup table plain --to ${folder}`);
    };
    await backUp('old', ['table', 'plain']);
    const store = memoryStore();
    const reader = await startCluster(t, store);
    for (const topic of ['table', 'plain']) await done(reader, `topic attach ${topic} ${fromBackup(folder)}`);
    await done(source, 'topic delete-records table --all --yes');
    // The second round begins after the first has passed all partitions.
    for (const end of [2, 3]) {
      await backUp('new', ['table', 'plain']);
      await eventually(() => partitionOf(reader, 'plain').status.highWatermark === end, 'the other topic follows');
    }
    assert.equal(await done(reader, 'consume table --format %v,'), 'old,');
    await reader.stop();

    const restored = await startCluster(t, store);
    // The problem must outlast an attempt that fails at its end.
    const put = store.put.bind(store);
    store.put = (key, body, signal) =>
      String(body).startsWith('done')
        ? Promise.reject(new ObjectStoreError('busy', 'no answer'))
        : put(key, body, signal);
    assert.match((await run(restored, 'cluster restore')).stderr, /no answer/);
    store.put = put;
    const { code, stdout, stderr } = await run(restored, 'cluster restore');
    assert.equal(code, 1);
    assert.match(stdout + stderr, /table is attached again, but records are missing: .*"chronik restore table /);
    assert.equal(await done(restored, 'consume table --format %v,'), '');
    assert.equal(await done(restored, 'consume plain --format %v,'), 'old,new,new,');
  }));

test('cluster restore names the groups of a backup, whose offsets it does not restore', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create a --partitions 1');
    await done(source, 'produce a', 'a\n');
    await done(source, 'group reset-offsets billing --topic a --to-latest');
    await done(source, `backup a --groups billing --to ${folder}`);
    const restored = await startCluster(t, memoryStore());
    const { code, stdout, stderr } = await run(restored, `cluster restore ${fromBackup(folder)}`);
    assert.equal(code, 1);
    assert.match(stdout + stderr, /offsets of billing in the backup of a\. .*"chronik restore a /);
    assert.equal(await done(restored, 'consume a --format %v,'), 'a,');
  }));

test('a cluster restore keeps the compaction delay that was the default where the backup was taken', (t) =>
  withFolder(async (folder) => {
    const settings = { 'log.cleaner.min.compaction.lag.ms': 86_400_000 };
    const source = await startCluster(t, memoryStore(), { settings });
    await done(source, 'topic create prices --partitions 1 --config cleanup.policy=compact');
    await done(source, 'produce prices --key k', '1\n');
    await done(source, `backup prices --to ${folder}`);
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, `cluster restore ${fromBackup(folder)}`);
    const { configs } = cluster.servers[0]!.parts.node.metadata.topic('prices')!;
    assert.equal(configs.get('min.compaction.lag.ms'), '86400000');
  }));

test('a cluster restore names the records that were deleted between two backups', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create orders --partitions 1');
    await done(source, 'produce orders', '0\n');
    await done(source, `backup orders --to ${folder}`);
    for (const value of '123') await done(source, 'produce orders', `${value}\n`);
    await done(source, 'topic delete-records orders --partitions 0 --before-offset 3 --yes');
    await done(source, `backup orders --to ${folder} --accept-gaps *`);
    const report = await done(await startCluster(t, memoryStore()), `cluster restore ${fromBackup(folder)}`);
    assert.match(report, /no records with offsets 1 to 2\./);
  }));

test('a cluster that was restored in the folder of a backup is not judged by that backup', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create orders --partitions 1');
    await done(source, 'produce orders', '0\n');
    await done(source, `backup orders --to ${folder}`);
    const store = await openObjectStore(pathToFileURL(`${folder}/backup`).href);
    const lost = await startCluster(t, store);
    await done(lost, 'cluster restore');
    await savedEnd(store, 'orders', 0, partitionOf(lost, 'orders').status.logEndOffset);
    await lost.stop();
    await store.remove(await keysOf(store, /\/(manifests|segments)\//));
    const cluster = await startCluster(t, store);
    const { stdout: report } = await run(cluster, 'cluster restore');
    await cluster.stop();
    assert.match(report, /^orders /m);
  }));
