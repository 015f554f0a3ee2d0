import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePartitionBy } from '../../../src/config/index.ts';
import { icebergSettings } from '../../../src/config/schema/iceberg.ts';
import { Decimal, parseMoment } from '../../../src/decoding/index.ts';
import { microsOf } from '../../../src/web/iceberg/columns/conversions.ts';
import { RECORD_COLUMNS } from '../../../src/web/iceberg/columns/record-columns.ts';
import { specFor } from '../../../src/web/iceberg/format/partition-spec.ts';
import { lowerBound, upperBound } from '../../../src/web/iceberg/format/single-values.ts';
import { START_MS, tableMaker } from './support.ts';

const newTable = await tableMaker();

const avro = (fields: Readonly<Record<string, unknown>>, name = 'Order') => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});

test('a row has the position, time, key and headers of its record', async () => {
  const table = newTable();
  const headers = [
    { key: 'trace', value: Buffer.from('a') },
    { key: 'trace', value: null },
  ];
  table.send('plain text', { key: Buffer.from('a key of more than 12 bytes'), headers });
  table.send(null, { timestamp: -1 });
  await table.write();
  const common = { _kafka_partition: 0, _error: null };
  assert.deepEqual(await table.rows(), [
    {
      ...common,
      _offset: 0,
      _timestamp: '2026-01-31 12:00:00+00',
      _key: 'a key of more than 12 bytes',
      _headers: [
        { key: 'trace', value: 'a' },
        { key: 'trace', value: null },
      ],
      _is_tombstone: false,
      _value: 'plain text',
    },
    { ...common, _offset: 1, _timestamp: null, _key: null, _headers: [], _is_tombstone: true, _value: null },
  ]);
});

test('a renamed field gets a second column, and earlier rows get no defaults', async () => {
  const table = newTable();
  const first = table.register('AVRO', avro({ mail: 'string' }));
  const fields = [
    { name: 'email', type: 'string', aliases: ['mail'] },
    { name: 'tier', type: 'string', default: 'basic' },
  ];
  const second = table.register('AVRO', { ...avro({}), fields });
  await table.append(await first('{"mail":"a"}'), await second('{"email":"b","tier":"gold"}'));
  assert.deepEqual(
    (await table.rows()).map(({ mail, email, tier }) => [mail ?? null, email ?? null, tier ?? null]),
    [
      ['a', null, null],
      [null, 'b', 'gold'],
    ],
  );
});

test('Avro has typed columns, with exact integers, decimals and times', async () => {
  const table = newTable();
  const encode = table.register(
    'AVRO',
    avro({
      id: 'long',
      total: { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 4 },
      at: { type: 'long', logicalType: 'timestamp-micros' },
      fine: { type: 'long', logicalType: 'timestamp-nanos' },
      day: { type: 'int', logicalType: 'date' },
      note: ['null', 'string'],
      either: ['int', 'string'],
      tags: { type: 'map', values: { type: 'array', items: 'double' } },
      next: ['null', 'Order'],
    }),
  );
  await table.append(
    await encode(
      `{"id":-9223372036854775808,"total":-12345678901234567890123456.7891,"at":"1969-12-31T23:59:59.999999Z",
      "fine":"2026-01-01T00:00:00.123456789Z","day":"0001-01-01","note":null,"either":5,"tags":{"a":[1.5],"b":[]},"next":null}`,
    ),
  );
  assert.deepEqual(await table.columns(), {
    id: 'bigint',
    total: 'decimal(38,4)',
    at: 'timestamptz',
    fine: 'varchar',
    day: 'date',
    note: 'varchar',
    either: 'varchar',
    tags: 'map(varchar, double[])',
    next: 'varchar',
  });
  assert.deepEqual(await table.values(), [
    {
      id: -(2n ** 63n),
      total: new Decimal('-12345678901234567890123456.7891'),
      at: '1969-12-31 23:59:59.999999+00',
      fine: '2026-01-01T00:00:00.123456789Z',
      day: '0001-01-01',
      either: '5',
      tags: { a: [1.5], b: [] },
    },
  ]);
});

