import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, holdsWithin, succeedsWithin, withTimeout } from '../../src/base/index.ts';

/** A clock whose timers fire only on request. */
function manualClock() {
  const timers = new Set<() => void>();
  const clock: Clock = {
    wallMs: () => 0,
    monotonicMs: () => 0,
    setTimer(_, callback) {
      timers.add(callback);
      return { cancel: () => void timers.delete(callback) };
    },
  };
  return { clock, timers };
}

test('work that ends in time decides the result, and leaves no timer', async () => {
  const { clock, timers } = manualClock();
  assert.equal(await withTimeout(clock, 1, Promise.resolve('done'), () => 'late'), 'done');
  await assert.rejects(
    withTimeout(clock, 1, Promise.reject(new Error('failed')), () => 'late'),
    /failed/,
  );
  assert.equal(await succeedsWithin(clock, 1, Promise.resolve()), true);
  assert.equal(await succeedsWithin(clock, 1, Promise.reject(new Error('failed'))), false);
  assert.equal(timers.size, 0);
});

test('a timeout returns or throws, and a later failure of the work is ignored', async () => {
  const { clock, timers } = manualClock();
  const work = Promise.withResolvers<void>();
  const returned = withTimeout(clock, 1, work.promise, () => 'late');
  const thrown = withTimeout(clock, 1, work.promise, () => assert.fail('too late'));
  const succeeded = succeedsWithin(clock, 1, work.promise);
  for (const fire of timers) fire();
  work.reject(new Error('failed'));
  await assert.rejects(thrown, /too late/);
  assert.deepEqual([await returned, await succeeded], ['late', false]);
});

test('a wait for a condition ends when it holds or the time is over, and leaves no listener', async () => {
  const { clock, timers } = manualClock();
  const listeners = new Set<() => void>();
  const source = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  let events = 0;
  const waits = [2, 3].map((wanted) => holdsWithin(clock, 1, () => events === wanted, source));
  for (events of [1, 2]) for (const listener of listeners) listener();
  assert.deepEqual([listeners.size, timers.size], [1, 1]);
  for (const fire of timers) fire();
  assert.deepEqual(await Promise.all(waits), [true, false]);
  assert.equal(listeners.size, 0);
});
