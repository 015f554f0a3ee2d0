import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskWatch } from '../../src/replication/disk-watch.ts';

test('a disk hangs when one commit has waited for 20 s in which the process ran', () => {
  const watch = new DiskWatch();
  watch.look(7, 0);
  watch.look(7, 25_000);
  assert.equal(watch.isHung, false);
  for (let nowMs = 25_000; nowMs <= 43_000; nowMs += 250) watch.look(7, nowMs);
  assert.equal(watch.isHung, true);
  watch.look(8, 43_250);
  assert.equal(watch.isHung, false);
});
