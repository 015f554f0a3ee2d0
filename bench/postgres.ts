/**
 * Measures PostgreSQL's port: psql fetches a large result from Chronik and from a real PostgreSQL with the same rows,
 * and a small query is sent through the port and over HTTP. Needs `compat/setup.sh postgres`.
 *
 *   node bench/postgres.ts [--records 1000000]
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { createTopics } from '../src/client/index.ts';
import { equal, until } from '../test/support/system/expect.ts';
import { startPostgres } from '../test/support/system/postgres.ts';
import { TestPort } from '../test/web/postgres/support/port.ts';
import { median } from './metrics.ts';
import { ask } from './queries/ask.ts';

const [ROUNDS, SMALL_ROUNDS, BATCH_RECORDS] = [5, 200, 20_000];
const { values: options } = parseArgs({ options: { records: { type: 'string', default: '1000000' } } });
const records = Number(options.records);
const COLUMNS = 'id, status, total, placed, note';

const order = (id: number): object => ({
  id,
  status: ['paid', 'failed', 'shipped'][id % 3],
  total: ((id * 7_919) % 100_000) / 100,
  placed: new Date(Date.UTC(2026, 0, 1) + id * 1_013).toISOString(),
  note: `order ${id} of customer ${(id * 31) % 9_973}`,
});

/** CPU time of a process's children and of all that they have started, except for psql. */
function serverCpuMs(pid: string): number {
  const children = globSync(`/proc/${pid}/task/*/children`).flatMap(
    (file) => readFileSync(file, 'utf8').match(/\d+/g) ?? [],
  );
  const own = (child: string): number[] =>
    readFileSync(`/proc/${child}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
      .slice(11, 15)
      .map(Number);
  return children.reduce((sum, child) => sum + 10 * own(child).reduce((a, b) => a + b) + serverCpuMs(child), 0);
}

/** Counts again if a process has just ended, since its time has then moved to its parent. */
function allCpuMs(): number {
  try {
    return serverCpuMs('self');
  } catch (error) {
    if (!['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code!)) throw error;
    return allCpuMs();
  }
}

/** The time is psql's own, until it has all rows. The digest does not depend on their order. */
async function fetchAll(
  port: number,
  table: string,
  isChecked: boolean,
): Promise<{ ms: number; cpuMs: number; digest: string }> {
  const commands = ['\\timing', `select ${COLUMNS} from ${table} \\g ${isChecked ? '' : '/dev/null'}`].join('\n');
  const beforeMs = allCpuMs();
  const psql = spawn('psql', ['-XAt', '-h', '127.0.0.1', '-p', `${port}`, '-U', 'postgres'], {
    env: { ...process.env, PGTZ: 'UTC', LC_ALL: 'C' },
  });
  psql.stdin.end(commands);
  psql.stderr.pipe(process.stderr);
  const [chunks] = await Promise.all([psql.stdout.toArray(), once(psql, 'close')]);
  const lines = Buffer.concat(chunks).toString().trim().split('\n');
  const ms = Number(/^Time: ([\d.]+)/.exec(lines.pop()!)![1]);
  return {
    ms,
    cpuMs: allCpuMs() - beforeMs,
    digest: createHash('sha256').update(lines.sort().join()).digest('hex'),
  };
}

await using chronik = await TestPort.start('PLAINTEXT', { 'query.timeout.secs': 600 });
const postgres = await startPostgres(chronik.directory.path);
try {
  const url = `http://127.0.0.1:${chronik.server.webPort}`;
  const reference = await chronik.connect({ port: postgres.port, user: 'postgres', database: 'postgres' });
  await reference.query(
    'create unlogged table orders (id bigint, status text, total float8, placed timestamptz, note text)',
  );
  await createTopics(chronik.kafka, [
    { name: 'searchable', partitions: 1, replicationFactor: 1, settings: [['searchable', 'true']] },
  ]);
  for (let first = 0; first < records; first += BATCH_RECORDS) {
    const some = Array.from({ length: Math.min(BATCH_RECORDS, records - first) }, (_, at) => order(first + at));
    await reference.query('insert into orders select * from json_populate_recordset(null::orders, $1)', [
      JSON.stringify(some),
    ]);
    for (const topic of ['scanned', 'searchable']) await chronik.send(topic, some);
  }
  await reference.query('vacuum analyze orders');
  await until(1_800_000, 'the topic is indexed', async () => {
    const answer = await fetch(`${url}/_sql?format=events&query=select count(*) from searchable`);
    return (await answer.text()).includes(`"indexed_records":${records}`);
  });

  const targets = [
    ['PostgreSQL', postgres.port, 'orders'],
    ['Chronik, searchable', chronik.port, 'searchable'],
    ['Chronik, scanned', chronik.port, 'scanned'],
  ] as const;
  const runs = targets.map((): Awaited<ReturnType<typeof fetchAll>>[] => []);
  for (let round = 0; round <= ROUNDS; round++)
    for (const [at, [, port, table]] of targets.entries()) runs[at]!.push(await fetchAll(port, table, round === 0));
  const medianOf = (at: number, name: 'ms' | 'cpuMs'): number => median(runs[at]!.slice(1).map((run) => run[name]));
  console.log(
    `| ${records.toLocaleString('en-US')} rows | ms | of PostgreSQL | CPU of the server, ms |\n| --- | ---: | ---: | ---: |`,
  );
  for (const [at, [name]] of targets.entries()) {
    equal(runs[at]![0]!.digest, runs[0]![0]!.digest, `the rows of ${name}`);
    console.log(
      `| ${name} | ${medianOf(at, 'ms').toFixed(0)} | ${(medianOf(at, 'ms') / medianOf(0, 'ms')).toFixed(2)} | ${medianOf(at, 'cpuMs')} |`,
    );
  }

  await chronik.send('small', [0, 1, 2].map(order));
  const client = await chronik.connect();
  const query = 'select id, total from small where id = 1';
  const ways = { HTTP: () => ask(`${url}/_sql`, { query }), 'the port': () => client.query(query) };
  for (const [name, way] of Object.entries(ways)) {
    const times: number[] = [];
    for (let round = 0; round < 2 * SMALL_ROUNDS; round++) {
      const startMs = performance.now();
      await way();
      times.push(performance.now() - startMs);
    }
    console.log(`A small query through ${name}: ${median(times.slice(SMALL_ROUNDS)).toFixed(1)} ms`);
  }
} finally {
  await postgres.stop();
}
