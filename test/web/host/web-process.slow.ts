import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { suite, type TestContext, test } from 'node:test';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { run, type ServerProcess, startServerProcess, withFolder } from '../../support/process.ts';

const free = ['--bind-addr', '127.0.0.1', '--kafka-port', '0', '--metrics-port', '-1'];

interface WithConsole extends ServerProcess {
  readonly url: string;
  /** Process ids of the server's children. */
  readonly children: () => string[];
}

async function start(t: TestContext, folder: string, more: readonly string[] = []): Promise<WithConsole> {
  const server = await startServerProcess(t, [
    ...free,
    '--search-port',
    '0',
    '--data-dir',
    folder,
    ...more,
    'standalone',
  ]);
  const started = server
    .log()
    .split('\n')
    .find((line) => line.includes('"msg":"started"'))!;
  const { webPort } = JSON.parse(started) as { webPort: number };
  const { pid } = server.child;
  const children = () => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return { ...server, url: `http://127.0.0.1:${webPort}`, children };
}

suite('the process behind the console', { skip: process.platform !== 'linux' }, () => {
  test('starts with the first connection, and again after it was killed', async (t) => {
    await withFolder(async (folder) => {
      const server = await start(t, folder);
      assert.deepEqual(server.children(), []);
      const page = await fetch(`${server.url}/`, { headers: { accept: 'text/html' } });
      assert.match(await page.text(), /<!doctype html>|not built/);
      assert.match(await (await fetch(`${server.url}/health`)).text(), /"status":"ok"/);

      process.kill(Number(server.children()[0]), 'SIGKILL');
      await eventually(() => server.log().includes('have ended (signal SIGKILL)'), 'the log has the reason');
      const refused = await fetch(`${server.url}/health`);
      assert.equal(refused.status, 503);
      assert.match(await refused.text(), /signal SIGKILL/);
      assert.equal(refused.headers.get('retry-after'), '2');
      await eventually(async () => (await fetch(`${server.url}/health`)).status === 200, 'it has started again');
      assert.equal(await server.end('SIGTERM'), 0);
    });
  });

  test('does not keep the server from ending, nor does Ctrl-C end it first', async (t) => {
    await withFolder(async (folder) => {
      const server = await start(t, folder);
      const [client] = await Promise.all([fetch(`${server.url}/health`), fetch(`${server.url}/openapi.json`)]);
      await client.text();
      const [child] = server.children();
      // The terminal sends it to both.
      process.kill(Number(child), 'SIGINT');
      assert.equal(await server.end('SIGINT'), 0);
      assert.doesNotMatch(server.log(), /have ended|"level":[45]0/);
      assert.throws(() => process.kill(Number(child), 0), /ESRCH/);
    });
  });

  test('ends with a server that was killed', async (t) => {
    await withFolder(async (folder) => {
      const server = await start(t, folder);
      await (await fetch(`${server.url}/health`)).text();
      const [child] = server.children();
      await server.end('SIGKILL');
      await eventually(() => {
        const state = stateOf(child!);
        return state === undefined || state === 'Z';
      }, 'the child has ended');
    });
  });
});

/** The letter that Linux has for the state of a process; undefined if there is none. */
function stateOf(pid: string): string | undefined {
  try {
    return /\) (\w)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];
  } catch {
    return undefined;
  }
}

suite('the port of the console', () => {
  test('must be free if it was chosen', async () => {
    const taken = createServer().listen(0, '127.0.0.1');
    await once(taken, 'listening');
    const { port } = taken.address() as { port: number };
    await withFolder(async (folder) => {
      const args = [...free, '--search-port', `${port}`, '--data-dir', folder, 'standalone'];
      const { code, stderr } = await run('chronik-server', args);
      assert.notEqual(code, 0);
      assert.match(stderr, new RegExp(`console: port ${port} is already in use.*search.port`));
    });
    taken.close();
  });

  test('is left out with a warning if another program has the default one', async (t) => {
    const taken = createServer();
    let port: number;
    // Nothing reserves the port 2,000 above a free one.
    do {
      port = await freePort();
      await once(taken.listen(port + 2_000, '127.0.0.1'), 'listening').catch(() => {});
    } while (!taken.listening);
    t.after(() => taken.close());
    await withFolder(async (folder) => {
      const args = ['--bind-addr', '127.0.0.1', '--kafka-port', `${port}`, '--metrics-port', '-1'];
      const server = await startServerProcess(t, [...args, '--data-dir', folder, 'standalone']);
      assert.match(server.log(), new RegExp(`"level":40.*no console: 127.0.0.1:${port + 2_000} is taken`));
      assert.equal(await server.end('SIGTERM'), 0);
    });
  });
});
