import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BufferPool, SharedBuffer } from '../../src/base/index.ts';
import { EntryMemory } from '../../src/log/tail/entry-memory.ts';
import { type EntryOwner, holdEntries, TailEntry } from '../../src/log/tail/tail-entry.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { fc } from '../support/fast-check.ts';

const TAIL_BYTES = 1 << 20;

/** Overwrites what it gets back, as the next user would. */
class OverwritingPool extends BufferPool {
  override release(buffer: Buffer): void {
    if (this.holds(buffer.length)) buffer.fill(0xee);
    super.release(buffer);
  }
}

function opened() {
  const pool = new OverwritingPool();
  const memory = new EntryMemory(pool, TAIL_BYTES);
  let count = 0;
  /** The entries of one request. Each is filled with its index. */
  const request = (sizes: readonly number[]): TailEntry[] => {
    const shared = new SharedBuffer(pool.acquire(sizes.reduce((sum, size) => sum + size, 9_000)), pool);
    let at = 0;
    const entries = sizes.map((size) => {
      const data = shared.bytes.subarray(at, at + size).fill(++count % 200);
      const entry = new TailEntry({} as EntryOwner, count, 1, EntryKind.NoOp, data, 0);
      memory.keep(entry, data, shared);
      at += size;
      return entry;
    });
    shared.release();
    return entries;
  };
  return { memory, request };
}

function assertIntact({ index, sizeBytes }: TailEntry, data: Buffer): void {
  assert.ok(data.equals(Buffer.alloc(sizeBytes, index % 200)), `entry ${index} has its bytes`);
}

test('small entries of quiet partitions do not keep the large requests in which they came', () => {
  const { memory, request } = opened();
  const quiet = Array.from({ length: 300 }, () => {
    const [small, large] = request([100, 200_000]);
    large!.evict();
    assert.ok(memory.heldBytes < TAIL_BYTES, `${memory.heldBytes} bytes are held`);
    return small!;
  });
  for (const entry of quiet) assertIntact(entry, entry.data);
  for (const entry of quiet) entry.evict();
  assert.equal(memory.heldBytes, 0);
});

test('a request of which little is kept does not wait behind many full ones', () => {
  const { memory, request } = opened();
  for (let count = 0; count < 1_000; count++) request([64_000]);
  const full = memory.heldBytes;
  for (let count = 0; count < 40; count++) request([100, 1_000_000])[1]!.evict();
  assert.ok(memory.heldBytes - full < full / 4, `${memory.heldBytes - full} bytes are held beside ${full}`);
});

test('an entry that waits for a peer does not keep the rest of its request', () => {
  const { memory, request } = opened();
  const [sent, other] = request([70_000, 900_000]) as [TailEntry, TailEntry];
  const release = holdEntries([sent])!;
  for (const entry of [sent, other]) entry.evict();
  assert.ok(memory.heldBytes < 100_000);
  assertIntact(sent, sent.data);
  release();
  assert.equal(memory.heldBytes, 0);
});

test('an entry that is too large to be moved does not keep a much larger request', () => {
  const { memory, request } = opened();
  const [first, ...others] = request([2 << 20, 2 << 20, 2 << 20]);
  for (const entry of others) entry.evict();
  assert.ok(memory.heldBytes < 3 << 20);
  assertIntact(first!, first!.data);
});

test('an evicted entry has no bytes, unless a reader still has it', () => {
  const [entry] = opened().request([100]) as [TailEntry];
  entry.retain();
  entry.evict();
  assertIntact(entry, entry.data);
  entry.release();
  assert.throws(() => entry.data, /after its eviction/);
});

test('entries, retained views and truncated entries keep their bytes in random histories', () => {
  const step = fc.oneof(
    fc.record({ sizes: fc.array(fc.constantFrom(0, 70, 3_000, 9_000, 150_000), { minLength: 1, maxLength: 5 }) }),
    fc.record({ action: fc.constantFrom('evict', 'evict', 'evict', 'drop', 'retain', 'release'), at: fc.nat() }),
  );
  fc.assert(
    fc.property(fc.array(step, { minLength: 60, maxLength: 150 }), (steps) => {
      const { memory, request } = opened();
      const inTail: TailEntry[] = [];
      const dropped: TailEntry[] = [];
      const retained: { entry: TailEntry; view: Buffer }[] = [];
      for (const each of steps) {
        if ('sizes' in each) inTail.push(...request(each.sizes));
        else if (each.action === 'release') {
          for (const { entry, view } of retained.splice(each.at % (retained.length || 1), 1)) {
            assertIntact(entry, view);
            entry.release();
          }
        } else if (inTail.length > 0) {
          const entry = inTail[each.at % inTail.length]!;
          if (each.action === 'retain') {
            entry.retain();
            retained.push({ entry, view: entry.data });
            continue;
          }
          inTail.splice(inTail.indexOf(entry), 1);
          if (each.action === 'drop') dropped.push(entry);
          entry[each.action]();
        }
      }
      for (const entry of [...inTail, ...dropped]) assertIntact(entry, entry.data);
      for (const { entry, view } of retained) assertIntact(entry, view);
      for (const entry of inTail) entry.evict();
      for (const { entry } of retained) entry.release();
      assert.equal(memory.heldBytes, 0);
    }),
    { numRuns: 30 },
  );
});
