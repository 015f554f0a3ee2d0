import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { LogError } from '../../src/log/index.ts';
import { MaintenanceQueue } from '../../src/log/maintenance/maintenance-queue.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';

test('a failure rejects waiting and later jobs without running them, and lets the current one end', async () => {
  const queue = new MaintenanceQueue({ nextJob: () => undefined, onError: assert.ifError });
  const failure = new LogError('io-error', 'the sync failed');
  const current = Promise.withResolvers<string>();
  const jobs = [queue.run(() => current.promise), queue.run(async () => 'waiting')];
  queue.fail(failure);
  jobs.push(queue.run(async () => 'later'));
  current.resolve('done');
  const outcomes = jobs.map((job) => Promise.race([job.catch((error) => error), turn('pending')]));
  assert.deepEqual(await Promise.all(outcomes), ['done', failure, failure]);
});

test('after a failed sync, no new log takes the folder that a given-up log could not leave', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), { ...SMALL, onFatal() {} });
  const writer = await Writer.open(manager);
  await writer.append();
  await writer.log.closeSegment();
  disk.failsNextSync = true;
  await assert.rejects(manager.checkpoint());
  await assert.rejects(manager.giveUp(ID, 'it is damaged'));
  await assert.rejects(Writer.open(manager), { reason: 'io-error' });
  await manager.close();
  await (await openOn(disk.mount(), SMALL)).close();
  assert.match(disk.paths().join(), /\.kept\/0+\.log/);
});
