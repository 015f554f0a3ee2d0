import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { forceSoleVoter } from '../../src/cluster/majority-loss/forced-log.ts';
import { rebuildProducers } from '../../src/cluster/majority-loss/stored-logs.ts';
import { DEFAULT_LOG_SETTINGS, type Disk, type PartitionLog } from '../../src/log/index.ts';
import { SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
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
