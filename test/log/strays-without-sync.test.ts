import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { LogManager, PartitionLog } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS, send } from './snapshot-parts.ts';

const SETTINGS = { segmentBytesMax: 5_000, retentionMs: -1 };
const FIRST_FILE = `orders-0/${'0'.repeat(20)}.log`;

async function fill(manager: LogManager, count: number): Promise<PartitionLog> {
  const writer = await Writer.open(manager, ID, SETTINGS);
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
    const found = (await Writer.open(restarted, ID, SETTINGS)).log;
    assert.deepEqual(await readAll(found), found.lastIndex === sent.index ? await readAll(source) : old);
  }
});
