import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { startTestCluster, startTestServer } from '../../../src/server/testing.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually, within } from '../../support/patience.ts';
import { values } from './support.ts';

/** Whether a connection is established on the port, so that Linux gives the port to no other socket. */
function isHeld(port: number): boolean {
  const local = `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return new RegExp(`: ${local} \\S+ 01 `).test(readFileSync('/proc/net/tcp', 'utf8'));
}

const STARTS = {
  server: () => startTestServer({ consolePort: 0, metricsPort: 0 }),
  'server with `listeners`': () => startTestServer({ settings: { listeners: 'PLAINTEXT://127.0.0.1:0' } }),
  'node of a cluster': () => startTestCluster({ consolePort: 0 }),
};

for (const [name, start] of Object.entries(STARTS)) {
  test(`a stopped ${name} refuses connections, but keeps its ports`, async () => {
    await using kafka = await start();
    const urls = [`tcp://${kafka.brokers[0]}`, kafka.consoleUrl, 'metricsUrl' in kafka && kafka.metricsUrl];
    const ports = urls.filter(Boolean).map((url) => Number(new URL(String(url)).port));
    await kafka.stopNode(1);
    for (const port of ports) {
      await assert.rejects(once(connect(port, '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' });
      // A read of the kernel's table can miss a line while other sockets close.
      if (process.platform === 'linux') await eventually(() => isHeld(port), `port ${port} is held`);
    }
    await kafka.startNode(1);
    const socket = connect(ports[0]!, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
    await kafka.stop();
    if (process.platform === 'linux') await eventually(() => !ports.some(isHeld), 'the ports are released');
  });
}

test('a restart on a port that another server has named says which option to change', async () => {
  await using kafka = await startTestServer();
  await kafka.stopNode(1);
  await using other = createServer().listen(kafka.port, '127.0.0.1');
  await once(other, 'listening');
  await assert.rejects(kafka.startNode(1), /already in use.* the option port/);
});

test('the process ends by itself after a cluster has failed to start', async (t) => {
  const port = await freePort(3);
  await using other = createServer().listen(port + 1, '127.0.0.1');
  await once(other, 'listening');
  const script = `
    const { startTestCluster } = await import(process.argv[1]);
    await assert.rejects(startTestCluster({ port: ${port} }), /already in use/);`;
  const kit = import.meta.resolve('../../../src/server/testing.ts');
  const child = spawn(process.execPath, ['--eval', script, kit], { stdio: ['ignore', 'ignore', 'inherit'] });
  t.after(() => child.kill());
  assert.deepEqual(await within(once(child, 'exit'), 'the process ends'), [0, null]);
});

test('a node that was killed during its start can start again', async () => {
  await using kafka = await startTestCluster({ topics: ['orders'] });
  for (const id of [1, 2, 3]) await kafka.killNode(id);
  // Without a majority, the start never ends by itself.
  for (const ms of [0, 5, 500]) {
    await kafka.startNode(1);
    if (ms > 0) await sleep(ms);
    await within(kafka.killNode(1), 'the start ends');
  }
  await kafka.reset();
  await kafka.produce('orders', [{ value: 'a' }]);
  assert.deepEqual(await values(kafka), ['a']);
});
