import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { METADATA_ID } from '../../src/cluster/data-folder/metadata-opener.ts';
import { forceSoleVoter } from '../../src/cluster/majority-loss/forced-log.ts';
import { DEFAULT_LOG_SETTINGS, encodeLinkNote, logKey } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { type batch, marker } from '../log/batches.ts';
import { ID, openOn, SMALL, Writer } from '../log/opened.ts';
import { MEMBERS, receive, send } from '../log/snapshot-parts.ts';
import { TestNodes } from './nodes.ts';

const TERM = 1_000;

function inTransaction(producerId: number): Omit<Parameters<typeof batch>[0], 'baseOffset'> {
  return { producerId, producerEpoch: 0, baseSequence: 0, attributes: 0x10, values: ['v'] };
}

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
