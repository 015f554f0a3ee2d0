import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { silentLogger } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { sweepParts, unneededParts } from '../../src/server/node/part-sweep.ts';
import { PURGE_MS, parsePartKey, partObject } from '../../src/web/api/index.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { fc } from '../support/fast-check.ts';

const [NOW_MS, PATIENCE_MS] = [10 * PURGE_MS, 1_000];

const object = (first: number, next: number, ageMs = 0, kind = '1.standard') =>
  partObject('t/parts/', {
    first,
    next,
    epoch: 1,
    kind,
    checksum: 2,
    batchCrc: 3,
    writer: 'a',
    timeMs: NOW_MS - ageMs,
  });

const unneeded = (objects: ReturnType<typeof object>[], from = 0, to = 1_000) =>
  unneededParts(objects, { from, to }, NOW_MS, PATIENCE_MS).map(({ first, next }) => `${first}-${next}`);

test('a key has all facts of its part', () => {
  const part = object(5, 2 ** 40, 7, '13.english_folded');
  assert.deepEqual(parsePartKey(part.key), part);
  assert.equal(parsePartKey('t/segments/00000000000000000000-1-2'), undefined);
});

test('a part goes with its last record, or when it is an hour old and has lost some', () => {
  assert.deepEqual(unneeded([object(0, 10), object(10, 20), object(20, 30)], 15), ['0-10']);
  assert.deepEqual(unneeded([object(10, 20, PURGE_MS), object(20, 30, PURGE_MS)], 15), ['10-20']);
});

test('parts beyond the records of the store go, and all of a topic that wants none', () => {
  assert.deepEqual(unneeded([object(0, 10), object(10, 20)], 0, 15), ['10-20']);
  assert.deepEqual(unneeded([object(0, 10), object(10, 20)], 0, 0), ['0-10', '10-20']);
});

test('a merged part replaces its pieces, and a rebuilt one the part with deleted records', () => {
  assert.deepEqual(unneeded([object(0, 10, 9), object(0, 20, 1), object(10, 20, 8)]), ['0-10', '10-20']);
  assert.deepEqual(unneeded([object(0, 20, 9), object(5, 20, 1)], 5), ['0-20']);
});

test('the first piece that replaces a part stays for a while, and for good if the part is of another kind', () => {
  assert.deepEqual(unneeded([object(0, 20, 9_000), object(0, 10)]), []);
  assert.deepEqual(unneeded([object(0, 20, 9_000), object(0, 10, PATIENCE_MS)]), ['0-10']);
  assert.deepEqual(unneeded([object(0, 20, 9_000, '1.logs'), object(0, 10, PATIENCE_MS)]), []);
});

test('the remaining parts have all offsets, and each has one that the others lack', () => {
  const part = fc.tuple(fc.nat(30), fc.integer({ min: 1, max: 10 }), fc.nat(5));
  fc.assert(
    fc.property(fc.array(part, { maxLength: 12 }), (parts) => {
      const all = parts.map(([first, count, age]) => object(first, first + count, PATIENCE_MS + age));
      const gone = unneededParts(all, { from: 0, to: 100 }, NOW_MS, PATIENCE_MS);
      const kept = all.filter((each) => !gone.includes(each));
      const offsetsOf = (some: typeof all) =>
        new Set(some.flatMap(({ first, next }) => Array.from({ length: next - first }, (_, at) => first + at)));
      assert.deepEqual(offsetsOf(kept), offsetsOf(all));
      for (const each of kept) assert.ok(offsetsOf(kept.filter((other) => other !== each)).size < offsetsOf(all).size);
    }),
  );
});

test('a node sweeps a minute after it has taken the lead, and then every 30 minutes', async (t) => {
  const [clock, store] = [new ManualClock(NOW_MS), memoryStore()];
  for (const { key } of [object(0, 10), object(10, 20), object(20, 30)]) await store.put(key, Buffer.alloc(1));
  const wanted = { from: 10, to: 30 };
  const partitions = () => [{ prefix: 't/parts/', wanted: () => wanted, confirmLeadership: async () => true }];
  const task = sweepParts({ store, partitions, orphanSearchMs: () => 86_400_000, clock, logger: silentLogger });
  t.after(() => task.close());
  const leftAfter = async (minutes: number): Promise<number> => {
    for (let minute = 0; minute <= minutes; minute++) {
      clock.advance(minute === 0 ? 0 : 60_000);
      await setImmediate();
    }
    const keys: string[] = [];
    for await (const { key } of store.list('t/parts/')) keys.push(key);
    return keys.length;
  };
  assert.equal(await leftAfter(1), 2);
  wanted.from = 20;
  assert.deepEqual([await leftAfter(29), await leftAfter(1)], [2, 1]);
});
