import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import pg from 'pg';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { runInProcess } from '../../support/run-command.ts';
import { temporaryDirectory } from '../../support/system/temporary.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { commandFor, startReceiver } from './support/queries.ts';

let chronik: Chronik;
let receiver: Awaited<ReturnType<typeof startReceiver>>;
let cli: ReturnType<typeof commandFor>;
let postgresPort: number;
const folder = temporaryDirectory('queries');

async function start(name: string, settings: Record<string, string | number> = {}): Promise<void> {
  const { host } = receiver;
  const receivers = `hook=webhook:http://u:p@${host}/hook,chat=slack:http://${host}/chat,am=alertmanager:http://${host}`;
  postgresPort = await freePort();
  chronik = await Chronik.start({
    storage: { folder: join(folder.path, name) },
    consolePort: 0,
    metricsPort: 0,
    settings: {
      'alert.receivers': receivers,
      'postgres.port': postgresPort,
      'num.partitions': 2,
      'sql.niceness': 0,
      ...settings,
    },
  });
  cli = commandFor('-b', chronik.bootstrapServers);
}

async function post(path: string, body: object) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${chronik.consoleUrl}/${path}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  assert.equal(response.status, 200, await response.clone().text());
  return JSON.parse(await response.text());
}

async function sendAt(topic: string, records: readonly (readonly [timestamp: number, value: object])[]): Promise<void> {
  await cli.run(['topic', 'create', topic, '--if-not-exists']);
  await post(`_api/topics/${topic}/records`, {
    records: records.map(([timestamp, value], at) => ({ timestamp, value, partition: at % 2 })),
  });
}

const numbered = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => ({ id: from + at }));
const countIn = async (topic: string) => (await cli.sql(`select count(*) as n from "${topic}"`))[0].n;
const untilCount = (topic: string, count: number) =>
  eventually(async () => (await countIn(topic)) >= count, `${count} rows in ${topic}`);
const changesOf = (alert: string) =>
  receiver.bodies('/hook').flatMap((body) => (body.alert === alert ? body.changes : []));
const untilChanges = (alert: string, count: number) =>
  eventually(() => changesOf(alert).length >= count && changesOf(alert), `changes of ${alert}`);

before(async () => {
  receiver = await startReceiver();
  await start('first');
  await cli.send(
    'orders',
    [1, 2, 3].map((id) => ({ id, status: id < 3 ? 'paid' : 'open', total: 10 * id + 1 })),
  );
});
after(async () => {
  await chronik.stop();
  receiver.close();
  folder.remove();
});

describe('a view', () => {
  before(async () => {
    await cli.save('paid-orders', '--sql', "select * from orders where status = 'paid' -- ü");
    await cli.save('mean', '--sql', 'with p as (from paid_orders) select sum(id) / count(*) as mean from p;');
  });

  it('stands wherever a topic can, also within other views', async () => {
    const joined = `select 'é' as e, mean.mean, p.id from mean, "paid-orders" p join paid_orders q using (id) order by 3`;
    assert.deepEqual(
      await cli.sql(joined),
      [1, 2].map((id) => ({ e: 'é', mean: 1.5, id })),
    );
    assert.equal((await cli.sql('describe mean'))[0].column_name, 'mean');
    assert.deepEqual(
      (await cli.sql('show tables')).map(({ name }) => name),
      ['mean', 'orders', 'paid-orders'],
    );
    assert.deepEqual(await cli.sql('with mean as (select 7 as n) from mean'), [{ n: 7 }]);
    assert.deepEqual(await cli.lines('query', 'run', 'mean', '--json'), [{ mean: 1.5 }]);
  });

  it('refuses cycles, mistakes, and a WITH that would change its meaning', async () => {
    assert.match(await cli.refusal('query', 'save', 'paid-orders', '--sql', 'from mean'), /uses itself/);
    assert.match(await cli.refusal('query', 'save', 'x', '--sql', 'select nothing from orders'), /nothing/);
    assert.match(await cli.refusal('query', 'save', 'x', '--sql', 'select 1) union (select 2'), /syntax/i);
    assert.match(await cli.refusal('sql', "with orders as (select 'paid' as status, 9 as id) from mean"), /hides/);
  });

  it("is in PostgreSQL's catalogue, and has the same rows for its clients", async () => {
    const client = new pg.Client({ host: '127.0.0.1', port: postgresPort, user: 'any', database: 'chronik' });
    await client.connect();
    try {
      assert.deepEqual((await client.query('select mean, 3 / 2 as own from public.mean')).rows, [
        { mean: 1.5, own: 1 },
      ]);
      const columns = "select column_name, data_type from information_schema.columns where table_name = 'mean'";
      assert.deepEqual((await client.query(columns)).rows, [{ column_name: 'mean', data_type: 'double precision' }]);
    } finally {
      await client.end();
    }
  });
});

