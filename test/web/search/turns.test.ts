import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SearchEngine } from '../../../src/web/search/engine/engine.ts';
import type { RunningSearch } from '../../../src/web/search/engine/running-search.ts';

test('searches for many hits wait for each other, and delay no others', async () => {
  const engine = new SearchEngine(undefined, 1 / 4);
  const begun: number[] = [];
  const ends = [1_000, 2_000, 10, 3_000].map((size) => {
    const end = Promise.withResolvers<void>();
    const run = async (_: AbortSignal, turn?: Promise<void>) => {
      await Promise.race([turn?.then(() => 'turn') ?? 'turn', end.promise]).then((how) => how && begun.push(size));
      await end.promise;
    };
    const running = { request: { from: 0, size }, run } as unknown as RunningSearch;
    void engine.run({ running, startMs: 0 }, new AbortController().signal);
    return end.resolve;
  });
  await setImmediate();
  assert.deepEqual(begun, [1_000, 10]);
  // The second one gives up while it waits.
  ends[1]!();
  await setImmediate();
  assert.deepEqual(begun, [1_000, 10]);
  ends[0]!();
  await setImmediate();
  assert.deepEqual(begun, [1_000, 10, 3_000]);
});
