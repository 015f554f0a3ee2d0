import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Chronik } from '../../src/server/index.ts';
import { startTestServer } from '../../src/server/testing.ts';
import { eventually } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';

test('commands find a console on a free port', async () => {
  await using server = await Chronik.start({ consolePort: 0 });
  const { code, stderr } = await runInProcess(['schema', 'list', '--bootstrap', `127.0.0.1:${server.port}`]);
  assert.equal(code, 0, stderr);
});

test('the console and the commands still report consumers that have left after a restart', async () => {
  const records = ['a', 'b', 'c'].map((value) => ({ value }));
  await using server = await startTestServer({ seed: { topics: [{ name: 'payments', records }] } });
  const run = (...args: string[]) => runInProcess([...args, '--bootstrap', server.bootstrapServers]);
  await run('consume', 'payments', '--group', 'billing', '--max', '1');
  await server.restartNode();
  const overview = async () => (await fetch(`${server.url}/_api/overview`)).text();
  await eventually(async () => /billing: consumers left/.test(await overview()), 'the warning');
  assert.match((await run('group', 'describe', 'billing')).stdout, /Look at their logs/);
  assert.match((await run('doctor')).stdout, /billing: consumers left/);
});
