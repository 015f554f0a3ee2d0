import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { DuckDBInstance } from '@duckdb/node-api';
import { timesOf } from '../../../src/web/store/columns/times.ts';
import {
  columnName,
  DamagedStoreError,
  eachShape,
  PartFile,
  type Path,
  type Shape,
  shapeAt,
  Terms,
  Texts,
} from '../../../src/web/store/index.ts';
import { mergedRows, rowsOf } from '../../../src/web/store/parts/merge.ts';
import { describePart } from '../../../src/web/store/parts/part-file.ts';
import { type Rows, writePart } from '../../../src/web/store/parts/part-writer.ts';
import { RowBuilder } from '../../../src/web/store/rows/row-builder.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { Dice } from '../search/support/random-documents.ts';

const folder = mkdtempSync(join(tmpdir(), 'chronik-columns-'));
const duck = await (await DuckDBInstance.create(':memory:', { threads: '1' })).connect();
after(() => rmSync(folder, { recursive: true }));

let fileCount = 0;
function written(rows: Rows): string {
  const path = join(folder, `${fileCount++}.parquet`);
  writePart(path, { first: 0, next: rows.rowCount, epoch: 0, revision: '', analyzer: 'standard', schemas: [] }, rows);
  return path;
}

function fileOf(values: readonly unknown[]): string {
  const rows = Object.assign(new RowBuilder(), { undecoded: {} });
  for (const value of values) {
    rows.set('value', value);
    rows.set('_offset', rows.rowCount);
    rows.endRow();
  }
  return written(rows.hasLeftOut ? mergedRows([rows]) : rows);
}

function merged(paths: readonly string[]): string {
  using stack = new DisposableStack();
  return written(mergedRows(paths.map((path) => rowsOf(stack.use(new PartFile(path))))));
}

/** Puts the values together again from the columns that DuckDB reads. */
async function valuesIn(file: string): Promise<unknown[]> {
  const valueAt = (shape: Shape | undefined, path: Path, row: Record<string, unknown>): unknown => {
    const cell = (kind: Parameters<typeof columnName>[1]) => row[columnName(path, kind)] ?? undefined;
    if (cell('object') === true) {
      const fields = (shape!.fields ?? []).map(([name, each]) => [name, valueAt(each, [...path, name], row)]);
      return Object.fromEntries(fields.filter(([, value]) => value !== null));
    }
    const list = cell('list') as Record<string, unknown>[] | undefined;
    if (list !== undefined) return list.map((item) => valueAt(shape!.item, [...path, null], item));
    if (cell('digits') !== undefined) return BigInt(cell('digits') as string);
    return cell('integer') === undefined
      ? (cell('string') ?? cell('double') ?? cell('boolean') ?? null)
      : Number(cell('integer'));
  };
  const shape = shapeAt(describePart(file).shape, ['value']);
  return (await duck.runAndReadAll(`from '${file}'`)).getRowObjectsJS().map((row) => valueAt(shape, ['value'], row));
}

function randomValue(dice: Dice, depth = 0): unknown {
  const kind = dice.below(depth > 3 ? 6 : 10);
  if (kind < 3)
    return dice.pick<unknown>([null, true, false, -0, 0, -(2 ** 31) - 1, 2 ** 53 - 1, 2n ** 70n, Number.NaN, 0.1]);
  if (kind < 6) return dice.pick<unknown>([dice.below(1_000), '', 'ä😀', `text ${dice.below(400)}`]);
  if (kind < 8) return dice.list(3, () => randomValue(dice, depth + 1));
  const fields = dice.list(3, () => [dice.pick(['a', 'A', 'a.b', '', '"\0']), randomValue(dice, depth + 1)]);
  return Object.fromEntries(fields.filter(([, value]) => value !== null));
}

for (let seed = firstSeed(); seed < firstSeed() + seedCount(3); seed++)
  test(`DuckDB reads any values from their columns, also after a merge (seed ${seed})`, async () => {
    const dice = new Dice(seed);
    const parts = [1, 5, 0, 300].map((length) => Array.from({ length }, () => randomValue(dice)));
    const files = parts.map(fileOf);
    assert.deepEqual(await valuesIn(files[3]!), parts[3]);
    const all = merged(files);
    assert.deepEqual(await valuesIn(all), parts.flat());
  });

test('dictionaries of each size, and columns without one, keep their values', async () => {
  const values = Array.from({ length: 6_000 }, (_, at) => ({
    one: 'x',
    few: at % 200,
    more: `n${at % 700}`,
    all: `n${at}`,
    large: at * 2 ** 32 - 1,
  }));
  const file = merged([fileOf(values.slice(0, 3_000)), fileOf(values.slice(3_000))]);
  const sizes = shapeAt(describePart(file).shape, ['value'])!.fields!.map(
    ([, { columns }]) => Object.values(columns)[0]!.dictionary?.[0],
  );
  assert.deepEqual(sizes, [1, 200, 700, undefined, undefined]);
  assert.deepEqual(await valuesIn(file), values);
});

