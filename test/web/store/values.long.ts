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

async function topicOf(name: string, values: readonly unknown[], timeFields = ''): Promise<void> {
  await store.create(name, 1, { 'time.fields': timeFields });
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
  for (let last: unknown; paged.length < count;) {
    const { answer } = await store.search('times', { sort: [{ seen: 'desc' }], size: 1, search_after: last });
    paged.push(answer.hits.hits[0]._source.offset);
    last = answer.hits.hits[0].sort;
  }
  assert.deepEqual(paged, from(0, count).reverse());
});

test('days, times of access logs and the other notations of search are dates in SQL', async () => {
  const notations = [
    ['2026-02-27', '2026-02-27 00:00:00'],
    ['28/Feb/2026:23:59:59.5 -0100', '2026-03-01 00:59:59.5'],
    ['01/Mar/2026:01:00:00 -0330', '2026-03-01 04:30:00'],
    ['01/Mar/2026:12:00:00 +0545', '2026-03-01 06:15:00'],
    ['2026/03/02', '2026-03-02 00:00:00'],
    ['2026/03/03 04:05:06', '2026-03-03 04:05:06'],
    ['2026-03-04T05', '2026-03-04 05:00:00'],
    ['2026-03-05T060708,25+01', '2026-03-05 05:07:08.25'],
    ['2026-03-06T07:08:09Z', '2026-03-06 07:08:09'],
    ['10/Mar/2026:01:02:03', '2026-03-10 01:02:03'],
  ];
  const days = ['2026-12-01', '2026/12/02'];
  await topicOf(
    'notations',
    notations.map(([seen], at) => ({
      seen,
      day: days[0],
      either: days[at % 2],
      odd: at === 3 ? '2026-02-30' : days[0],
    })),
  );
  for (const [at, [text, utc]] of notations.entries()) {
    assert.deepEqual(await column(`select _offset from notations where seen = timestamp '${utc}'`), [String(at)], text);
    assert.deepEqual(await found('notations', `seen < "${utc}"`), from(0, at), text);
  }
  const types = "select concat_ws(' ', typeof(min(day)), typeof(min(either)), typeof(min(odd))) from notations";
  assert.deepEqual(await column(types), ['DATE DATE VARCHAR']);
  assert.deepEqual(await column("select count(*) from notations where either > date '2026-12-01'"), ['5']);
  const texts =
    "select distinct concat_ws(' ', substr(day, 1, 7), left(day, 4), length(day), day || '!') from notations";
  assert.deepEqual(await column(`${texts} where day like '2026-%' and day = '2026-12-01'`), [
    '2026-12 2026 10 2026-12-01!',
  ]);
  assert.deepEqual(await column("select _offset from notations where seen like '%/Feb/%'"), ['1']);
});

