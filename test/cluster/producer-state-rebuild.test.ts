import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { METADATA_ID } from '../../src/cluster/data-folder/metadata-opener.ts';
import { forceSoleVoter } from '../../src/cluster/majority-loss/forced-log.ts';
import { rebuildProducers } from '../../src/cluster/majority-loss/stored-logs.ts';
import { DEFAULT_LOG_SETTINGS, type Disk, encodeLinkNote, logKey, type PartitionLog } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { batch, dataEntry, marker, noOp } from '../log/batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from '../log/opened.ts';
import { MEMBERS, receive, type SentSnapshot, send, settle } from '../log/snapshot-parts.ts';
import { TestNodes } from './nodes.ts';

function newDisk(): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(1) });
}

function inTransaction(producerId: number, baseSequence = 0): Omit<Parameters<typeof batch>[0], 'baseOffset'> {
  return { producerId, producerEpoch: 0, baseSequence, attributes: 0x10, values: ['v'] };
}

/** Has the first batches of producers 1 to 3. The entries that follow it commit 1, abort 2, and commit and reopen 3. */
async function snapshotAndRest(): Promise<{ sent: SentSnapshot; rest: Buffer[] }> {
  const manager = await openOn(newDisk().mount(), SMALL);
  const leader = await Writer.open(manager);
  const { log } = leader;
  log.append([1, 2, 3, 4, 5, 6, 7].map((index) => noOp(index)));
  for (const producerId of [1, 2, 3]) await leader.append(inTransaction(producerId));
  log.setMembership(1, MEMBERS);
  await log.closeSegment();
  for (const producerId of [1, 2, 3]) {
    await leader.appendBatch(marker({ baseOffset: log.logEndOffset, producerId, producerEpoch: 0 }, producerId !== 2));
  }
  for (const sequence of [1, 2]) await leader.append(inTransaction(3, sequence));
  const sent = await send(await log.exportSnapshot());
  assert.equal(sent.index, 10);
  const rest = await readAll(log, 3);
  await manager.close();
  return { sent, rest };
}

async function transactionsOf(log: PartitionLog): Promise<unknown> {
  const aborted = await log.abortedTransactions(0, log.logEndOffset);
  return { isStable: log.lastStableOffset === log.logEndOffset, aborted };
}

test('a recovery writes the markers again that only the state of a log includes', async () => {
  const { sent } = await snapshotAndRest();
  const nodes = new TestNodes();
  const options = { members: [1, 2, 3], featureLevel: { min: 1, max: SAFETY_LEVEL } };
  try {
    const started = await nodes.found(options.members, options);
    const topic = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: new Map(), configs: new Map() };
    await started[0]!.controller.createTopic(topic, { validateOnly: false });
    await nodes.sleep(500);
    await Promise.all(started.map((node) => node.kill()));
    const withLog = (use: (log: PartitionLog) => Promise<unknown>): Promise<void> =>
      nodes.recover([1], async ({ partitions }) => {
        await use(partitions.find((each) => each.topic === 't')!.log!);
        return false;
      });
    await withLog((log) => receive(log, sent));
    await nodes.recover([1], () => true);

    const expected = { isStable: true, aborted: [{ producerId: 2, firstOffset: 1 }] };
    let batches: Buffer[] = [];
    await withLog(async (log) => {
      assert.deepEqual(await transactionsOf(log), expected);
      batches = await readAll(log);
    });
    const manager = await openOn(newDisk().mount(), SMALL);
    const follower = await Writer.open(manager);
    for (const data of batches) await follower.appendBatch(data, batchHeader.partitionLeaderEpoch(data, 0));
    assert.deepEqual(await transactionsOf(follower.log), expected);
    await manager.close();
  } finally {
    await nodes.close();
  }
});

