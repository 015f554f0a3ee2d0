import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShareSessions } from '../../../src/broker/share/sessions.ts';

test('a request of a closed connection neither opens a session nor replaces one', () => {
  const sessions = new ShareSessions(
    () => 10,
    () => {},
  );
  const present = sessions.open('g', 'reconnected', new AbortController().signal);
  sessions.open('g', 'gone', AbortSignal.abort());
  sessions.open('g', 'reconnected', AbortSignal.abort());
  assert.equal(sessions.size, 1);
  assert.equal(sessions.next('g', 'reconnected', 1), present);
});
