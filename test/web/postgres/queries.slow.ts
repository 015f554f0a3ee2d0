import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type pg from 'pg';
import { deleteTopics, sendRecords } from '../../../src/client/index.ts';
import { int32, message } from '../../../src/web/sql/index.ts';
import { eventually } from '../../support/patience.ts';
import { rowsOf, TestPort } from './support/port.ts';
import { bind, describe, execute, first, parse, STARTUP, SYNC, Wire } from './support/wire.ts';

const ENDLESS = 'select count(*) from range(1000000000000) where hash(range) = 8';
/** The value in the middle is in no sample. */
const withFraction = (count: number) =>
  Array.from({ length: count }, (_, id) => ({ id, amount: id === count / 2 ? 0.5 : id }));

let port: TestPort;
let client: pg.Client;
before(async () => {
  port = await TestPort.start('PLAINTEXT', { 'sql.queries.max': 1, 'sql.spill.bytes': 2 * 1024 * 1024 });
  await port.server.createTopics(['keyed']);
  await port.send('orders', [
    {
      id: 1,
      total: 44.5,
      at: '2026-03-29T01:30:00.25Z',
      tags: ['a b', null],
      customer: { city: 'Oslo' },
      items: [{ n: 1 }],
    },
    { id: 2, total: 3, customer: { name: 'Ada' } },
  ]);
  client = await port.connect();
});
after(() => port[Symbol.asyncDispose]());

test('a topic is a table with PostgreSQL’s types, also in the schema public', async () => {
  assert.deepEqual((await client.query('select count(*), sum(total) from public.orders')).rows, [
    { count: '2', sum: 47.5 },
  ]);
  assert.deepEqual(await rowsOf(client, 'select id, total, "at", tags, customer, items from orders order by id'), [
    ['1', 44.5, new Date('2026-03-29T01:30:00.25Z'), ['a b', null], { city: 'Oslo' }, [{ n: 1 }]],
    ['2', 3, null, null, { name: 'Ada' }, null],
  ]);
});

test('strings and numbers are the same whether they are read from the engine’s memory or as objects', async () => {
  const columns = [
    "nullif(repeat('ü', range::int % 40) || md5(range::varchar), md5('40'))",
    'range * range * range * -7919',
    '(range - 2500) / 40',
    'make_timestamptz((range - 900) * 7919000123456)',
  ];
  const text = `select ${columns.map((each) => `${each}, [${each}]`).join(', ')} from range(5000) order by hash(range)`;
  const { rows } = await client.query({ text, rowMode: 'array', types: { getTypeParser: () => String } as never });
  assert.equal(rows.length, 5_000);
  for (const row of rows)
    for (let at = 0; at < row.length; at += 2) assert.equal(row[at] ?? 'NULL', row[at + 1].replace(/^\{"?|"?\}$/g, ''));
});

test('parameters are values, and get their types from the query', async () => {
  assert.deepEqual(
    await rowsOf(client, 'select id from orders where id = any($1) and total > $2 and "at" < $3', [
      [1, 7],
      4,
      new Date(),
    ]),
    [['1']],
  );
  const computed = `select total * $1, $2 + id, ("at"::date - $3::int)::text, id * $4::int from orders where id = 1`;
  assert.deepEqual(await rowsOf(client, computed, [0.5, 2 ** 40, 1, 3]), [
    [22.25, `${2 ** 40 + 1}`, '2026-03-28', '3'],
  ]);
  assert.deepEqual(await rowsOf(client, 'select $2 as text', [1, "'; select 1"]), [["'; select 1"]]);
  using wire = await Wire.open(port.port);
  const { bodies } = await wire.ask(
    parse('select id from orders where total > $1 and id = any($2)'),
    describe('S'),
    SYNC,
  );
  assert.deepEqual([bodies[1]!.readInt32BE(2), bodies[1]!.readInt32BE(6)], [701, 1016]);
  const binary = await wire.ask(parse('select $1 + 1', '', [23]), bind('', '', [int32(41)], 1), execute(), SYNC);
  assert.equal(binary.bodies[2]!.readInt32BE(6), 42);
});

