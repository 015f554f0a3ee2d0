import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { successorKey, successorsPrefix } from '../../src/disaster-recovery/format/keys.ts';
import { markSuccessor } from '../../src/disaster-recovery/restore/restore-marker.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { eventually } from '../support/patience.ts';
import { Folders, INTERVAL_MS } from './folders.ts';
import { done, type LostCluster, startCluster } from './lab.ts';

const BODY = Buffer.from('x');
const TIERED = '--config remote.storage.enable=true --config file.delete.delay.ms=0';

async function keysOf(store: ObjectStore, prefix: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list(prefix)) keys.push(key);
  return keys;
}

async function upload(cluster: LostCluster, value: string): Promise<void> {
  await done(cluster, 'produce events', `${value}\n`);
  await eventually(() => {
    const { remoteHead, highWatermark } = cluster.servers[0]!.partitions.get('events', 0)!.status;
    return remoteHead?.endOffset === highWatermark;
  }, `${value} is uploaded`);
}

test('each deletion needs a look for a successor, and a write a recent one', async (t) => {
  const store = memoryStore();
  const folders = new Folders(store);
  const { owned } = folders;
  const list = t.mock.method(store, 'list');
  for (const key of ['topics/a', 'topics/b']) await owned.put(key, BODY);
  assert.equal(list.mock.callCount(), 2);
  list.mock.mockImplementationOnce(() => {
    throw new ObjectStoreError('unreachable', 'no answer');
  });
  await assert.rejects(owned.remove(['topics/a']), /no answer/);
  await markSuccessor(store, 'old', 'new', { state: 'begun' });
  folders.nowMs = INTERVAL_MS + 1;
  await assert.rejects(owned.put('topics/c', BODY), /restored as another one/);
  await assert.rejects(owned.remove(['topics/a']), /restored as another one/);
  assert.deepEqual(await keysOf(store, 'topics/'), ['topics/a', 'topics/b']);
  await store.remove([successorKey('old', 'new')]);
  await owned.remove(['topics/a']);
  assert.deepEqual([await keysOf(store, 'topics/'), owned.isReplaced], [['topics/b'], false]);
});

test('a look for a successor is repeated if its answer has waited for a paused process', async (t) => {
  const store = memoryStore();
  const folders = new Folders(store);
  const { owned } = folders;
  await store.put('topics/a', BODY);
  // The first listing is that of the tokens.
  t.mock.method(store, 'list').mock.mockImplementationOnce(async function* () {
    yield* [];
    await markSuccessor(store, 'old', 'new', { state: 'begun' });
    folders.nowMs = INTERVAL_MS + 1;
  }, 1);
  await assert.rejects(owned.remove(['topics/a']), /restored as another one/);
  assert.deepEqual(await keysOf(store, 'topics/'), ['topics/a']);
});

for (const [objects, act] of [
  ['an outdated manifest', (cluster: LostCluster) => done(cluster, 'produce events', 'two\n')],
  ['a deleted topic', (cluster: LostCluster) => done(cluster, 'topic delete events')],
] as const) {
  test(`a cluster that has not noticed its successor yet leaves ${objects} in the store`, async (t) => {
    const store = memoryStore();
    const errors: string[] = [];
    const logger = { ...silentLogger, error: (_fields: object, message: string) => void errors.push(message) };
    const old = await startCluster(t, store, { logger, settings: { 'recovery.copy.interval.ms': 3_600_000 } });
    await done(old, `topic create events ${TIERED}`);
    await upload(old, 'one');
    const restored = await keysOf(store, 'topics/');
    await markSuccessor(store, old.servers[0]!.clusterId, 'new', { state: 'done' });
    await act(old);
    const missing = async (): Promise<string[]> => {
      const present = await keysOf(store, 'topics/');
      return restored.filter((key) => !present.includes(key));
    };
    await eventually(async () => errors.length > 0 || (await missing()).length > 0, 'an attempt to delete');
    await old.stop();
    assert.deepEqual(await missing(), []);
    assert.match(errors[0]!, /restored as another one/);
  });
}

test('a restore uses the manifests that the store has once all earlier owners are marked', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const lostId = lost.servers[0]!.clusterId;
  await done(lost, `topic create events ${TIERED}`);
  await upload(lost, 'one');
  await lost.stop();
  await markSuccessor(store, lostId, 'second', { state: 'done' });
  await markSuccessor(store, 'second', 'third', { state: 'done' });
  const [manifest] = (await keysOf(store, 'topics/')).filter((key) => key.includes('/manifests/'));
  const newer = manifest!.replace(/\d{13}$/, (counter) => String(Number(counter) + 1));
  const cluster = await startCluster(t, store);
  const ownId = cluster.servers[0]!.clusterId;
  const put = store.put.bind(store);
  // The lost cluster replaces its manifest at the last moment.
  t.mock.method(store, 'put', async (key: string, body: Buffer) => {
    if (key === successorKey(lostId, ownId) && (await keysOf(store, manifest!)).length > 0) {
      await store.copy(manifest!, newer);
      await store.remove([manifest!]);
    }
    await put(key, body);
  });
  await done(cluster, `cluster restore --cluster ${lostId}`);
  assert.equal(cluster.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.manifest, newer);
  assert.equal(await done(cluster, 'consume events'), 'one\n');
  assert.deepEqual(await keysOf(store, successorsPrefix('third')), [successorKey('third', ownId)]);
});
