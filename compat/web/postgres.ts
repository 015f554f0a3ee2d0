// Runs psql and PostgreSQL's drivers against Chronik, with TLS and a user of few rights, and against a real PostgreSQL
// with the same rows. Each must print the same for both.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import pg from 'pg';
import { changePasswords } from '../../src/client/index.ts';
import { contains, expect, until } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import { startPostgres } from '../../test/support/system/postgres.ts';
import { runProgram } from '../../test/support/system/tools.ts';
import { compareDialects, compareStatements, missingSignatures } from '../../test/web/postgres/support/differential.ts';
import { rowsOf, TestPort, textAnswers } from '../../test/web/postgres/support/port.ts';
import { JOBS, JOBS_TABLE } from '../../test/web/postgres/support/statements.ts';
import { readFlags } from '../support/flags.ts';
import { printTotals } from '../support/verdict.ts';
import { GRAFANA, METABASE } from './postgres/dashboards.ts';
import { EXTREMES, orders, QUERIES, TABLE } from './postgres/data.ts';

const { values } = readFlags({
  '--only TEXT': 'only the clients whose name contains this text',
  '--seed N': 'the seed of the generated queries',
});
const TOOLS = join(cacheRoot, 'postgres');
// SASLprep changes the password.
const [HOST, USER, PASSWORD, DATABASE, ZONE] = ['127.0.0.1', 'reader', 'Größe´m²x of reader', 'shop', 'Europe/Berlin'];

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

/** The real PostgreSQL reads the target's table as a foreign one. */
function foreignTable({ port, authority }: Target): Promise<string> {
  const own = { port: postgres.port, authority: undefined };
  return run(
    own,
    'psql',
    '--no-psqlrc',
    '--csv',
    '--username=postgres',
    '--set=ON_ERROR_STOP=1',
    ...[
      'begin',
      'create extension postgres_fdw',
      `create server s foreign data wrapper postgres_fdw
        options (host '${HOST}', port '${port}', dbname '${DATABASE}', sslmode '${authority === undefined ? 'disable' : 'require'}')`,
      `create user mapping for postgres server s options (user '${USER}', password '${PASSWORD}')`,
      'create schema far',
      'import foreign schema public limit to (orders) from server s into far',
      QUERIES[0]!.replace('orders', 'far.orders'),
      "select is_gift, count(*), sum(id / 2), avg(id) from far.orders where status like 'p%' and id = any('{0,5,15}') group by 1 order by 1",
      "select a.id, b.status from far.orders a join far.orders b on b.id = a.id + 1 where a.placed < '2026-01-02' order by 1",
      'select n, (select status from far.orders where id = n) from generate_series(0, 3) n',
      'rollback',
    ].map((each) => `--command=${each}`),
  );
}

/** Generated expressions and whole queries, in a database that knows the letters of Unicode. */
async function compareDialect(): Promise<string> {
  const options = `-c TimeZone=${ZONE}`;
  const owner = await chronik.connect({ port: postgres.port, ssl: false, user: 'postgres', database: 'postgres' });
  await owner.query('create user admin');
  await owner.query("create database dialect owner admin template template0 lc_ctype 'C.UTF-8'");
  const theirs = await chronik.connect({
    port: postgres.port,
    ssl: false,
    user: 'admin',
    database: 'dialect',
    options,
  });
  await theirs.query(JOBS_TABLE);
  await chronik.send('jobs', JOBS);
  const ours = await chronik.connect({ user: 'admin', password: chronik.adminPassword, options });
  const both = [textAnswers(theirs), textAnswers(ours)] as const;
  const { compared, differences, refusals } = await compareDialects(...both, Number(values.seed ?? 1), 3);
  const problems = [...(await missingSignatures(...both)), ...(await compareStatements(...both)), ...differences];
  expect(problems.length === 0, problems.join('\n  '));
  return `${compared} equal answers, ${refusals.length} refused`;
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
      ...['', 'csv header'].map((options) => `\\copy (${QUERIES[0]}) to stdout ${options}`),
      '\\set FETCH_COUNT 1000',
      QUERIES[0]!,
    ]),
  'psql with Ctrl-C': interrupt,
  'psycopg, SQLAlchemy, pandas and asyncpg': (target) =>
    run(target, join(TOOLS, 'venv/bin/python'), join(import.meta.dirname, 'postgres/drivers.py'), json),
  'polars with connectorx and ADBC': (target) =>
    run(target, join(TOOLS, 'venv/bin/python'), join(import.meta.dirname, 'postgres/frames.py')),
  postgres_fdw: foreignTable,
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
  // As Superset 6.1 has generated them for charts with a time range.
  'the queries of Superset': (target) =>
    psql(target, JSON.parse(readFileSync(join(import.meta.dirname, 'postgres/superset.json'), 'utf8'))),
  'queries like those of Grafana': (target) => psql(target, GRAFANA),
  'queries like those of Metabase': (target) => psql(target, METABASE),
};

async function fill(): Promise<void> {
  writeFileSync(lines, QUERIES.join('\n'));
  writeFileSync(json, JSON.stringify(QUERIES));
  await chronik.server.createTopics([{ name: 'orders', configs: { 'cleanup.policy': 'compact' } }]);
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
  const checks = Object.entries(CLIENTS).map(([name, client]) => [name, () => compare(client)] as const);
  for (const [name, check] of [...checks, ['generated queries', compareDialect] as const]) {
    if (!name.includes(values.only ?? '')) continue;
    const outcome = await check().catch((error: Error) => error);
    counts[typeof outcome === 'string' ? 'passed' : 'failed']++;
    console.log(typeof outcome === 'string' ? `ok      ${name}: ${outcome}` : `FAILED  ${name}: ${outcome.message}`);
  }
} finally {
  await postgres.stop();
  await chronik[Symbol.asyncDispose]();
}
printTotals(counts.passed, counts.failed);
