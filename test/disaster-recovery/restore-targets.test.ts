import assert from 'node:assert/strict';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { done, run, startCluster } from './lab.ts';

test('the restore of a backup that ends with a long gap can be repeated', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create saved --partitions 1');
    await done(cluster, 'produce saved', 'one\n');
    await done(cluster, `backup saved --to ${folder}`);
    await done(cluster, 'produce saved', 'deleted\n'.repeat(200));
    await done(cluster, 'topic delete-records saved --before-offset 201 --yes');
    await done(cluster, `backup saved --to ${folder}`);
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
