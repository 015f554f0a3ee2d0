// The same rows for a topic and for a table of PostgreSQL, and the queries that every driver runs on both.

export const ROWS = 3_000;

export const orders = Array.from({ length: ROWS }, (_, id) => ({
  id,
  status:
    id % 7 === 3 ? null : ['paid', 'it\'s "new"', 'Köln, 😀\n', '', 'a long text of more than twelve bytes'][id % 5],
  total: id % 11 === 5 ? null : (id * 37 + 1) / (id % 2 === 0 ? 100 : 7),
  is_gift: id % 3 === 0,
  // Crosses both changes of the clocks.
  placed: new Date(Date.UTC(2026, 0, 1) + id * 10_000_123).toISOString(),
  tags: [['a', 'b c'], [], ['NULL', null, '{"\\}']][id % 3],
  customer: { name: `customer ${id}`, scores: [id, 1.5] },
}));

export const TABLE = `
create table orders (id bigint, status text, total float8, is_gift bool, placed timestamptz, tags text[], customer json,
  _partition int, _offset bigint, _timestamp timestamptz, _key text, _value text, _headers json, _timestamp_type text, _topic text);
create view orders__current as select * from orders;`;

/** Expressions of every type, in the words that both dialects have. */
const VALUES = [
  ['true', 'false', 'null::bool'],
  ['(-32768)::int2', '0::int2'],
  ['(-2147483648)::int4', '2147483647::int4', 'null::int4'],
  ["'-9223372036854775808'::int8", "'9007199254740993'::int8", "'9007199254740'::int8", 'null::int8'],
  ...['float4', 'float8'].map((type) =>
    ['0.1', '-0', '1e-5', '123456', '1234567.5', '1e15', '-1.5e30', '0.07', 'NaN', 'Infinity', '-Infinity'].map(
      (each) => `'${each}'::${type}`,
    ),
  ),
  ['0', '-0.00005', '10000', '12345678.12345', '-1'].map((each) => `'${each}'::numeric(20, 5)`),
  ["'12345678901234567890123456789012345678'::numeric(38, 0)"],
  ["'0.5'::numeric(3, 3)"],
  ["''::text", "'Köln 😀'::text", 'null::text'],
  ["'abc'::bytea", "''::bytea"],
  [`'{"a": [1, null]}'::json`, `'"text"'::json`],
  ['2026-02-28', '1969-12-31', '0001-01-01', '9999-12-31'].map((each) => `'${each}'::date`),
  ['00:00:00', '23:59:59.000001'].map((each) => `'${each}'::time`),
  ...['timestamp', 'timestamptz'].map((type) =>
    [
      '2026-10-25 00:59:59.5+00',
      '2026-10-25 01:00:00+00',
      '1969-12-31 23:59:59.999999+00',
      '1600-01-01 12:00:00+00',
      '9000-06-01 00:00:00+00',
    ].map((each) => `'${each}'::${type}`),
  ),
  ['0 seconds', '1 day', '14 months 3 days 4 hours 0.5 seconds', '-1 days 2 hours', '-90 minutes', '100 hours'].map(
    (each) => `'${each}'::interval`,
  ),
  ["'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::uuid"],
];

const ofValues = (values: readonly string[]): string =>
  `select v, array[v, null] as list from (values ${values.map((each, at) => `(${at}, ${each})`).join(', ')}) t(n, v) order by n`;

export const QUERIES = [
  'select id, status, total, is_gift, placed, tags, customer from orders order by id',
  'select is_gift, count(*), sum(id), max(placed) from orders group by is_gift order by is_gift',
  // A list of JSON is JSON here, and an array there.
  ...VALUES.map((values) =>
    values[0]!.endsWith('json') ? ofValues(values).replace(', array[v, null] as list', '') : ofValues(values),
  ),
];

/** For psql only, since most drivers cannot represent them. */
export const EXTREMES =
  "select 'infinity'::date as a, '-infinity'::timestamptz as b, '0001-01-01'::date - 400 as c, '12000-01-01'::timestamp as d";
