import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { FairLimiter } from '../../../src/web/api/index.ts';

/** Enters for each letter, and lists those that have begun. */
function enter(limiter: FairLimiter, users: string, begun: string[] = []): string[] {
  for (const user of users) if (limiter.enter(user)?.then(() => begun.push(user)) === undefined) begun.push(user);
  return begun;
}

test('the last place is kept for a user who has none', () => {
  assert.equal(enter(new FairLimiter(4), 'aaaaaabbc').join(''), 'aaab');
});

test('a free place goes to the user with the fewest, however long the queue of another is', async () => {
  const limiter = new FairLimiter(4);
  const begun = enter(limiter, 'aaaaaabbc');
  for (const user of 'aca') limiter.leave(user);
  await setImmediate();
  assert.equal(begun.join(''), 'aaabcb');
  limiter.leave('b');
  await setImmediate();
  assert.equal(begun.join(''), 'aaabcba');
});

test('users take turns at a single place', async () => {
  const limiter = new FairLimiter(1);
  const begun = enter(limiter, 'aaab');
  for (const user of 'aba') limiter.leave(user);
  await setImmediate();
  assert.equal(begun.join(''), 'abaa');
});

test("one user's queue does not get others refused", () => {
  const limiter = new FairLimiter(2);
  enter(limiter, 'aaaa');
  assert.deepEqual([limiter.isFull('a', 5), limiter.isFull('a', 4), limiter.isFull('b', 4)], [false, true, false]);
});

test('without logins, all places are used', () => {
  const limiter = new FairLimiter(2);
  assert.deepEqual([limiter.enter(undefined), limiter.enter(undefined)], [undefined, undefined]);
  assert.equal(limiter.hasRoom(undefined), false);
});