test('a copy that gets its lacking batches again after a recovery tracks them once', async () => {
  const { sent, rest } = await snapshotAndRest();
  const disk = newDisk();
  let manager = await openOn(disk.mount(), SMALL);
  const forced = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  await receive(forced, sent);
  await manager.checkpoint();
  await (await rebuildProducers(forced))?.apply();
  await forceSoleVoter(forced, 1, 9);
  disk.crash();

  manager = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(manager);
  assert.equal(writer.log.lastStableOffset, 0);
  for (const data of rest) {
    batchHeader.setPartitionLeaderEpoch(data, 0, 9);
    await writer.appendBatch(data, 9);
  }
  await manager.checkpoint();
  assert.deepEqual(await writer.log.abortedTransactions(0, 8), [{ producerId: 2, firstOffset: 1 }]);
  assert.equal(writer.log.lastStableOffset, 6);
  await manager.close();
});

/** Writes to the write-ahead log never end while `isStalled`. */
function withStalls(disk: Disk, isStalled: () => boolean): Disk {
  const open = disk.open.bind(disk);
  disk.open = async (path, options) => {
    const file = await open(path, options);
    const write = file.write.bind(file);
    if (path.endsWith('.wal')) file.write = (...all) => (isStalled() ? new Promise(() => {}) : write(...all));
    return file;
  };
  return disk;
}

test('a recovery tracks replaced entries that a crash has brought back', async () => {
  const disk = newDisk();
  let isStalled = false;
  let manager = await openOn(
    withStalls(disk.mount(), () => isStalled),
    SMALL,
  );
  let log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  log.append([dataEntry(1, batch({ baseOffset: 0, term: 1, ...inTransaction(1) }))], { term: 1, vote: 0, commit: 0 });
  while (log.durableIndex < 1) await settle();
  isStalled = true;
  log.append([dataEntry(1, batch({ baseOffset: 0, term: 2, values: ['v'] }), 2)], { term: 2, vote: 0, commit: 1 });
  log.commitTo(1);
  await manager.checkpoint();
  disk.crash();
  // As a recovery that is not approved does it.
  await (await openOn(disk.mount(), SMALL)).close();

  manager = await openOn(disk.mount(), SMALL);
  log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  assert.equal(log.lastTerm, 1);
  const rebuiltProducers = (await rebuildProducers(log))!;
  assert.deepEqual(
    rebuiltProducers.producers().map((each) => [each.currentTxnStartOffset, rebuiltProducers.wasCommitted(each)]),
    [[0, false]],
  );
  await rebuiltProducers.apply();
  await forceSoleVoter(log, 1, 9, [marker({ baseOffset: 0, producerId: 1, producerEpoch: 0 }, false)]);
  assert.deepEqual(await transactionsOf(log), { isStable: true, aborted: [{ producerId: 1, firstOffset: 0 }] });
  await manager.close();
});

const TERM = 1_000;

test('a survivor that has a snapshot, but not the entries after it, tracks the transactions from then on', async () => {
  const leaderManager = await openOn(new SimulatedDisk({ random: new SeededRandom(1) }).mount(), SMALL);
  const leader = await Writer.open(leaderManager);
  await leader.append(inTransaction(1));
  leader.log.setMembership(1, MEMBERS);
  await leader.log.closeSegment();
  for (let at = 0; at < 20; at++) await leader.append({ values: ['v'] });
  await leader.append(inTransaction(2));
  const sent = await send(await leader.log.exportSnapshot());
  assert.equal(sent.index, 1);
  await leaderManager.close();

  const disk = new SimulatedDisk({ random: new SeededRandom(2) });
  let manager = await openOn(disk.mount(), SMALL);
  const forced = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  await receive(forced, sent);
  const aborts = [1, 2].map((producerId) => marker({ baseOffset: 0, producerId, producerEpoch: 0 }, false));
  await forceSoleVoter(forced, 1, TERM, aborts);
  disk.crash();

  manager = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(manager);
  const { log } = writer;
  assert.equal(log.lastStableOffset, log.logEndOffset);
  const firstOffset = log.logEndOffset;
  await writer.append(inTransaction(3));
  await writer.appendBatch(
    marker({ baseOffset: firstOffset + 1, term: TERM, producerId: 3, producerEpoch: 0 }, false),
    TERM,
  );
  assert.deepEqual(await log.abortedTransactions(0, log.logEndOffset), [
    { producerId: 1, firstOffset: 0 },
    { producerId: 2, firstOffset: 21 },
    { producerId: 3, firstOffset },
  ]);
  assert.deepEqual(await log.abortedTransactions(firstOffset, log.logEndOffset), [{ producerId: 3, firstOffset }]);
  assert.ok(firstOffset > 21);
  await manager.close();
});