test('parameters get the types of their places, and are read in PostgreSQL’s formats', async () => {
  const own = await port.connect({ options: '-c TimeZone=Europe/Berlin' });
  await sendRecords(port.kafka, { topic: 'keyed', partition: 0 }, [
    { key: Buffer.of(0, 255), value: Buffer.from('{"id":1}'), timestamp: 0 },
  ]);
  assert.deepEqual(await rowsOf(own, 'select id from keyed where _key = $1', ['\\x00ff']), [['1']]);
  assert.deepEqual(
    await rowsOf(own, 'select id from orders where "at" >= $1 and "at"::date = $2', [
      '2026-03-29 +01',
      '2026-03-29 +01',
    ]),
    [['1']],
  );
  using wire = await Wire.open(port.port);
  const { bodies } = await wire.ask(
    parse('select id from orders where _key like $1 and id > $2 limit $3'),
    describe('S'),
    SYNC,
  );
  assert.deepEqual(
    [2, 6, 10].map((at) => bodies[1]!.readInt32BE(at)),
    [25, 20, 20],
  );
});

test('DuckDB’s additions work beside PostgreSQL’s rules', async () => {
  for (const [sql, expected] of [
    [
      'from orders select id / 2 as half, count(*) group by all order by half desc',
      [
        ['1', '1'],
        ['0', '1'],
      ],
    ],
    [
      "select list_transform([3, 4], x -> x / 2), list_filter(tags, lambda t: t ~ 'b'), len(tags) / 4 from orders where id = 1",
      [[[1, 2], ['a b'], '0']],
    ],
    [
      'select * replace (id / 2 as id) from (select id, customer.city from orders) qualify row_number() over (order by city desc) = 1',
      [['1', null]],
    ],
    [
      "select median(id), arg_max(total, id), round(max(total), 1), _value ->> '$.customer.city' as c from orders group by c order by c limit 1",
      [[1, 44.5, 44.5, 'Oslo']],
    ],
    ['select customer.city from orders order by city', [['Oslo'], [null]]],
    ["select max(columns('^(id|total)$')), 0x1F, {a: 7 / 2}.a from orders", [['2', 44.5, 31, 3]]],
    ['select item.n / 2 from orders, unnest(items) u(item)', [['0']]],
    ['select column_name from (describe select 7 / 2, id from orders)', [['?column?'], ['id']]],
  ] as const)
    assert.deepEqual(await rowsOf(client, sql), expected, sql);
  assert.match(String(await rowsOf(client, 'explain select id from orders where id / 2 = 1')), /\/\//);
});

test('LIKE has PostgreSQL’s escape character and #>> reads nested fields, but only through the port', async () => {
  const likes = String.raw`select 'a_b' like 'a\_b', 'a_b' not like 'a\_b', 'A%' ilike 'a\%', 'A%' not ilike 'a\%'`;
  for (let round = 0; round < 2; round++) {
    assert.deepEqual(await rowsOf(client, likes), [[true, false, true, false]]);
    const url = `http://127.0.0.1:${port.server.webPort}/_sql?format=csv&query=${encodeURIComponent(likes)}`;
    assert.match(await (await fetch(url)).text(), /^false,true,false,true/m);
  }
  const nested = `select customer#>> (array[$1]::text[]), items #>> array['0', 'n'], '{"a/b": 1}'::json #>> array['a/b'], '#>>'
    from orders where customer #>> array['city'] like $2`;
  assert.deepEqual(await rowsOf(client, nested, ['city', 'Os%']), [['Oslo', '1', '1', '#>>']]);
});

test('regular expressions, float, jsonb and arrays in quotes mean what they do in PostgreSQL', async () => {
  const matches = "select 'abc' ~ 'b', 'abc'!~'b', 'abc' ~* 'B', 'abc' !~* 'B', 'abc' ~ 'B', 'abc' !~~ 'b', ~1, '~'";
  assert.deepEqual(await rowsOf(client, matches), [[true, false, true, false, false, true, -2, '~']]);
  const casts = "select 16777217::float, cast(16777217 as float), '[1]'::jsonb, 1 as float, '{1,NULL}'::int[], '{a}'";
  assert.deepEqual(await rowsOf(client, casts), [[16_777_217, 16_777_217, [1], 1, [1, null], '{a}']]);
  const arrays = `select customer #>> '{city}', items #>> '{0,n}', id = any('{}'), 'a b' <> all('{"a b",c}') from orders
    where id = any('{1,7}') and total > $1 and "at" ~ '^2026'`;
  assert.deepEqual(await rowsOf(client, arrays, [4]), [['Oslo', '1', false, false]]);
  const lists =
    "select 2 != all('{1}'), 'b' <= any('{a,c}'), 'b' >= any('{c}'), 1=any('{2,NULL}'), 'it''s' = any('{it''s}')";
  assert.deepEqual(await rowsOf(client, lists), [[true, true, false, null, true]]);
  const wrong = "select 'a' ~ 'a', 1::float, '{1,2,3}'::int[], idd from orders";
  await assert.rejects(client.query(wrong), { position: String(wrong.indexOf('idd') + 1) });
  await assert.rejects(client.query("select 'abc' similar to 'a%'"), { code: '0A000', position: '14' });
});

test('errors have a SQLSTATE and a position, and warnings are notices', async () => {
  await assert.rejects(client.query("select '😀'; select idd from orders"), {
    code: '42703',
    position: '20',
    hint: 'did you mean id?',
  });
  for (const [sql, code] of [
    ['select * from nothing', '42P01'],
    ['select from where', '42601'],
    ["select 'x'::int", '22P02'],
    ['select 1 / (id - id) from orders', '22012'],
    ["select ('x' || id)::date from orders", '22P02'],
    ["set time zone 'BST'", '22023'],
    ['select nothing(1)', '42883'],
    ['delete from orders', '25006'],
    ['with a as (select 1) insert into orders from a', '25006'],
    ["select * from read_text('/etc/hostname')", '42000'],
    ['begin isolation level serializable', '0A000'],
    ["select json_serialize_plan('from glob(''*'')')", '42000'],
    ["set statement_timeout = '61min'", '22023'],
    ['set work_mem = 1', '42704'],
    ["set client_encoding = 'latin1'", '22023'],
    ["set time zone 'Mars/Olympus'", '22023'],
  ])
    await assert.rejects(client.query(sql!), { code }, sql);
  await port.send('mixed', [{ a: 1 }, { a: 'x' }]);
  const notices: unknown[] = [];
  client.once('notice', ({ severity, message }) => notices.push(severity, /several types/.test(message!)));
  await client.query("select a from mixed where a > ''");
  assert.deepEqual(notices, ['WARNING', true]);
});

test('settings apply, and follow their transaction', async () => {
  const own = await port.connect({
    options: '-c TimeZone=Europe/Berlin',
    types: { getTypeParser: () => String } as never,
  });
  const shown = async () => (await rowsOf(own, 'select "at", "at" - interval \'1 hour\' from orders where id = 1'))[0];
  assert.deepEqual(await shown(), ['2026-03-29 03:30:00.25+02', '2026-03-29 01:30:00.25+01']);
  await own.query("begin; set time zone 'Asia/Kolkata'; savepoint a; set local timezone = -3");
  assert.equal((await shown())![0], '2026-03-28 22:30:00.25-03');
  await assert.rejects(own.query('select nothing'));
  await assert.rejects(own.query('select 1'), { code: '25P02' });
  await own.query('rollback to a');
  assert.deepEqual(await rowsOf(own, 'show timezone'), [['Asia/Kolkata']]);
  await own.query("set time zone '+05:30'");
  assert.equal((await shown())![0], '2026-03-28 20:00:00.25-05:30');
  await own.query('rollback');
  assert.deepEqual(await rowsOf(own, 'show time zone'), [['Europe/Berlin']]);
  await own.query('set statement_timeout = 200');
  await assert.rejects(own.query(ENDLESS), { code: '57014', message: /timeout of 200ms/ });
});

test('a cancel request with the right key stops the query, and the connection goes on', async () => {
  using wire = await Wire.open(port.port);
  const cancel = (key: Buffer) => new Wire(port.port).ask(first(80_877_102, key));
  let answer: { state?: string | undefined } | undefined;
  const asked = wire.query(ENDLESS).then((found) => {
    answer = found;
  });
  for (let round = 0; round < 5; round++) await cancel(Buffer.alloc(8));
  assert.equal(answer, undefined);
  await eventually(async () => (await cancel(wire.cancelKey)) && answer, 'the query ends');
  await asked;
  assert.equal(answer!.state, '57014');
  assert.equal((await wire.query('select 1')).types, 'TDCZ');
});

test('queries wait for the engine in one queue with those over HTTP, until their timeout or until their client leaves', async () => {
  const blocker = await Wire.open(port.port);
  void blocker.query(ENDLESS);
  const http = async (timeout_secs: number) => {
    const request = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ query: 'select 1', timeout_secs }),
    };
    return (await fetch(`http://127.0.0.1:${port.server.webPort}/_sql`, request)).status;
  };
  await eventually(async () => (await http(0.3)) === 504, 'the engine is busy');
  await assert.rejects((await port.connect({ statement_timeout: 100 })).query('select 1'), { code: '57014' });
  const waiting = [
    ...Array.from({ length: 80 }, () => http(120)),
    rowsOf(client, 'select 200').then((rows) => rows[0]![0]),
  ];
  assert.equal(await http(0.3), 504);
  blocker[Symbol.dispose]();
  assert.deepEqual(new Set(await Promise.all(waiting)), new Set([200]));
});

