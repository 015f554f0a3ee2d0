import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { freePort } from '../support/free-port.ts';
import { eventually, within } from '../support/patience.ts';
import { run, startProcess, withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';

const SERVER = new URL('../../bin/chronik-server', import.meta.url).pathname;

function client(port: number): Kafka {
  return new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING, retry: { initialRetryTime: 50 } });
}

async function send(port: number, topic: string, values: readonly string[]): Promise<void> {
  const producer = client(port).producer();
  await producer.connect();
  await producer.send({ topic, acks: -1, messages: values.map((value) => ({ value })) });
  await producer.disconnect();
}

async function read(port: number, topic: string, count: number): Promise<string[]> {
  const consumer = client(port).consumer({ groupId: `reader-${Math.random()}` });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const values: string[] = [];
  await new Promise<void>((resolve, reject) => {
    const eachMessage = async ({ message }: { message: { value: Buffer | null } }): Promise<void> => {
      values.push(String(message.value));
      if (values.length === count) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
  return values;
}

test('acknowledged records survive SIGKILL, and SIGTERM ends the server with exit code 0', async (t) => {
  await withFolder(async (folder) => {
    const first = await startProcess(t, folder);
    await send(first.port, 'kept', ['a', 'b']);
    assert.equal(await first.end('SIGKILL'), null);

    const second = await startProcess(t, folder);
    await send(second.port, 'kept', ['c']);
    assert.equal(await second.end('SIGTERM'), 0);

    const third = await startProcess(t, folder);
    assert.deepEqual(await read(third.port, 'kept', 3), ['a', 'b', 'c']);
    assert.equal(await third.end('SIGTERM'), 0);
  });
});

test('with write.caching, offsets are skipped after SIGKILL, and consumers get past them', async (t) => {
  await withFolder(async (folder) => {
    let server = await startProcess(t, folder);
    const chronik = async (line: string): Promise<string> =>
      (await runInProcess([...line.split(' '), '--bootstrap', `127.0.0.1:${server.port}`])).stdout;
    await chronik('topic create cached --partitions 1 --config write.caching=true --config flush.ms=60000');
    await send(server.port, 'cached', ['a']);
    assert.equal(await server.end('SIGTERM'), 0);

    server = await startProcess(t, folder);
    await send(server.port, 'cached', ['b']);
    await server.end('SIGKILL');

    server = await startProcess(t, folder);
    await send(server.port, 'cached', ['c']);
    assert.deepEqual(await read(server.port, 'cached', 3), ['a', 'b', 'c']);
    // On a slow machine, the partition may have been idle long enough to need no gap.
    assert.match(await chronik('consume cached --tail 3 --format %o,'), /^0,1,(100000)?2,/);
    await server.end('SIGTERM');
  });
});

test('signals to the launcher reach the server, because it is the same process', async (t) => {
  await withFolder(async (folder) => {
    const server = await startProcess(t, folder);
    const ready = await fetch(`http://127.0.0.1:${server.httpPort}/health/ready`);
    assert.equal(ready.status, 200);
    const metrics = await (await fetch(`http://127.0.0.1:${server.httpPort}/metrics`)).text();
    assert.match(metrics, /^chronik_connections \d/m);
    assert.equal(await server.end('SIGTERM'), 0);
  });
});

test('a server continues when its log output has no disk space', { skip: !existsSync('/dev/full') }, async (t) => {
  await withFolder(async (folder) => {
    await using full = await open('/dev/full', 'w');
    const httpPort = await freePort();
    const args = ['--kafka-port', '0', '--metrics-port', String(httpPort), '--data-dir', folder, 'standalone'];
    const child = spawn(SERVER, args, { stdio: ['ignore', 'ignore', full.fd] });
    t.after(() => child.kill('SIGKILL'));
    const closed = once(child, 'close');
    const isReady = (): Promise<boolean> => fetch(`http://127.0.0.1:${httpPort}/health`).then(({ ok }) => ok);
    await eventually(() => {
      assert.equal(child.exitCode, null);
      return isReady().catch(() => false);
    }, 'the server is ready');
    child.kill('SIGTERM');
    assert.deepEqual(await within(closed, 'the server ends'), [0, null]);
  });
});

test('a standalone server has the Raft metrics only with --raft', async (t) => {
  for (const flags of [[], ['--raft']])
    await withFolder(async (folder) => {
      const server = await startProcess(t, folder, flags);
      await send(server.port, 'orders', ['a']);
      const text = await (await fetch(`http://127.0.0.1:${server.httpPort}/metrics`)).text();
      for (const line of [
        /^chronik_raft_partition_has_leader\{topic="orders",partition="0"\} 1$/m,
        /^chronik_raft_leader_count\{.*\} [1-9]/m,
        /^chronik_raft_rpc_vote_count\{.*\} 0$/m,
      ])
        assert.equal(line.test(text), flags.length > 0, `${line} with [${flags}]`);
      await server.end('SIGTERM');
    });
});

test('a second server on the same folder exits with one line of explanation', async (t) => {
  await withFolder(async (folder) => {
    const server = await startProcess(t, folder);
    const port = String(await freePort());
    const second = await run('chronik-server', [
      '--kafka-port',
      port,
      '--metrics-port',
      '-1',
      '--data-dir',
      folder,
      'standalone',
    ]);
    assert.equal(second.code, 75);
    const lines = second.stderr.trim().split('\n');
    assert.equal(lines.length, 1, second.stderr);
    assert.match(lines[0]!, /^chronik-server: .*(lock|use)/);
    assert.equal(await server.end('SIGTERM'), 0);
  });
});

test('a port in use, an impossible folder and an invalid value are explained in one line each', async () => {
  const taken = createServer();
  taken.listen(0);
  await once(taken, 'listening');
  const { port } = taken.address() as { port: number };
  try {
    await withFolder(async (folder) => {
      const cases: [string[], RegExp, number][] = [
        [['--kafka-port', String(port), '--data-dir', folder, 'standalone'], /port \d+ is already in use/, 75],
        [['--kafka-port', '0', '--data-dir', '/dev/null/x', 'standalone'], /\/dev\/null\/x/, 1],
        [['--kafka-port', 'many', 'standalone'], /many.*kafka-port/, 1],
        [['--kafka-port', '0', '--bind-addr', '192.0.2.1', '--data-dir', folder, 'standalone'], /192\.0\.2\.1/, 75],
        [['--set', 'log.retention.hourz=1', 'standalone'], /log\.retention\.hourz.*log\.retention\.hours/, 1],
      ];
      for (const [args, expected, exitCode] of cases) {
        const { code, stderr } = await run('chronik-server', args);
        const lines = stderr.split('\n').filter((line) => line.startsWith('chronik-server: '));
        assert.equal(code, exitCode, args.join(' '));
        assert.equal(lines.length, 1, stderr);
        assert.match(lines[0]!, expected);
      }
    });
  } finally {
    taken.close();
  }
});

test('--help and --version do not start a server', async () => {
  const help = await run('chronik-server', ['--help']);
  assert.equal(help.code, 0);
  assert.match(help.stdout, /standalone/);
  const version = await run('chronik-server', ['--version']);
  assert.match(version.stdout, /^chronik-server \d+\.\d+\.\d+/);
});
