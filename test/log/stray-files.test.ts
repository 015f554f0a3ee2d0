import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import type { Disk, LogManager, PartitionLog } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { buildBatch, readRecords } from '../../src/protocol/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS, send } from './snapshot-parts.ts';

const FIRST = 'orders-0/00000000000000000000';
const COMPACTED = { cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0.01, fileDeleteDelayMs: 0 };

async function until(condition: () => boolean): Promise<void> {
  for (let hops = 0; !condition() && hops < 5_000; hops++) await new Promise((resolve) => setImmediate(resolve));
}

test('a compaction that begins while strays are removed keeps its file, although a stray had the name', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const options = { walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };
  const before = disk.mount();
  const first = await openOn(before, { ...options, clock: new ManualClock() });
  const writer = await Writer.open(first, ID, COMPACTED);
  for (const [baseOffset, key] of ['a', 'b', 'c'].entries()) {
    const record = { key: Buffer.from(key), value: Buffer.from(key), timestamp: 1 };
    await writer.appendBatch(buildBatch([record], { baseOffset, partitionLeaderEpoch: 1 }));
    await writer.log.closeSegment();
  }
  // What a kill in the first compaction leaves.
  for (const suffix of ['.index', '.log'])
    await (await before.open(`${FIRST}${suffix}.1.cleaned`, { create: true, write: true })).close();
  await first.close();

  const mounted = disk.mount();
  const [mayRead, mayRemove] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let [isArmed, isMapping, isRemoving] = [false, false, false];
  const open: Disk['open'] = async (path, how) => {
    if (isArmed && !isMapping && path === `${FIRST}.log`) {
      isMapping = true;
      await mayRead.promise;
    }
    return await mounted.open(path, how);
  };
  // The removal of the first stray is slow.
  const remove: Disk['remove'] = async (path) => {
    await mounted.remove(path);
    if (!isMapping || isRemoving || path !== `${FIRST}.index.1.cleaned`) return;
    isRemoving = true;
    await mayRemove.promise;
  };
  const clock = new ManualClock();
  const manager = await openOn(overridden(mounted, { open, remove }), { ...options, clock });
  const log = (await Writer.open(manager, ID, COMPACTED)).log as UnifiedLog;
  isArmed = true;
  clock.advance(15_000);
  await until(() => isMapping);
  assert.ok(isMapping, 'compaction reads the keys');
  const round = manager.runPeriodicTasks();
  await until(() => isRemoving);
  assert.ok(isRemoving, 'retention removes strays');
  mayRead.resolve();
  await until(() => log.segments.cleanCount > 0);
  mayRemove.resolve();
  await round;

  const records = (await readAll(log)).flatMap((bytes) => readRecords(bytes, 0, { uncompressedBytesMax: 1 << 20 }));
  assert.deepEqual(
    records.map(({ key }) => `${key}`),
    ['a', 'b', 'c'],
  );
});

const SMALL_SEGMENTS = { segmentBytesMax: 5_000, retentionMs: -1 };
const FIRST_FILE = `orders-0/${'0'.repeat(20)}.log`;

async function fill(manager: LogManager, count: number): Promise<PartitionLog> {
  const writer = await Writer.open(manager, ID, SMALL_SEGMENTS);
  for (let at = 0; at < count; at++) await writer.append({ values: ['x'.repeat(900)] });
  await writer.log.closeSegment();
  return writer.log;
}

test('with sync off, retention removes replaced segments only after the frame that replaces them is synced', async (t) => {
  const leader = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => leader.kill());
  const source = await fill(await openOn(leader.mount(), { ...SMALL, clock: new ManualClock() }), 60);
  source.setMembership(1, MEMBERS);
  await source.deleteRecordsBefore(30);
  const sent = await send(await source.exportSnapshot());

  for (let seed = 1; seed <= 8; seed++) {
    const simulated = new SimulatedDisk({ random: new SeededRandom(seed) });
    t.after(() => simulated.kill());
    const mounted = simulated.mount();
    const crashed = Promise.withResolvers<void>();
    let whileListing: (() => Promise<void>) | undefined;
    const disk = overridden(mounted, {
      async list(folder) {
        if (folder === 'orders-0') {
          const meanwhile = whileListing;
          whileListing = undefined;
          await meanwhile?.();
        }
        return await mounted.list(folder);
      },
      async remove(path) {
        await mounted.remove(path);
        if (path !== FIRST_FILE) return;
        // The file system commits its journal.
        await mounted.syncFolder('orders-0');
        simulated.crash();
        crashed.resolve();
      },
    });
    const manager = await openOn(disk, { ...SMALL, sync: false, clock: new ManualClock() });
    const log = await fill(manager, 20);
    await manager.checkpoint();
    const old = await readAll(log);
    const install = await log.installSnapshot(sent.manifest);
    for (const [at, bytes] of sent.segments.entries()) await install.write(at, 0, bytes);
    whileListing = () => install.finish();
    void manager.runPeriodicTasks();
    await crashed.promise;

    const restarted = await openOn(simulated.mount(), { ...SMALL, sync: false, clock: new ManualClock() });
    const found = (await Writer.open(restarted, ID, SMALL_SEGMENTS)).log;
    assert.deepEqual(await readAll(found), found.lastIndex === sent.index ? await readAll(source) : old);
  }
});
