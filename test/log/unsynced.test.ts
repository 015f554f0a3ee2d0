import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LOG_SETTINGS, type LogManager, type LogManagerOptions } from '../../src/log/index.ts';
import { ConfChangeTransition, EntryKind, encodeConfChange } from '../../src/raft/index.ts';
import { ManualClock } from './manual-clock.ts';
import { firstValues, ID, logId, openOn, readAll, Writer } from './opened.ts';

const LIMITS = { tailBytesMax: 64_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };

function open(disk: SimulatedDisk, options: Partial<LogManagerOptions> = {}): Promise<LogManager> {
  return openOn(disk.mount(), { ...LIMITS, sync: false, ...options });
}

async function fill(manager: LogManager, writer: Writer, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await manager.waitForRoom();
    await writer.append({ values: [`${writer.log.logEndOffset}`.padEnd(40, '.')] });
  }
}

test('with sync off, a power loss removes only the newest records, and the node starts', async () => {
  for (let seed = 1; seed <= 12; seed++) {
    const disk = new SimulatedDisk({ random: new SeededRandom(seed) });
    const manager = await open(disk);
    await fill(manager, await Writer.open(manager), 20 * seed);
    disk.crash();
    const second = await open(disk);
    const writer = await Writer.open(second);
    const kept = writer.log.logEndOffset;
    await fill(second, writer, 10);
    disk.kill();
    // A start with sync does not take the remnants for damage.
    const third = await open(disk, { sync: true });
    const values = firstValues(await readAll((await Writer.open(third)).log));
    const expected = Array.from({ length: kept + 10 }, (_, at) => `${at}`.padEnd(40, '.'));
    assert.deepEqual(values, expected, `seed ${seed}`);
    await third.close();
  }
});

test('with sync off, a checkpoint contains no membership whose change a power loss can remove', async () => {
  const data = encodeConfChange({ transition: ConfChangeTransition.Auto, changes: [], context: Buffer.alloc(0) });
  const members = { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
  for (let seed = 1; seed <= 16; seed++) {
    const disk = new SimulatedDisk({ random: new SeededRandom(seed) });
    const manager = await open(disk);
    const busy = await Writer.open(manager, logId('busy'));
    await fill(manager, busy, 10);
    const { log } = await Writer.open(manager, logId('idle'));
    log.append([{ index: 1, term: 1, kind: EntryKind.ConfChange, data }]);
    await fill(manager, busy, 1);
    log.setMembership(1, members);
    await manager.runPeriodicTasks();
    await fill(manager, busy, 300);
    disk.crash();
    const again = await open(disk);
    const found = await again.open(logId('idle'), DEFAULT_LOG_SETTINGS);
    assert.ok(found.membershipIndex <= found.lastIndex, `seed ${seed}: ${found.membershipIndex} > ${found.lastIndex}`);
    await again.close();
  }
});

const VALUE_BYTES = 1000;
const BLOCK_BYTES = 4096;
/** Position in a commit's header. */
const GENERATION_AT = 16;

async function fillWithKeys(manager: LogManager, writer: Writer, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await manager.waitForRoom();
    await writer.append({
      keys: [`${writer.log.logEndOffset % 7}`],
      values: [`${writer.log.logEndOffset}`.padEnd(VALUE_BYTES, '.')],
    });
  }
}

test('with sync off, a power loss after DeleteRecords takes no partition offline', async () => {
  const failures: string[] = [];
  for (let seed = 1; seed <= 8; seed++) {
    const disk = new SimulatedDisk({ random: new SeededRandom(seed) });
    const settings = { ...DEFAULT_LOG_SETTINGS, segmentBytesMax: 10 * VALUE_BYTES };
    const manager = await open(disk);
    const writer = await Writer.open(manager, ID, settings);
    await fillWithKeys(manager, writer, 150 + seed);
    await writer.log.deleteRecordsBefore(100);
    await manager.runPeriodicTasks();
    await fillWithKeys(manager, writer, 2);
    disk.crash();
    const again = await open(disk);
    const { log } = await Writer.open(again, ID, settings);
    await readAll(log).catch((error: Error) => failures.push(`seed ${seed}: ${error.message}`));
    await again.close();
  }
  assert.deepEqual(failures, []);
});