test('Protobuf has typed columns, and a time with nanoseconds keeps its bytes', async () => {
  const table = newTable();
  const encode = table.register(
    'PROTOBUF',
    `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
    message Order { uint64 id = 1; google.protobuf.Timestamp at = 2; google.protobuf.Int32Value count = 3;
      repeated Item items = 4; message Item { string sku = 1; } }`,
  );
  await table.append(
    await encode('{"id":18446744073709551615,"count":0,"items":[{"sku":"a"}]}'),
    await encode('{"at":"2026-01-01T00:00:00.123456789Z"}'),
  );
  const types = { id: 'decimal(38,0)', at: 'timestamptz', count: 'bigint', items: 'struct(sku varchar)[]' };
  assert.deepEqual(await table.columns(), types);
  const [first, second] = await table.values();
  assert.deepEqual(first, { id: 2n ** 64n - 1n, count: 0, items: [{ sku: 'a' }] });
  assert.equal(second!['at'], '2026-01-01 00:00:00.123456+00');
  assert.match(second!['_error'], /^at has the type timestamptz, which cannot hold .*123456789Z/);
  assert.ok('_value' in second!);
});

test('a JSON Schema decides the types that it names, and the values decide the others', async () => {
  const table = newTable();
  const properties = {
    total: { type: 'number' },
    to: { $ref: '#/definitions/place' },
    unused: { type: ['boolean', 'null'] },
  };
  const place = { properties: { since: { type: 'string', format: 'date' } } };
  const encode = table.register('JSON', { type: 'object', properties, definitions: { place } });
  await table.append(await encode('{"total":10,"more":1}'));
  assert.deepEqual(await table.columns(), {
    total: 'double',
    to: 'struct(since date)',
    unused: 'boolean',
    more: 'bigint',
  });
});

test('plain JSON gets columns as its fields appear, also for values of another type', async () => {
  const table = newTable();
  await table.append(
    '{"n":1,"x":1,"to":{"city":"Oslo"},"later":[]}',
    '{"n":9007199254740993,"x":1.5,"mixed":1}',
    '{"mixed":"a"}',
  );
  await table.append(
    '{"n":1.5,"x":2}',
    '{"to":{"zip":7},"later":[{"at":"2026-01-01T01:00:00+01:00"}]}',
    '{broken',
    '[1]',
  );
  assert.deepEqual(await table.columns(), {
    n: 'bigint',
    x: 'double',
    to: 'struct(city varchar, zip bigint)',
    mixed: 'varchar',
    n_double: 'double',
    later: 'struct(at timestamptz)[]',
    _decoded_value: 'bigint[]',
  });
  assert.deepEqual(await table.values(), [
    { n: 1, x: 1, to: { city: 'Oslo' } },
    { n: 9007199254740993n, x: 1.5, mixed: '1' },
    { mixed: 'a' },
    { x: 2, n_double: 1.5 },
    { to: { city: null, zip: 7 }, later: [{ at: '2026-01-01 00:00:00+00' }] },
    { _value: '{broken', _error: 'the value is text, and has no fields' },
    { _decoded_value: [1] },
  ]);
  assert.equal(table.pointer!.misfitRecords, 1);
  assert.match(table.warnings.join(), /lack values of 1 new record, first at offset 5 of partition 0/);
  assert.equal(table.pointer!.incompleteMs, table.nowMs);
});

test('numbers get a numeric column beside text, in whatever commits they come', async () => {
  for (const commits of [[['10.5', '"n/a"']], [['"n/a"'], ['10.5']], [['10.5'], ['"n/a"']]]) {
    const table = newTable();
    for (const totals of [['10'], ...commits, ['11.5', '9007199254740993']])
      await table.append(...totals.map((total) => `{"total":${total}}`));
    assert.deepEqual(await table.columns(), { total: 'bigint', total_double: 'double', total_string: 'varchar' });
    const rows = await table.values();
    assert.deepEqual(
      rows.flatMap((row) => row['total_double'] ?? []),
      [10.5, 11.5],
    );
    assert.deepEqual(rows.at(-1), { total: 9007199254740993n, total_string: '9007199254740993' });
    assert.equal(table.pointer!.misfitRecords, 0);
  }
});

test('e-mail addresses are the keys of a map', async () => {
  const table = newTable();
  await table.append('{"seen":{"a@b.de":1},"log":{"@meta.id":1}}');
  const { seen, log } = await table.columns();
  assert.equal(seen, 'map(varchar, bigint)');
  assert.match(log!, /^struct/);
});

test('a whole number that JSON writes as a double makes a double column', async () => {
  const table = newTable();
  await table.append(
    String.raw`{"a":10.0,"b":[-1.0E7],"n":10,"v1.0 \"2.0\\":{"c":-0.0},"at":"2026-01-01T00:00:10.0Z"}`,
  );
  await table.append('{"a":10.5}');
  const types = ['double', 'double[]', 'bigint', 'struct(c double)', 'timestamptz'];
  assert.deepEqual(Object.values(await table.columns()), types);
  assert.deepEqual([(await table.rows()).map((row) => row['a']), table.pointer!.misfitRecords], [[10, 10.5], 0]);
});

