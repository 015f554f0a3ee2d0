import assert from 'node:assert/strict';
import { test } from 'node:test';
import { groupsModule } from '../../../src/web/console/index.ts';
import { WireClient } from '../../support/wire-client.ts';
import { startWeb } from '../host/support/web.ts';
import { joinAsConsumer } from './support/groups.ts';

test('clients are listed once with their software, groups and metrics', async () => {
  const connection = {
    clientId: 'test',
    host: '127.0.0.1',
    port: 1,
    software: 'apache-kafka-java',
    version: '4.4.0',
    nodeId: 1,
  };
  const other = { clientId: 'loader', host: '10.0.0.7', port: 3, software: '', version: '', idleMs: 5, nodeId: 1 };
  const connections = [{ ...connection, idleMs: 900 }, { ...connection, port: 2, nodeId: 3, idleMs: 20 }, other];
  const metrics = { total: 1, clients: [{ instanceId: 'abc', clientId: 'test', address: '127.0.0.1' }] };
  await using web = await startWeb(
    [groupsModule],
    { topics: ['orders'] },
    {},
    { connections: () => ({ total: 3, nodes: [1, 3], connections }), clientMetrics: () => metrics },
  );
  const wire = await WireClient.connect(web.chronik.port);
  await joinAsConsumer(wire, 'billing', 'orders', [0]);
  const { body } = await web.request('/_api/clients?sort=clientId');
  assert.deepEqual([body.total, body.connectionCount], [2, 3]);
  const { port: _, nodeId: __, ...shared } = connection;
  assert.deepEqual(body.clients[1], {
    ...shared,
    connections: 2,
    nodes: [1, 3],
    idleMs: 20,
    groups: [{ group: 'billing', members: 1 }],
    instances: ['abc'],
  });
  const found = await web.request('/_api/clients?filter=java%20billing');
  assert.equal(found.body.total, 1);
  wire.close();
});
