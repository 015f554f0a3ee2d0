import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FairLimiter } from '../../../src/web/api/index.ts';
import { filteredInTurns } from '../../../src/web/messages/reading/tail-filter.ts';

test("the slow filters of one user's tails let that of another run between their records", async () => {
  const [turns, { signal }] = [new FairLimiter(1), new AbortController()];
  const order: string[] = [];
  const follow = (user: string) => {
    const match = (): boolean => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 15);
      return order.push(user) > 0;
    };
    return filteredInTurns({ match }, [{}, {}] as never, { turns, user, signal });
  };
  const found = await Promise.all(['a', 'a', 'a', 'b'].map(follow));
  assert.deepEqual([order.join(''), found.flat().length], ['ababaaaa', 8]);
});