test('a string that Avro promotes to bytes stays text as far as possible, and gets a column for the bytes', async () => {
  const table = newTable();
  const [before, after] = ['string', 'bytes'].map((type) => table.register('AVRO', avro({ text: type })));
  const header = (await after!('{"text":""}')).subarray(0, 5);
  const withByte = (byte: number) => Buffer.concat([header, Buffer.of(2, byte)]);
  await table.append(await before!('{"text":"a"}'), withByte(0x62), withByte(0xff));
  assert.deepEqual(
    (await table.rows()).map((row) => [row['text'], row['text_binary'], row['_error']]),
    [
      ['a', undefined, null],
      ['b', 'b', null],
      ['/w==', '\\xFF', null],
    ],
  );
});

test('a value with an unknown schema keeps its bytes, but one waits while the registry is unavailable', async () => {
  const table = newTable();
  table.send(Buffer.from([0, 0, 0, 0, 9, 1]));
  const schemas = { byId: () => Promise.reject(new Error('no leader')) };
  assert.match((await table.write(table.newWriter({ schemas }))).error!, /schema 9 cannot be read.*no leader/);
  assert.equal(table.pointer!.rows, 0);
  await table.write();
  assert.match((await table.rows())[0]!['_error'], /the registry has no schema 9/);
});

test('names that engines would confuse or refuse are changed, and stay so', async () => {
  const table = newTable();
  const value = `{"id":1,"ID":2,"a.b":3,"":4,"_offset":5,"_partition":6,"_by_x":7,"it's \\"x\\"":8,"__proto__":9}`;
  await table.append(value);
  table.send(value);
  await table.write(table.newWriter());
  const names = ['id', 'ID_2', 'a_b', '_', '_offset_2', '_partition_2', '__by_x', `it's "x"`, '__proto__'];
  const row = Object.fromEntries(names.map((name, at) => [name, at + 1]));
  assert.deepEqual(await table.values(), [row, row]);
});

test('objects with many names are maps, and fields beyond the limit are reported', async () => {
  const table = newTable();
  const many = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, at) => [`f${at}`, at]));
  await table.append(JSON.stringify({ labels: many(101), ...many(1_000) }));
  assert.equal((await table.columns())['labels'], 'map(varchar, bigint)');
  assert.match((await table.rows())[0]!['_error'], /^f986 has no column: a table has at most 1000/);
});

test('names that are data go to maps, and leave room for other fields', async () => {
  const table = newTable();
  const skus = Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [`sku${at}`, at]));
  await table.append('{"items":{"sku0":1},"days":{"2026-01-31":1.5},"user12345":true}');
  await table.append(JSON.stringify({ items: skus }));
  await table.append('{"coupon":"spring","items":{"sku0":2,"new":3},"user67890":false}');
  assert.deepEqual(await table.columns(), {
    items: 'struct(sku0 bigint, _other map(varchar, bigint))',
    days: 'map(varchar, double)',
    _other: 'map(varchar, boolean)',
    coupon: 'varchar',
  });
  const [, second, third] = await table.values();
  const { sku0, ...others } = skus;
  assert.deepEqual(second, { items: { sku0, _other: others } });
  assert.deepEqual(third, { coupon: 'spring', items: { sku0: 2, _other: { new: 3 } }, _other: { user67890: false } });
});

test('a compatible change of a schema keeps its values in typed columns', async () => {
  const table = newTable();
  const price = (scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision: 10, scale });
  const version = (number: string, scale: number) =>
    table.register(
      'AVRO',
      avro({ n: number, price: price(scale), all: { type: 'array', items: number }, to: avro({ n: number }, 'To') }),
    );
  const [before, after] = [version('int', 1), version('double', 2)];
  await table.append(await before('{"n":1,"price":1.5,"all":[1],"to":{"n":1}}'));
  await table.append(await after('{"n":1.5,"price":1.25,"all":[2.5],"to":{"n":3.5}}'));
  // A new writer declares both schemas again.
  table.send(await before('{"n":2,"price":2.5,"all":[2],"to":{"n":2}}'));
  await table.write(table.newWriter());
  assert.deepEqual(await table.values(), [
    { n: 1, price: 1.5, all: [1], to: { n: 1 } },
    { all: [null], to: { n: null, n_double: 3.5 }, n_double: 1.5, price_decimal2: 1.25, all_list: [2.5] },
    { n: 2, price: 2.5, all: [2], to: { n: 2, n_double: 2 }, n_double: 2, price_decimal2: 2.5, all_list: [2] },
  ]);
});

