import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { LogError } from '../../src/log/index.ts';
import { MaintenanceQueue } from '../../src/log/maintenance/maintenance-queue.ts';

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
