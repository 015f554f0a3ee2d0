import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { test } from 'node:test';
import { BufferPool } from '../../src/base/index.ts';
import { MessageType } from '../../src/raft/index.ts';
import { decodeGrant, encodeGrant, type Grant } from '../../src/transport/budget.ts';
import { FrameMemory } from '../../src/transport/frame-memory.ts';
import { FrameReader } from '../../src/transport/frame-reader.ts';
import { FrameWriter } from '../../src/transport/frame-writer.ts';
import { Grants } from '../../src/transport/grants.ts';
import { encodeHello } from '../../src/transport/handshake.ts';
import { encodeFrame, FrameType, frameType, PREAMBLE_BYTES, WireError } from '../../src/transport/wire.ts';
import { append, batchOf, GROUP, identityOf, startNode, within } from './nodes.ts';

test('a busy peer gets more than idle ones, and all together get no more than the memory', () => {
  const grants = new Grants();
  grants.setMemory({ budgetBytes: 800, waitForRoom: () => undefined });
  const latest = new Map<number, Grant>();
  for (const peer of [1, 2, 3, 4])
    grants.connected(peer, { grant: (each) => latest.set(peer, each), setOverdrawn() {} });
  const sizes = (): number[] => [...latest.values()].map(({ sizeBytes }) => sizeBytes);
  grants.received(2, 50);
  grants.tick();
  assert.deepEqual(sizes(), [100, 500, 100, 100]);
  for (let count = 0; count < 5; count++) grants.tick();
  assert.deepEqual(sizes(), [100, 100, 100, 100]);
});

test('a new connection gets the budget less what is still kept of the old one', () => {
  const grants = new Grants();
  grants.setMemory({ budgetBytes: 800, waitForRoom: () => undefined });
  const totals: number[] = [];
  const open = () => grants.connected(1, { grant: (each) => totals.push(each.totalBytesMax), setOverdrawn() {} });
  open();
  const release = grants.keep(1, 300);
  grants.received(1, 300);
  open();
  release();
  assert.deepEqual(totals, [400, 100, 400]);
});

test('an invalid grant is a WireError', () => {
  const invalid = [
    { totalBytesMax: Number.NaN, sizeBytes: 1 },
    { totalBytesMax: 1, sizeBytes: 0 },
  ];
  for (const head of [Buffer.alloc(15), ...invalid.map(encodeGrant)]) {
    const frame = encodeFrame(FrameType.Grant, head);
    assert.throws(() => decodeGrant(frame, frame.length), WireError);
  }
});

test('a peer of release 0.5 gets no grants, and is not read beyond its budget', async (t) => {
  const MESSAGES = 40;
  const { transport, port } = await startNode(1, { limits: { pingIntervalMs: 10 } });
  t.after(() => transport.stop());
  transport.budgets.grantFrom({ budgetBytes: 1_000_000, waitForRoom: () => undefined });
  const [paused, complete] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const kept: (() => void)[] = [];
  let isDiskHung = true;
  transport.onMessage((_group, message) => {
    assert(message.type === MessageType.Append);
    if (isDiskHung) kept.push(transport.budgets.keep(2, message.entries));
    if (message.prevIndex === MESSAGES - 1) complete.resolve();
  });

  const pool = new FrameMemory(new BufferPool(), 0);
  const types: number[] = [];
  const reader = new FrameReader(pool, 1 << 16, (frame) => {
    if (types.push(frameType(frame)) === 10) paused.resolve();
  });
  const socket = connect({ host: '127.0.0.1', port }).on('error', () => {});
  t.after(() => socket.destroy());
  socket.on('data', (bytes: Buffer) => reader.accept(bytes.subarray(types.length === 0 ? PREAMBLE_BYTES : 0)));
  socket.write(encodeHello({ to: 1, class: 'data', life: 'l', sequence: 1, identity: identityOf(2) }));
  const writer = new FrameWriter(pool);
  for (let at = 0; at < MESSAGES; at++) writer.message(GROUP, append(1, at, [batchOf(200_000, at)]), undefined);
  for (const { bytes } of writer.take()) socket.write(bytes);

  await within(paused.promise, 'pongs keep the paused connection open');
  assert.ok(kept.length <= 6, `${kept.length} messages were read`);
  isDiskHung = false;
  for (const release of kept) release();
  await within(complete.promise, 'all messages arrive');
  assert.deepEqual(new Set(types), new Set([FrameType.Hello, FrameType.Pong]));
});