describe('a schedule', () => {
  it('keeps one row for each key in a compacted topic', async () => {
    const sql = ['--sql', 'select status, sum(total) as total from orders group by status', '--every', '1s'];
    await cli.save('sums', ...sql, '--into', 'totals', '--key', 'status');
    await untilCount('totals', 4);
    await cli.run(['query', 'delete', 'sums']);
    assert.deepEqual(await cli.sql('select _key, total from totals__current order by 1'), [
      { _key: 'open', total: 31 },
      { _key: 'paid', total: 32 },
    ]);
    assert.match(await cli.refusal('query', 'save', 'x', ...sql, '--into', 'totals'), /is compacted/);
    assert.match(await cli.refusal('query', 'save', 'x', ...sql, '--into', 'orders'), /its own topic/);
    assert.match(await cli.refusal('query', 'save', 'x', ...sql, '--into', 'y', '--key', 'day'), /no column/);
  });

  it('copies each new committed record once, also beyond the limit of one run, and after a restart', async () => {
    await cli.run(['topic', 'create', 'in', '--config', 'searchable=true']);
    await cli.send('in', numbered(0, 110_000));
    await cli.save('by-sql', '--sql', 'select id from "in"', '--every', '1s', '--new-records', '--into', 'out-sql');
    await cli.save(
      'by-search',
      '--topics',
      'in,out-se*',
      '--search',
      'id >= 100000',
      '--every',
      '1s',
      '--into',
      'out-search',
    );
    await Promise.all([untilCount('out-sql', 110_000), untilCount('out-search', 10_000)]);
    const producer = await TransactionalClient.start(chronik.port, 'aborts', 2);
    await producer.produce('in', 0, JSON.stringify({ id: 999_999 }));
    await cli.send('in', numbered(110_000, 110_005));
    await producer.end(false);
    producer.close();
    await chronik.stop();
    await start('first');
    await cli.send('in', numbered(110_005, 110_010));
    for (const [topic, n] of [
      ['out-sql', 110_010],
      ['out-search', 10_010],
    ] as const) {
      await untilCount(topic, n);
      const counts = `select count(*) as n, count(distinct id) as ids, max(id) as last from "${topic}"`;
      assert.deepEqual(await cli.sql(counts), [{ n, ids: n, last: 110_009 }]);
    }
  });

  it('is in a backup with its position, and continues after a restore', async () => {
    const backup = join(folder.path, 'backup');
    await cli.run(['backup', '--all', '--to', backup]);
    await chronik.stop();
    await start('second');
    await cli.run(['restore', '--from', backup]);
    assert.deepEqual(await cli.sql('from mean'), [{ mean: 1.5 }]);
    await cli.send('in', [{ id: 200_000 }]);
    await eventually(
      async () => (await cli.sql('select id from "out-sql" where id = 200000')).length > 0,
      'the new row',
    );
    assert.equal(await countIn('out-sql'), 110_011);
    for (const name of ['by-sql', 'by-search']) await cli.run(['query', 'delete', name]);
  });

  it('stops at a match without its key, reports what was deleted meanwhile, and continues', async () => {
    await sendAt('feed', [[Date.now(), { id: 1 }]]);
    const options = ['--topics', 'feed', '--every', '1s', '--into', 'fed', '--key', 'id', '--notify', 'hook'];
    await cli.save('feeder', ...options);
    await untilCount('fed', 1);
    await sendAt('feed', [[Date.now(), { other: 2 }]]);
    assert.match((await untilChanges('feeder', 1))[0].summary, /a match lacks the key id/);
    await cli.run(['topic', 'delete-records', 'feed', '--all', '--yes']);
    await untilChanges('feeder', 2);
    assert.match((await cli.describe('feeder')).warnings[0]!, /1 offset of feed-0/);
    await cli.send('feed', [{ id: 3 }]);
    await untilCount('fed', 2);
    await cli.run(['query', 'delete', 'feeder']);
  });

  it('gives each record to one window, and stamps its rows with the end of it', async () => {
    const startMs = Math.ceil(Date.now() / 1_000) * 1_000 + 3_000;
    await sendAt(
      'timed',
      [-60_000, 0, 999, 1_000].map((ms, id) => [startMs + ms, { id }]),
    );
    await cli.save('windows', '--sql', 'select id from timed', '--every', '1s', '--window', '1s', '--into', 'seconds');
    await untilCount('seconds', 3);
    await cli.run(['query', 'delete', 'windows']);
    assert.deepEqual(await cli.sql(`select id, epoch_ms(_timestamp) - ${startMs} as ms from seconds order by id`), [
      { id: 1, ms: 1_000 },
      { id: 2, ms: 1_000 },
      { id: 3, ms: 2_000 },
    ]);
  });
});