test('a survivor keeps its metadata if it knows of a log start, but lacks the snapshot there', async () => {
  const nodes = new TestNodes();
  const options = { members: [1, 2, 3], featureLevel: { min: 1, max: SAFETY_LEVEL } };
  try {
    const started = await nodes.found(options.members, options);
    const topic = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: new Map(), configs: new Map() };
    await started[0]!.controller.createTopic(topic, { validateOnly: false });
    await nodes.sleep(500);
    await Promise.all(started.map((node) => node.kill()));
    await nodes.recover([1], ({ controller }) => {
      const log = controller.found.get(logKey(METADATA_ID)) as UnifiedLog;
      // As a checkpoint leaves it that was written before these committed entries were.
      const start = { offset: log.logEndOffset + 2, index: log.lastIndex + 3 };
      log.entryLog.state.remote.load({ index: start.index, head: undefined, beginAt: 0, start });
      return true;
    });
    const survivor = await nodes.open(1, options);
    await survivor.start();
    await nodes.until(() => survivor.partition('t', 0)?.status.isLeader === true, 't has a leader');
    assert.deepEqual([...survivor.metadata.state.members.keys()], [1]);
  } finally {
    await nodes.close();
  }
});

test('a survivor that has the fence of a mirror from a snapshot, but not the records before it, forgets the fence', async () => {
  const leaderManager = await openOn(new SimulatedDisk({ random: new SeededRandom(1) }).mount(), SMALL);
  const leader = await Writer.open(leaderManager);
  await leader.append({ values: ['v'] });
  leader.log.setMembership(1, MEMBERS);
  await leader.log.closeSegment();
  await leader.append({ values: ['v'] });
  const note = { startOffset: 0, epochs: [], completeMs: 0 };
  const data = encodeLinkNote({ ...note, fence: { endOffset: 2, sourceEndOffset: 2, splitOffsets: [] } });
  leader.log.append([{ index: leader.log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data }]);
  await leader.append({ values: ['v'] });
  const sent = await send(await leader.log.exportSnapshot());
  await leaderManager.close();

  const manager = await openOn(new SimulatedDisk({ random: new SeededRandom(2) }).mount(), SMALL);
  const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  await receive(log, sent);
  assert.deepEqual([log.logEndOffset, log.linkNote?.fence?.endOffset], [1, 2]);
  await forceSoleVoter(log, 1, TERM);
  assert.deepEqual(log.linkNote, note);
  await manager.close();
});

test('a forced log commits its new entries only after all of them are durable', async (t) => {
  const manager = await openOn(new SimulatedDisk({ random: new SeededRandom(1) }).mount(), SMALL);
  const writer = await Writer.open(manager);
  const { log } = writer;
  await writer.append({ values: ['v'] });
  log.setMembership(1, MEMBERS);
  const append = t.mock.method(log, 'append');
  await forceSoleVoter(log, 1, TERM);
  const appends = append.mock.calls.map(({ arguments: [entries, state] }) => [entries.length > 0, state?.commit]);
  assert.deepEqual(appends, [
    [true, 1],
    [false, log.lastIndex],
  ]);
  await manager.close();
});
