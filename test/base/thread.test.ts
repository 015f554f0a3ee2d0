import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Thread } from '../../src/base/index.ts';

interface Methods {
  count(bytes: Uint8Array): number;
  hang(parameter: null): void;
}

const PROGRAM = `
  import { parentPort } from 'node:worker_threads';
  import { Channel } from '${new URL('../../src/base/channel.ts', import.meta.url)}';
  let count = 0;
  const channel = new Channel((message) => parentPort.postMessage(message), {
    count: async (bytes) => (count += bytes.length * (await channel.call('factor'))),
    hang: () => new Promise(() => parentPort.postMessage({ kind: 'hanging' })),
  });
  parentPort.on('message', (message) => {
    if (!channel.receive(message)) throw new Error(message.kind);
  });`;

function newThread(onMessage = (): void => {}): Thread<Methods, { kind: 'hanging' }> {
  return new Thread({
    program: () => ({ file: new URL(`data:text/javascript,${encodeURIComponent(PROGRAM)}`) }),
    methods: { factor: () => 10 },
    onMessage,
    onEnd: (cause) => new Error(`ended by ${cause?.message}`),
  });
}

test('a thread starts with its first call, takes its buffers, and calls back', async () => {
  const thread = newThread();
  assert.equal(thread.isRunning, false);
  const bytes = new Uint8Array(2);
  assert.equal(await thread.call('count', bytes, undefined, [bytes.buffer]), 20);
  assert.equal(bytes.length, 0);
  assert.equal(await thread.call('count', new Uint8Array(1)), 30);
  await thread.close();
});

test('a failure rejects the calls that wait, and the next call starts a new thread', async () => {
  const thread = newThread(() => thread.tell({ kind: 'a bug' }));
  await thread.call('count', new Uint8Array(1));
  await assert.rejects(thread.call('hang', null), /ended by a bug/);
  assert.equal(await thread.call('count', new Uint8Array(1)), 10);
  await thread.stop();
  assert.equal(await thread.call('count', new Uint8Array(1)), 10);
  await thread.close();
});

test('a closed thread fails all calls with the reason, and does not start again', async () => {
  const thread = newThread();
  const waiting = assert.rejects(thread.call('hang', null), /stopping/);
  await thread.close(new Error('stopping'));
  await waiting;
  thread.tell({ kind: 'late' });
  await assert.rejects(thread.call('count', new Uint8Array(1)), /stopping/);
  assert.equal(thread.isRunning, false);
});
