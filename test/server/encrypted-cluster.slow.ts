import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Kafka, logLevel } from 'kafkajs';
import { type ClusterOptions, nodeAddresses, withCluster } from '../../src/cli/connection/cluster-session.ts';
import type { ConnectionSecurity } from '../../src/client/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { nodeEncryption } from '../../src/security/index.ts';
import { startTestCluster } from '../../src/server/testing.ts';

const certificate = fileURLToPath(new URL('../data/tls/keystore.pem', import.meta.url));

test('a running cluster changes over to encrypted connections node by node', async () => {
  const settings: Record<string, string> = { 'min.insync.replicas': '2' };
  await using cluster = await startTestCluster({ topics: ['orders'], settings });
  const kafka = new Kafka({
    brokers: cluster.bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 50, retries: 20 },
  });
  const producer = kafka.producer();
  await producer.connect();
  const restartAll = async (changes: Readonly<Record<string, string>>): Promise<void> => {
    Object.assign(settings, changes);
    for (const nodeId of [1, 2, 3]) {
      await cluster.stopNode(nodeId);
      await cluster.startNode(nodeId);
      await producer.send({ topic: 'orders', acks: -1, messages: [{ value: `restarted ${nodeId}` }] });
    }
  };
  await restartAll({
    'listener.security.protocol.map': 'CONTROLLER:SSL,PLAINTEXT:PLAINTEXT',
    'ssl.keystore.location': certificate,
    'ssl.truststore.location': certificate,
    'ssl.endpoint.identification.algorithm': '',
    'raft.ssl.optional': 'true',
  });
  await restartAll({ 'raft.ssl.optional': 'false' });
  await producer.disconnect();

  const config = new ServerConfig(new Map(Object.entries(settings)));
  const node = (await nodeAddresses({ bootstrap: cluster.bootstrapServers } as ClusterOptions)).join(',');
  const status = (security: ConnectionSecurity = {}) =>
    withCluster({ node, security } as ClusterOptions, (client) => client.status());
  const { members } = await status({ tls: nodeEncryption(config)!.client() });
  assert.deepEqual(
    members.map(({ state }) => state),
    ['up', 'up', 'up'],
  );
  await assert.rejects(status(), /encrypts \(TLS\), and takes this command only with a trusted certificate/);
});
