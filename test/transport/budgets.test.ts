import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeGrant, encodeGrant, type Grant } from '../../src/transport/budget.ts';
import { Grants } from '../../src/transport/grants.ts';
import { encodeFrame, FrameType, WireError } from '../../src/transport/wire.ts';

test('a busy peer gets more than idle ones, and all together get no more than the memory', () => {
  const grants = new Grants();
  grants.setMemory({ budgetBytes: 800, waitForRoom: () => undefined });
  const latest = new Map<number, Grant>();
  for (const peer of [1, 2, 3, 4]) grants.connected(peer, { grant: (each) => latest.set(peer, each) });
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
  const open = () => grants.connected(1, { grant: (each) => totals.push(each.totalBytesMax) });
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
