import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import {
  DEFAULT_LOG_SETTINGS,
  type Disk,
  type LogManager,
  type LogManagerOptions,
  type PartitionLog,
} from '../../src/log/index.ts';
import type { Entry } from '../../src/raft/index.ts';
import { batch, dataEntry, noOp } from './batches.ts';
import { logId, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const SLOT_BYTES = 1 << 16;
const LARGE_BYTES = 40_000;
const LIMITS = { tailBytesMax: 1 << 20, walBytesMax: 8 * SLOT_BYTES, walSlotBytes: SLOT_BYTES };

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

async function until(isTrue: () => boolean): Promise<void> {
  for (let turns = 0; turns < 20_000; turns++) {
    if (isTrue()) return;
    await turn();
  }
  assert.fail('what was waited for does not come');
}

/**
 * Wraps `disk`: writes to files whose path begins with `prefix` wait for `before`, and their syncs take `syncTurns`
 * turns of the event loop.
 */
function slowed(disk: Disk, prefix: string, before: (bytes: number) => Promise<void>, syncTurns = 0): Disk {
  const open: Disk['open'] = async (path, options) => {
    const file = await disk.open(path, options);
    if (!path.startsWith(prefix)) return file;
    return overridden(file, {
      write: async (buffer, offset, length, position) => {
        await before(length);
        await file.write(buffer, offset, length, position);
      },
      sync: async () => {
        for (let turns = 0; turns < syncTurns; turns++) await turn();
        await file.sync();
      },
    });
  };
  return overridden(disk, { open });
}

function appended(log: PartitionLog, entries: readonly Entry[]): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const last = entries.at(-1)!;
  log.setProgressListener({
    onWritten: () => undefined,
    onDurable: (index, term) => index === last.index && term === last.term && resolve(),
    onFailed: reject,
  });
  log.append(entries);
  return promise;
}

test('a crash between the commits that carry uncommitted entries forward loses none of them', async () => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(3), delay: turn });
  const limits = {
    tailBytesMax: 32 << 20,
    walBytesMax: 16 << 20,
    walSlotBytes: 1 << 20,
    directSegmentWrites: () => false,
  };
  let isArmed = false;
  let hangs = false;
  // Syncs of segments take long.
  const slow = slowed(simulated.mount(), 'busy-0/', async () => undefined, 50);
  const disk = slowed(slow, 'wal/', async (bytes) => {
    if (hangs) await new Promise(() => undefined);
    // Hangs at the first commit with entries that are carried forward: it has as many frames as possible.
    if (isArmed && bytes > 16_384 * 40) hangs = true;
  });
  const manager = await openOn(disk, limits);
  const waiting = await manager.open(logId('waiting'), DEFAULT_LOG_SETTINGS);
  const count = 20_000;
  await appended(
    waiting,
    Array.from({ length: count }, (_, at) => noOp(at + 1)),
  );
  isArmed = true;
  const busy = await Writer.open(manager, logId('busy'));
  while (!hangs) {
    await Promise.race([busy.append({ values: ['x'.repeat(200_000)] }), until(() => hangs)]);
  }
  const { checkpointCount } = manager.metrics;
  await until(() => manager.metrics.checkpointCount > checkpointCount);
  simulated.crash();

  const again = await openOn(simulated.mount(), limits);
  const { failure, lastIndex } = await again.open(logId('waiting'), DEFAULT_LOG_SETTINGS);
  assert.equal(failure, undefined);
  assert.equal(lastIndex, count, 'what was reported durable is there');
  await again.close();
});

