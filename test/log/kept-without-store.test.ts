import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { silentLogger } from '../../src/base/index.ts';
import { encodeRemoteHead, type LogManager, memoryDisk } from '../../src/log/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { manifestKey, RemoteReads } from '../../src/tiering/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { settle } from './snapshot-parts.ts';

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
