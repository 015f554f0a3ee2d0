import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { silentLogger } from '../../src/base/index.ts';
import {
  DEFAULT_LOG_SETTINGS,
  encodeRemoteHead,
  type LogManager,
  type LogSettings,
  memoryDisk,
  type PartitionLog,
} from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { manifestKey, RemoteReads } from '../../src/tiering/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { receive, send, settle } from './snapshot-parts.ts';

const TIERED = {
  ...DEFAULT_LOG_SETTINGS,
  segmentBytesMax: 2_500,
  retentionMs: -1,
  remoteEnabled: true,
  localRetentionMs: -1,
  localRetentionBytes: -1,
};
const COMPACTED = { ...TIERED, cleanupCompact: true, minCleanableDirtyRatio: 0.01 };

/** A replica with a closed segment for each key. The object store has the first of them. */
async function replica(t: TestContext, keys: string, settings: LogSettings, startOffset = 0) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const clock = new ManualClock();
  const openRemote = () => ({}) as never;
  const manager = await openOn(disk.mount(), { ...SMALL, clock, openRemote, commitsLogStart: () => true });
  const writer = await Writer.open(manager, ID, settings);
  const log = writer.log as UnifiedLog;
  for (const key of keys) {
    await writer.append({ keys: [key], values: ['x'.repeat(2_000)] });
    await log.closeSegment();
  }
  const data = encodeRemoteHead({ startOffset, endOffset: 1, sizeBytes: 1, manifest: 'm', epochs: [] });
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data }]);
  await log.resume();
  return { manager, log, clock };
}

test('the segments of a compacted log leave the node if they have expired in the object store first', async (t) => {
  const { manager, log } = await replica(t, 'abc', { ...COMPACTED, retentionBytes: 4_000 }, 1);
  await manager.runPeriodicTasks();
  assert.deepEqual([log.logStartOffset, log.localStartOffset], [1, 1]);
});

test('a snapshot after an interrupted first compaction replaces the records that were left to the store', async (t) => {
  const follower = await replica(t, 'a', { ...TIERED, localRetentionBytes: 0 });
  await follower.manager.runPeriodicTasks();
  assert.equal(follower.log.localStartOffset, 1);

  const { manager, log, clock } = await replica(t, 'aabc', COMPACTED);
  const swap = log.segments.swap.bind(log.segments);
  t.mock.method(log.segments, 'swap', (...args: Parameters<typeof swap>) => log.owner.pin() && swap(...args));
  let isDone = false;
  void manager.runPeriodicTasks().then(() => {
    isDone = true;
  });
  for (; !isDone; clock.advance(1_000)) await settle();
  assert.equal(log.segments.cleanCount, 1);

  await receive(follower.log, await send(await log.exportSnapshot()));
  assert.equal(follower.log.localStartOffset, 0);
});

test('a snapshot of a compacted log is kept whole by a replica that has lost the head for its removed copies', async (t) => {
  const follower = await replica(t, 'a', TIERED);
  await follower.log.expireBefore(1);
  follower.log.entryLog.state.remote.load(undefined);
  const { manager, log } = await replica(t, 'aabc', COMPACTED);
  await manager.runPeriodicTasks();
  await receive(follower.log, await send(await log.exportSnapshot()));
  assert.equal(follower.log.localStartOffset, 0);
});

test('an older snapshot does not undo a deletion below the own log start of a replica', async (t) => {
  const follower = await replica(t, 'aab', TIERED);
  follower.log.entryLog.state.remote.load(undefined);
  await follower.log.expireBefore(3);
  const { manager, log } = await replica(t, 'abcde', COMPACTED);
  await manager.runPeriodicTasks();
  const sent = await send(await log.exportSnapshot());
  await follower.log.deleteRecordsBefore(2);
  await receive(follower.log, sent);
  assert.equal(follower.log.logStartOffset, 2);
});

