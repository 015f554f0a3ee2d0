import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import { OpeningPace } from '../../src/cluster/replicas/opening-pace.ts';
import { ManualClock } from '../log/manual-clock.ts';

function paced() {
  const deferred: (() => void)[] = [];
  const pace = new OpeningPace(new ManualClock(), DEFAULT_LIMITS, (callback) => void deferred.push(callback));
  const nextTurn = async () => {
    deferred.shift()?.();
    await setImmediate();
  };
  return { pace, nextTurn };
}

const items = (length: number) => Array.from({ length }, (_, index) => index);

test('all lists share the openings of a turn, which are fewer at first', async () => {
  const { pace, nextTurn } = paced();
  const perTurn: number[] = [];
  let begun = 0;
  const begin = async (part: readonly number[]) => (begun += part.length);
  const done = Promise.all([pace.run(items(250), begin), pace.run(items(50), begin), pace.run(items(4), begin)]);
  await setImmediate();
  for (; begun > 0; await nextTurn()) {
    perTurn.push(begun);
    begun = 0;
  }
  await done;
  assert.deepEqual(perTurn, [...Array(64).fill(4), 16, 16, 16]);
});

test('a list waits while eight parts are unfinished, and fails only after all have ended', async () => {
  const { pace, nextTurn } = paced();
  const parts: PromiseWithResolvers<void>[] = [];
  let failure: unknown;
  const done = pace
    .run(items(36), () => parts[parts.push(Promise.withResolvers()) - 1]!.promise)
    .catch((error) => (failure = error));
  for (let turn = 0; turn < 20; turn++) await nextTurn();
  assert.equal(parts.length, 8);
  parts[0]!.reject('broken');
  await nextTurn();
  assert.deepEqual([parts.length, failure], [9, undefined]);
  for (const part of parts) part.resolve();
  assert.equal(await done, 'broken');
});
