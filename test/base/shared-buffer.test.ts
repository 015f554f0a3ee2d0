import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BufferPool, SharedBuffer, SharedCopies } from '../../src/base/index.ts';

test('a shared buffer returns to the pool with its last holder, and an abandoned one never', () => {
  for (const isAbandoned of [false, true]) {
    const pool = new BufferPool();
    const shared = new SharedBuffer(pool.acquire(1 << 16), pool);
    shared.retain();
    if (isAbandoned) shared.abandon();
    shared.release();
    assert.equal(pool.freeBytes, 0);
    shared.release();
    assert.equal(pool.freeBytes, isAbandoned ? 0 : 1 << 16);
    assert.throws(() => shared.retain(), /only a holder/);
    assert.throws(() => shared.release(), /as often/);
  }
});

test('small copies share a slab, which is not reused while one of them is held', () => {
  const pool = new BufferPool();
  const copies = new SharedCopies(pool);
  const held = copies.copy(Buffer.from('..kept..'), 2, 6);
  const { at } = copies;
  const slabs = new Set<Buffer>();
  for (let count = 0; count < 1_000; count++) {
    const copy = copies.copy(Buffer.alloc(1_000, 'x'), 0, 1_000);
    slabs.add(copy.bytes);
    copy.release();
  }
  assert.equal(held.bytes.toString('latin1', at, at + 4), 'kept');
  assert.equal(slabs.size, 2);
});
