import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { BackgroundScheduler, type Lane } from '../../src/base/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

const MIB = 1 << 20;
const STEP_MS = 5;

function newNode() {
  const clock = new ManualClock();
  const scheduler = new BackgroundScheduler(clock, (callback) => void clock.setTimer(1, callback));
  scheduler.noteCommit(0, 1);
  /** The MiB that each lane gets in a second. Every tenth commit takes `slowMs`, and the others 1 ms. */
  const second = async (lanes: Lane[], slowMs?: number, committedMiB = 0) => {
    const end = new AbortController();
    const counts = lanes.map(async (lane) => {
      let count = 0;
      for (; !end.signal.aborted; count++) await lane.take(MIB, end.signal);
      return count;
    });
    for (let ms = 0; ms < 1_000; ms += STEP_MS) {
      if (slowMs) scheduler.noteCommit((committedMiB * MIB * STEP_MS) / 1_000, ms % 50 === 0 ? slowMs : 1);
      clock.advance(STEP_MS);
      await turn();
    }
    end.abort();
    return Promise.all(counts);
  };
  return { clock, scheduler, second };
}

function assertNear(rates: number[], expected: number[]) {
  assert.ok(
    rates.every((rate, at) => Math.abs(rate - expected[at]!) <= 2),
    `${rates} MiB/s, not ${expected}`,
  );
}

test('lanes yield while commits are late, and return to their limits when commits are quick or have ended', async () => {
  for (const [laterMs, seconds] of [
    [1, 5],
    [undefined, 1],
  ]) {
    const { scheduler, second } = newNode();
    const lanes = [5, 40, 80].map((limit) => scheduler.lane('move', { bytesPerSecondMax: () => limit * MIB }));
    assertNear(await second(lanes, 3), [5, 40, 80]);
    assertNear(await second(lanes, 30), [5, 12, 20]);
    for (let count = 0; count < seconds!; count++) await second(lanes, laterMs);
    assertNear(await second(lanes, laterMs), [5, 40, 80]);
  }
});

test('no kind of work starves beside all others, or falls behind producers', async () => {
  const { scheduler, second } = newNode();
  const kinds = ['flush', 'catch-up', 'checkpoint', 'compaction', 'upload', 'move', 'scrub'] as const;
  const lanes = kinds.map((kind) => scheduler.lane(kind, { bytesPerSecondMax: () => 100 * MIB }));
  assertNear(await second(lanes, 30), [16, 100, 16, 8, 16, 25, 4]);
  for (let count = 0; count < 5; count++) await second(lanes, 30, 20);
  assertNear(await second(lanes, 30, 20), [96, 100, 76, 68, 56, 65, 9]);
});

test('a turn of the event loop starts one piece of each lane, and further ones by priority', async () => {
  const { clock, scheduler } = newNode();
  const started: string[] = [];
  for (const kind of ['upload', 'flush'] as const) {
    const lane = scheduler.lane(kind);
    for (let count = 0; count < 5; count++) void lane.take(MIB / 8)!.then(() => started.push(kind));
  }
  clock.advance(1);
  await turn();
  assert.deepEqual(started, ['flush', 'flush', 'upload']);
});

test('waiting pieces start when their lane is urgent, also at a stop', async () => {
  for (const stops of [false, true]) {
    const { clock, scheduler } = newNode();
    let [isUrgent, started] = [false, 0];
    const lane = scheduler.lane('flush', { bytesPerSecondMax: () => 1, isUrgent: () => isUrgent });
    for (let count = 0; count < 3; count++) void lane.take(MIB)!.then(() => started++);
    clock.advance(1_000);
    await turn();
    assert.equal(started, 1);
    isUrgent = true;
    if (stops) scheduler.close();
    else clock.advance(100);
    await turn();
    assert.deepEqual([started, lane.take(MIB)], [3, undefined]);
  }
});

test('work grows with long turns of the event loop, little after one pause, and shrinks again', () => {
  const clock = new ManualClock();
  const deferred: (() => void)[] = [];
  const scheduler = new BackgroundScheduler(clock, (callback) => deferred.push(callback));
  const afterTurns = (count: number, turnMs: number) => {
    for (let at = 0; at < count; at++) {
      scheduler.turnFactor();
      clock.advance(turnMs);
      deferred.pop()!();
    }
    return scheduler.turnFactor();
  };
  assert.deepEqual([afterTurns(5, 1), afterTurns(1, 5_000), afterTurns(10, 60), afterTurns(20, 1)], [1, 4, 15, 1]);
});