test('a struct gets new fields also after its name had another type', async () => {
  const table = newTable();
  for (const value of ['{"to":{"a":1},"n":1}', '{"to":"Oslo"}', '{"to":{"b":2},"n":2.0}']) await table.append(value);
  assert.deepEqual(await table.columns(), {
    to: 'struct(a bigint, b bigint)',
    n: 'bigint',
    to_string: 'varchar',
    n_double: 'double',
  });
  assert.equal(table.pointer!.misfitRecords, 0);
});

test('a row names its schema and type, and a time of day is text', async () => {
  const table = newTable();
  const fields = { at: { type: 'int', logicalType: 'time-millis' } };
  for (const name of ['Paid', 'Refunded'])
    table.send(await table.register('AVRO', avro(fields, name))('{"at":"09:00:00"}'));
  await table.append('{"at":"noon"}');
  assert.deepEqual(await table.columns(), { at: 'varchar' });
  assert.deepEqual(
    (await table.rows()).map((row) => [row['_schema_id'], row['_record_type'], row['at']]),
    [
      [1, 'Paid', '09:00:00.000'],
      [2, 'Refunded', '09:00:00.000'],
      [null, null, 'noon'],
    ],
  );
});

test('lists with more items than a chunk has rows keep their nulls', async () => {
  const table = newTable();
  const items = Array.from({ length: 5_000 }, (_, at) =>
    at % 3 === 0 ? null : { text: at % 3 === 1 ? null : `${at}`.repeat(5) },
  );
  await table.append(JSON.stringify({ items }), '{"items":null}');
  assert.deepEqual(await table.values(), [{ items }, {}]);
});

test('files are partitioned as the setting says, once its columns exist', async () => {
  const table = newTable({ partitionBy: 'hour(_timestamp), to.city, month(day)' });
  await table.append('{"day":"1969-12-31"}');
  assert.match(
    (await table.write()).warning!,
    /iceberg.partition.by is not fully applied: the table has no column to.city/,
  );
  await table.append('{"to":{"city":"Oslo"},"day":"2026-03-01"}', '{"to":{"city":"null"}}', '{"to":null}');
  assert.equal((await table.write()).warning, null);
  const hour = { _by_hour_timestamp: START_MS / 3_600_000 };
  assert.deepEqual(
    (await table.files()).map(({ partition }) => partition),
    [
      { ...hour, _by_month_day: -1 },
      { ...hour, _by_to_city: 'Oslo', _by_month_day: 674 },
      { ...hour, _by_to_city: 'null', _by_month_day: null },
      { ...hour, _by_to_city: null, _by_month_day: null },
    ],
  );
});

test('a partition term that cannot be used says whether its name or its type is wrong', async () => {
  const table = newTable({ partitionBy: 'region, total' });
  table.send('{"Region":"eu","total":1.5}');
  assert.match(
    (await table.write()).warning!,
    /no column region .*did you mean Region.*; total is a double, not one of/,
  );
});

test('iceberg.partition.by refuses exactly those terms of the record columns that no table can apply', () => {
  const { check } = icebergSettings.find(({ name }) => name === 'iceberg.partition.by')!;
  for (const term of RECORD_COLUMNS.fields.flatMap(({ name }) => [name, `hour(${name})`])) {
    const { unusable } = specFor(parsePartitionBy(term)!, { type: 'struct', ...RECORD_COLUMNS }, []);
    assert.equal(check!(term) === undefined, unusable.length === 0, term);
  }
});

test('bounds enclose the values of a file', async () => {
  const table = newTable();
  const encode = table.register('AVRO', avro({ x: ['null', 'double'], text: 'string' }));
  const texts = ['\ufeffa', `\ufeff${'b'.repeat(20)}`, '\ufeffb'];
  for (const [at, x] of ['"NaN"', '0', 'null'].entries()) table.send(await encode(`{"x":${x},"text":"${texts[at]}"}`));
  await table.write();
  const [file] = await table.files();
  assert.deepEqual(Reflect.get(file!, 'column_sizes'), [], 'PyIceberg needs this map');
  const of = <Value>(entries: readonly { key: number; value: Value }[], id: number) =>
    entries.find(({ key }) => key === id)?.value;
  assert.deepEqual([of(file!.null_value_counts, 14), of(file!.nan_value_counts, 14)], [1, 1]);
  assert.deepEqual([of(file!.lower_bounds, 14)!.readDoubleLE(), of(file!.upper_bounds, 14)!.readDoubleLE()], [-0, 0]);
  assert.deepEqual(
    [`${of(file!.lower_bounds, 15)}`, `${of(file!.upper_bounds, 15)}`],
    ['\ufeffa', `\ufeff${'b'.repeat(14)}c`],
  );
  assert.equal(`${lowerBound('string', '😀'.repeat(17))}`, '😀'.repeat(16));
  assert.equal(`${upperBound('string', `\ud7ff${'\u{10ffff}'.repeat(16)}`)}`, '\ue000');
  assert.equal(upperBound('string', '\u{10ffff}'.repeat(17)), undefined);
});

