// Each kind of value means the same in searches and SQL. TestStore compares each answer with that of a scan.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { NOTATIONS } from '../../support/time-notations.ts';
import { json, TestStore } from './support/test-store.ts';

let store: TestStore;
before(async () => {
  store = await TestStore.start();
});
after(() => store[Symbol.asyncDispose]());

async function topicOf(name: string, values: readonly unknown[]): Promise<void> {
  await store.create(name);
  await store.send(
    name,
    values.map((value) => json(value)),
  );
  await store.covers(name);
}

async function found(topic: string, query: object | string, more = {}): Promise<number[]> {
  const clause = typeof query === 'string' ? { chronik_query: { query } } : query;
  const { answer } = await store.search(topic, { query: clause, sort: ['offset'], size: 100, ...more });
  return answer.hits.hits.map((hit: { _source: { offset: number } }) => hit._source.offset);
}

async function column(query: string, more = ''): Promise<unknown[]> {
  const { rows, error } = await store.sql(query, more);
  assert.equal(error, undefined, query);
  return rows.map((row) => row[0]);
}

const from = (first: number, end: number): number[] => Array.from({ length: end - first }, (_, at) => first + at);

test('times in any notation are compared and sorted with all their digits', async () => {
  const count = NOTATIONS.length;
  await topicOf(
    'times',
    NOTATIONS.map(([text]) => ({ seen: text, '@timestamp': text })),
  );
  assert.deepEqual(await column('select _offset from times order by seen desc'), from(0, count).reverse().map(String));
  for (const [at, [text, utc]] of NOTATIONS.entries()) {
    assert.deepEqual(await column(`select _offset from times where seen = '${utc}'`), [String(at)], text);
    for (const field of ['seen', '@timestamp']) {
      assert.deepEqual(await found('times', `${field} > "${text}"`), from(at + 1, count), text);
      assert.deepEqual(await found('times', `${field} <= ${utc}`), from(0, at + 1), text);
    }
  }
  assert.deepEqual(await found('times', 'seen == 2026-03-10T07:55:00.123100Z'), [10]);
  assert.deepEqual(await column("select _offset from times where seen = '2026-03-10T09:47+02:00'"), ['2']);
  const paged: number[] = [];
  for (let last: unknown; paged.length < count; ) {
    const { answer } = await store.search('times', { sort: [{ seen: 'desc' }], size: 1, search_after: last });
    paged.push(answer.hits.hits[0]._source.offset);
    last = answer.hits.hits[0].sort;
  }
  assert.deepEqual(paged, from(0, count).reverse());
});

test('times without a zone are compared as they are written, in any zone of the query', async () => {
  await topicOf(
    'local',
    ['2026-03-10T07:45:01', '2026-03-10 07:46', '2026-03-10T08:00:05'].map((seen) => ({ seen })),
  );
  const query = "select _offset from local where seen between '2026-03-10 07:00' and '2026-03-10 08:00' order by 1";
  for (const zone of ['UTC', 'Asia/Tokyo']) assert.deepEqual(await column(query, `,"time_zone":"${zone}"`), ['0', '1']);
});

test('buckets of SQL are those of searches while the clocks change', async () => {
  const changes = ['2026-03-29', '2026-10-25', '2026-03-08', '2026-11-01', '2026-07-10'];
  const times = changes.flatMap((day) => from(-12, 30).map((step) => Date.parse(day) + step * 1_800_000));
  await topicOf(
    'clocks',
    times.map((ms) => ({ seen: new Date(ms).toISOString() })),
  );
  for (const zone of ['Europe/Berlin', 'America/Havana', 'Asia/Kolkata'])
    for (const [bucket, interval] of [
      ["date_trunc('hour', seen)", { calendar_interval: 'hour' }],
      ["date_trunc('day', seen)", { calendar_interval: 'day' }],
      ["datetrunc('month', seen)", { calendar_interval: 'month' }],
      ["time_bucket(interval '15 minutes', seen)", { fixed_interval: '15m' }],
      ["time_bucket(interval '2 hours', seen)", { fixed_interval: '2h' }],
      ["time_bucket('6 hours', seen)", { fixed_interval: '6h' }],
      ["time_bucket(interval '1 week', seen)", { calendar_interval: 'week' }],
    ] as const) {
      const aggs = { by: { date_histogram: { field: 'seen', ...interval, time_zone: zone, min_doc_count: 1 } } };
      const { answer } = await store.search('clocks', { size: 0, aggs });
      assert.deepEqual(
        await column(
          `select epoch_ms(${bucket}) || ' ' || count(*) from clocks group by ${bucket} order by 1`,
          `,"time_zone":"${zone}"`,
        ),
        answer.aggregations.by.buckets.map((each: Record<string, number>) => `${each['key']} ${each['doc_count']}`),
        `${bucket} in ${zone}`,
      );
    }
});

