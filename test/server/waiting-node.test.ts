import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdminClient } from '../../src/admin/index.ts';
import { silentLogger } from '../../src/base/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { type Server, startServer } from '../../src/server/server.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';

const HOST = '127.0.0.1';

test('a node that waits for its cluster shows the reason in its health endpoint, its metrics and to commands', async () => {
  const [kafka1, raft1, kafka2, raft2, metricsPort] = await Promise.all(Array.from({ length: 5 }, freePort));
  const peers = `${HOST}:${kafka1}:${raft1},${HOST}:${kafka2}:${raft2}`;
  const start = (nodeId: number, port: number, more: { readonly metricsPort?: number }): Promise<Server> => {
    const args = ['--node-id', String(nodeId), '--cluster-peers', peers, 'raft-cluster'];
    return startServer(serverOptions({ host: HOST, port, ...more }, args), {
      logger: silentLogger,
      inMemory: true,
      onFatal: (error) => {
        throw error;
      },
    });
  };
  const health = async (): Promise<Response | undefined> =>
    fetch(`http://${HOST}:${metricsPort}/health`).catch(() => undefined);

  const first = start(1, kafka1!, { metricsPort: metricsPort! });
  const reason = await eventually(async () => {
    const response = await health();
    if (response === undefined) return undefined;
    assert.equal(response.status, 503);
    const { reason } = (await response.json()) as { reason: string };
    return /node 2/.test(reason) && reason;
  }, 'node 1 waits for node 2');
  assert.match(reason, /^waiting for node 2 \(.*\): a new cluster is created when all its nodes are running$/);
  const metrics = await fetch(`http://${HOST}:${metricsPort}/metrics`);
  assert.equal(metrics.status, 503);
  assert.match(await metrics.text(), /waiting for node 2/);
  const client = await AdminClient.connect([`${HOST}:${raft1}`]);
  await assert.rejects(client.status(), /Node 1 is not part of its cluster yet: waiting for node 2/);

  const servers = await Promise.all([first, start(2, kafka2!, {})]);
  assert.equal((await client.status()).members.length, 2);
  client.close();
  assert.equal((await health())?.status, 200);
  assert.equal((await fetch(`http://${HOST}:${metricsPort}/metrics`)).status, 200);
  await Promise.all(servers.map((server) => server.stop()));
});
