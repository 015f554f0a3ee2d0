import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { encodeRemoteHead, memoryDisk, type PartitionLog } from '../../src/log/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { batch } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const KEPT = { retentionMs: -1 };
const TIERED = { ...KEPT, remoteEnabled: true, localRetentionMs: -1, localRetentionBytes: -1 };
const TIMES = [9_000, 1_000, 2_000, 3_000];
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const BATCH_BYTES = batch({ baseOffset: 0 }).length;

/** A log with one segment, whose first two records have expired in the object store. */
async function expiredInStore(t: TestContext): Promise<PartitionLog> {
  const manager = await openOn(memoryDisk(), SMALL);
  t.after(() => manager.close());
  const writer = await Writer.open(manager, ID, TIERED);
  const { log } = writer;
  for (const time of TIMES) await writer.append({ timestamps: [time] });
  await log.closeSegment();
  const data = encodeRemoteHead({ startOffset: 2, endOffset: 4, sizeBytes: 1, manifest: 'm', epochs: [[1, 0]] });
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data }]);
  await log.resume();
  await manager.runPeriodicTasks();
  assert.equal(log.logStartOffset, 2);
  return log;
}

test('a timestamp search passes local records that have expired in the object store', async (t) => {
  const log = await expiredInStore(t);
  assert.equal((await log.offsetForTimestamp(0, 4))?.offset, 2);
});

test('the largest timestamp is not that of a record that has expired in the object store', async (t) => {
  const log = await expiredInStore(t);
  assert.equal((await log.maxTimestamp(4))?.offset, 3);
});

test('a timestamp search is not stopped by damage in deleted records', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, KEPT);
  for (let at = 0; at < 10; at++) await writer.append({ timestamps: [at * 1_000] });
  await writer.log.closeSegment();
  await first.close();
  disk.rot(PATH, 5 * BATCH_BYTES - 2);

  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, KEPT);
  await log.deleteRecordsBefore(5);
  assert.equal((await readAll(log)).length, 5);
  assert.equal((await log.offsetForTimestamp(0, 10))?.offset, 5);
  assert.equal((await log.maxTimestamp(10))?.offset, 9);
});