test('a merge keeps only the names that each file knows, and says that others are missing', () => {
  const named = (first: number, length: number) => [
    { labels: Object.fromEntries(Array.from({ length }, (_, at) => [`n${first + at}`, 1])) },
  ];
  const labelsIn = (file: string) => {
    const { gap, fields } = shapeAt(describePart(file).shape, ['value', 'labels'])!;
    return [gap, fields!.length, fields!.at(-1)![0]];
  };
  assert.deepEqual(labelsIn(merged([fileOf(named(0, 150)), fileOf(named(120, 5))])), ['names', 100, 'n99']);
  assert.deepEqual(labelsIn(merged([fileOf(named(0, 60)), fileOf(named(60, 60))])), ['names', 100, 'n99']);
  assert.deepEqual(labelsIn(merged([fileOf(named(0, 150)), fileOf(named(90, 150))])), ['names', 10, 'n99']);
  assert.equal(
    shapeAt(describePart(merged([fileOf(['short']), fileOf([new Uint8Array(40_000)])])).shape, ['value'])!.gap,
    'all',
  );
});

test('values that lose their columns stay in their rows, without their names', async () => {
  const restIn = async (file: string) =>
    (await duck.runAndReadAll(`select "._rest:list" from '${file}'`)).getRowsJS().map(([items]) =>
      ((items ?? []) as object[])
        .flatMap(Object.values)
        .filter((value) => value !== null)
        .map(String)
        .sort(),
    );
  const vector = Array.from({ length: 128 }, () => 1);
  const first = fileOf([{ a: { b: ['x', 1.5] } }, { c: 1 }, { a: [vector, 'y'] }, { a: vector }, { a: true }]);
  assert.deepEqual(await restIn(first), [['1.5', 'x'], [], ['y'], [], ['true']]);
  assert.deepEqual(await restIn(merged([fileOf([{ a: 7, c: 2 }]), first])), [
    ['7'],
    ['1.5', 'x'],
    [],
    ['y'],
    [],
    ['true'],
  ]);
});

test('any flipped byte is noticed', () => {
  const bytes = readFileSync(fileOf([{ a: [1, 'b'] }, { a: 2.5 }]));
  for (let at = 0; at < bytes.length; at += 3) {
    const path = join(folder, `flipped-${at}`);
    writeFileSync(path, bytes.with(at, bytes[at]! ^ 16));
    const readAll = (): void => {
      using file = new PartFile(path);
      for (const [, { columns }] of eachShape(file.description.shape))
        for (const chunk of Object.values(columns)) {
          file.bytesOf(chunk);
          if (chunk.placement) file.bytesOf(chunk.placement);
          if (chunk.terms)
            new Terms(chunk, { read: (section) => file.bytesOf(section), reserve() {}, tick() {} }).each('', () => {});
        }
      file.check([]);
    };
    assert.throws(readAll, DamagedStoreError, `byte ${at}`);
  }
});

test('times have the values that DuckDB gives them', async () => {
  const timesIn = (strings: readonly string[]) => {
    const all = new Texts();
    for (const each of strings) all.addString(each);
    return timesOf(all);
  };
  const texts = [
    '2026-03-01T10:00:00Z',
    '1969-12-31 23:59:59.9999995-01',
    '2199-12-31T23:59:59.123456789+0530',
    '1700-01-01T00:00:00.5+17:59',
  ];
  const rows = await duck.runAndReadAll(
    `select epoch_us(unnest(${JSON.stringify(texts).replaceAll('"', "'")})::timestamptz)`,
  );
  assert.deepEqual(timesIn(texts), {
    micros: Float64Array.from(rows.getRows(), ([micros]) => Number(micros)),
    nanos: Float64Array.of(0, 500, 789, 0),
    hasZones: true,
    hasText: true,
  });
  for (const text of ['2026-02-30T10:00:00Z', '2026-13-01T10:00:00Z', '2026-03-01T10', '2026-03-01'])
    assert.equal(timesIn([text]), undefined);
});

test('a footer gives the order of each column, without which readers ignore its bounds', async () => {
  for (const count of [2, 200]) {
    const path = fileOf([Object.fromEntries(Array.from({ length: count }, (_, at) => [`f${at}`, at]))]);
    const rows = await duck.runAndReadAll(`select len(column_orders) from parquet_file_metadata('${path}')`);
    assert.equal(Number(rows.getRows()[0]![0]), count + 2);
  }
});

test('DuckDB and searches read differences of each width', async () => {
  const dice = new Dice(firstSeed());
  const bits = [0, 1, 7, 13, 24, 25, 26, 31];
  const values = Array.from({ length: 1_030 }, (_, at) => ({
    rising: at * 3,
    falling: -at * 1_000 - dice.below(900),
    ...(at % 5 > 0 && { sparse: 2 ** 53 - 1 - at * 77 }),
    jumping: at + (at > 700 ? 2 ** 40 : 0),
    // Only one block is wide, so that the column is still half as large.
    ...Object.fromEntries(
      bits.map((width) => [`bits${width}`, -(2 ** 52) + at + (at < 200 ? dice.below(2 ** width) : 0)]),
    ),
  }));
  const path = fileOf(values);
  const { fields } = shapeAt(describePart(path).shape, ['value'])!;
  assert.deepEqual(
    fields!.filter(([, { columns }]) => !columns.integer!.hasDeltas).map(([name]) => name),
    ['jumping'],
  );
  assert.deepEqual(await valuesIn(path), values);
  assert.deepEqual(await valuesIn(merged([path, path])), [...values, ...values]);
});
