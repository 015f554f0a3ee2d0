import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takeTurns, warmUp } from '../../bench/comparison/rounds.ts';

/** One load is level from the start, and the CPU of the other halves in each of its first rounds. A round takes a second. */
async function warm(fallingRounds: number, roundsMax: number, seconds: number) {
  const order: number[] = [];
  const exercises = [0, fallingRounds].map((falling, at) => ({
    settles: ['cpu'],
    roundsMax,
    round: async () => {
      const done = order.filter((each) => each === at).length;
      order.push(at);
      return { cpu: 2 ** Math.max(0, falling - done) };
    },
  }));
  const [level, falling] = await warmUp(exercises, () => order.length >= seconds);
  return { order, level: level!, falling: falling! };
}

test('the loads of a warm-up alternate, each for as long as it needs', async () => {
  const { order, level, falling } = await warm(5, 30, 1_000);
  assert.equal(order.join(''), '0101010101011111');
  assert.deepEqual([level.unsettled, falling.unsettled], [undefined, undefined]);
});

test('the limit of rounds is reported for the load that reached it', async () => {
  const { level, falling } = await warm(100, 8, 1_000);
  assert.equal(falling.warmUp.length, 8);
  assert.deepEqual([level.unsettled, falling.unsettled], [undefined, { figures: ['cpu'], cap: 'rounds' }]);
});

test('the time limit is reported, and leaves the rounds that the rule needs', async () => {
  const { order, falling } = await warm(100, 30, 20);
  assert.equal(order.length, 20);
  assert.deepEqual(falling.unsettled, { figures: ['cpu'], cap: 'time' });
  assert.equal((await warm(100, 30, 0)).order.length, 12);
});

test('the sides take turns in alternating order', async () => {
  let at = 0;
  assert.deepEqual(await takeTurns(['one', 'other'], 2, async () => ({ at: at++ })), [
    [{ at: 0 }, { at: 3 }],
    [{ at: 1 }, { at: 2 }],
  ]);
});
