import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { LEASE_MS, type LockOptions, withLock } from '../../src/backup/lock.ts';
import { manifestKeys, newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { sleep, systemRandom } from '../../src/base/index.ts';
import { processHost } from '../../src/cli/commands/backup/backup-session.ts';
import { memoryStore, type ObjectStore, openObjectStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import { manifestKey, partitionPrefix, segmentKey } from '../../src/tiering/index.ts';
import { keysOf, keysUnder } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { eventually } from '../support/patience.ts';
import { run as runProgram, withFolder } from '../support/process.ts';
import { backupsOf } from './support.ts';

const SOURCE = {
  topic: 'orders',
  topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
  partition: 0,
  configs: {},
  startOffset: 0,
  endOffset: 10,
};
const HOUR_MS = 3_600_000;

test('a backup that another run has overtaken fails, and leaves the objects of that run alone', async () => {
  for (const slowBatches of [0, 1]) {
    const clock = new ManualClock(1_750_000_000_000);
    const store = memoryStore(clock);
    const random = { next: () => 0.5, bytes: (length: number) => Buffer.alloc(length) };
    const begin = async (batches: number): Promise<() => Promise<unknown>> => {
      clock.advance(HOUR_MS);
      const writer = new PartitionWriter(SOURCE, { store, clock, random }, await newestManifest(store, SOURCE), false);
      for (let count = 0; count < batches; count++) {
        const batch = buildBatch([{ value: Buffer.from('x'), timestamp: 1 }]);
        batchHeader.setBaseOffset(batch, 0, writer.nextOffset);
        await writer.add(batch, [0], []);
      }
      return () => writer.finish(async () => Buffer.alloc(0));
    };
    await (await begin(1))();
    const finishSlow = await begin(slowBatches);
    await (await begin(2))();
    clock.advance(2 * HOUR_MS);
    const failure = await finishSlow().catch((error: unknown) => error);
    const { manifest } = (await newestManifest(store, SOURCE))!;
    assert.equal(manifest.endOffset, 3);
    for (const { key } of manifest.segments) await store.get(key);
    assert.match(String(failure), /another backup has written orders-0/);
  }
});

/** Lets time pass until `work` has ended. */
async function waitOut<Result>(clock: ManualClock, work: Promise<Result>): Promise<Result> {
  let hasEnded = false;
  const ended = work.finally(() => (hasEnded = true));
  ended.catch(() => {});
  for (await setImmediate(); !hasEnded; await setImmediate()) clock.advance(1_000);
  return ended;
}

function locks(t: TestContext) {
  const clock = new ManualClock();
  const store = memoryStore(clock);
  const options = { clock, random: systemRandom, signal: t.signal, hasEnded: () => false, onNote: () => {} };
  return {
    clock,
    store,
    run: <Result>(holder: string, work: (locked: ObjectStore) => Promise<Result>, more: Partial<LockOptions> = {}) =>
      withLock(store, { ...options, holder, ...more }, work),
  };
}

test('runs that begin together write one after the other, and leave no lock', async (t) => {
  const { clock, store, run } = locks(t);
  const events: string[] = [];
  const work = async (): Promise<void> => {
    events.push('begin');
    await sleep(clock, 2 * LEASE_MS);
    events.push('end');
  };
  await waitOut(clock, Promise.all(['a', 'b', 'c'].map((holder) => run(holder, work))));
  assert.deepEqual([events.join(), await keysUnder(store)], ['begin,end,begin,end,begin,end', []]);
});

test('a run gives up if another one keeps the lock, and names it', async (t) => {
  const { clock, run } = locks(t);
  await run('the slow run', () =>
    assert.rejects(waitOut(clock, run('b', assert.fail as never)), /another backup or prune .*the slow run/),
  );
});

test('a run that gives no sign of life loses its lock, and changes nothing afterwards', async (t) => {
  const { clock, store, run } = locks(t);
  const paused = async (locked: ObjectStore): Promise<void> => {
    await waitOut(
      clock,
      run('b', (own) => own.put('note', Buffer.from('later'))),
    );
    await assert.rejects(locked.put('note', Buffer.from('earlier')), /has taken over/);
    await assert.rejects(locked.remove(['note']), /has taken over/);
  };
  await run('a', paused, { clock: new ManualClock() });
  assert.equal(String(await store.get('note')), 'later');
});

test('the commands wait for a living process, and not for one that has ended', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    await done(cluster, 'topic create orders --partitions 1');
    const store = await openObjectStore(`${folder}/backup`);
    const lockOf = (pid: number) => store.put('locks/other', Buffer.from(`process ${pid} on ${processHost()}`));
    await lockOf(spawnSync(process.execPath, ['--version']).pid);
    assert.doesNotMatch((await run(cluster, `backup orders --to ${folder}`)).stderr, /waiting/);
    await lockOf(process.pid);
    // In a process of its own, which nothing else keeps alive.
    const pruning = runProgram('chronik', ['backup', 'prune', '--from', folder, '--keep', '1', '--yes']);
    const lastChange = async () => (await stat(`${folder}/backup/locks`)).mtimeMs;
    const before = await lastChange();
    await eventually(
      async () => (await lastChange()) !== before && (await keysOf(store, /locks/)).length === 1,
      'an attempt',
    );
    await store.remove(['locks/other']);
    const { code, stdout, stderr } = await pruning;
    assert.deepEqual([code, /is writing to .*: waiting/.test(stderr)], [0, true]);
    assert.match(stdout + stderr, /deleted 0 recovery points/);
  }));

test('a run that has no lock fails if another one writes the manifest of its partition at the same moment', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const store = memoryStore();
  const { save } = backupsOf(t, cluster, store, 'orders');
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'one\n');
  let other: Awaited<ReturnType<typeof save>> | undefined;
  const put = store.put.bind(store);
  store.put = async (...args) => {
    if (args[0].includes('/manifests/')) {
      store.put = put;
      other = await save();
    }
    await put(...args);
  };

  await assert.rejects(save(), /another backup has written orders-0/);
  assert.equal((await manifestKeys(store, { ...other!.topics[0]!, partition: 0 })).length, 1);
});

const ID = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

test('a running backup deletes no object that a cluster has written meanwhile', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const store = memoryStore(clock);
  const random = { next: () => 0.5, bytes: (length: number) => Buffer.alloc(length) };
  const backUp = async (offset: number): Promise<void> => {
    const source = { ...ID, configs: {}, startOffset: offset, endOffset: offset };
    const writer = new PartitionWriter(source, { store, clock, random }, await newestManifest(store, ID), false);
    await writer.finish(async () => Buffer.alloc(0));
  };
  await backUp(0);
  const keys = [manifestKey(ID, { term: 0, counter: 0 }), segmentKey(partitionPrefix(ID), 0, { term: 1, counter: 0 })];
  for (const key of keys) await store.put(key, Buffer.from('of a cluster'));
  clock.advance(2 * 3_600_000);
  await backUp(1);
  for (const key of keys) assert.equal(String(await store.get(key)), 'of a cluster');
});
