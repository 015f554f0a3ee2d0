// A node in a memory cgroup, with queries, searches and a table writer that want more than it has. Each must succeed or
// name its limit, and the kernel must kill nothing. Needs root.
//   node compat/run.ts web/memory-limit MEBIBYTES [FLAGS OF THE SERVER]
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import { freePort } from '../../test/support/free-port.ts';
import { Cgroup } from '../../test/support/system/cgroup.ts';
import { describe } from '../../test/support/system/describe.ts';
import { contains, equal, expect, pause, until } from '../../test/support/system/expect.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { ServerProcess } from '../../test/support/system/server-process.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { runProgram } from '../../test/support/system/tools.ts';

const RECORDS = 300_000;
const WAIT_MS = 280_000;
const NAMES_LIMIT = /container's memory limit|sql\.memory\.bytes|ResultTooLarge|more than \d+ MB|memory\.limit\.bytes/;
const FITTING = {
  sum: 'select count(*), sum(length(text)) from big',
  sort: 'select count(distinct id) from (select id, left(text, 100) as start from big order by start offset 1)',
};
const HUNGRY = {
  window: 'select max(n) from (select row_number() over (order by text) as n from big)',
  'group by': 'select count(*) from (select text, count(*) from big group by text)',
  join: 'select count(*) from big a join big b using (text)',
  string_agg: 'select length(string_agg(text || text)) from big',
  list: 'select len(list(range)) from range(500000000)',
  'long strings': "select max(length(repeat('x', 1000000 + range::int))) from range(2000)",
  'one string': "select length(repeat('0123456789', 200000000))",
  'large result': 'select * from big limit 100000',
  'large value': "select repeat('x', 60000000)",
};

const [mebibytes = '512', ...flags] = process.argv.slice(2);
const folder = temporaryDirectory('memory-limit');
const cgroup = new Cgroup(basename(folder.path));
const server = new ServerProcess(join(folder.path, 'node.log'));
const port = await freePort();

async function chronik(command: string, input = ''): Promise<string> {
  const words = [...command.split(' '), '-b', `127.0.0.1:${port}`];
  const { code, output } = await runProgram(join(repositoryRoot, 'bin', 'chronik'), words, {
    input,
    timeoutMs: WAIT_MS,
  });
  equal(code, 0, `chronik ${command}: ${output}`);
  return output;
}

async function post(path: string, body: object, mayFail = true): Promise<string> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`http://127.0.0.1:${port + 2000}${path}`, request);
  if (response.ok) return `${(await response.arrayBuffer()).byteLength} bytes`;
  const text = await response.text();
  expect(mayFail && NAMES_LIMIT.test(text) && !text.includes('EngineCrashed'), text);
  return text.slice(0, 130);
}

function sql(query: string, mayFail = true, format = 'json'): Promise<string> {
  return post('/_sql', { query, format, timeout_secs: WAIT_MS / 1000 }, mayFail);
}

async function check(name: string, act: () => Promise<unknown>): Promise<void> {
  let peakBytes = 0;
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, cgroup.anonymousBytes);
  }, 10);
  const kills = cgroup.kills;
  try {
    const outcome = await act().finally(() => equal(cgroup.kills - kills, 0, 'processes killed by the kernel'));
    console.log(`ok   ${name}, peak ${Math.round(peakBytes / 2 ** 20)} MiB: ${outcome ?? 'done'}`);
  } catch (error) {
    process.exitCode = 1;
    console.log(`FAIL ${name}: ${(error as Error).message}\n${server.logTail(3)}`);
  } finally {
    clearInterval(sampler);
  }
}

async function start(): Promise<void> {
  const [program, ...enter] = cgroup.enter;
  const place = ['--bind-addr', '127.0.0.1', '--kafka-port', `${port}`, '--data-dir', join(folder.path, 'data')];
  const store = ['--remote-log-storage-system-enable', '--object-store-url', join(folder.path, 'store')];
  const parameters = [...enter, join(repositoryRoot, 'bin', 'chronik-server'), ...place, ...store, ...flags];
  server.spawn({ program: program!, parameters, environment: { TMPDIR: folder.path } });
  await until(60_000, 'the start', async () => (await describe('127.0.0.1', port)) !== undefined);
  contains(await chronik('config get broker:1 --json'), ['sql.memory.bytes', `${Number(mebibytes) * 2 ** 20}`]);
}

async function produce(): Promise<void> {
  const text = (id: number): string => createHash('shake128', { outputLength: 480 }).update(`${id}`).digest('hex');
  await chronik('topic create big --partitions 4');
  await chronik(
    'produce big',
    Array.from({ length: RECORDS }, (_, id) => `{"id":${id},"text":"${text(id)}"}`).join('\n'),
  );
}

/** A writer that lacks memory says so; otherwise its table gets every record with its columns. */
async function tableOutcome(): Promise<string> {
  for (const end = performance.now() + WAIT_MS; performance.now() < end; await pause(2_000)) {
    const words = ['iceberg', 'status', '--json', '-b', `127.0.0.1:${port}`];
    const { output } = await runProgram(join(repositoryRoot, 'bin', 'chronik'), words);
    const failure = /"error": ".*/.exec(output)?.[0];
    if (failure === undefined && !output.includes(`"rows": ${RECORDS}`)) continue;
    contains(output, [failure === undefined ? /"misfit_?records": 0/i : 'raise that limit']);
    return failure ?? `${RECORDS} rows`;
  }
  throw new Error('the table is not complete, and has no error');
}

async function run(): Promise<void> {
  cgroup.create(Number(mebibytes) * 2 ** 20);
  await start();
  await check('produce', produce);
  for (const [name, query] of Object.entries(FITTING)) await check(name, () => sql(query, false));
  for (const [name, query] of Object.entries(HUNGRY)) await check(name, () => sql(query));
  for (const format of ['csv', 'parquet']) await check(format, () => sql('select * from big', false, format));
  await chronik('config set topic:big iceberg.enable=true iceberg.commit.interval.ms=1000');
  await check('queries at once, beside the table writer', async () => {
    await Promise.all(
      [HUNGRY.list, HUNGRY['long strings'], HUNGRY.string_agg, HUNGRY['one string']].map((each) => sql(each)),
    );
  });
  await check('table writer', tableOutcome);
  await check('search', () => post('/big/_search', { size: 10_000 }));
  await check('searches at once', async () => {
    await Promise.all(Array.from({ length: 8 }, () => post('/big/_search', { size: 10_000, timeout: '4m' }, false)));
  });
  await check('buckets', () => post('/big/_search', { aggs: { all: { terms: { field: 'text.keyword' } } } }));
  expect(server.running, `the node has ended:\n${server.logTail()}`);
}

const interrupted = Promise.withResolvers<never>();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interrupted.reject(new Error(signal)));
try {
  await Promise.race([run(), interrupted.promise]);
} finally {
  await cgroup.remove();
  folder.remove();
}
