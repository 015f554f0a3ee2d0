import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backUp, listBackup, restore, Transfer } from '../../src/backup/index.ts';
import { newestManifest } from '../../src/backup/manifests.ts';
import { readGroupNotes, writeTopicNote } from '../../src/backup/notes.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import { SourceReader } from '../../src/backup/source-reader.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { nodeClient } from '../../src/client/index.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import { FORCED_TERM_STEP } from '../../src/raft/index.ts';
import { UNKNOWN_OFFSETS } from '../../src/recovery-points/index.ts';
import { partitionOf, TIERED, upload } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { batchesOf } from '../recovery-points/batches.ts';
import { withFolder } from '../support/process.ts';
import { scriptedBackup } from './scripted-backup.ts';
import { backupsOf } from './support.ts';

function record(offset: number, value: string): Buffer {
  const batch = buildBatch([{ timestamp: 1, value: Buffer.from(value) }], {});
  batchHeader.setBaseOffset(batch, 0, offset);
  return batch;
}

/** Saves each of `runs`, and checks the backup against `present`. All batches have the same leader epoch. */
async function check(signal: AbortSignal, runs: Buffer[][], present: Buffer[]): Promise<void> {
  const { context, save, manifest, logOf } = scriptedBackup(signal);
  for (const batches of runs) await save(batches);
  const { log, source } = logOf(present);
  const reader = new SourceReader(log, source, context);
  await checkSameLog(await manifest(), source, reader, { ...context, isOtherCluster: false, onDamage: assert.fail });
}

test('a backup refuses other records in the same leader epoch', (t) =>
  assert.rejects(check(t.signal, [[record(0, 'old')]], [record(0, 'new')]), /other records at offset 0/));

test('a backup refuses other records before an equal marker, also in an earlier segment', async (t) => {
  const [old, marker] = [record(0, 'old'), batchesOf('1:7 commit')];
  for (const runs of [[[old, marker]], [[old], [old, marker]]])
    await assert.rejects(check(t.signal, runs, [record(0, 'new'), marker]), /other records at offset 0/);
});

test('a backup continues from a replica that has compacted more records, or fewer', async (t) => {
  const all = [record(0, 'a'), record(1, 'b'), record(2, 'c')];
  await check(t.signal, [all], all.slice(2));
  await check(t.signal, [all.slice(2)], all);
});

/** Checks a compacted topic whose only record, at `UNKNOWN_OFFSETS`, is far behind the one in its backup. */
async function checkAfterGap(savedEpoch: number, presentEpoch: number): Promise<void> {
  const store = memoryStore();
  const id = { topic: 'table', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: { 'cleanup.policy': 'compact' }, startOffset: 0, endOffset: UNKNOWN_OFFSETS + 1 };
  const batch = (baseOffset: number, partitionLeaderEpoch: number): Buffer =>
    buildBatch([{ key: Buffer.from('k'), value: Buffer.from('v') }], { baseOffset, partitionLeaderEpoch });
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(batch(0, savedEpoch), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  const read = async () => batch(UNKNOWN_OFFSETS, presentEpoch);
  const reader = { batchAt: read, pending: read } as unknown as SourceReader;
  await checkSameLog(manifest, source, reader, { store, signal: new AbortController().signal, isOtherCluster: false });
}

test('a backup is continued after compaction has removed as many offsets as a recovery skips', () =>
  assert.doesNotReject(checkAfterGap(1, 1)));

test('a backup is not continued after a recovery, also when compaction has removed the placeholder', () =>
  assert.rejects(checkAfterGap(1, FORCED_TERM_STEP + 2), /without offset 0, which its backup has/));

test('a backup is not continued after a recovery from a survivor that had missed elections', () =>
  assert.rejects(checkAfterGap(5, FORCED_TERM_STEP + 3), /without offset 0, which its backup has/));

test('a backup refuses, and a restore says what to do, if the saved topic itself has fewer partitions than its backup', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create orders --partitions 1');
    await done(source, 'produce orders', 'one\n');
    await done(source, `backup orders --to ${folder}/early`);
    await done(source, 'topic alter orders --partitions 2');
    await done(source, 'produce orders --partition 1', 'two\n');
    await done(source, `backup orders --to ${folder}/late`);
    const target = await startCluster(t, memoryStore());
    await done(target, `cluster restore --from file://${folder}/early/backup`);

    assert.match(
      (await run(target, `backup orders --to ${folder}/late --new-cluster`)).stderr,
      /1 partitions, but its backup has 2/,
    );
    const { stderr } = await run(target, `restore orders --from ${folder}/late`);
    assert.match(stderr, /"chronik topic alter orders --partitions 2"/);
    await done(target, 'topic alter orders --partitions 2');
    await done(target, `restore orders --from ${folder}/late`);
    assert.equal(await done(target, 'consume orders --partitions 1'), 'two\n');
  }));

