import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { BackgroundScheduler } from '../../src/base/index.ts';
import { RequestQueue } from '../../src/tiering/read/request-queue.ts';
import { ManualClock } from '../log/manual-clock.ts';

const MEGABYTE = 1 << 20;

test('a raised rate ends the waits of uploads and reads within a second', async (t) => {
  const clock = new ManualClock();
  let bytesPerSecondMax = 10;
  const lane = new BackgroundScheduler(clock, queueMicrotask).lane('upload', {
    bytesPerSecondMax: () => bytesPerSecondMax,
  });
  const queue = new RequestQueue(clock, () => ({ requestsMax: 10, bytesPerSecondMax }) as never);
  const done: string[] = [];
  for (const _ of ['first', 'second']) {
    void lane.take(MEGABYTE, t.signal)!.then(() => done.push('upload'));
    void queue.run(async () => done.push('read'), MEGABYTE, { isWanted: true });
  }
  const afterASecond = async (): Promise<string[]> => {
    clock.advance(1_000);
    await turn();
    return done.splice(0).sort();
  };
  assert.deepEqual(await afterASecond(), ['read', 'upload']);
  bytesPerSecondMax = 2 ** 63;
  assert.deepEqual(await afterASecond(), ['read', 'upload']);
});
