import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { done, type LostCluster, run, startCluster } from './lab.ts';

/** Creates topics in which each value is a committed transaction: a record, and its marker at the next offset. */
async function startWith(t: TestContext, topics: Record<string, readonly string[]>): Promise<LostCluster> {
  const cluster = await startCluster(t, memoryStore());
  const producer = await TransactionalClient.start(Number(cluster.bootstrapServers.split(':')[1]), 'writer', 2);
  t.after(() => producer.close());
  for (const [topic, values] of Object.entries(topics)) {
    await done(cluster, `topic create ${topic} --partitions 1`);
    for (const [at, value] of values.entries()) {
      await eventually(async () => (await producer.produce(topic, 0, value)) === ErrorCode.NONE, 'the record');
      assert.equal(await producer.end(true), ErrorCode.NONE);
      await eventually(
        () => cluster.servers[0]!.partitions.get(topic, 0)!.status.highWatermark === 2 * (at + 1),
        'the marker',
      );
    }
  }
  return cluster;
}

test('a restore refuses a topic with other records that ends with a marker where the backup has one', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two'], other: ['own'] });
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.deepEqual([code, await done(cluster, 'consume other')], [1, 'own\n']);
  }));

test('a restore does not delete the records of a topic that shares only a marker with the backup', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two', 'three'], other: ['first', 'second'] });
    await done(cluster, 'topic delete-records saved --before-offset 2 --yes');
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.deepEqual([code, await done(cluster, 'consume other')], [1, 'first\nsecond\n']);
  }));

test('a restore does not delete the records of a topic that ends with the marker at which the backup begins', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two', 'three'], other: ['first', 'second'] });
    await done(cluster, 'topic delete-records saved --before-offset 3 --yes');
    await done(cluster, `backup saved --to ${folder}`);
    const { code } = await run(cluster, `restore saved --from ${folder} --as other`);
    assert.deepEqual([code, await done(cluster, 'consume other')], [1, 'first\nsecond\n']);
  }));

test('a restore refuses a topic that begins with a marker where the backup ends with one', (t) =>
  withFolder(async (folder) => {
    const cluster = await startWith(t, { saved: ['one', 'two'], other: ['first', 'second', 'third'] });
    await done(cluster, 'topic delete-records other --before-offset 3 --yes');
    await done(cluster, `backup saved --to ${folder}`);
    assert.equal((await run(cluster, `restore saved --from ${folder} --as other`)).code, 1);
  }));
