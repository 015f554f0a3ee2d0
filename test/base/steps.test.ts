import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type Clock, FairSteps, runInSteps } from '../../src/base/index.ts';

it('Long work leaves room for other work between its pieces, and can be cancelled there', async () => {
  let nowMs = 0;
  const turns: (() => void)[] = [];
  const clock: Clock = {
    wallMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer(_delayMs, callback) {
      turns.push(callback);
      return { cancel() {} };
    },
  };
  const done: number[] = [];
  function* work() {
    for (let piece = 0; piece < 100; piece++) {
      nowMs += 1;
      yield done.push(piece);
    }
  }
  let isCancelled = false;
  const finished = runInSteps(clock, work(), () => isCancelled);
  assert.ok(done.length > 0 && done.length < 10, 'the first step begins at once and is short');
  const before = done.length;
  turns.shift()!();
  await Promise.resolve();
  assert.ok(done.length > before && done.length < 20);
  isCancelled = true;
  const last = done.length;
  turns.shift()!();
  await finished;
  assert.equal(done.length, last);
});

it('requests together get as much time as other work takes of a turn, and do not lengthen it by themselves', async () => {
  for (const [requests, otherMs, expectedMs] of [
    [1, 80, 80],
    [4, 40, 40],
    [4, 0, 12],
  ] as const) {
    let [nowMs, turnMs] = [0, 0];
    let isOver = false;
    const deferred: (() => void)[] = [];
    const clock = { wallMs: () => 0, monotonicMs: () => nowMs, setTimer: assert.fail as never };
    const work = async (): Promise<void> => {
      for (const steps = new FairSteps(clock, (next) => void deferred.push(next)); !isOver; nowMs += 0.125)
        if (steps.isOver) await steps.next();
    };
    const working = Array.from({ length: requests }, work);
    for (let turn = 0; !isOver; turn++) {
      isOver = turn === 20;
      nowMs += otherMs;
      const beganMs = nowMs;
      for (const next of deferred.splice(0)) await new Promise((resolve) => setImmediate(resolve, next()));
      if (!isOver) turnMs = nowMs - beganMs;
    }
    await Promise.all(working);
    assert.ok(Math.abs(turnMs - expectedMs) <= 2, `${turnMs} ms`);
  }
});
