import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PendingLogin, PendingLogins } from '../../src/broker/network/pending-logins.ts';

function watched(pendingLoginsMax: number) {
  const closed: string[] = [];
  const pendingLogins = new PendingLogins({ pendingLoginsMax, loginMsMax: 100 });
  const add = (address: string, sinceMs: number): PendingLogin => {
    const pending = { address, sinceMs, close: () => closed.push(`${address}@${sinceMs}`) };
    pendingLogins.add(pending);
    return pending;
  };
  return { closed, pendingLogins, add };
}

test('connections on which nobody logs in are closed after a time', () => {
  const { closed, pendingLogins, add } = watched(10);
  add('a', 0);
  const done = add('b', 1);
  add('c', 50);
  pendingLogins.leave(done);
  assert.equal(pendingLogins.closeLate(99).length, 0);
  pendingLogins.closeLate(120);
  assert.deepEqual(closed, ['a@0']);
  pendingLogins.closeLate(150);
  assert.deepEqual(closed, ['a@0', 'c@50']);
});

test('an address with many such connections does not keep others out', () => {
  const { closed, add } = watched(4);
  add('quiet', 0);
  for (let at = 1; at <= 6; at++) add('busy', at);
  assert.deepEqual(closed, ['busy@1', 'busy@2', 'busy@3']);
});
