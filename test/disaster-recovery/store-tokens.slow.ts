import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { tokensPrefix } from '../../src/disaster-recovery/format/keys.ts';
import { ApiError, type MetadataState, overtakeStoreToken } from '../../src/metadata/index.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { type RunningServer, startProcess, withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';
import { Folders } from './folders.ts';

const COPY = /copy of these data folders/;
const KEYS = ['topics/a'];

async function tokensIn(store: ObjectStore): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list(tokensPrefix('old'))) keys.push(key);
  return keys;
}

async function running(): Promise<{ readonly store: ObjectStore; readonly original: Folders }> {
  const store = memoryStore();
  const original = new Folders(store);
  await original.run(3);
  return { store, original };
}

function recover({ settings }: Folders): void {
  const event = overtakeStoreToken({ dynamicConfigs: () => settings } as unknown as MetadataState, 'r');
  if (event.kind === 'configs-changed') settings.set('token', event.changes['token']!);
}

test('a copy of the data folders deletes nothing, however fresh it is, and the original goes on', async () => {
  const { store, original } = await running();
  const copy = new Folders(store, original.settings);
  await copy.run(2);
  await assert.rejects(copy.owned.remove(KEYS), /soon after a start/);
  await original.run();
  await copy.run(5);
  await assert.rejects(copy.owned.remove(KEYS), /original, owns the object store/);
  await assert.rejects(copy.owned.put('topics/b', Buffer.from('b')), COPY);
  await original.owned.remove(KEYS);
  assert.equal((await tokensIn(store)).length, 1);
});

test('a cluster that starts again deletes once nobody else has replaced its token', async () => {
  const { store, original } = await running();
  const again = new Folders(store, original.settings);
  await again.run(2);
  assert.ok(again.owned.isStarting);
  await again.run();
  await again.owned.remove(KEYS);
});

test('a stopping node does not wait for a token that no majority commits', async () => {
  const { original } = await running();
  const asked = Promise.withResolvers<void>();
  original.commit = () => new Promise(() => asked.resolve());
  const round = original.run();
  await asked.promise;
  original.owned.stopWaiting();
  await assert.rejects(round, /shuts down/);
});

test('a token that was committed before a start proves nothing when it reaches the store', async (t) => {
  const { store, original } = await running();
  const put = t.mock.method(store, 'put', () => Promise.reject(new ObjectStoreError('unreachable', 'down')));
  await assert.rejects(original.run(), /down/);
  put.mock.restore();
  const copy = new Folders(store, original.settings);
  await copy.run(2);
  await assert.rejects(copy.owned.remove(KEYS), /soon after a start/);
  await original.run();
  await original.owned.remove(KEYS);
  await assert.rejects(copy.owned.remove(KEYS), COPY);
});

test('a cluster that has missed its own first token in a listing does not take it for a foreign one', async (t) => {
  const store = memoryStore();
  const cluster = new Folders(store);
  await cluster.run();
  t.mock.method(store, 'list', async function* () {});
  t.mock.method(store, 'put', () => Promise.reject(new ObjectStoreError('unreachable', 'down')));
  await assert.rejects(cluster.run(), /down/);
  t.mock.restoreAll();
  await cluster.run(3);
  await cluster.owned.remove(KEYS);
});

test('a node with a new folder waits like the others, since it may have joined a copy', async () => {
  const { store, original } = await running();
  const joined = new Folders(store, original.settings, true);
  await joined.run(2);
  await assert.rejects(joined.owned.remove(KEYS), /soon after a start/);
  await original.run();
  await original.owned.remove(KEYS);
});

test('two copies that replace the token at the same time both stop', async () => {
  const { store, original } = await running();
  const copies = [new Folders(store, original.settings), new Folders(store, original.settings)];
  for (const copy of copies) await copy.run(2);
  for (const { owned } of copies) await owned.lookForOwner();
  for (const { owned } of copies) await owned.renewToken(new AbortController().signal);
  for (const { owned } of copies) await assert.rejects(owned.remove(KEYS), COPY);
});