const SETTINGS = {
  segmentBytesMax: 5_000,
  fileDeleteDelayMs: 0,
  retentionMs: -1,
  remoteEnabled: true,
  localRetentionMs: -1,
  localRetentionBytes: 10_000,
};
const RECORDS = 60;

/** Writes records, and a head which says that the leader has uploaded them. */
async function uploadedElsewhere(manager: LogManager) {
  const writer = await Writer.open(manager, ID, SETTINGS);
  const { log } = writer;
  for (let at = 0; at < RECORDS; at++) await writer.append({ values: ['x'.repeat(900)] });
  await log.closeSegment();
  const manifest = manifestKey(ID, { term: 1, counter: 1 });
  const head = { startOffset: 0, endOffset: RECORDS, sizeBytes: 1, manifest, epochs: [] };
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data: encodeRemoteHead(head) }]);
  await log.resume();
  return log;
}

test('a replica on a node without a store keeps the segments that its leader has uploaded', async (t) => {
  const manager = await openOn(memoryDisk(), SMALL);
  t.after(() => manager.close());
  const log = await uploadedElsewhere(manager);
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);
});

test('damage does not leave segments to a store that lacks them', async (t) => {
  const clock = new ManualClock();
  const reads = new RemoteReads({ store: memoryStore(clock), clock, logger: silentLogger });
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const open = () => openOn(disk.mount(), { ...SMALL, openRemote: (id, head) => reads.open(id, head) });
  const first = await open();
  await uploadedElsewhere(first);
  await first.close();
  disk.rot(disk.paths().filter((path) => /^orders-0\/\d+\.log$/.test(path))[8]!, 500);

  const manager = await open();
  t.after(() => manager.close().then(() => reads.close()));
  const { log } = await Writer.open(manager, ID, SETTINGS);
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);

  await assert.rejects(readAll(log));
  await settle();
  assert.equal(log.localStartOffset, 0);
});

const manifest = (counter: number): string => manifestKey(ID, { term: 1, counter });

/** A replica whose leader uploads to another store. */
async function follower(t: TestContext) {
  const clock = new ManualClock();
  const store = memoryStore(clock);
  const reads = new RemoteReads({ store, clock, logger: silentLogger });
  const manager = await openOn(memoryDisk(), { ...SMALL, openRemote: (id, head) => reads.open(id, head) });
  t.after(() => manager.close().then(() => reads.close()));
  const writer = await Writer.open(manager, ID, SETTINGS);
  for (let at = 0; at < RECORDS; at++) await writer.append({ values: ['x'.repeat(900)] });
  await writer.log.closeSegment();
  return { clock, store, manager, log: writer.log };
}

function appendHead(log: PartitionLog, counter: number, startOffset = 0): Promise<void> {
  const head = { startOffset, endOffset: RECORDS, sizeBytes: 1, manifest: manifest(counter), epochs: [] };
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data: encodeRemoteHead(head) }]);
  return log.resume();
}

test('a replica whose store lacks the uploads still removes the segments before the log start', async (t) => {
  const { manager, log } = await follower(t);
  await appendHead(log, 1, 20);
  await manager.runPeriodicTasks();
  assert.equal(log.logStartOffset, 20);
  assert.ok(log.localStartOffset > 10 && log.localStartOffset <= 20, `begins at ${log.localStartOffset}`);
});

test('a replica keeps its segments if the store that lacked them is slow once', async (t) => {
  const { clock, store, manager, log } = await follower(t);
  await appendHead(log, 1);
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);

  const list = store.list.bind(store);
  t.mock.method(store, 'list', async function* (prefix: string) {
    await settle();
    clock.advance(1_500);
    yield* list(prefix);
  });
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);
});

test('a replica keeps its segments if its store has only an older manifest', async (t) => {
  const { store, manager, log } = await follower(t);
  await store.put(manifest(1), Buffer.from('older'));
  await appendHead(log, 2);
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);
});