test('a timestamp in nanoseconds leaves the other records their times', async () => {
  await store.create('odd', 1, { 'retention.ms': -1, 'message.timestamp.after.max.ms': '9223372036854775807' });
  for (const timestamp of [1.7e18, 2_000, 4_000, 1_000]) await store.send('odd', [json({ n: 1 }, { timestamp })]);
  await store.covers('odd');
  assert.deepEqual(await found('odd', { match_all: {} }, { sort: [] }), [0, 2, 1, 3]);
  assert.deepEqual(await column('select epoch_ms(_timestamp) from odd order by _offset'), [
    null,
    '2000',
    '4000',
    '1000',
  ]);
});

test('addresses are compared as addresses, unless they are asked for as keywords', async () => {
  const ips = [
    '10.0.0.3',
    '10.0.0.20',
    '::ffff:10.0.0.100',
    '10.0.1.9:8080',
    '9.1.1.1',
    '2001:db8::a',
    '2001:DB8:0:0:0:0:0:10',
    '::1',
  ];
  await topicOf('flows', [...ips.map((ip) => ({ ip })), { note: 'refused 10.0.0.7.' }]);
  for (const [query, expected] of [
    ['ip:[10.0.0.0 TO 10.0.0.255]', [0, 1, 2]],
    ['ip > 10.0.0.3', [1, 2, 3]],
    ['ip:10.0.0.0/8', [0, 1, 2, 3]],
    ['ip == 10.0.0.0/27', [0, 1]],
    ['10.0.0.0/29', [0, 8]],
    ['NOT ip:"10.0.0.0/8"', [4, 5, 6, 7, 8]],
    ['ip:"2001:db8::/32"', [5, 6]],
    ['ip == 2001:db8::10', [6]],
    ['ip:[2001:db8::9 TO 2001:db8::f]', [5]],
    [{ terms: { ip: ['9.0.0.0/8', '0:0::1'] } }, [4, 7]],
    [{ range: { 'ip.keyword': { gte: '10.0.0.0', lte: '10.0.0.255' } } }, [1]],
  ] as const)
    assert.deepEqual(await found('flows', query), expected, JSON.stringify(query));
  assert.deepEqual(await found('flows', 'ip:[9.0.0.0 TO 10.0.0.255]', { sort: ['ip'] }), [4, 0, 1, 2]);
});

test('SQL has functions for addresses, and says when it compares them as text', async () => {
  const ips = [
    '10.0.0.20',
    '10.0.0.3',
    '::ffff:10.0.1.1',
    '2001:DB8::10',
    '2001:db8:0:0:0:0:0:a',
    '::1',
    '10.0.0.256',
    'none',
  ];
  await topicOf(
    'hosts',
    ips.map((ip) => ({ ip })),
  );
  for (const [condition, expected] of [
    ['ip_number(ip) is not null', '5,1,0,2,4,3'],
    ["ip_in(ip, '10.0.0.0/24')", '1,0'],
    ["ip_in(ip, '0.0.0.0/0')", '1,0,2'],
    ["ip_in(ip, '2001:db8::/32')", '4,3'],
    ["ip_in(ip, '2001:db8::a')", '4'],
    ["ip_number(ip) between ip_number('10.0.0.4') and ip_number('10.0.1.1')", '0,2'],
  ])
    assert.equal(
      String(await column(`select _offset from hosts where ${condition} order by ip_number(ip)`)),
      expected,
      condition,
    );
  assert.match(
    String((await store.sql("from hosts where ip between '10.0.0.1' and '10.0.0.9'")).warnings),
    /ip_number/,
  );
});

test('numbers in quotes are numbers beside numbers, and text by themselves', async () => {
  await topicOf('quoted', [
    { a: '25', b: 9, c: 9.5, d: '{"x":1}', zip: '10', code: '007', list: [9, '25'] },
    { a: 9, b: '2.5', c: '100', zip: '9', code: 8, list: [100] },
    { a: 100, b: 100, c: '1e1' },
    '{"exact":0.12345678901234567890}',
    { exact: '2' },
  ]);
  const { rows, warnings } = await store.sql(
    'select max(a), sum(b), max(c), max(zip), max(list_max(list)), max(exact) > 1.5 from quoted',
  );
  assert.deepEqual([rows, warnings], [[['100', '111.5', '100', '9', '100', 'true']], []]);
  assert.match((await store.sql('select max(code) from quoted')).warnings[0]!, /several types/);
  await topicOf(
    'late',
    from(0, 3_000).map((at) => ({ total: at === 1_500 ? 100 : '25' })),
  );
  assert.deepEqual(await column('select max(total) from late'), ['100']);
});

test('a large whole double stays a number', async () => {
  await store.create('large');
  const fields = [{ name: 'amount', type: 'double' }];
  const mark = await store.register('large-value', { schema: JSON.stringify({ type: 'record', name: 'T', fields }) });
  const records = [9.5, 2e18, 1.2345678901234567e19].map((amount) =>
    Buffer.concat([mark, Buffer.from(Float64Array.of(amount).buffer)]),
  );
  await store.send(
    'large',
    records.map((value) => ({ value })),
  );
  await store.covers('large');
  assert.deepEqual(await column('select count(*) from large where amount > 10'), ['2']);
});