describe('deleted records', () => {
  const COUNT = (topic: string) => ['--sql', `select count(*) as n from ${topic}`];
  const rowsIn = (topic: string, startMs: number) =>
    cli.sql(`select epoch_ms(_timestamp) - ${startMs} as ms, n from ${topic} order by 1`);
  const deleteBefore = (topic: string, offset: number) =>
    cli.run(['topic', 'delete-records', topic, '--before-offset', `${offset}`, '--yes']);

  it('leave their windows without a row when a schedule catches up, and the whole ones follow', async () => {
    await cli.run(['topic', 'create', 'thin']);
    const options = [...COUNT('thin'), '--every', '1s', '--window', '1s', '--into', 'thick', '--notify', 'hook'];
    await cli.save('behind', ...options, '--delay', '0s');
    await untilCount('thick', 1);
    await cli.save('behind', ...options, '--delay', '1h');
    const startMs = (await cli.describe('behind')).position!.lastMs + 1_000;
    // Each second has two records in each partition.
    await sendAt(
      'thin',
      Array.from({ length: 12 }, (_, at) => [startMs + 250 * at, {}]),
    );
    await eventually(() => Date.now() > startMs + 3_000, 'the end of the records');
    await deleteBefore('thin', 3);
    await cli.save('behind', ...options, '--delay', '0s');
    const [error, recovered] = await untilChanges('behind', 2);
    assert.match(error.summary, /the windows that begin between .* have no result, because records of thin/);
    assert.equal(recovered.state, 'recovered');
    assert.match((await cli.describe('behind')).warnings[0]!, /records of thin/);
    await cli.run(['query', 'delete', 'behind']);
    const rows = (await rowsIn('thick', startMs)).filter(({ ms }) => ms > 0 && ms <= 3_000);
    assert.deepEqual(rows, [{ ms: 3_000, n: 4 }]);
  });

  it('do not matter to later windows, also if a partition is empty', async () => {
    await sendAt('expired', [[Date.now() - 60_000, {}]]);
    await cli.run(['topic', 'delete-records', 'expired', '--all', '--yes']);
    await cli.save('later', ...COUNT('expired'), '--every', '1s', '--window', '1s', '--into', 'zeros');
    await untilCount('zeros', 2);
    assert.deepEqual((await cli.describe('later')).warnings, []);
    await cli.run(['query', 'delete', 'later']);
  });

  it('are missed by a first window that is longer than the retention', async () => {
    await cli.run(['topic', 'create', 'short', '--config', 'retention.ms=60000']);
    await cli.send('short', [{}]);
    await cli.run(['topic', 'delete-records', 'short', '--all', '--yes']);
    await cli.save('long', ...COUNT('short'), '--every', '1s', '--window', '1h', '--into', 'none');
    assert.match((await cli.until('long', ({ state }) => state === 'error')).error!, /records of short/);
    assert.equal(await countIn('none'), 0);
    await cli.run(['query', 'delete', 'long']);
  });

  for (const [topic, deletion] of [
    ['cut', ['delete-records', 'cut', '--all', '--yes']],
    ['gone', ['delete', 'gone']],
  ] as const)
    it(`do not resolve an alert after topic ${deletion[0]}, until its window is whole`, async () => {
      await cli.run(['topic', 'create', `${topic}-other`]);
      await cli.send(topic, [{}]);
      const options = ['--above', '0', '--every', '1s', '--delay', '0s', '--window', '4s', '--notify', 'hook'];
      await cli.save(topic, '--topics', `${topic}*`, ...options);
      await untilChanges(topic, 1);
      const deletedMs = Date.now();
      await cli.run(['topic', ...deletion]);
      assert.deepEqual(
        (await untilChanges(topic, 4)).map(({ state }) => state),
        ['firing', 'error', 'recovered', 'resolved'],
      );
      assert.ok(Date.now() >= deletedMs + 4_000);
      await cli.run(['query', 'delete', topic]);
    });

  it('leave a run of SQL over new records without a row, and the next one reads the rest', async () => {
    await cli.run(['topic', 'create', 'tally']);
    const options = [...COUNT('tally'), '--new-records', '--every', '300d', '--into', 'tallies'];
    await cli.save('counter', ...options);
    await untilCount('tallies', 1);
    await sendAt(
      'tally',
      numbered(0, 6).map((value) => [Date.now(), value]),
    );
    await deleteBefore('tally', 1);
    await cli.save('counter', ...options);
    await cli.until('counter', ({ state }) => state === 'error');
    assert.equal(await countIn('tallies'), 1);
    await cli.save('counter', ...options);
    await untilCount('tallies', 2);
    assert.deepEqual(await cli.sql('select n from tallies order by n'), [{ n: 0 }, { n: 4 }]);
    await cli.run(['query', 'delete', 'counter']);
  });
});

