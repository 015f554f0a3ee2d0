import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ApiError } from '../../src/metadata/index.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { batchHeader, ErrorCode } from '../../src/protocol/index.ts';
import { manifestKey, parseObjectKey } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { keysOf, partitionOf, savedEnd, TIERED, upload } from './disasters.ts';
import { done, type LostCluster, run, startCluster } from './lab.ts';

/** The store of a lost cluster whose `_schemas` has two batches, and the key of their snapshot. */
async function lose(t: TestContext, options: string): Promise<{ store: ObjectStore; key: string }> {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create _schemas --partitions 1 ${options}`);
  for (const name of ['first', 'second']) await done(lost, `produce _schemas --key ${name}`, `${name}\n`);
  if (options.includes(TIERED)) await upload(partitionOf(lost, '_schemas'), 2);
  await savedEnd(store, '_schemas', 0, 2);
  await eventually(async () => {
    const [key = '', ...others] = await keysOf(store, /\/schemas\//);
    return others.length === 0 && (await store.get(key).catch(() => '')).includes('second');
  }, 'the snapshot of the schemas');
  await lost.stop();
  // Without a heartbeat, the restore does not wait.
  await store.remove(await keysOf(store, /\/alive\//));
  return { store, key: (await keysOf(store, /\/schemas\//))[0]! };
}

function flipped(body: Buffer, at: number): Buffer {
  const copy = Buffer.from(body);
  copy[at]! ^= 1;
  return copy;
}

test('the report names a damaged snapshot of the schemas, and says if schemas are missing', async (t) => {
  const { store, key } = await lose(t, '--config cleanup.policy=compact');
  const body = await store.get(key);
  const second = batchHeader.sizeBytes(body, 0);
  const cluster = await startCluster(t, store);
  for (const damaged of [
    flipped(body, body.length - 5),
    flipped(body, 6),
    flipped(body, second),
    Buffer.alloc(body.length),
    body.subarray(0, 30),
  ]) {
    await store.put(key, damaged);
    assert.match(
      (await run(cluster, 'cluster restore --dry-run')).stderr,
      new RegExp(`The copy ${key} cannot be used`),
    );
  }
  for (const length of [second, 0, undefined]) {
    await (length === undefined ? store.remove([key]) : store.put(key, body.subarray(0, length)));
    assert.match((await run(cluster, 'cluster restore --dry-run')).stdout, /^_schemas .* Schemas are missing/m);
  }
});

test('the segments of the schemas replace a damaged snapshot', async (t) => {
  const { store, key } = await lose(t, `--config cleanup.policy=compact ${TIERED}`);
  await store.put(key, flipped(await store.get(key), 30));
  const cluster = await startCluster(t, store);
  const { code, stderr } = await run(cluster, 'cluster restore');
  assert.match(stderr, new RegExp(`The copy ${key} cannot be used`));
  assert.equal(code, 1);
  assert.equal(await done(cluster, 'consume _schemas --format %v,'), 'first,second,');
});

for (const policy of ['compact', 'delete']) {
  test(`the segments of the schemas replace a snapshot that is lost between two attempts: ${policy}`, async (t) => {
    const { store, key } = await lose(t, `--config cleanup.policy=${policy} ${TIERED}`);
    const cluster = await beginRestore(t, store);
    await store.remove([key]);
    assert.match((await run(cluster, 'cluster restore')).stderr, /The rest is restored/);
    assert.equal(await done(cluster, 'consume _schemas --format %v,'), 'first,second,');
  });
}

test('a restore goes on from the snapshot of the schemas if their manifest is replaced', async (t) => {
  const { store } = await lose(t, `--config cleanup.policy=compact ${TIERED}`);
  const cluster = await beginRestore(t, store);
  const keys = await keysOf(store, /_schemas.*manifest/);
  const last = keys.at(-1)!;
  await store.put(manifestKey(parseObjectKey(last)!.id, { term: 9, counter: 0 }), await store.get(last));
  await store.remove(keys);
  await done(cluster, 'cluster restore');
  assert.equal(await done(cluster, 'consume _schemas --format %v,'), 'first,second,');
});

/** A cluster whose restore has created `_schemas`, and failed before its first batch. */
async function beginRestore(t: TestContext, store: ObjectStore): Promise<LostCluster> {
  const cluster = await startCluster(t, store);
  const { calls } = cluster.servers[0]!.parts.node;
  const call = calls.call.bind(calls);
  const failing = t.mock.method(calls, 'call', (...args: Parameters<typeof call>) =>
    args[1] === 'recovery.append' ? Promise.reject(new ApiError(ErrorCode.KAFKA_STORAGE_ERROR, 'full')) : call(...args),
  );
  assert.match((await run(cluster, 'cluster restore')).stderr, /the topic _schemas could not be restored/);
  failing.mock.restore();
  return cluster;
}