test('portals and cursors return their rows in parts, and leave the engine to other queries', async () => {
  using wire = await Wire.open(port.port);
  await wire.query('begin');
  const begun = await wire.ask(parse('from range(5000)'), bind('p'), execute('p', 3), SYNC);
  assert.equal(begun.types, '12DDDsZ');
  assert.equal(
    (await wire.query('declare c cursor for from range(4); fetch 3 c; fetch all c; close c')).types,
    'CTDDDCTDCCZ',
  );
  const rest = await wire.ask(execute('p'), SYNC);
  assert.deepEqual([rest.bodies[0]!.toString('latin1', 6), rest.bodies.at(-2)!.toString()], ['3', 'SELECT 4997\0']);
  await wire.query('commit');
  assert.equal((await wire.ask(execute('p'), parse('select 1'), SYNC)).types, 'EZ');
});

test('an endless result is streamed, and gives up its engine when the client stops fetching', async () => {
  using wire = await Wire.open(port.port);
  await wire.query('begin');
  await wire.ask(parse('from range(1000000000000)'), bind('p'), describe('P', 'p'), SYNC);
  assert.equal((await wire.ask(execute('p', 200_000), SYNC)).bodies.at(-3)!.toString('latin1', 6), '199999');
  await wire.query("set statement_timeout = '1s'");
  await wire.ask(execute('p', 1), SYNC);
  assert.deepEqual(await rowsOf(client, 'select 1'), [[1]]);
  assert.equal((await wire.ask(execute('p', 1), SYNC)).state, '57014');
});