test('with sync off, a power loss after compaction takes no partition offline', async () => {
  const failures: string[] = [];
  for (let seed = 1; seed <= 8; seed++) {
    const disk = new SimulatedDisk({ random: new SeededRandom(seed) });
    const settings = {
      ...DEFAULT_LOG_SETTINGS,
      segmentBytesMax: 10 * VALUE_BYTES,
      cleanupDelete: false,
      cleanupCompact: true,
      minCleanableDirtyRatio: 0.01,
    };
    const clock = new ManualClock();
    const manager = await open(disk, { clock });
    const writer = await Writer.open(manager, ID, settings);
    await fillWithKeys(manager, writer, 150 + seed);
    await manager.runPeriodicTasks();
    await fillWithKeys(manager, writer, 2);
    disk.crash();
    const again = await open(disk, { clock });
    const { log } = await Writer.open(again, ID, settings);
    await readAll(log).catch((error: Error) => failures.push(`seed ${seed}: ${error.message}`));
    await again.close();
  }
  assert.deepEqual(failures, []);
});

test('remains of unsynced commits after a power loss do not stop a later start with sync on', async () => {
  const failures: string[] = [];
  for (let count = 250; count < 300; count += 24) {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const manager = await open(disk);
    const writer = await Writer.open(manager);
    // The first block of each WAL file, as it was before the file was reused.
    const present = new Map<string, Buffer>();
    const before = new Map<string, Buffer>();
    let newest = '';
    let checkpointBefore: Buffer = Buffer.alloc(0);
    for (let at = 0; at < count; at++) {
      const checkpoint = Buffer.from(disk.contents('checkpoint'));
      await fillWithKeys(manager, writer, 1);
      for (const path of disk.paths().filter((each) => each.endsWith('.wal'))) {
        const block = disk.contents(path).subarray(0, BLOCK_BYTES);
        const was = present.get(path);
        if (was?.readDoubleLE(GENERATION_AT) !== block.readDoubleLE(GENERATION_AT)) {
          newest = path;
          checkpointBefore = checkpoint;
          if (was !== undefined) before.set(path, was);
        }
        present.set(path, block);
      }
    }
    // Everything in the newest file has reached the disk except its first block, so no checkpoint has synced it.
    disk.kill();
    for (const path of ['checkpoint', 'checkpoint.copy']) {
      const checkpoint = await disk.mount().open(path, { write: true });
      await checkpoint.truncate(0);
      await checkpoint.write(checkpointBefore, 0, checkpointBefore.length, 0);
    }
    const file = await disk.mount().open(newest, { write: true });
    await file.write(before.get(newest)!, 0, BLOCK_BYTES, 0);
    await file.sync();

    const second = await open(disk);
    const again = await Writer.open(second);
    await again.append();
    const kept = (await readAll(again.log)).length;
    await second.close();
    try {
      const third = await open(disk, { sync: true });
      assert.equal((await readAll((await Writer.open(third)).log)).length, kept);
      await third.close();
    } catch (error) {
      failures.push(`${count} records: ${(error as Error).message}`);
    }
  }
  assert.deepEqual(failures, []);
});

test('after a power loss with sync off, the log opens with sync on', async () => {
  const failures: string[] = [];
  for (let seed = 1; seed <= 8; seed++) {
    const disk = new SimulatedDisk({ random: new SeededRandom(seed) });
    const manager = await open(disk);
    await fillWithKeys(manager, await Writer.open(manager), 20 + 5 * seed);
    disk.crash();
    try {
      const second = await open(disk, { sync: true });
      const writer = await Writer.open(second);
      assert.equal(writer.log.failure, undefined);
      await fillWithKeys(second, writer, 10);
      const expected = await readAll(writer.log);
      disk.crash();
      const third = await open(disk, { sync: true });
      assert.deepEqual(await readAll((await Writer.open(third)).log), expected);
      await third.close();
    } catch (error) {
      failures.push(`seed ${seed}: ${(error as Error).message}`);
    }
  }
  assert.deepEqual(failures, []);
});