test('texts of any length keep their characters', async () => {
  const texts = [0, 11, 12, 31, 32, 33].flatMap((length) =>
    ['', '\x7f', '\x80', 'é€😀'].map((end) => 'a'.repeat(length) + end),
  );
  const table = newTable();
  await table.append(...texts.map((text) => JSON.stringify({ text })));
  assert.deepEqual(
    await table.values(),
    texts.map((text) => ({ text })),
  );
});

test('the fast conversion of times agrees with the general one', () => {
  for (const year of ['0099', '1000', '1969', '2024', '2100', '9999'])
    for (const day of ['01-01', '02-28', '02-29', '02-30', '04-31', '12-31', '13-01', '01-00'])
      for (const time of ['00:00:00.000', '23:59:59.999999', '12:30:01.000001', '24:00:00.000']) {
        const text = `${year}-${day}T${time}Z`;
        assert.equal(microsOf(text), parseMoment(text, 1_000_000), text);
      }
});

test('lists and maps have the logical types of Parquet, at any depth', async () => {
  const table = newTable();
  await table.append('{"tags":[["a"]],"item":{"counts":{"1":2}}}');
  const query = "select name, logical_type from parquet_schema(FILES) where converted_type in ('LIST', 'MAP')";
  assert.deepEqual((await table.query(query)).flatMap(Object.values), [
    ...['_headers', 'tags', 'element'].flatMap((name) => [name, 'ListType()']),
    'counts',
    'MapType()',
  ]);
});

test('times in any notation, and numbers in quotes beside numbers, get typed columns', async () => {
  const table = newTable();
  table.send('{"seen":"2026-03-10T09:46+02:00","local":"2026-03-10 07:45:01,5","total":"2.5","zip":"10115"}');
  table.send('{"seen":"2026-03-10 07:47:00","local":"2026-03-10T07:46","total":100,"zip":"80331"}');
  await table.write();
  assert.deepEqual(
    (await table.rows()).map(({ seen, local, total, zip, _error }) => [seen, local, total, zip, _error]),
    [
      ['2026-03-10 07:46:00+00', '2026-03-10 07:45:01.5', 2.5, '10115', null],
      ['2026-03-10 07:47:00+00', '2026-03-10 07:46:00', 100, '80331', null],
    ],
  );
});

test('days, times of access logs and of the Collector get columns for times', async () => {
  const table = newTable();
  const values = { day: '2026/03/02', seen: '28/Feb/2026:23:59:59 -0100', '@timestamp': '1799508490245.123456' };
  await table.append(JSON.stringify(values), '{"seen":"2026-03-02"}');
  assert.deepEqual(await table.query('select day, seen, "@timestamp", _error from chronik.orders order by _offset'), [
    { day: '2026-03-02', seen: '2026-03-01 00:59:59+00', '@timestamp': '2027-01-09 15:28:10.245123+00', _error: null },
    { day: null, seen: '2026-03-02 00:00:00+00', '@timestamp': null, _error: null },
  ]);
});

test('a unit of time adds a column, and the columns of earlier records keep getting their values', async () => {
  const table = newTable();
  const encode = table.register('AVRO', avro({ sent: 'long' }));
  await table.append('{"at":1,"text":"never"}');
  table.settings = {
    ...table.settings,
    timeFields: [
      ['at', 's'],
      ['text', 's'],
      ['sent', 'ms'],
    ],
  };
  await table.append('{"at":86400,"text":"86400"}', await encode('{"sent":1000}'));
  const query =
    'select "at", at_timestamptz, text, sent, sent_timestamptz, _error from chronik.orders order by _offset';
  assert.deepEqual((await table.query(query)).map(Object.values), [
    [1, null, 'never', null, null, null],
    [86_400, '1970-01-02 00:00:00+00', '86400', null, null, null],
    [null, null, null, 1_000, '1970-01-01 00:00:01+00', null],
  ]);
});
