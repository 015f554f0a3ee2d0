import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Engines } from '../../../src/web/sql/engines.ts';
import { eventually } from '../../support/patience.ts';
import { TestSql } from './support/sql.ts';

/** Takes far longer than any test waits. */
const ENDLESS = 'select count(*) from range(1000000000) a, range(1000000000) b where a.range + b.range = 7';

const ROWS = { parameters: [], format: 'cells', rowsMax: null, bytesMax: 1_000_000 } as const;

let sql: TestSql;
let folder: string;
before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'chronik-test-sql-'));
  await writeFile(join(folder, 'secret.csv'), 'word\nsecret\n');
  const settings = { 'sql.queries.max': '1', 'sql.memory.bytes': String(128 * 1024 * 1024) };
  sql = await TestSql.start(['orders'], settings);
  await sql.send(
    'orders',
    Array.from({ length: 10 }, (_, id) => ({ id })),
  );
});
after(async () => {
  await sql[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

test('a query reads no files, writes none and changes no settings', async () => {
  const file = join(folder, 'secret.csv');
  const written = join(folder, 'written.csv');
  for (const query of [
    `select * from '${file}'`,
    `select * from read_csv('${file}')`,
    `select * from read_text('${file}')`,
    `select * from glob('${folder}/*')`,
    `copy (select 1) to '${written}'`,
    `attach '${written}'`,
    'set enable_external_access = true',
    'install httpfs',
    'load httpfs',
    "pragma memory_limit='100GB'",
  ]) {
    const { status, body } = await sql.ask(query);
    assert.ok(status >= 400 && status < 500, `${query}: ${status}`);
    assert.ok(!JSON.stringify(body).includes('"word"'), query);
  }
  assert.equal(existsSync(written), false);
  const [settings] = await sql.rows(`select current_setting('enable_external_access') as access,
    current_setting('lock_configuration') as locked, current_setting('autoinstall_known_extensions') as installs`);
  assert.deepEqual(settings, { access: false, locked: true, installs: false });
});

test('a query that takes too long ends, and the next one runs', async () => {
  const { status, body } = await sql.ask(ENDLESS, { timeout_secs: 0.5 });
  assert.deepEqual([status, body.error_type], [504, 'Timeout']);
  assert.deepEqual(await sql.rows('select count(*) as n from orders'), [{ n: 10 }]);
});

test('a query ends when its client disconnects, and others wait for their turn', async (t) => {
  const logged = t.mock.method(sql.web.services.host.logger, 'error');
  const client = new AbortController();
  const body = JSON.stringify({ query: ENDLESS, timeout_secs: 600 });
  const headers = { 'content-type': 'application/json' };
  const endless = fetch(`${sql.web.url}/_sql`, { method: 'POST', headers, body, signal: client.signal });
  const waiting = sql.rows('select max(id) as id from orders', { timeout_secs: 600 });
  setTimeout(() => client.abort(), 500);
  await assert.rejects(endless, { name: 'AbortError' });
  assert.deepEqual(await waiting, [{ id: 9 }]);
  assert.equal(logged.mock.callCount(), 0);
});

test('what does not fit into memory goes to disk, and too much of it is refused', async () => {
  const rows = await sql.rows(`select count(*) as n, max(length(text)) as longest from (
    select range as id, repeat(md5(range::varchar), 4) as text from range(1500000) order by text)`);
  assert.deepEqual(rows, [{ n: 1_500_000, longest: 128 }]);
  const { status, body } = await sql.ask("select list(repeat('x', 1000) || range) as texts from range(1000000)");
  assert.deepEqual([status, body.error_type], [400, 'ResourcesExhausted']);
});

test('table functions that change the engine or hide SQL are refused, and later queries work', async () => {
  for (const query of [
    'select * from enable_logging()',
    'describe from system.main.ENABLE_LOGGING()',
    'explain analyze select (select 1 from enable_profiling())',
    "with a as (from query('from enable_logging()')) from a",
  ]) {
    const { status, body } = await sql.ask(query);
    assert.deepEqual([status, /table function \w+ is disabled/.test(body.error)], [400, true], query);
  }
  assert.deepEqual(await sql.rows('select count(*) as n from orders, unnest([1, 2])'), [{ n: 20 }]);
});

test('memory that the engine does not count is limited too', { skip: process.platform !== 'linux' }, async () => {
  const { status, body } = await sql.ask("select max(length(repeat('x', 1000000 + range::int))) from range(2000)");
  assert.deepEqual([status, body.error_type], [400, 'ResourcesExhausted']);
  assert.match(body.error, /more than 448 MB of memory, the limit of its process/);
  assert.deepEqual(await sql.rows('select count(*) as n from orders'), [{ n: 10 }]);
});

test('a client that stops reading loses its engine at the timeout of its query', async (t) => {
  await sql.rows('select 1');
  const socket = connect(Number(new URL(sql.web.url).port), '127.0.0.1');
  t.after(() => socket.destroy());
  const query = encodeURIComponent("select repeat('x', 1000) from range(1000000)");
  socket.write(`GET /_sql?format=csv&timeout_secs=1.5&query=${query} HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n`);
  await once(socket, 'readable');
  // Shorter than the time after which the stalled client is disconnected anyway.
  assert.deepEqual(await sql.rows('select 1 as n', { timeout_secs: 14 }), [{ n: 1 }]);
});

test('a time limit above the administrator’s maximum is refused, and 0 means that maximum', async () => {
  assert.match((await sql.ask('select 1', { timeout_secs: 3_601 })).body.error, /at most 3600/);
  assert.deepEqual(await sql.rows('select 1 as n', { timeout_secs: 0 }), [{ n: 1 }]);
});

test('when the engine is killed, only its query fails', async () => {
  const engines = new Engines(sql.web.services.host);
  const ask = async (query: string): Promise<number> => {
    const client = new AbortController().signal;
    let rows = 0;
    for await (const event of engines.run(sql.web.services, { ...ROWS, sql: query }, 600_000, client))
      if (event.kind === 'end') rows = event.end.rowCount;
    return rows;
  };
  try {
    const failing = ask(ENDLESS);
    const [pid] = await eventually(() => engines.processIds.length > 0 && engines.processIds, 'an engine process');
    process.kill(pid!, 'SIGKILL');
    await assert.rejects(failing, /SQL engine has ended unexpectedly/);
    assert.equal(await ask('select id from orders'), 10);
  } finally {
    await engines.close();
  }
});
