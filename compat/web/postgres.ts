// Runs psql and PostgreSQL's drivers against Chronik, with TLS and a user of few rights, and against a real PostgreSQL
// with the same rows. Each must print the same for both.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import pg from 'pg';
import { changePasswords } from '../../src/client/index.ts';
import { contains, expect, until } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import { startPostgres } from '../../test/support/system/postgres.ts';
import { runProgram } from '../../test/support/system/tools.ts';
import { rowsOf, TestPort } from '../../test/web/postgres/support/port.ts';
import { readFlags } from '../support/flags.ts';
import { printTotals } from '../support/verdict.ts';
import { GRAFANA, METABASE } from './postgres/dashboards.ts';
import { EXTREMES, orders, QUERIES, TABLE } from './postgres/data.ts';

const { values } = readFlags({ '--only TEXT': 'only the clients whose name contains this text' });
const TOOLS = join(cacheRoot, 'postgres');
const [HOST, USER, PASSWORD, DATABASE, ZONE] = ['127.0.0.1', 'reader', 'password of reader', 'shop', 'Europe/Berlin'];

interface Target {
  readonly port: number;
  /** The file of the certificate authority; undefined without TLS. */
  readonly authority: string | undefined;
}

const chronik = await TestPort.start('SASL_SSL');
const folder = chronik.directory.path;
const postgres = await startPostgres(folder);
const [lines, json] = [join(folder, 'queries.txt'), join(folder, 'queries.json')];

function environmentOf({ port, authority }: Target): Record<string, string> {
  const tls =
    authority === undefined ? { PGSSLMODE: 'disable' } : { PGSSLMODE: 'verify-full', PGSSLROOTCERT: authority };
  return {
    PGHOST: HOST,
    PGPORT: `${port}`,
    PGUSER: USER,
    PGPASSWORD: PASSWORD,
    PGDATABASE: DATABASE,
    PGTZ: ZONE,
    TZ: ZONE,
    LC_ALL: 'C.UTF-8',
    ...tls,
  };
}

async function run(target: Target, program: string, ...parameters: readonly string[]): Promise<string> {
  const { code, output } = await runProgram(program, parameters, {
    environment: environmentOf(target),
    timeoutMs: 600_000,
  });
  expect(code === 0, `at port ${target.port}: ${output.slice(-2_000)}`);
  return output;
}

function psql(target: Target, commands: readonly string[]): Promise<string> {
  return run(
    target,
    'psql',
    '--no-psqlrc',
    '--csv',
    '--set=ON_ERROR_STOP=1',
    ...commands.map((each) => `--command=${each}`),
  );
}

async function nodePostgres({ port, authority }: Target): Promise<string> {
  const ssl = authority === undefined ? false : chronik.tls!;
  const client = await chronik.connect({ port, ssl, user: USER, password: PASSWORD, database: DATABASE });
  const results: unknown[] = [];
  for (const query of QUERIES) results.push(await rowsOf(client, query));
  const query =
    'select id, $3::text, total * $5, id + $6 from orders where id = any($1) and placed < $2 and tags = $4 order by id';
  results.push(await rowsOf(client, query, [[3, 4], new Date(2027, 1), null, ['a', 'b c'], 2.5, 1]));
  return results
    .flat()
    .map((row) => inspect(row, { depth: 9 }))
    .join('\n');
}

async function interrupt(target: Target): Promise<string> {
  const child = spawn('psql', ['--no-psqlrc', '--command=select 1 as begun', '--command=select pg_sleep(100)'], {
    env: { ...process.env, ...environmentOf(target) },
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  const closed = once(child, 'close');
  await until(60_000, 'psql has connected', () => output.includes('begun'));
  const repeat = setInterval(() => child.kill('SIGINT'), 500);
  await closed.finally(() => clearInterval(repeat));
  contains(output, ['canceling statement due to user request']);
  return 'cancelled';
}

const CLIENTS: Readonly<Record<string, (target: Target) => Promise<string>>> = {
  psql: (target) =>
    psql(target, [
      '\\dt',
      '\\d orders',
      '\\dv',
      '\\d orders__current',
      "select id from orders where status ~ 'ai' and id = any('{1,2,3,4}') order by id",
      ...QUERIES,
      EXTREMES,
      '\\set FETCH_COUNT 1000',
      QUERIES[0]!,
    ]),
  'psql with Ctrl-C': interrupt,
  'psycopg, SQLAlchemy, pandas and asyncpg': (target) =>
    run(target, join(TOOLS, 'venv/bin/python'), join(import.meta.dirname, 'postgres/drivers.py'), json),
  JDBC(target) {
    const { PGSSLMODE, PGSSLROOTCERT = '' } = environmentOf(target);
    const options = new URLSearchParams({
      user: USER,
      password: PASSWORD,
      sslmode: PGSSLMODE!,
      sslrootcert: PGSSLROOTCERT,
    });
    const url = `jdbc:postgresql://${HOST}:${target.port}/${DATABASE}?${options}`;
    return run(
      target,
      'java',
      '-XX:TieredStopAtLevel=1',
      '-cp',
      `${TOOLS}/classes:${TOOLS}/libs/*`,
      'Jdbc',
      url,
      lines,
    );
  },
  'node-postgres': nodePostgres,
  pgx: (target) => run(target, join(TOOLS, 'pgx'), lines),
  'queries like those of Grafana': (target) => psql(target, GRAFANA),
  'queries like those of Metabase': (target) => psql(target, METABASE),
};

async function fill(): Promise<void> {
  writeFileSync(lines, QUERIES.join('\n'));
  writeFileSync(json, JSON.stringify(QUERIES));
  await chronik.send('orders', orders);
  await chronik.send('secret', [{ id: 1 }]);
  await changePasswords(chronik.kafka, USER, PASSWORD);
  await chronik.allow(USER, 'orders');
  for (const [user, database, statements] of [
    [
      'postgres',
      'postgres',
      ['create user chronik', `create user ${USER}`, `create database ${DATABASE} owner chronik`],
    ],
    [
      'chronik',
      DATABASE,
      [
        TABLE,
        `insert into orders select * from json_populate_recordset(null::orders, ${pg.escapeLiteral(JSON.stringify(orders))})`,
        'grant select on orders, orders__current to public',
      ],
    ],
  ] as const) {
    const client = await chronik.connect({ port: postgres.port, ssl: false, user, database });
    for (const statement of statements) await client.query(statement);
  }
}

async function compare(client: (target: Target) => Promise<string>): Promise<string> {
  const expected = (await client({ port: postgres.port, authority: undefined })).split('\n');
  const found = (await client(chronik)).split('\n');
  const differences = expected.flatMap((line, at) =>
    line === found[at] ? [] : `\n  PostgreSQL: ${line}\n  Chronik:    ${found[at]}`,
  );
  expect(
    differences.length === 0 && expected.length === found.length,
    `${differences.length} lines differ:${differences.slice(0, 12).join('')}`,
  );
  return `${found.length} equal lines`;
}

const counts = { passed: 0, failed: 0 };
try {
  await fill();
  for (const [name, client] of Object.entries(CLIENTS)) {
    if (!name.includes(values.only ?? '')) continue;
    const outcome = await compare(client).catch((error: Error) => error);
    counts[typeof outcome === 'string' ? 'passed' : 'failed']++;
    console.log(typeof outcome === 'string' ? `ok      ${name}: ${outcome}` : `FAILED  ${name}: ${outcome.message}`);
  }
} finally {
  await postgres.stop();
  await chronik[Symbol.asyncDispose]();
}
printTotals(counts.passed, counts.failed);