test('a backup is restored although its last run did not reach a new partition', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  const { node, nodeRequests: requests } = cluster.servers[0]!.parts;
  const connect = () => nodeClient({ nodeId: 1, requests, clock: systemClock, metadata: node.metadata });
  const [store, abort] = [memoryStore(), new AbortController()];
  const common = { parallel: 1, clock: systemClock, topics: ['orders'], transfer: new Transfer() };
  const save = () => backUp(connect, store, { ...common, groups: [], random: systemRandom, signal: abort.signal });
  await done(cluster, 'topic create orders --partitions 1');
  await done(cluster, 'produce orders', 'saved\n');
  await save();

  await done(cluster, 'topic alter orders --partitions 2');
  await done(cluster, 'produce orders --partition 1', 'later\n');
  const put = store.put.bind(store);
  // The note is written before any record is read.
  store.put = async (...args) => {
    await put(...args);
    abort.abort(new Error('interrupted'));
  };
  await assert.rejects(save(), /interrupted/);

  const options = { ...common, as: 'copy', settings: {}, replicationFactor: -1, groups: false, onNote: () => {} };
  const { topics, failed } = await restore(connect, store, { ...options, signal: t.signal });
  assert.deepEqual(
    topics[0]?.partitions.map(({ addedRecords }) => addedRecords),
    [1],
  );
  assert.match(failed[0]!.error, /did not finish/);
});

test('a backup refuses a topic that a restore is still filling, and saves the others', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const cluster = await startCluster(t, store);
    await done(cluster, `topic create orders --partitions 1 ${TIERED}`);
    for (const value of ['a', 'b', 'c']) await done(cluster, 'produce orders', `${value}\n`);
    await upload(partitionOf(cluster, 'orders'), 3);
    const [isFilling, mayFill] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const get = store.get.bind(store);
    store.get = async (key, ...rest) => {
      if (/^topics\/copy\/.*\/segments/.test(key)) {
        isFilling.resolve();
        await mayFill.promise;
      }
      return await get(key, ...rest);
    };
    const restoring = run(cluster, 'topic restore orders --as copy --to 2');
    await isFilling.promise;
    const outcomes = [
      await run(cluster, `backup copy --to ${folder}`),
      await run(cluster, `backup --all --to ${folder}`),
    ];
    mayFill.resolve();
    await restoring;
    for (const { code, stderr } of outcomes) {
      assert.equal(code, 1);
      assert.match(stderr, /copy is not backed up: a restore/);
    }
    const listed = await done(cluster, `backup list --from ${folder}`);
    assert.match(listed, /^orders /m);
    assert.doesNotMatch(listed, /^copy /m);
  }));

test('a deleted topic that was saved with a clock that was ahead does not pass for the newest', (t) =>
  withFolder(async (folder) => {
    const cluster = await startCluster(t, memoryStore());
    const save = async (value: string): Promise<void> => {
      await done(cluster, 'topic create orders --partitions 1');
      await done(cluster, 'produce orders', `${value}\n`);
      await done(cluster, `backup orders --to ${folder}`);
      await done(cluster, 'topic delete orders');
    };
    await save('first');
    const store = await openObjectStore(`file://${folder}/backup`);
    const { note } = (await listBackup(store, null))[0]!;
    await writeTopicNote(store, { ...note, savedMs: note.savedMs + 3_600_000 });
    await save('second');
    await save('third');

    await done(cluster, `restore orders --from ${folder}`);
    assert.equal(await done(cluster, 'consume orders'), 'third\n');
    await done(cluster, `restore orders --from ${folder} --generation 2 --as earlier`);
    assert.equal(await done(cluster, 'consume earlier'), 'second\n');
    const restored = await startCluster(t, memoryStore());
    await done(restored, `cluster restore --from file://${folder}/backup`);
    assert.equal(await done(restored, 'consume orders'), 'third\n');
  }));

test('group offsets are saved if a clock that was set back passes the time of the last backup', async (t) => {
  const cluster = await startCluster(t, memoryStore());
  await done(cluster, 'topic create orders --partitions 1');
  const store = memoryStore();
  let shiftMs = 0;
  const clock = new Proxy(systemClock, {
    get: (real, name) => (name === 'wallMs' ? () => Date.now() + shiftMs : Reflect.get(real, name).bind(real)),
  });
  const save = async (): Promise<void> => {
    await done(cluster, 'produce orders', 'x\n');
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    await backupsOf(t, cluster, store, 'orders').save({ clock, groups: ['billing'] });
  };
  await save();
  shiftMs = -60_000;
  const upload = store.upload.bind(store);
  store.upload = (...args) => {
    shiftMs = 60_000;
    return upload(...args);
  };
  await save();

  const { value: note } = await readGroupNotes(store).next();
  assert.equal(note.offsets[0].committed, 2);
});
