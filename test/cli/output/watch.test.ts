import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';
import { runInProcess } from '../../support/run-command.ts';

test('--watch repeats the output until Ctrl-C, even after a restart of the broker', async (t) => {
  const port = await freePort();
  const first = await Chronik.start({ port });
  const at = ['--bootstrap', first.bootstrapServers];
  await runInProcess([...at, 'topic', 'create', 'before']);
  const interrupt = new AbortController();
  let shown = '';
  let seen = (): void => {};
  const until = (text: string): Promise<void> =>
    new Promise((resolve) => {
      seen = () => (shown.includes(text) ? resolve() : undefined);
      seen();
    });
  const onOutput = (text: string): void => {
    shown += text;
    seen();
  };
  const line = [...at, 'topic', 'describe', 'before', '--watch', '--interval', '0.1'];
  const watching = runInProcess(line, { interrupted: interrupt.signal, onOutput, columns: 80 });
  await until('0 records');
  await first.stop();
  const second = await Chronik.start({ port });
  t.after(() => second.stop());
  await runInProcess([...at, 'topic', 'create', 'before', '--partitions', '7']);
  await until('\n        6 ');
  interrupt.abort();
  assert.equal((await watching).code, 0);
});
