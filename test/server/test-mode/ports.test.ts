import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { test } from 'node:test';
import { startTestCluster, startTestServer } from '../../../src/server/testing.ts';
import { eventually } from '../../support/patience.ts';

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