describe('an alert', () => {
  const FAST = ['--every', '1s', '--delay', '0s'];

  it('fires and resolves for each group, with lines and a link, in the format of each receiver', async () => {
    await cli.send('logs', [{ service: 'web', level: 'info' }]);
    const search = ['--topics', 'logs', '--search', 'level:error', '--by', 'service,code', '--above', '1'];
    await cli.save('errors', ...search, ...FAST, '--window', '4s', '--notify', 'hook,chat,am');
    const line = { service: 'pay ments', code: 500, level: 'error', message: '<!channel> timed\nout' };
    await cli.send('logs', [line, line, { ...line, service: 'web' }]);
    const [firing] = await untilChanges('errors', 1);
    assert.deepEqual([firing.state, firing.labels, firing.value], ['firing', { service: 'pay ments', code: '500' }, 2]);
    assert.deepEqual(
      firing.lines.map((text: string) => text.slice(25)),
      ['<!channel> timed out', '<!channel> timed out'],
    );
    const linked = new URLSearchParams(firing.link.split('?')[1]).get('q')!;
    assert.equal(await cli.run(['search', 'logs', linked, '--count']), '2\n');
    assert.match(await (await fetch(chronik.metricsUrl!)).text(), /^chronik_query_firing_groups\{query="errors"\} 1$/m);
    assert.equal((await untilChanges('errors', 2))[1].state, 'resolved');
    assert.deepEqual(
      (await cli.sql("select state from _alerts where alert = 'errors'")).map(({ state }) => state),
      ['firing', 'resolved'],
    );
    assert.equal(receiver.got.find(({ path }) => path === '/hook')!.authorization, `Basic ${btoa('u:p')}`);
    const [{ text, blocks }] = receiver.bodies('/chat');
    assert.equal(text, 'errors service=pay ments code=500 is firing: 2 is above 1 in 4s');
    assert.equal(blocks.find((block: object) => JSON.stringify(block).includes('<!channel>')).text.type, 'plain_text');
    assert.deepEqual(receiver.bodies('/api/v2/alerts')[0][0].labels, { alertname: 'errors', ...firing.labels });
    await cli.run(['query', 'delete', 'errors']);
  });

  it('ends for every receiver when it is deleted, also across a restart and before a new one of its name', async () => {
    await cli.run(['topic', 'create', 'calm']);
    const options = ['--topics', 'calm', '--silent', '--every', '1s', '--notify', 'hook,chat,am'];
    const chat = () => receiver.bodies('/chat').flatMap(({ text }) => (text.startsWith('ending') ? text : []));
    const hasEnded = () =>
      receiver
        .bodies('/api/v2/alerts')
        .some(([{ labels, endsAt }]) => labels.alertname === 'ending' && Date.parse(endsAt) <= Date.now());
    await cli.save('ending', ...options);
    await cli.until('ending', ({ state, undelivered }) => state === 'firing' && undelivered.length === 0);
    receiver.status = 500;
    await cli.run(['query', 'delete', 'ending']);
    await chronik.stop();
    await start('second');
    await cli.save('ending', ...options);
    await cli.until('ending', ({ state }) => state === 'firing');
    receiver.status = 200;
    await cli.until('ending', ({ undelivered }) => undelivered.length === 0);
    await cli.run(['query', 'delete', 'ending']);
    const story = ['ending is firing: silent for 1s', 'ending is resolved: it was deleted'];
    await eventually(() => chat().length === 4 && hasEnded(), 'the end');
    assert.deepEqual(chat(), [...story, ...story]);
    assert.deepEqual(
      (await untilChanges('ending', 4)).map(({ summary }) => summary),
      chat(),
    );
  });

  it('ends for a receiver that is removed, and when it becomes a plain query', async () => {
    const options = ['--topics', 'calm', '--silent', '--every', '1s', '--notify', 'hook'];
    await cli.save('changing', ...options);
    await untilChanges('changing', 1);
    await cli.save('changing', ...options.slice(0, -2));
    assert.match((await untilChanges('changing', 2))[1].summary, /resolved: this receiver was removed/);
    await cli.save('changing', ...options);
    await untilChanges('changing', 3);
    await cli.save('changing', '--topics', 'calm');
    assert.match((await untilChanges('changing', 4))[3].summary, /resolved: its definition has changed/);
    await cli.run(['query', 'delete', 'changing']);
  });

  it('has the records of its window in SQL when these come from the index', async () => {
    await cli.run(['topic', 'create', 'stored', '--config', 'searchable=true']);
    await sendAt(
      'stored',
      [0, 0, -7_200_000, 0, 600_000].map((ms, id) => [Date.now() + ms, { id }]),
    );
    await cli.save('sum', '--sql', 'select sum(id) as n from stored', '--above', '9', '--window', '1h');
    const searched = async () => (await fetch(`${chronik.consoleUrl}/stored/_search?stream=true&q=id:1`)).text();
    await eventually(async () => (await searched()).includes('"indexed_records":5'), 'the index');
    assert.deepEqual((await post('_api/queries/sum/run', {})).rows, [{ n: 4 }]);
    await cli.run(['query', 'delete', 'sum']);
  });

  it('is not resolved by a failing query, and repeats a failed delivery in order', async () => {
    await cli.send('levels', [{ tank: 'a', level: 9 }]);
    await cli.save(
      'tanks',
      '--sql',
      'select tank, max(level) from levels group by tank',
      '--above',
      '5',
      '--every',
      '1s',
      '--notify',
      'hook',
    );
    await untilChanges('tanks', 1);
    receiver.status = 500;
    await cli.run(['topic', 'delete', 'levels']);
    const failed = await cli.until('tanks', ({ undelivered }) => undelivered[0]?.error != null);
    assert.deepEqual([failed.state, failed.groups[0]!.state], ['error', 'firing']);
    assert.deepEqual(failed.undelivered, [{ receiver: 'hook', waiting: 1, error: 'it answers with status 500' }]);
    await cli.send('levels', [{ tank: 'a', level: 1 }]);
    await cli.until('tanks', ({ state }) => state === 'ok');
    receiver.status = 200;
    assert.deepEqual(
      (await untilChanges('tanks', 4)).map(({ state }) => state),
      ['firing', 'error', 'recovered', 'resolved'],
    );
    await cli.run(['query', 'delete', 'tanks']);
  });

  it('tells a receiver that is added later what fires, with lines for any kind of group', async () => {
    await cli.send('jobs-done', [{ at: '2026-01-01T00:00:00Z', message: 'late' }]);
    const options = ['--topics', 'jobs-done', '--by', '_index,at', '--above', '0', ...FAST, '--window', '1h'];
    await cli.save('added', ...options);
    await cli.until('added', ({ state }) => state === 'firing');
    await cli.save('added', ...options, '--notify', 'hook');
    const [{ state, lines }] = await untilChanges('added', 1);
    assert.deepEqual([state, lines.map((text: string) => text.slice(25))], ['firing', ['late']]);
    await cli.run(['query', 'delete', 'added']);
  });

  it('has an error, and is not resolved, when new records were deleted unread', async () => {
    await cli.run(['topic', 'create', 'brief']);
    const options = ['--topics', 'brief', '--new-records', '--silent', '--notify', 'hook'];
    await cli.save('gap', ...options, '--every', '300d');
    await untilChanges('gap', 1);
    await cli.send('brief', [{ id: 1 }]);
    await cli.run(['topic', 'delete-records', 'brief', '--all', '--yes']);
    await cli.send('brief', [{ id: 2 }]);
    await cli.save('gap', ...options, '--every', '300d');
    assert.match((await untilChanges('gap', 2))[1].summary, /fails: 1 offset of brief-\d/);
    await cli.save('gap', ...options, '--every', '300d');
    await untilChanges('gap', 4);
    await cli.run(['topic', 'delete', 'brief']);
    await cli.run(['topic', 'create', 'brief']);
    await cli.save('gap', ...options, '--every', '300d');
    assert.deepEqual(
      (await untilChanges('gap', 5)).map(({ state }) => state),
      ['firing', 'error', 'recovered', 'resolved', 'error'],
    );
    await cli.run(['query', 'delete', 'gap']);
  });

  it('finds a silent group, and tells of it only when it is no longer muted', async () => {
    await sendAt(
      'beats',
      Array.from({ length: 240 }, (_, at) => [Date.now() + at * 500, { service: 'web' }]),
    );
    await cli.send('beats', [{ service: 'mail' }]);
    await cli.save(
      'quiet',
      '--topics',
      'beats',
      '--by',
      'service',
      '--silent',
      ...FAST,
      '--window',
      '5s',
      '--notify',
      'hook',
    );
    await cli.run(['query', 'mute', 'quiet', '1h']);
    const { groups, undelivered } = await cli.until('quiet', ({ state }) => state === 'firing');
    assert.deepEqual(
      [groups.map(({ labels }) => labels), undelivered, changesOf('quiet')],
      [[{ service: 'mail' }], [], []],
    );
    await cli.run(['query', 'unmute', 'quiet']);
    assert.equal((await untilChanges('quiet', 1))[0].summary, 'quiet service=mail is firing: silent for 5s');
    await cli.run(['query', 'delete', 'quiet']);
  });

  it('has the same preview as a search and in SQL', async () => {
    const atMs = Math.floor(Date.now() / 60_000) * 60_000 - 600_000;
    await sendAt(
      'past',
      [0, 1, 2, -300_000].map((ms) => [atMs + ms, { service: 'web' }]),
    );
    for (const query of [
      { topics: 'past', by: ['service'] },
      { sql: 'select service, count(*) from past group by all' },
    ]) {
      const { changes } = await post('_api/alert-preview', { ...query, above: 2, window: '2m' });
      const minutes = changes.map((each: { state: string; atMs: number }) => [
        each.state,
        Math.ceil((each.atMs - atMs) / 60_000),
      ]);
      assert.deepEqual(minutes, [
        ['firing', 1],
        ['resolved', 3],
      ]);
    }
  });

  it('has its own value when it shares a search with others', async () => {
    const ids = numbered(0, 12).map(({ id }) => id);
    await cli.run(['topic', 'create', 'shared']);
    for (const id of ids) {
      await cli.save(
        `from-${id}`,
        '--topics',
        'shared',
        '--search',
        `id >= ${id}`,
        '--above',
        '0',
        ...FAST,
        '--window',
        '1h',
      );
      await cli.until(`from-${id}`, ({ state }) => state === 'ok');
    }
    await cli.send('shared', numbered(0, 12));
    for (const id of ids) await cli.until(`from-${id}`, ({ groups }) => groups[0]?.value === 12 - id);
    for (const id of ids) await cli.run(['query', 'delete', `from-${id}`]);
  });

  it('counts records that lack a field in a group of their own', async () => {
    await sendAt(
      'mixed',
      [{ a: 'x', b: 1 }, { a: 'x' }, { b: 1 }, { a: null, b: 1 }].map((value) => [Date.now() - 120_000, value]),
    );
    const { changes } = await post('_api/alert-preview', { topics: 'mixed', by: ['a', 'b'], above: 0, window: '1h' });
    const groups = changes.map(({ labels, value }: { labels: object; value: number }) =>
      [...Object.values(labels), value].join(),
    );
    assert.deepEqual(groups.sort(), ['(none),1,2', 'x,(none),1', 'x,1,1']);
  });

  it('is refused with an address for a receiver, without a value, or with a mistake', async () => {
    const save = (...options: string[]) => cli.refusal('query', 'save', 'x', '--above', '1', ...options);
    assert.match(
      await save('--topics', 'logs', '--notify', `http://${receiver.host}`),
      /no receiver .* hook, chat and am/,
    );
    assert.match(await save('--sql', 'select status from orders'), /needs a number in its last column/);
    assert.match(await save('--topics', 'logs', '--search', 'level:(error'), /\)|bracket|parenthes/);
    assert.match(await save('--topics', 'nothing-*'), /no topic/);
  });
});

