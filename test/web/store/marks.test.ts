import assert from 'node:assert/strict';
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DamagedStoreError } from '../../../src/web/store/index.ts';
import { KeyTable } from '../../../src/web/store/marks/key-table.ts';
import { hasAllOffsets, OffsetSetBuilder, offsetBits, offsetTest } from '../../../src/web/store/marks/offset-set.ts';
import { prefixCache } from '../../../src/web/store/marks/runs.ts';
import { TableFolder } from '../../../src/web/store/marks/table-folder.ts';
import { TopicMarks } from '../../../src/web/store/marks/topic-marks.ts';
import { withFolder } from '../../support/process.ts';
import { firstSeed } from '../../support/seeds.ts';
import { Dice } from '../search/support/random-documents.ts';

const numbers = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);

test('a set of offsets has what was added and not removed, and earlier results stay as they were', () => {
  const dice = new Dice(firstSeed());
  const [builder, base, size] = [new OffsetSetBuilder(), 2 ** 40 + 5, 6_000];
  const model = new Array(size).fill(false);
  const results = numbers(0, 60).map(() => {
    for (let change = 0; change < 3; change++) {
      const [from, isIn] = [dice.below(size), dice.below(3) > 0];
      for (const at of numbers(from, Math.min(size, from + dice.pick([1, 1, 40, 900])))) {
        builder.set(base + at, isIn);
        model[at] = isIn;
      }
    }
    return [builder.result(), [...model]] as const;
  });
  for (const [set, expected] of results) {
    assert.deepEqual(numbers(base, base + size).map(offsetTest(set)), expected);
    for (let round = 0; round < 50; round++) {
      const from = dice.below(size);
      const to = Math.min(size, from + dice.pick([1, 32, 33, 500]));
      assert.equal(hasAllOffsets(set, base + from, base + to), !expected.slice(from, to).includes(false));
      const bits = offsetBits(set, base + from, to - from);
      const isSet = (at: number) => ((bits[at >> 5]! >>> at) & 1) === 1;
      assert.deepEqual(numbers(0, to - from).map(isSet), expected.slice(from, to));
    }
  }
});

test('the size of a set follows its holes, or its offsets', () => {
  const [dense, sparse] = [new OffsetSetBuilder(), new OffsetSetBuilder()];
  for (let offset = 0; offset < 1_000_000; offset++) dense.set(offset, offset !== 500_000);
  for (const at of numbers(0, 10)) sparse.set(at * 1e12, true);
  for (const { spans, words } of [dense.result(), sparse.result()]) assert.ok(spans.length + words.length <= 40);
});

interface Written {
  key: string;
  partition: number;
  offset: number;
  timestamp: number;
  isTombstone: boolean;
}

function add(table: KeyTable, { key, partition, offset, timestamp, isTombstone }: Written): void {
  table.open(partition, 0);
  table.add(table.seeds, Buffer.from(key), 0, key.length, partition, offset, timestamp, isTombstone);
}

test('a table counts the newest record of each key, across saves, merges and loads', () =>
  withFolder(async (path) => {
    const dice = new Dice(firstSeed());
    const folder = new TableFolder(path, prefixCache(10_000));
    const [written, ends] = [[] as Written[], [0, 0, 0]];
    let table = new KeyTable();
    for (let round = 0; round < 24; round++) {
      for (let count = dice.pick([1, 300, 4_000]); count > 0; count--) {
        const id = dice.below(9_000);
        const partition = dice.below(10) === 0 ? dice.below(3) : id % 3;
        const record = { partition, offset: ends[partition]!++, timestamp: dice.below(20) };
        written.push({ key: `k${id}`, ...record, isTombstone: dice.below(5) === 0 });
        add(table, written.at(-1)!);
      }
      // As behind an open transaction, some records come again.
      for (const record of dice.list(20, () => dice.pick(written))) add(table, record);
      table.settle();
      if (round % 2 === 0) await folder.save(table);
      if (round % 6 === 0) table = folder.load();
      while (round % 4 === 0 && (await folder.merge(table)));
    }
    const current = [...Map.groupBy(written, ({ key }) => key).values()].flatMap((own) => {
      const newest = [...Map.groupBy(own, ({ partition }) => partition).values()].map((list) => list.at(-1)!);
      const [winner] = newest.sort((a, b) => b.timestamp - a.timestamp || b.partition - a.partition);
      return winner!.isTombstone ? [] : winner!;
    });
    for (const [partition, end] of ends.entries())
      assert.deepEqual(
        numbers(0, end).filter(offsetTest(table.counting[partition]!.result())),
        current.flatMap((each) => (each.partition === partition ? each.offset : [])).sort((a, b) => a - b),
      );
    await folder.save(table);
    assert.equal(readdirSync(path).length, 1 + table.onDisk.length);
  }));

test('damage in a run is an error, and a damaged state gives an empty table', () =>
  withFolder(async (path) => {
    const folder = new TableFolder(path, prefixCache(10_000));
    const record = { key: 'a', partition: 0, offset: 0, timestamp: 0, isTombstone: false };
    const table = new KeyTable();
    add(table, record);
    table.settle();
    await folder.save(table);
    for (const name of readdirSync(path)) {
      const bytes = readFileSync(join(path, name));
      bytes[bytes.length - 1]! ^= 1;
      chmodSync(join(path, name), 0o600);
      writeFileSync(join(path, name), bytes);
    }
    add(table, { ...record, offset: 1 });
    assert.throws(() => table.settle(), DamagedStoreError);
    assert.deepEqual(folder.load().progress, []);
  }));

test('keys that do not fit into memory are compared in several passes, up to a limit', async () => {
  const reader = {
    matchesLog: async () => true,
    async read(table: KeyTable, onBatch: (table: KeyTable) => Promise<void>) {
      for (const offset of numbers(0, 10_000))
        add(table, { key: `k${offset % 8_000}`, partition: 0, offset, timestamp: 0, isTombstone: false });
      table.settle();
      await onBatch(table);
    },
  };
  const request = { topic: 'many', kind: 'current', ranges: [{ partition: 0, from: 0, to: 10_000 }] };
  const find = (bytesMax: number) =>
    new TopicMarks(undefined, { bytesMax } as never).marks(request as never, reader as never);
  for (const bytesMax of [2 ** 20, 2 ** 16])
    assert.deepEqual(numbers(0, 10_000).filter(offsetTest((await find(bytesMax)).get(0)!)), numbers(2_000, 10_000));
  await assert.rejects(find(2 ** 13), /many has too many keys.*searchable=true/);
});
