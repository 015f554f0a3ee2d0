import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { waitUntil } from '../../../src/server/test-mode/wait.ts';

test('a wait for a cluster that does not answer reports the time that it took', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const waiting = waitUntil('records', () => new Promise(() => {}), 500);
  t.mock.timers.tick(11_000);
  await assert.rejects(waiting, /waited 11000 ms for records, but the cluster does not answer/);
});

test('the longest timeout does not end a wait at once', async () => {
  let looks = 0;
  await waitUntil('the third look', () => setImmediate(++looks < 3 ? 'it is too early' : undefined), 2 ** 31 - 1);
  assert.equal(looks, 3);
});