describe('a seed file', () => {
  it('declares saved queries, for chronik apply and for the start', async () => {
    const file = join(folder.path, 'seed.yaml');
    writeFileSync(file, 'topics: [jobs]\nqueries:\n  - {name: idle, topics: jobs, silent: true, notify: hook}\n');
    const changes = async () => JSON.parse(await cli.run(['apply', file, '--json'])).changes;
    assert.deepEqual([await changes(), await changes()], [2, 0]);
    await untilChanges('idle', 1);
    await chronik.stop();
    await start('third', { 'seed.file': file });
    await untilChanges('idle', 2);
    assert.equal(await changes(), 0);
  });
});

describe('chronik consume with a query', () => {
  const consume = async (...args: string[]) =>
    (await cli.lines('consume', 'mixed-ids', ...args)).map(({ id }) => id).sort((a, b) => a - b);
  before(() =>
    sendAt(
      'mixed-ids',
      numbered(0, 5_000).map(({ id }) => [Date.now(), { id, kind: id % 3 === 0 ? 'Card refused' : 'paid' }]),
    ),
  );

  it('prints the matches of all partitions, also more than one search returns', async () => {
    assert.deepEqual(
      await consume('kind:paid'),
      numbered(0, 5_000).flatMap(({ id }) => (id % 3 === 0 ? [] : id)),
    );
    assert.deepEqual(await consume('refused id < 13', '--from', '1', '--to', '5'), [3, 6, 9]);
    assert.deepEqual(await consume('id == 4999', '--group', 'matching', '--max', '1'), [4_999]);
    assert.deepEqual(await consume('id > 5000'), []);
  });

  it('warns only about a query that has no match in the topic', async () => {
    const warnings = async (query: string) =>
      (await runInProcess(['-b', chronik.bootstrapServers, 'consume', 'mixed-ids', query])).stderr;
    assert.equal(await warnings('kind:refused'), '');
    assert.match(await warnings('kind:refuse'), /only within longer ones/);
  });

  it('follows new records, and refuses a query with a mistake', async () => {
    const following = consume('id > 4998', '--follow', '--max', '2');
    await cli.send('mixed-ids', [{ id: 1 }, { id: 6_000 }]);
    assert.deepEqual(await following, [4_999, 6_000]);
    assert.match(await cli.refusal('consume', 'mixed-ids', 'kind:(paid', '--from', 'latest'), /the query/);
  });
});

