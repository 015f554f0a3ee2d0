import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setIntervalTimer } from '../../src/base/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

const MINUTE_MS = 60_000;

test('a long interval ends on time, within a minute after it is lowered, and not after it is cancelled', () => {
  const clock = new ManualClock(0);
  const ended: Record<string, number> = {};
  const start = (name: string, intervalMs: () => number) =>
    setIntervalTimer(clock, intervalMs, () => Object.assign(ended, { [name]: clock.nowMs / MINUTE_MS }));
  let loweredMs = Number.MAX_SAFE_INTEGER;
  start('unchanged', () => 7.5 * MINUTE_MS);
  start('lowered', () => loweredMs);
  const cancelled = start('cancelled', () => 5 * MINUTE_MS);
  clock.advance(2.5 * MINUTE_MS);
  loweredMs = 20;
  cancelled.cancel();
  clock.advance(10 * MINUTE_MS);
  assert.deepEqual(ended, { unchanged: 7.5, lowered: 3 });
});
