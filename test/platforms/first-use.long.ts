// The commands as npm installs them, on this system. On Linux also with the rules of Windows and macOS, as imitate.mjs has them.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const root = new URL('../../', import.meta.url);
const { bin } = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));
const program = (name: string) => fileURLToPath(new URL(bin[name], root));
const SETTINGS = [
  'log.retention.check.interval.ms=100',
  'log.cleaner.backoff.ms=100',
  'log.segment.delete.delay.ms=0',
].flatMap((each) => ['--set', each]);

async function startServer(folder: string, env: NodeJS.ProcessEnv) {
  const args = ['--bind-addr', '127.0.0.1', '--kafka-port', '0', '--data-dir', join(folder, 'my data'), ...SETTINGS];
  const child = spawn(process.execPath, [program('chronik-server'), ...args], {
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const closed = once(child, 'close');
  const problems: string[] = [];
  const started = Promise.withResolvers<{ bootstrap: string; webPort: number }>();
  createInterface({ input: child.stderr }).on('line', (line) => {
    const entry = line.startsWith('{') ? JSON.parse(line) : { level: 50 };
    if (entry.msg === 'started') started.resolve(entry);
    if (entry.level >= 40) problems.push(line);
  });
  void closed.then(() => started.reject(new Error(problems.join('\n'))));
  const { bootstrap, webPort } = await started.promise;
  return {
    problems,
    webPort,
    async chronik(words: string, input = '') {
      const running = promisify(execFile)(
        process.execPath,
        [program('chronik'), '-b', bootstrap, ...words.split(' ')],
        { env },
      );
      running.child.stdin!.end(input);
      return (await running).stdout;
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await closed;
    },
  };
}

test('the commands begin as npm needs it on Windows', () => {
  for (const name of Object.keys(bin)) assert.match(readFileSync(program(name), 'utf8'), /^#!\/usr\/bin\/env node\n/);
});

for (const imitated of process.platform === 'linux' ? [undefined, 'win32', 'darwin'] : [undefined]) {
  test(`records survive compaction, a deleted topic and a kill on ${imitated ?? 'this system'}`, async (context) => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'chronik-platform-')));
    context.after(() => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }));
    const calls = join(folder, 'calls');
    const imitation = {
      NODE_OPTIONS: `--import=${new URL('imitate.mjs', import.meta.url)}`,
      IMITATED: imitated,
      IMITATED_CALLS: calls,
    };
    const env = { ...process.env, ...(imitated === undefined ? {} : imitation) };
    {
      await using server = await startServer(folder, env);
      const settings = 'cleanup.policy=compact segment.ms=1 min.cleanable.dirty.ratio=0'.replaceAll(
        /\S+/g,
        '--config $&',
      );
      await server.chronik(`topic create state ${settings}`);
      for (const lines of ['a:1\nb:1\n', 'a:2\n', 'c:1\n'])
        await server.chronik('produce state --key-separator :', lines);
      while ((await server.chronik('consume state')) !== '1\n2\n1\n')
        await sleep(100, undefined, { signal: context.signal });
      await assert.rejects(startServer(folder, env), /in use by another server/);
      if (imitated === undefined) {
        const answer = await fetch(`http://127.0.0.1:${server.webPort}/_sql?query=select+count(*)+as+n+from+state`);
        assert.match(await answer.text(), /"n":3/);
      }
      if (imitated === 'win32') await server.chronik(`backup state --to ${join(folder, 'backup')}`);
      await server.chronik('topic delete state');
      while (existsSync(join(folder, 'my data', 'state-0')) && server.problems.length === 0)
        await sleep(50, undefined, { signal: context.signal });
      await server.chronik('produce state', 'new\n');
      assert.deepEqual(server.problems, [], readdirSync(join(folder, 'my data')).join());
    }
    await using again = await startServer(folder, env);
    assert.equal(await again.chronik('consume state'), 'new\n');
    if (imitated === undefined) return;
    assert.doesNotMatch(readFileSync(calls, 'utf8'), /O_DSYNC/);
    assert.match(readFileSync(calls, 'utf8'), /^fdatasync .*wal/m);
  });
}
