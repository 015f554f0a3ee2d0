import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Channel } from '../../src/base/index.ts';

const methods = {
  double: async (number: number) => 2 * number,
  refuse: (_: null) => {
    throw Object.assign(new Error('no'), { statusCode: 403 });
  },
  hang: (_: null) => new Promise(() => {}),
};

function connected(): Channel<typeof methods> {
  const caller: Channel<typeof methods> = new Channel((message) => callee.receive(structuredClone(message)));
  const callee: Channel<object> = new Channel((message) => caller.receive(structuredClone(message)), methods);
  return caller;
}

test('a call returns the result of the other side, or its error with the status', async () => {
  const channel = connected();
  assert.deepEqual(await Promise.all([channel.call('double', 1), channel.call('double', 2)]), [2, 4]);
  await assert.rejects(channel.call('refuse', null), { message: 'no', statusCode: 403 });
  assert.equal(channel.receive({ kind: 'other' }), false);
});

test('a call that waits ends with its signal, or with the other side', async () => {
  const channel = connected();
  const abort = new AbortController();
  const [aborted, orphaned] = [channel.call('hang', null, abort.signal), channel.call('hang', null)];
  abort.abort(new Error('late'));
  await assert.rejects(aborted, /late/);
  channel.fail(new Error('ended'));
  await assert.rejects(orphaned, /ended/);
});
