import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { copiedTopic } from '../copied-topic.ts';
import { done, run, startCluster } from '../lab.ts';

/** The store of a lost cluster with compacted topics, which have one upload for each key. */
async function lostStore(t: TestContext, topics: readonly string[], keys: readonly string[]): Promise<ObjectStore> {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const settings = '--config remote.storage.enable=true --config cleanup.policy=compact';
  for (const topic of topics) {
    await done(lost, `topic create ${topic} --partitions 1 ${settings}`);
    for (const [at, key] of keys.entries()) {
      await done(lost, `produce ${topic} --key ${key}`, `${key}\n`);
      const copiedTo = () => lost.servers[0]!.partitions.get(topic, 0)!.status.remoteHead?.endOffset;
      await eventually(() => copiedTo() === at + 1, 'the copy');
    }
    await eventually(async () => (await copiedTopic(store, topic)) !== undefined, 'the snapshot of the metadata');
  }
  await lost.stop();
  return store;
}

/** Zeroes the last segment of a topic, and returns its key. */
async function damageLast(store: ObjectStore, topic: string): Promise<string> {
  const objects = [];
  for await (const object of store.list(`topics/${topic}/`)) objects.push(object);
  const { key, sizeBytes } = objects.findLast((each) => each.key.includes('/segments/'))!;
  await store.put(key, Buffer.alloc(sizeBytes));
  return key;
}

test('a repeated cluster restore reports the end of the older manifest that it has used', async (t) => {
  const store = await lostStore(t, ['orders'], ['a', 'b']);
  const damaged = await damageLast(store, 'orders');
  const cluster = await startCluster(t, store);
  assert.match((await run(cluster, 'cluster restore')).stderr, /is damaged/);

  await store.remove([damaged]);
  const { stdout } = await run(cluster, 'cluster restore');
  assert.equal(await done(cluster, 'consume orders'), 'a\n');
  assert.match(stdout, /^orders +0 +0 +1 /m);
});

test('a compacted topic gets a gap only after an attempt has named the damaged segment', async (t) => {
  const store = await lostStore(t, ['first', 'second'], ['a']);
  const damaged = [await damageLast(store, 'first'), await damageLast(store, 'second')];
  const cluster = await startCluster(t, store);
  const first = await run(cluster, 'cluster restore');
  for (const key of damaged) assert.match(first.stderr, new RegExp(`could not be restored.*${key}`));
  const { stdout, stderr } = await run(cluster, 'cluster restore');
  assert.match(stdout, /^first .*offsets 0 to 0 are lost.*\nsecond .*offsets 0 to 0 are lost/m);
  assert.match(stderr, /The rest is restored/);
});