describe('chronik search', () => {
  it('follows a query across topics, also new ones and records with old timestamps', async () => {
    await cli.send(
      'app-a',
      [1, 2, 3].map((id) => ({ id, level: 'error' })),
    );
    const interruption = new AbortController();
    let output = '';
    const args = ['-b', chronik.bootstrapServers, 'search', 'app-*', 'level:error', '--follow', '-n', '1', '--json'];
    const following = runInProcess(args, { interrupted: interruption.signal, onOutput: (text) => (output += text) });
    await eventually(() => output !== '', 'the newest match');
    await sendAt('app-b', [
      [Date.now() - 3_600_000, { id: 4, level: 'error' }],
      [Date.now(), { id: 0, level: 'info' }],
    ]);
    await cli.send(
      'app-a',
      numbered(5, 12_000).map((each) => ({ ...each, level: 'error' })),
    );
    await eventually(() => output.split('\n').length > 11_997, 'all matches');
    interruption.abort();
    assert.equal((await following).code, 0);
    const ids = output
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line).value.id)
      .slice(1);
    assert.deepEqual(
      ids.sort((a, b) => a - b),
      numbered(4, 12_000).map(({ id }) => id),
    );
  });

  it('shows the records around one, from all partitions, also with equal timestamps or the same field', async () => {
    const nowMs = Date.now();
    const times = [-3_600_000, -2, 0, 0, 0, 0, 5, 3_600_000];
    await sendAt(
      'pods',
      times.map((ms, id) => [nowMs + ms, { id, pod: { name: id % 3 === 1 ? 'a-1' : 'a-2' } }]),
    );
    const around = async (...options: string[]) =>
      (await cli.lines('search', 'pods', '--around', '0:2', '--json', ...options)).map(({ value }) => value.id);
    assert.deepEqual(await around('-n', '2'), [1, 2, 4, 3, 5]);
    assert.deepEqual(await around(), [0, 1, 2, 4, 3, 5, 6, 7]);
    assert.deepEqual(await around('--same', 'pod.name'), [1, 4, 7]);
    assert.match(await cli.refusal('search', 'pods', '--around', '0:9'), /no record at offset 9/);
  });
});