test('numbers are times in SQL if time.fields names their unit, or the Collector has written them', async () => {
  const at = (seconds: unknown, nanos: unknown, collected: string) => ({
    '@timestamp': collected,
    request: { start: seconds },
    'sent.at': nanos,
    plain: 1_799_508_490,
  });
  await topicOf(
    'units',
    [
      at(1_799_508_490, '1799508490000000001', '1799508490245.123456'),
      at(1_799_508_490.25, 1_000, '1799508490246.0'),
      at('-1.5', null, '1799508490247.5'),
      at('2027-01-09T15:28:11Z', 0, '1799508490248.000001'),
    ],
    'request.start:s, sent.at:ns',
  );
  const all = (value: string) => column(`select ${value} from units order by _offset`);
  assert.deepEqual(await all('epoch_ms(request.start)'), ['1799508490000', '1799508490250', '-1500', '1799508491000']);
  assert.deepEqual(await all('epoch_ns("sent.at")'), ['1799508490000000001', '1000', null, '0']);
  assert.deepEqual(await all('epoch_ns("@timestamp") % 1000000000'), [
    '245123456',
    '246000000',
    '247500000',
    '248000001',
  ]);
  const later = 'select _offset from units where "@timestamp" > request.start order by 1';
  assert.deepEqual(await column(later, ',"time_zone":"Europe/Berlin"'), ['0', '2']);
  assert.deepEqual(await column('select typeof(max(plain)) from units'), ['BIGINT']);
  await store.send('units', [json(at(1e18, 0, '1799508490249.0'))]);
  await store.covers('units');
  assert.deepEqual((await all('request.start')).at(-1), '1000000000000000000', 'no year is that large');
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
  for (const zone of ['Europe/Berlin', 'Asia/Beirut', 'America/New_York', 'Asia/Kolkata'])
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

async function warningsOf(topic: string, body: object): Promise<string> {
  return String((await store.search(topic, body)).answer.warnings ?? '');
}

const asking = (query: string) => ({ query: { chronik_query: { query } } });

test('one address does not find others that have its words', async () => {
  const ips = ['::1', '10.1.2.3', '2001:db8::1', '2001:db8:1::', '2001:db8::1:5', '[fe80::1]:443', '::ffff:10.0.0.5'];
  await topicOf('six', [...ips.map((ip) => ({ ip })), { note: 'try 1 of ns::Face::add to 10.0.0.9/443' }]);
  for (const [query, expected] of [
    ['ip:"::1"', [0]],
    [{ match: { ip: '::1' } }, [0]],
    [{ match_phrase: { ip: '0::1' } }, [0]],
    ['::1', [0]],
    ['ip:::1', [0]],
    ['ip:::1/128', [0]],
    ['ip:2001:db8::1', [2]],
    ['2001:db8::1', [2]],
    ['fe80::1', [5]],
    ['ip:::ffff:10.0.0.5', [6]],
    ['note:"face::add"', [7]],
    ['note:10.0.0.9/443', [7]],
  ] as const)
    assert.deepEqual(await found('six', query), expected, JSON.stringify(query));
  for (const body of [asking('ip:10.0.0.0/33'), { query: { term: { ip: '10.0.0.0/33' } } }])
    assert.match(JSON.stringify((await store.search('six', body)).answer.error), /is no network.*32/);
  assert.match(await warningsOf('six', asking('ip:10.1.2.3/33')), /is no network.*32/);
  for (const network of ['10.0.0.0/33', '::/129', '10.0.0.0/x', '10.0.0.0/'])
    assert.match(JSON.stringify((await store.sql(`from six where ip_in(ip, '${network}')`)).error), /is no network/);
});

test('a number finds its long key, whatever the bytes look like', async () => {
  const keys = [42n, 3875526762655712587n, 2n ** 63n - 1n, 0x6162636465666768n, -(2n ** 62n) - 5n];
  await store.create('longs');
  await store.send(
    'longs',
    keys.map((key) => json({ n: 1 }, { key: Buffer.from(BigInt64Array.of(key).buffer).reverse() })),
  );
  await store.covers('longs');
  for (const [at, key] of keys.entries())
    for (const query of [`key:"${key}"`, `key == ${key}`, { term: { key: String(key) } }])
      assert.deepEqual(await found('longs', query), [at], JSON.stringify(query));
  assert.deepEqual(await found('longs', 'key > 42'), [1, 2]);
  assert.deepEqual(await found('longs', 'key < 0'), [4]);
  assert.match(await warningsOf('longs', asking('key > 42')), /keys of 8 bytes/);
  assert.equal(await warningsOf('longs', asking('key:42')), '');
});

test('the times of access logs are times in searches and SQL, and other text beside a date gets a warning', async () => {
  const seen = ['10/Mar/2026:11:00:00 +0100', '28/Feb/2026:23:30:00 -0100', '20/Feb/2026:11:00:00 +0000'];
  await topicOf(
    'access',
    seen.map((each, at) => ({ seen: each, mixed: at === 0 ? 'never' : '2026-03-10T10:00:00Z' })),
  );
  assert.deepEqual(await found('access', 'seen > 2026-02-28'), [0, 1]);
  assert.deepEqual(await found('access', 'seen:2026-03-01'), [1]);
  assert.deepEqual(await found('access', `seen < "${seen[0]}"`), [1, 2]);
  assert.deepEqual(await found('access', `seen == "${seen[0]}"`), [0]);
  assert.deepEqual(await found('access', 'seen:feb', { sort: ['seen'] }), [2, 1]);
  const aggs = {
    by: { date_histogram: { field: 'seen', calendar_interval: 'month' } },
    last: { max: { field: 'seen' } },
  };
  const { by, last } = (await store.search('access', { aggs })).answer.aggregations;
  assert.deepEqual([by.buckets[0].doc_count, by.buckets[1].doc_count, last.value], [1, 2, Date.UTC(2026, 2, 10, 10)]);
  assert.equal(await warningsOf('access', asking('seen > 2026-02-28')), '');
  assert.match(await warningsOf('access', asking('mixed > 2026-02-28')), /mixed .* "never"/);
  assert.deepEqual(await column("select _offset from access where seen > '2026-03-10T09:15:00Z'"), ['0']);
  const { warnings } = await store.sql("from access where mixed between '2026-03-01' and '2026-04-01'");
  assert.match(String(warnings), /compared with a time as text/);
  assert.deepEqual(
    await column("select _offset from access where strptime(seen, '%d/%b/%Y:%H:%M:%S %z') < '2026-03-01'"),
    ['2'],
  );
});

test('numbers that are no milliseconds get a warning beside a date', async () => {
  await topicOf('epochs', [{ s: 1773136800, f: 1773136800.25, ms: 1773136800000, us: 1773136800000000 }]);
  for (const [field, expected] of Object.entries({ s: /like seconds/, f: /like seconds/, us: /like micro/, ms: /^$/ }))
    for (const body of [
      asking(`${field} > 2026-03-01`),
      { query: { range: { [field]: { gte: 'now-1d' } } } },
      { aggs: { by: { date_histogram: { field, calendar_interval: 'day' } } } },
      { aggs: { by: { auto_date_histogram: { field } } } },
      { aggs: { by: { date_range: { field, ranges: [{ from: '2026-03-01' }] } } } },
    ])
      assert.match(await warningsOf('epochs', body), expected, JSON.stringify(body));
  assert.equal(await warningsOf('epochs', asking('s > 2026')), '');
});

test('a time is either before, equal to or after another', async () => {
  const times = ['2026-03-10T10:00:00Z', '2026-03-10T10:00:00.123Z', '2026-03-10T10:00:00.000001Z'];
  await topicOf(
    'equal',
    times.map((seen) => ({ seen, '@timestamp': seen })),
  );
  for (const field of ['seen', '@timestamp'])
    for (const time of [times[0], '2026-03-10T11:00+01:00']) {
      assert.deepEqual(await found('equal', `${field} == "${time}"`), [0]);
      assert.deepEqual(await found('equal', `${field} != ${time}`), [1, 2]);
      assert.deepEqual(await found('equal', `${field} > ${time}`), [1, 2]);
    }
});

test('a flag within a regular expression is plain characters, as in Lucene, with a warning', async () => {
  await topicOf('flags', [{ text: 'Error' }, { text: '?ierror' }]);
  const query = { regexp: { 'text.keyword': '(?i)error' } };
  assert.deepEqual(await found('flags', query), [1]);
  assert.match(await warningsOf('flags', { query }), /case_insensitive/);
});
