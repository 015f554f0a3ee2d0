import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DiskError } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { firstValues, ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

for (const how of ['delete', 'giveUp'] as const) {
  test(`a log keeps its records in a folder that ${how} has removed only in part`, async (t) => {
    const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
    t.after(() => simulated.kill());
    const mounted = simulated.mount();
    const disk = overridden(mounted, {
      async rename(from, to) {
        if (from === 'orders-0') throw new DiskError('ENOSPC', 'no room');
        await mounted.rename(from, to);
      },
      async removeFolder(path) {
        if (path !== 'orders-0') return await mounted.removeFolder(path);
        await mounted.remove(`${path}/00000000000000000000.log`);
        throw new DiskError('ENOSPC', 'no room');
      },
    });
    const options = { ...SMALL, clock: new ManualClock() };
    const manager = await openOn(disk, options);
    const old = await Writer.open(manager);
    await old.append({ values: ['old'] });
    await old.log.closeSegment();
    await assert.rejects(manager[how](ID, 'it is damaged'), { code: 'ENOSPC' });

    await (await Writer.open(manager)).append({ values: ['new'] });
    await manager.close();
    const { log } = await Writer.open(await openOn(simulated.mount(), options));
    assert.deepEqual(firstValues(await readAll(log)), ['new']);
  });
}

test('a log keeps its records after the files of its predecessor have gone missing', async (t) => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => simulated.kill());
  const disk = simulated.mount();
  const options = { ...SMALL, clock: new ManualClock() };
  const manager = await openOn(disk, options);
  const old = await Writer.open(manager);
  await old.append({ values: ['old'] });
  await old.log.closeSegment();
  await disk.removeFolder('orders-0');
  await manager.giveUp(ID, 'it is damaged');

  await (await Writer.open(manager)).append({ values: ['new'] });
  await manager.close();
  const { log } = await Writer.open(await openOn(simulated.mount(), options));
  assert.deepEqual(firstValues(await readAll(log)), ['new']);
});

test('a slow read of a deleted log does not return the records of its successor', async (t) => {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => simulated.kill());
  const mounted = simulated.mount();
  const options = { ...SMALL, clock: new ManualClock() };
  const first = await openOn(mounted, options);
  await (await Writer.open(first)).append({ values: ['old'] });
  await first.close();

  const [reached, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let opens = 0;
  const disk = overridden(mounted, {
    async open(path, how) {
      if (path.endsWith('.log') && opens++ === 0) {
        reached.resolve();
        await resumed.promise;
      }
      return await mounted.open(path, how);
    },
  });
  const manager = await openOn(disk, options);
  const reading = readAll((await Writer.open(manager)).log);
  await reached.promise;
  await manager.delete(ID);
  const next = await Writer.open(manager, { ...ID, topicId: 'AAAAAAAAAAAAAAAAAAAAAg' });
  await next.append({ values: ['new'] });
  await next.log.closeSegment();
  resumed.resolve();
  await assert.rejects(reading, { reason: 'closed' });
});