/** Starts a server whose write-ahead log is full and waits for a checkpoint. It hangs after that checkpoint. */
async function waitingForRoom(
  simulated: SimulatedDisk,
  limits: Partial<LogManagerOptions>,
  fill: (manager: LogManager) => Promise<void>,
  last: () => void,
): Promise<void> {
  const flushing = Promise.withResolvers<void>();
  let isFlushing = false;
  let hangs = (): boolean => false;
  const slow = slowed(simulated.mount(), 'busy-0/', async () => {
    isFlushing = true;
    await flushing.promise;
  });
  const disk = slowed(slow, 'wal/', async () => {
    if (hangs()) await new Promise(() => undefined);
  });
  const manager = await openOn(disk, { ...limits, directSegmentWrites: () => false });
  const busy = await Writer.open(manager, logId('busy'));
  // Flushes take long.
  for (let at = 0; at < 2; at++) await busy.append({ values: ['x'.repeat(LARGE_BYTES)] });
  await until(() => isFlushing);
  await fill(manager);
  const { checkpointCount } = manager.metrics;
  hangs = () => manager.metrics.checkpointCount > checkpointCount;
  last();
  for (let turns = 0; turns < 50; turns++) await turn();
  flushing.resolve();
  await until(hangs);
  for (let turns = 0; turns < 50; turns++) await turn();
}

/** An entry that fills more than half a WAL file. */
function large(index: number, term: number): Entry {
  return dataEntry(index, batch({ baseOffset: index - 1, term, values: ['x'.repeat(LARGE_BYTES)] }), term);
}

test('truncated entries whose first part was in a reused WAL file are not reported as damage', async () => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(3), delay: turn });
  let log!: PartitionLog;
  const fill = async (manager: LogManager): Promise<void> => {
    log = await manager.open(logId('replaced'), DEFAULT_LOG_SETTINGS);
    // One entry per WAL file, none of them committed.
    for (let index = 1; index <= 6; index++) await appended(log, [large(index, 1)]);
  };
  // A new leader replaces them; no WAL file is free for that before the next checkpoint.
  await waitingForRoom(simulated, LIMITS, fill, () => log.append([large(1, 2)], { term: 2, vote: 0, commit: 0 }));
  simulated.crash();
  // The remnants stay for several starts.
  for (let start = 0; start < 3; start++) {
    const again = await openOn(simulated.mount(), LIMITS);
    const found = await again.open(logId('replaced'), DEFAULT_LOG_SETTINGS);
    assert.equal(found.failure, undefined);
    if (start === 1) await again.close();
    else simulated.kill();
  }
});

test('a checkpoint contains no membership whose entry is not on disk yet', async () => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(3), delay: turn });
  let log!: PartitionLog;
  const fill = async (manager: LogManager): Promise<void> => {
    const other = await manager.open(logId('other'), DEFAULT_LOG_SETTINGS);
    for (let index = 1; index <= 6; index++) await appended(other, [large(index, 1)]);
    log = await manager.open(logId('replaced'), DEFAULT_LOG_SETTINGS);
    // From a leader that reached no other replica.
    await appended(
      log,
      [1, 2, 3].map((index) => noOp(index)),
    );
  };
  const members = { voters: [1, 2, 3], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
  await waitingForRoom(simulated, LIMITS, fill, () => {
    log.append([large(1, 2)], { term: 2, vote: 0, commit: 0 });
    // The other replicas were faster.
    log.commitTo(1);
    log.setMembership(1, members);
  });
  simulated.crash();

  const again = await openOn(simulated.mount(), LIMITS);
  const found = await again.open(logId('replaced'), DEFAULT_LOG_SETTINGS);
  assert.equal(found.failure, undefined);
  assert.equal(found.commitIndex, 0, 'entries that were to be replaced are not taken for committed');
  assert.equal(found.membershipIndex, 0);
  await again.close();
});

test('a checkpoint keeps the WAL file of a commit whose owners are still being notified', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), SMALL);
  const ids = Array.from({ length: 1_000 }, (_, partition) => logId('voting', partition));
  const logs = await Promise.all(ids.map((id) => manager.open(id, DEFAULT_LOG_SETTINGS)));
  const busy = await Writer.open(manager);
  await busy.log.resume();
  for (const log of logs) log.append([], { term: 7, vote: 2, commit: 0 });
  // This is too large for the same commit, and needs the next file, which makes a checkpoint due.
  await busy.append({ values: ['x'.repeat(4 << 20)] });
  assert.ok(logs.every(({ durableHardState }) => durableHardState.vote === 2));
  disk.kill();
  const again = await openOn(disk.mount(), SMALL);
  const found = await Promise.all(ids.map((id) => again.open(id, DEFAULT_LOG_SETTINGS)));
  assert.equal(found.filter(({ hardState }) => hardState.vote !== 2).length, 0);
});
