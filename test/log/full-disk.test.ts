import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DEFAULT_LOG_SETTINGS, type Disk, type DiskFile, type LogError } from '../../src/log/index.ts';
import { batch, dataEntry } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const CHECK_MS = 1_000;

async function settle(): Promise<void> {
  for (let hops = 0; hops < 300; hops++) await new Promise((resolve) => setImmediate(resolve));
}

test('on a full disk, retention frees space even if hard states have filled the write-ahead log', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(3) });
  const clock = new ManualClock();
  const limits = { tailBytesMax: 40_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };
  const manager = await openOn(disk.mount(), {
    clock,
    ...limits,
    maintenance: () => ({ retentionCheckMs: CHECK_MS }),
  });
  const settings = { ...DEFAULT_LOG_SETTINGS, segmentBytesMax: 10_000, retentionMs: 600_000, fileDeleteDelayMs: 5_000 };
  const writer = await Writer.open(manager, logId('t'), settings);
  const votes = await Writer.open(manager, logId('votes'), settings);
  const append = async (): Promise<boolean> => {
    await manager.waitForRoom();
    return writer.append({ values: ['x'.repeat(900)], timestamps: [clock.nowMs] }).then(
      () => true,
      () => false,
    );
  };
  for (let at = 0; at < 100; at++) assert.ok(await append());
  await settle();
  disk.capacityBytes = disk.usedBytes;
  while (await append());
  // Elections continue.
  for (let term = 1; term < 5_000 && votes.error === undefined; term++) {
    votes.log.append([], { term, vote: 1, commit: 0 });
    for (let hops = 0; hops < 3; hops++) await new Promise((resolve) => setImmediate(resolve));
  }
  assert.equal(votes.error?.reason, 'disk-full');
  clock.advance(700_000);
  for (let turns = 0; turns < 20; turns++) {
    await settle();
    clock.advance(CHECK_MS);
  }
  await settle();
  assert.ok(await append(), 'all that was there is too old, so there is room');
  await manager.close();
});

test('a membership is never written before its entries, even if a full disk rejected these first', async () => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(3) });
  const mounted = simulated.mount();
  let hangs = false;
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    const write: DiskFile['write'] = (...piece) =>
      hangs && piece[2] > 1 << 20 ? new Promise(() => undefined) : file.write(...piece);
    return path.startsWith('wal/') ? overridden(file, { write }) : file;
  };
  const limits = { tailBytesMax: 32 << 20, walBytesMax: 64 << 20, walSlotBytes: 1 << 20 };
  const manager = await openOn(overridden(mounted, { open }), limits);
  const { log } = new Writer(await manager.open(logId('t'), DEFAULT_LOG_SETTINGS));
  let failure: LogError | undefined;
  log.setProgressListener({
    onWritten: () => undefined,
    onDurable: () => undefined,
    onFailed: (error) => {
      failure = error;
    },
  });
  // From a deposed leader: no other replica has them.
  log.append([1, 2, 3].map((index) => dataEntry(index, batch({ baseOffset: index - 1 }))));
  await settle();
  simulated.capacityBytes = simulated.usedBytes;
  // The other replicas commit an entry for which this disk has no room, and with it a membership change.
  const large = batch({ baseOffset: 0, term: 2, values: ['x'.repeat((4 << 20) + 100)] });
  log.append([dataEntry(1, large, 2)]);
  log.commitTo(1);
  log.setMembership(1, { voters: [1, 2, 3], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false });
  await settle();
  assert.equal(failure?.reason, 'disk-full');
  simulated.capacityBytes = Number.POSITIVE_INFINITY;
  hangs = true;
  void log.resume();
  await settle();
  simulated.crash();

  const again = await openOn(simulated.mount(), limits);
  const found = await again.open(logId('t'), DEFAULT_LOG_SETTINGS);
  assert.equal(found.commitIndex, 0, 'entries that were replaced are not taken for committed');
  await again.close();
});

test('the reserve counts a write that needs a file of its own in the write-ahead log, before the next measurement', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), { walSlotBytes: 1 << 16, reserveBytes: () => 1 << 20 });
  const writer = await Writer.open(manager);
  await writer.append({ values: ['first'] });
  disk.capacityBytes = disk.usedBytes + (2 << 20);
  await manager.space.measure();
  const appending = writer.append({ values: ['x'.repeat(600_000)] });
  assert.equal(manager.space.isAtReserve, true, 'while it is queued');
  await appending;
  assert.equal(manager.space.isAtReserve, true, 'once it is written');
  await manager.close();
});
