import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { memoryStore, type ObjectStore, ObjectStoreError, openObjectStore } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { done, run, startCluster } from './lab.ts';

/** Long enough for several rounds of deletions. */
const PAUSE_MS = 1_500;

async function segmentsIn(store: ObjectStore): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('topics/')) if (key.includes('/segments/')) keys.push(key);
  return keys;
}

async function loseCluster(t: TestContext, store: ObjectStore, policy: string): Promise<void> {
  const lost = await startCluster(t, store);
  const configs = `--config remote.storage.enable=true --config cleanup.policy=${policy}`;
  await done(lost, `topic create events --partitions 1 ${configs}`);
  await done(lost, 'produce events --key k', 'one\n');
  await eventually(() => lost.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1, 'the copy');
  await lost.stop();
}

test('the segments that a restore transfers for a topic that was deleted before stay in the store', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}`;
    const [source, own] = [await openObjectStore(url), memoryStore()];
    await loseCluster(t, source, 'delete');
    const settings = { 'remote.log.manager.orphan.search.interval.ms': 1_000 };
    const cluster = await startCluster(t, own, { settings });
    const put = own.put.bind(own);
    let isRetry = false;
    t.mock.method(own, 'put', async (key: string, body: Buffer) => {
      if (!isRetry && String(body) === 'done\n') throw new ObjectStoreError('unreachable', 'no answer');
      if (isRetry && key.includes('/manifests/0000000000-')) await setTimeout(PAUSE_MS);
      await put(key, body);
    });
    assert.equal((await run(cluster, `cluster restore --from ${url}`)).code, 1);
    await done(cluster, 'topic delete events');
    await eventually(async () => (await segmentsIn(own)).length === 0, 'the objects are deleted');
    isRetry = true;
    await done(cluster, `cluster restore --from ${url}`);
    await cluster.stop();
    const present = await segmentsIn(own);
    assert.deepEqual(
      (await segmentsIn(source)).filter((key) => !present.includes(key)),
      [],
    );
  }));

test('the only copy of a topic outlasts the deletion of its incomplete restore', async (t) => {
  const store = memoryStore();
  await loseCluster(t, store, 'compact');
  const cluster = await startCluster(t, store);
  const get = store.get.bind(store);
  const failing = t.mock.method(store, 'get', async (...args: Parameters<ObjectStore['get']>) => {
    if (args[0].includes('/segments/')) throw new ObjectStoreError('unreachable', 'no answer');
    return get(...args);
  });
  assert.equal((await run(cluster, 'cluster restore')).code, 1);
  failing.mock.restore();
  await run(cluster, 'topic delete events');
  await setTimeout(PAUSE_MS);
  await done(cluster, 'cluster restore');
  assert.equal(await done(cluster, 'consume events'), 'one\n');
});
