// Uses an installed package with the Node.js that runs this file. It imports nothing of the checkout, so that it runs on any platform.
//
//   node use-package.ts FOLDER      FOLDER has bin/launch.mjs, and finds @duckdb/node-api
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** An emulator is many times slower. */
const PATIENCE_MS = 600_000;
const SETTINGS = [
  'log.retention.check.interval.ms=500',
  'log.cleaner.backoff.ms=500',
  'log.segment.delete.delay.ms=0',
  `query.timeout.secs=${PATIENCE_MS / 1_000}`,
].flatMap((each) => ['--set', each]);

const launcher = resolve(process.argv[2]!, 'bin/launch.mjs');
// Home folders have spaces and letters outside of ASCII.
const folder = mkdtempSync(join(tmpdir(), 'chronik prüfung '));
const children: ChildProcessWithoutNullStreams[] = [];

interface Server {
  readonly child: ChildProcessWithoutNullStreams;
  readonly bootstrap: string;
  readonly url: string;
}

function launch(program: 'main' | 'cli', args: readonly string[]): ChildProcessWithoutNullStreams {
  const child = spawn(process.execPath, ['--disable-warning=ExperimentalWarning', launcher, program, ...args]);
  children.push(child);
  return child;
}

async function kill(child: ChildProcessWithoutNullStreams): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

function startServer(): Promise<Server> {
  const child = launch('main', [
    '--bind',
    '127.0.0.1',
    '--kafka-port',
    '0',
    '--data-dir',
    join(folder, 'data'),
    ...SETTINGS,
  ]);
  return new Promise((started, failed) => {
    const log: string[] = [];
    createInterface({ input: child.stderr }).on('line', (line) => {
      log.push(line);
      if (!line.includes('"msg":"started"')) return;
      const { bootstrap, webPort } = JSON.parse(line);
      started({ child, bootstrap, url: `http://127.0.0.1:${webPort}` });
    });
    child.once('close', () => failed(new Error(log.join('\n'))));
  });
}

async function chronik({ bootstrap }: Server, words: string, input = ''): Promise<string> {
  const child = launch('cli', [...words.split(' '), '--bootstrap', bootstrap]);
  child.stdin.end(input);
  const [output, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  assert.equal(code, 0, `chronik ${words}: ${errors}`);
  return output;
}

// biome-ignore lint/suspicious/noExplicitAny: answers are only looked into
async function http(url: string, body?: object): Promise<any> {
  const post = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(url, post);
  const answer = await response.text();
  assert.ok(response.ok, `${url}: ${answer}`);
  return JSON.parse(answer);
}

/** Repeats `attempt` until it no longer throws. */
async function eventually(attempt: () => Promise<void> | void): Promise<void> {
  for (const endMs = Date.now() + PATIENCE_MS / 2; ; await sleep(1_000)) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
}

const valuesOf = async ({ url }: Server, topic: string): Promise<string[]> =>
  (await http(`${url}/_api/topics/${topic}/records`)).records.map(({ value }: { value: string }) => value).sort();
const segmentsOf = (topic: string): string[] =>
  readdirSync(join(folder, 'data', `${topic}-0`)).filter((name) => name.endsWith('.log'));

const ORDERS = Array.from({ length: 2_000 }, (_, id) => `{"id":${id},"note":"${'ü'.repeat(200)}"}\n`).join('');
let server: Server;

const CHECKS: Readonly<Record<string, () => Promise<void>>> = {
  async 'the test mode keeps a record while a node restarts'() {
    const child = launch('main', ['test', '--nodes', '3', '--topics', 'orders']);
    const log = text(child.stderr);
    const ended = once(child, 'close');
    const [line] = await Promise.race([once(createInterface({ input: child.stdout }), 'line'), log.then(assert.fail)]);
    const { url } = JSON.parse(line);
    await http(`${url}/test/records`, { topic: 'orders', records: [{ value: 'kept' }] });
    await http(`${url}/test/restart-node`, { node: 2 });
    const { records } = await http(`${url}/test/records?topic=orders&count=1&timeoutMs=60000`);
    assert.equal(records[0].value, 'kept');
    child.stdin.end();
    assert.equal((await ended)[0], 0);
  },

  async 'records survive a kill, and a second server is refused'() {
    server = await startServer();
    await chronik(server, 'produce orders -z zstd', ORDERS);
    await assert.rejects(startServer(), /in use by another server/);
    await kill(server.child);
    server = await startServer();
    assert.ok((await chronik(server, 'consume orders')) === ORDERS, 'the records have changed');
  },

  async 'retention and compaction remove records and files'() {
    await chronik(
      server,
      'topic create latest -c cleanup.policy=compact -c segment.ms=1 -c min.cleanable.dirty.ratio=0',
    );
    await chronik(server, 'topic create brief -c retention.ms=1000');
    await chronik(server, 'produce brief -z snappy', 'expires\n');
    for (const lines of ['a:old\nb:only\n', 'a:new\n', 'c:last\n'])
      await chronik(server, 'produce latest -K : -z lz4', lines);
    await eventually(async () => {
      assert.deepEqual(await valuesOf(server, 'latest'), ['last', 'new', 'only']);
      assert.deepEqual(await valuesOf(server, 'brief'), []);
      assert.ok(!segmentsOf('brief').some((name) => /^0+\.log$/.test(name)), 'the expired segment is still there');
    });
  },

  async 'SQL reads a topic'() {
    const query = encodeURIComponent('select count(*) * 10000 + max(id) as n from orders');
    await eventually(async () =>
      assert.match(JSON.stringify(await http(`${server.url}/_sql?query=${query}`)), /"n":"?20001999/),
    );
  },
};

console.log(`${process.platform} ${process.arch}, Node.js ${process.version}`);
let failures = 0;
for (const [name, check] of Object.entries(CHECKS)) {
  const begunMs = Date.now();
  const late = sleep(PATIENCE_MS, new Error('it did not end in time'), { ref: false });
  const error = await Promise.race([check().catch((thrown: Error) => thrown), late]);
  failures += Number(error !== undefined);
  const seconds = Math.round((Date.now() - begunMs) / 1_000);
  console.log(
    error === undefined ? `ok      ${name} (${seconds} s)` : `FAILED  ${name}: ${error.message.slice(0, 3_000)}`,
  );
}
await Promise.all(children.map(kill));
// Windows keeps the files until the web process has noticed the end of its server.
rmSync(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 500 });
console.log(`${Object.keys(CHECKS).length - failures} passed, ${failures} failed`);
process.exit(failures === 0 ? 0 : 1);
