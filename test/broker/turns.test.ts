import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../src/base/index.ts';
import { Turns } from '../../src/broker/network/turns.ts';

/** A clock that advances only by the time that the work claims to take. */
function workingClock() {
  let nowMs = 0;
  const clock: Clock = { wallMs: () => nowMs, monotonicMs: () => nowMs, setTimer: () => ({ cancel() {} }) };
  const work = (ms: number): void => {
    nowMs += ms;
  };
  return { clock, work };
}

test('requests that arrive in one turn of the event loop are spread over several turns, in their order', async () => {
  const { clock, work } = workingClock();
  const turns = new Turns(clock);
  const done: number[] = [];
  for (let request = 0; request < 20; request++) {
    const takeTurn = () => {
      work(1);
      done.push(request);
    };
    if (turns.hasRoom(clock.monotonicMs())) takeTurn();
    else turns.wait({ takeTurn });
  }
  assert.equal(done.length, 3);
  await nextTurn();
  assert.equal(done.length, 6);
  while (done.length < 20) await nextTurn();
  assert.deepEqual(
    done,
    [...done].sort((a, b) => a - b),
  );
});