test('a type widens unseen while it is not announced, and fails the query after that', async () => {
  await port.send('small', withFraction(20_000));
  const { fields, rows } = await client.query('select amount from small');
  assert.deepEqual([fields[0]!.dataTypeID, rows.length, rows[10_000]], [701, 20_000, { amount: 0.5 }]);

  await port.send('described', withFraction(3_000));
  using wire = await Wire.open(port.port);
  await wire.ask(parse('select amount from described', 's'), describe('S', 's'), SYNC);
  const { types, state } = await wire.ask(bind('', 's'), execute(), SYNC);
  assert.deepEqual([types, state], ['2EZ', '0A000']);

  await port.send('large', withFraction(20_000));
  const large = "select amount, repeat('x', 1000) from large";
  await assert.rejects(client.query(large), { code: '0A000', message: /column amount has changed/ });
  assert.equal((await client.query(large)).rowCount, 20_000);
});

test('a malformed or oversized message closes only its connection', async () => {
  for (const bytes of [
    Buffer.from('517fffffff', 'hex'),
    message('Q', Buffer.from('x')),
    message('?'),
    message('B', '', '', int32(-1)),
  ]) {
    using wire = await Wire.open(port.port);
    const { types, state } = await wire.ask(bytes);
    assert.deepEqual([types, state], ['E', '08P01']);
  }
  for (const bytes of [Buffer.from('GET / HTTP/1.1\r\n\r\n'), first(2 << 16), first(3 << 16, '')])
    assert.equal((await new Wire(port.port).ask(bytes)).types, 'E');
  using newer = new Wire(port.port);
  assert.match((await newer.ask(first((3 << 16) + 2, STARTUP.subarray(8)))).types, /^vRKS+Z$/);
  assert.deepEqual(await rowsOf(client, 'select 1'), [[1]]);
});

