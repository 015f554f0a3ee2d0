import assert from 'node:assert/strict';
import { cpSync, globSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { committedOffset, TransactionalClient } from '../../support/transactional-client.ts';
import { partitionOf } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

test('a restore fails, and creates no topic, if a value of --config is invalid', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 1');
    await done(cluster, 'produce orders', 'a\n');
    await done(cluster, `backup orders --to ${folder}`);
    const { code, stdout, stderr } = await run(
      cluster,
      `restore orders --from ${folder} --as copy --config retention.ms=1y`,
    );
    assert.notEqual(code, 0);
    assert.match(stdout + stderr, /copy is not restored, because --config is refused: .*retention\.ms/);
    assert.equal(cluster.servers[0]!.partitions.get('copy', 0), undefined);
  }));

test('a restore waits for a transaction that has the first offset of a group, and keeps that offset', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 1');
    await done(cluster, 'produce orders', 'a\nb\n');
    await done(cluster, 'group reset-offsets g --topic orders --to-earliest');
    await done(cluster, `backup orders --to ${folder} --groups g`);
    await done(cluster, 'group delete g');
    const port = Number(cluster.bootstrapServers.split(':')[1]);
    const producer = await TransactionalClient.start(port, 'p', 2);
    t.after(() => producer.close());
    await eventually(async () => (await producer.commitOffset('g', 'orders', 2)) === 0, 'the offset');
    const restored = done(cluster, `restore orders --from ${folder}`);
    await Promise.race([restored, sleep(1_000)]);
    assert.equal(await producer.end(true), 0);
    await restored;
    assert.equal(await committedOffset(port, 'g', 'orders'), 2);
  }));

test('a restore can be repeated after one partition has lost all its restored records', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 2');
    for (const partition of [0, 1]) await done(cluster, `produce orders --partition ${partition}`, 'a\n');
    await done(cluster, `backup orders --to ${folder}`);
    const restore = `restore orders --from ${folder} --as copy`;
    await done(cluster, restore);
    await done(cluster, 'topic delete-records copy --partitions 0 --all --yes');
    const [repeated, keeping] = [
      await run(cluster, restore),
      await run(cluster, `${restore} --config retention.ms=-1`),
    ];
    assert.deepEqual([repeated.code, keeping.code], [0, 1]);
    for (const { stderr } of [repeated, keeping]) assert.match(stderr, /copy-0 has deleted the offsets 0 to 0/);
    await done(cluster, 'topic delete-records copy --all --yes');
    assert.match((await run(cluster, restore)).stderr, /has other records than the backup/);
  }));

test('a restore goes on in a partition that had no records at the first backup', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 2');
    for (const partition of [0, 1]) await done(cluster, `produce orders --partition ${partition}`, 'a\n');
    await done(cluster, 'topic delete-records orders --partitions 0 --all --yes');
    for (const value of ['b', 'c']) {
      await done(cluster, `backup orders --to ${folder}`);
      await done(cluster, `restore orders --from ${folder} --as copy`);
      await done(cluster, 'produce orders --partition 0', `${value}\n`);
    }
    assert.equal(await done(cluster, 'consume copy --partitions 0'), 'b\n');
  }));

test('a restore refuses an old copy of the topic in which a transaction is open', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore(), { folder: `${folder}/present` });
    await done(source, 'topic create orders --partitions 1');
    const producer = await TransactionalClient.start(Number(source.bootstrapServers.split(':')[1]), 'p', 2);
    await eventually(async () => (await producer.produce('orders', 0, 'debit')) === 0, 'a record');
    cpSync(`${folder}/present`, `${folder}/old`, {
      recursive: true,
      filter: (path) => !/lock|\.sock/i.test(basename(path)),
    });
    await producer.produce('orders', 0, 'credit');
    await producer.end(true);
    producer.close();
    await eventually(() => partitionOf(source, 'orders').status.lastStableOffset === 3, 'the marker');
    await done(source, `backup orders --to ${folder}/backup`);
    await source.stop();

    const old = await startCluster(t, memoryStore(), { folder: `${folder}/old` });
    const { code, stderr } = await run(old, `restore orders --from ${folder}/backup`);
    await old.stop();
    assert.equal(code, 1);
    assert.match(stderr, /orders-0 has an open transaction from offset 0 on/);
  }));

test('a restore fails if the backup of a copy leaves a transaction open that another backup has begun', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 1');
    const port = Number(cluster.bootstrapServers.split(':')[1]);
    const producers = await Promise.all(['p', 'q'].map((id) => TransactionalClient.start(port, id, 2)));
    t.after(() => producers.map((each) => each.close()));
    for (const each of producers)
      await eventually(async () => (await each.produce('orders', 0, 'v')) === 0, 'a record');
    for (const [at, each] of producers.entries()) {
      await each.end(true);
      await eventually(() => partitionOf(cluster, 'orders').status.highWatermark === 3 + at, 'the marker');
      await done(cluster, `backup orders --to ${folder}/first`);
    }
    await done(cluster, `restore orders --from ${folder}/first --as standby`);
    await done(cluster, `backup standby --to ${folder}/second`);
    rmSync(globSync(`${folder}/first/**/segments/*`).sort().at(-1)!);
    assert.equal((await run(cluster, `restore orders --from ${folder}/first --as copy`)).code, 1);
    const { code, stderr } = await run(cluster, `restore standby --from ${folder}/second --as copy`);
    assert.equal(code, 1);
    assert.match(stderr, /copy-0 has an open transaction from offset 0 on, which this backup has not ended/);
  }));