test('a copy that cannot write to the store does not overtake the original', async (t) => {
  const { store, original } = await running();
  const copy = new Folders(store, original.settings);
  await copy.run(2);
  const put = t.mock.method(store, 'put', () => Promise.reject(new ObjectStoreError('denied', 'read only')));
  for (let round = 0; round < 5; round++) await assert.rejects(copy.run(), /read only/);
  put.mock.restore();
  await original.run();
  await copy.run();
  await assert.rejects(copy.owned.remove(KEYS), COPY);
  await original.owned.remove(KEYS);
});

test('a node whose metadata lags asks the controller, and deletes nothing without an answer', async () => {
  const { store, original } = await running();
  const follower = new Folders(store, original.settings);
  await follower.owned.lookForOwner();
  await original.run();
  follower.catchUp = () => Promise.reject(new ApiError(ErrorCode.NOT_CONTROLLER, 'there is none'));
  await assert.rejects(follower.owned.remove(KEYS), /No controller confirms/);
  assert.equal(follower.owned.isReplaced, false);
  follower.catchUp = async () => void follower.settings.set('token', original.settings.get('token')!);
  await follower.owned.remove(KEYS);
});

test('the operator gives the store to old folders by deleting the tokens, and a recovery takes it', async () => {
  for (const isRecovered of [false, true]) {
    const { store, original } = await running();
    const old = new Folders(store, original.settings);
    await original.run(9);
    if (isRecovered) recover(old);
    else await store.remove(await tokensIn(store));
    await old.run(isRecovered ? 3 : 1);
    await old.owned.remove(KEYS);
    await original.run();
    await assert.rejects(original.owned.remove(KEYS), COPY);
  }
});

test('a recovered copy changes nothing in the store of its running original', async () => {
  const { store, original } = await running();
  const copy = new Folders(store, original.settings);
  await original.run(9);
  recover(copy);
  await copy.run();
  await assert.rejects(copy.owned.remove(KEYS), /soon after a start/);
  await assert.rejects(copy.owned.put('topics/b', Buffer.from('b')), /soon after a recovery/);
  await original.run();
  await copy.run(5);
  await assert.rejects(copy.owned.remove(KEYS), COPY);
  await original.owned.remove(KEYS);
});

test('a started copy of a data folder leaves the objects of its original alone', (t) =>
  withFolder(async (folder) => {
    const settings = {
      CHRONIK_REMOTE_LOG_STORAGE_SYSTEM_ENABLE: 'true',
      CHRONIK_OBJECT_STORE_URL: join(folder, 'store'),
      CHRONIK_REMOTE_LOG_MANAGER_TASK_INTERVAL_MS: '50',
      CHRONIK_RECOVERY_COPY_INTERVAL_MS: '200',
    };
    const start = (name: string) => startProcess(t, join(folder, name), [], settings);
    const chronik = async ({ port }: RunningServer, line: string): Promise<void> => {
      const { code, stderr } = await runInProcess([...line.split(' '), '--bootstrap', `127.0.0.1:${port}`]);
      assert.equal(code, 0, stderr);
    };
    let original = await start('original');
    for (const name of ['kept', 'deleted'])
      await chronik(original, `topic create ${name} --config remote.storage.enable=true`);
    await original.end('SIGTERM');
    await cp(join(folder, 'original'), join(folder, 'copy'), { recursive: true });

    original = await start('original');
    await chronik(original, 'topic delete deleted');
    await eventually(() => original.log().includes('objects of the deleted topic'), 'the original deletes again');
    const copy = await start('copy');
    await chronik(copy, 'topic delete kept');
    await eventually(() => COPY.test(copy.log()), 'the copy notices its original');
    await Promise.all([copy.end('SIGTERM'), original.end('SIGTERM')]);
    assert.doesNotMatch(copy.log(), /objects of the deleted topic/);
    assert.doesNotMatch(original.log(), /"level":"(warn|error)".*store/);
  }));
