import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FlushState, flushAndDelete } from '../../src/server/node/iceberg-flush.ts';

/** The writer's node gives these answers, and then repeats the last. Returns when the topic was deleted, or why not. */
async function deleted(waitMs: number, ...states: (FlushState | undefined)[]): Promise<string> {
  let nowMs = 0;
  const events: string[] = [];
  const setTimer = (delayMs: number, callback: () => void) => {
    nowMs += delayMs;
    queueMicrotask(callback);
    return { cancel() {} };
  };
  await flushAndDelete('orders', waitMs, async () => void events.push(`${nowMs} ms`), {
    ask: async () => (states.length > 1 ? states.shift() : states[0]),
    clock: { wallMs: () => nowMs, monotonicMs: () => nowMs, setTimer },
  }).catch((error: Error) => events.push(`refused after ${nowMs} ms`, error.message.replace(/.*table |\. .*/g, '')));
  return events.join(', ');
}

test('a topic is deleted only once its table is complete', async () => {
  const waiting = (lagRecords: number | null) => ({ isOver: false, lagRecords });
  const over = (lagRecords: number | null) => ({ isOver: true, lagRecords });
  assert.equal(await deleted(15_000, waiting(0), waiting(5), over(0)), '200 ms');
  assert.equal(await deleted(15_000, waiting(5)), 'refused after 10000 ms, lacks 5 waiting records');
  assert.equal(await deleted(500, waiting(0)), 'refused after 500 ms, may lack its last records');
  assert.equal(await deleted(500, undefined), 'refused after 0 ms, may lack its last records');
});
