import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { eventually } from '../../support/patience.ts';
import { run, startProcess, withFolder } from '../../support/process.ts';

const COMMAND = fileURLToPath(new URL('../../../bin/chronik-server', import.meta.url));

/** On a busy machine, the web process answers with status 503 while it starts. */
async function subjects(url: string): Promise<unknown> {
  const ask = () => fetch(`${url}/subjects`).then((response) => response.status !== 503 && response);
  return (await eventually(ask, 'the registry')).json();
}

test('chronik-server test prints its addresses, and ends without a trace when its standard input closes', async (t) => {
  await withFolder(async (folder) => {
    const seed = '{"schemas":[{"subject":"a-value","schema":"\\"string\\""}]}';
    const env = { ...process.env, TMPDIR: folder, CHRONIK_KAFKA_PORT: 'not read' };
    const child = spawn(COMMAND, ['test', '--nodes', '3', '--topics', 'orders:2', '--seed', seed], {
      cwd: folder,
      env,
    });
    t.after(() => child.kill('SIGKILL'));
    const [line] = await once(createInterface({ input: child.stdout }), 'line');
    const { bootstrapServers, url } = JSON.parse(line);
    assert.match(bootstrapServers, /^(127\.0\.0\.1:\d+,?){3}$/);
    assert.match((await run('chronik', ['-b', bootstrapServers, 'topic', 'list'])).stdout, /orders\s+2/);
    assert.deepEqual(await subjects(url), ['a-value']);
    await fetch(`${url}/test/kill-node`, { method: 'POST', body: '{"node":1}' });
    assert.deepEqual(await subjects(url), ['a-value'], 'another node serves the URL');
    child.stdin.end();
    assert.deepEqual(await once(child, 'close'), [0, null]);
    assert.deepEqual(await readdir(folder), []);
  });
});

test('chronik-server test says what is wrong with its flags, its seed or its standard input', async () => {
  for (const [args, message] of [
    [['--node', '3'], /Unknown option '--node'. The command test has --nodes/],
    [['--nodes', '10'], /it must be from 1 to 9/],
    [['--set', 'cores=2'], /does not take the setting cores/],
    [['--seed', '{"topic":[]}'], /--seed:1: unknown field "topic"; did you mean topics/],
    [[], /its standard input is closed/],
  ] as const) {
    const { code, stderr } = await run('chronik-server', ['test', ...args]);
    assert.match(stderr, message);
    assert.notEqual(code, 0);
  }
});

test('a normal server has no test routes', async (t) => {
  await withFolder(async (folder) => {
    const server = await startProcess(t, folder, ['--search-port', '0', '--create-topics', 'orders:2']);
    const { webPort } = JSON.parse(
      server
        .log()
        .split('\n')
        .find((line) => line.includes('"started"'))!,
    );
    const response = await fetch(`http://127.0.0.1:${webPort}/test/faults`, { method: 'POST' });
    assert.ok([404, 405].includes(response.status), String(response.status));
    assert.match(server.log(), /seed: create topic orders: 2 partitions/);
    await server.end('SIGTERM');
  });
});
