import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { EngineTurns, type Turn } from '../../../src/web/sql/engine-turns.ts';

/** Queries are named by their user's letter and a number. */
function engines(t: TestContext, count: number) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const turns = new EngineTurns(() => count);
  const running = new Map<string, Turn>();
  return {
    turns,
    async ask(names: string, mayDisplace = true) {
      for (const name of names.split(' '))
        void turns.take(name[0]!, mayDisplace, new AbortController().signal).then((turn) => running.set(name, turn));
      await setImmediate();
    },
    async end(name: string) {
      running.get(name)!.end();
      running.delete(name);
      await setImmediate();
    },
    state: () => [...running].map(([name, { displaced }]) => name + (displaced.aborted ? '!' : '')).join(' '),
  };
}

test('a free engine goes to the user with the fewest queries, and equal users take turns', async (t) => {
  const { ask, end, state } = engines(t, 2);
  await ask('a1 a2 a3 a4 b1 b2 c1');
  assert.equal(state(), 'a1 a2');
  await end('a1');
  assert.equal(state(), 'a2 b1');
  await end('b1');
  assert.equal(state(), 'a2 c1');
});

test('a user keeps all engines only while nobody else waits', async (t) => {
  const { ask, end, state } = engines(t, 2);
  await ask('a1 a2 a3');
  t.mock.timers.tick(60_000);
  assert.equal(state(), 'a1 a2');
  await ask('b1 b2');
  assert.equal(state(), 'a1 a2!');
  await end('a2');
  t.mock.timers.tick(60_000);
  assert.equal(state(), 'a1 b1');
});

test('the only engine is given up after ten seconds, but not to a query that was displaced', async (t) => {
  const { ask, end, state } = engines(t, 1);
  await ask('a1 a2 b1');
  t.mock.timers.tick(9_999);
  assert.equal(state(), 'a1');
  t.mock.timers.tick(1);
  assert.equal(state(), 'a1!');
  await end('a1');
  assert.equal(state(), 'b1');
  await end('b1');
  await ask('b1', false);
  t.mock.timers.tick(60_000);
  assert.equal(state(), 'a2');
});

test('a full queue refuses only the queries of its user', async (t) => {
  const { turns, ask, end, state } = engines(t, 1);
  await ask(Array.from({ length: 1_001 }, (_, number) => `a${number}`).join(' '));
  assert.throws(() => turns.take('a', true, new AbortController().signal), { statusCode: 429 });
  await ask('b1');
  await end('a0');
  await end('a1');
  assert.equal(state(), 'b1');
});
