import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { done, startCluster } from './lab.ts';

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