test('the catalogue has the topics with their columns, and follows them', async () => {
  const columnsOf = (table: string) =>
    rowsOf(
      client,
      "select column_name, udt_name from information_schema.columns where table_name = $1 and column_name !~ '^_' order by ordinal_position",
      [table],
    );
  const orders = [
    ['id', 'int8'],
    ['total', 'float8'],
    ['at', 'timestamptz'],
    ['tags', '_text'],
    ['customer', 'json'],
    ['items', 'json'],
  ];
  assert.deepEqual([await columnsOf('orders'), await columnsOf('orders__current')], [orders, []]);
  assert.equal((await client.query('select id from orders__current')).fields.length, 1);
  const { fields } = await client.query('select * from orders');
  const listed = await rowsOf(
    client,
    "select atttypid from pg_attribute where attrelid = 'orders'::regclass order by attnum",
  );
  assert.deepEqual(
    listed.flat(),
    fields.map(({ dataTypeID }) => dataTypeID),
  );

  await port.send('pg_Map.v1', [{ xmin: 1.5 }]);
  assert.deepEqual(await columnsOf('pg_Map.v1'), [['xmin', 'float8']]);
  assert.deepEqual(await rowsOf(client, 'select xmin from "pg_Map.v1"'), [[1.5]]);
  await deleteTopics(port.kafka, ['pg_Map.v1']);
  assert.deepEqual(await columnsOf('pg_Map.v1'), []);
  await port.send('pg_Map.v1', [{ b: true }]);
  assert.deepEqual(await columnsOf('pg_Map.v1'), [['b', 'bool']]);
});

test('the catalogue has the columns that psql 15 asks for, and gives no size that it does not know', async () => {
  assert.deepEqual(await rowsOf(client, 'select d.datname, d.daticulocale from pg_catalog.pg_database d'), [
    ['any', null],
  ]);
  const sizes =
    "select pg_table_size('orders'), pg_relation_size('orders'), pg_total_relation_size('orders'), pg_database_size('any')";
  assert.deepEqual(await rowsOf(client, sizes), [[null, null, null, null]]);
});

test('every table and view of the catalogue can be read whole', async () => {
  const names = await rowsOf(
    client,
    `select format('%I.%I', table_schema, table_name) from information_schema.tables
      where table_schema in ('pg_catalog', 'information_schema')
        and has_table_privilege(format('%I.%I', table_schema, table_name), 'select')`,
  );
  assert.ok(names.length > 150);
  const failures: string[] = [];
  for (const [name] of names)
    await client.query(`select * from ${name}`).catch((error: Error) => failures.push(`${name}: ${error.message}`));
  assert.deepEqual(failures, []);
});

test('the catalogue knows the session, and never passes a topic off as empty', async () => {
  assert.deepEqual(await rowsOf(client, 'select current_user, session_user, current_database(), current_schema()'), [
    ['ada', 'ada', 'any', 'public'],
  ]);
  const [[version]] = (await rowsOf(client, 'show server_version')) as [[string]];
  const [[number]] = (await rowsOf(client, 'show server_version_num')) as [[string]];
  assert.equal(version.split(' ')[0], `${Math.floor(Number(number) / 10_000)}.${Number(number) % 100}`);
  for (const [sql, code] of [
    ['select count(*) from pg_class, orders', '0A000'],
    ['select count(*) from pg_class, chronik.topics', '0A000'],
    ["select set_config('timezone', 'Asia/Tokyo', false)", '0A000'],
    ["select set_config('session_authorization', 'chronik', false)", '0A000'],
    ["select chronik.set_config('role', 'chronik', false)", '42501'],
    ["select (repeat('[', 50000) || repeat(']', 50000))::jsonb from pg_database", '54001'],
    ["select pg_read_file('/etc/hostname')", '42501'],
    ['with gone as (delete from pg_class returning 1) from gone', '42601'],
    ['with gone as (delete from pg_class returning 1) select * from gone', '25006'],
  ])
    await assert.rejects(client.query(sql!), { code }, sql);
  assert.deepEqual(await rowsOf(client, 'select pg_id as version from (select 1 as pg_id), orders limit 1'), [[1]]);
});
