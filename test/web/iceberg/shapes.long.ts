// No record stops a table, under the memory limit of the real writer and under a much lower one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tableMaker } from './support.ts';

const [newTable, newSmallTable] = [await tableMaker(), await tableMaker(24 * 1024 * 1024)];

const times = <Item>(count: number, make: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => make(at));
const wide = (count: number, value: unknown) =>
  Object.fromEntries(times(count, (at) => [`f${at.toString(36)}x`, value]));
const deep = (levels: number): unknown => (levels === 0 ? 'x' : { a: [deep(levels - 1)], b: 'y' });
const TEXT = 'a text that DuckDB does not inline';

/** The records of successive commits, and the misfits among them. */
const SHAPES: Readonly<Record<string, readonly [readonly (readonly unknown[])[], number]>> = {
  'as many text fields as a table has, also when files are merged': [times(6, () => [wide(980, TEXT)]), 0],
  'ten times as many': [[[wide(10_000, 'x')]], 1],
  'more rows than a chunk has in a wide table': [[[wide(980, TEXT), ...times(2_500, () => wide(1, TEXT))]], 0],
  'as many lists as a table has': [[times(20, () => wide(490, [TEXT]))], 0],
  'a long list of a wide type': [[[{ list: [wide(100, 'x')] }], [{ list: times(90_000, () => wide(1, 'x')) }]], 1],
  'a backlog of such lists within the limit': [
    [[{ list: [wide(100, 'x')] }], times(8, () => ({ list: times(8_000, () => wide(1, 'x')) }))],
    0,
  ],
  'ten times the depth of a table': [[[deep(60)]], 0],
};

for (const [name, [commits, misfits]] of Object.entries(SHAPES)) {
  test(name, async () => {
    const table = newTable();
    for (const values of [...commits, [{}]]) await table.append(...values.map((value) => JSON.stringify(value)));
    assert.deepEqual([table.pointer!.rows, table.pointer!.misfitRecords], [commits.flat().length + 1, misfits]);
  });
}

test('a record whose columns exceed the memory is a misfit, and the records around it have theirs', async () => {
  const table = newSmallTable();
  await table.append('{"id":1}', JSON.stringify(wide(980, TEXT)), '{"id":3}');
  assert.deepEqual(
    (await table.rows()).map((row) => [row['id'] ?? null, row['_error']]),
    [
      [1, null],
      [null, 'the columns of the value need more memory than the writer has'],
      [3, null],
    ],
  );
});
