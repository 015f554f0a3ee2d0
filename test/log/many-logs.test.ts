import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { systemClock } from '../../src/base/index.ts';
import { EntryLog } from '../../src/log/entries/entry-log.ts';
import { DEFAULT_LOG_SETTINGS, type Disk, type LogManager } from '../../src/log/index.ts';
import { eventually } from '../support/patience.ts';
import { batch, dataEntry } from './batches.ts';
import { logId, openOn, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

const LOGS = 40;

function newDisk(): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(7) });
}

/** Appends a record to each of many logs. */
async function writeToMany(manager: LogManager): Promise<void> {
  for (let at = 0; at < LOGS; at++) await (await Writer.open(manager, logId(`t${at}`))).append();
}

test('deleting many logs does not list the whole data folder for each', async () => {
  const disk = newDisk();
  const first = await openOn(disk.mount());
  await writeToMany(first);
  await first.close();
  let lists = 0;
  const mounted = disk.mount();
  const list: Disk['list'] = (folder) => {
    if (folder === '') lists++;
    return mounted.list(folder);
  };
  const manager = await openOn(overridden(mounted, { list }));
  const before = lists;
  assert.equal(manager.found.length, LOGS);
  await Promise.all(manager.found.map((id) => manager.delete(id)));
  assert.equal(lists, before);
  assert.deepEqual(
    disk.paths().filter((path) => /^t\d+-0\//.test(path)),
    [],
  );
  await manager.close();
});

test('a clean stop flushes and syncs many logs in parallel, and leaves nothing to recover', async () => {
  const disk = newDisk();
  const mounted = disk.mount();
  let syncing = 0;
  let most = 0;
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    if (!path.endsWith('.log')) return file;
    const sync = async (): Promise<void> => {
      most = Math.max(most, ++syncing);
      await new Promise((resolve) => setImmediate(resolve));
      await file.sync();
      syncing--;
    };
    return overridden(file, { sync });
  };
  const manager = await openOn(overridden(mounted, { open }));
  await writeToMany(manager);
  await manager.close();
  assert.ok(most >= 8, `${most} at once`);
  const lines: unknown[] = [];
  const note = (facts: unknown): void => void lines.push(facts);
  const logger = { debug: note, info: note, warn: note, error: note, fatal: note };
  const again = await openOn(disk.mount(), { logger });
  assert.equal((lines[0] as { clean: boolean }).clean, true);
  for (const id of again.found) assert.equal((await Writer.open(again, id)).log.logEndOffset, 1);
  await again.close();
});

test('a clean stop on a slow disk ends in time, and the next start replays the rest from the write-ahead log', async () => {
  const disk = newDisk();
  const mounted = disk.mount();
  let nowMs = 0;
  const clock = { ...systemClock, monotonicMs: () => nowMs };
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    const sync = async (): Promise<void> => {
      nowMs += 1000;
      await file.sync();
    };
    return path.endsWith('.log') ? overridden(file, { sync }) : file;
  };
  const manager = await openOn(overridden(mounted, { open }), { clock });
  await writeToMany(manager);
  await manager.close();
  assert.ok(nowMs >= 10_000 && nowMs < LOGS * 1000, `${nowMs} ms`);
  const again = await openOn(disk.mount());
  assert.equal(again.found.length, LOGS);
  for (const id of again.found) assert.equal((await Writer.open(again, id)).log.highWatermark, 1);
  await again.close();
});

test('a clean stop does not create segments for many small logs: the next start replays the write-ahead log', async () => {
  const disk = newDisk();
  const mounted = disk.mount();
  let nowMs = 0;
  const clock = { ...systemClock, monotonicMs: () => nowMs };
  const open: Disk['open'] = async (path, options) => {
    const file = await mounted.open(path, options);
    const sync = async (): Promise<void> => {
      nowMs += 100;
      await file.sync();
    };
    return path.endsWith('.log') ? overridden(file, { sync }) : file;
  };
  const manager = await openOn(overridden(mounted, { open }), { clock });
  await writeToMany(manager);
  await manager.close();
  assert.ok(nowMs <= 2_500, `${nowMs} ms`);
  const lines: unknown[] = [];
  const note = (facts: unknown): void => void lines.push(facts);
  const logger = { debug: note, info: note, warn: note, error: note, fatal: note };
  const again = await openOn(disk.mount(), { logger });
  assert.equal((lines[0] as { clean: boolean }).clean, true);
  assert.equal(again.found.length, LOGS);
  for (const id of again.found) assert.equal((await Writer.open(again, id)).log.highWatermark, 1);
  await again.close();
});

test('when memory is short, a commit in one log does not lead to a search through all logs', async (t) => {
  const [count, tailBytesMax] = [200, 1 << 20];
  const manager = await openOn(newDisk().mount(), { tailBytesMax });
  const logs = await Promise.all(
    Array.from({ length: count }, (_, at) => manager.open(logId('t', at), DEFAULT_LOG_SETTINGS)),
  );
  // As after a crash: memory is full of entries that are not known to be committed.
  for (const log of logs) log.append([dataEntry(1, batch({ baseOffset: 0, values: ['x'.repeat(5_000)] }))]);
  await (await Writer.open(manager, logId('last'))).append();
  assert.ok(manager.metrics.unflushedBytes > 0.9 * tailBytesMax);
  const looks = (['unflushedBytes', 'hasFlushable'] as const).map((name) => t.mock.getter(EntryLog.prototype, name));
  for (const log of logs) {
    log.commitTo(1);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await eventually(() => manager.metrics.unflushedBytes <= tailBytesMax / 2, 'memory is freed');
  const total = looks.reduce((sum, look) => sum + look.mock.callCount(), 0);
  assert.ok(total < 20 * count, `${total} looks at ${count} logs`);
  await manager.close();
});
