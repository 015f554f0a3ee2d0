import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { silentLogger } from '../../src/base/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { MessageType } from '../../src/raft/index.ts';
import { nodeEncryption } from '../../src/security/index.ts';
import { createEncryptedNetwork } from '../../src/transport/index.ts';
import { eventually } from '../support/patience.ts';
import { addresses, append, batchOf, GROUP, memoryLogger, startNode, untilPeer, within } from './nodes.ts';

const file = (name: string): string => fileURLToPath(new URL(`../data/tls/${name}`, import.meta.url));
const SETTINGS = {
  'listener.security.protocol.map': 'CONTROLLER:SSL',
  'listener.name.controller.ssl.keystore.location': file('keystore.pem'),
  'listener.name.controller.ssl.truststore.location': file('keystore.pem'),
  // The nodes of the tests name each other by their addresses.
  'ssl.endpoint.identification.algorithm': '',
};

function encrypted(more: Readonly<Record<string, string>> = {}, logger = silentLogger) {
  const encryption = nodeEncryption(new ServerConfig(new Map(Object.entries({ ...SETTINGS, ...more }))))!;
  return { network: createEncryptedNetwork(encryption, logger) };
}

/** Sends batches of all sizes from the first node to the second. */
async function exchange(first: object, second: object): Promise<void> {
  const one = await startNode(1, first);
  const two = await startNode(2, second);
  const peers = addresses([1, one.port], [2, two.port]);
  for (const { transport } of [one, two]) transport.setPeers(peers);
  await untilPeer(one.transport, 2, 'up');
  await untilPeer(two.transport, 1, 'up');
  const sizes = [61, 16_000, 130_000, 3_000_000, 100];
  const arrived = Promise.withResolvers<void>();
  let next = 0;
  two.transport.onMessage((_group, message) => {
    if (message.type !== MessageType.Append) return;
    assert.deepEqual(message.entries[0]?.data, batchOf(sizes[next]!, next));
    if (++next === sizes.length) arrived.resolve();
  });
  for (const [index, size] of sizes.entries())
    assert.ok(one.transport.send(GROUP, append(2, index, [batchOf(size, index)])));
  await within(arrived.promise, 'all batches arrive');
  await one.transport.stop();
  await two.transport.stop();
}

test('nodes encrypt, and know each other by their certificates', async () => {
  await exchange(encrypted(), encrypted());
  const names = { 'authorizer.class.name': 'StandardAuthorizer', 'super.users': 'User:CN=localhost,OU=Test' };
  await exchange(encrypted(names), encrypted(names));
});

test('a node without encryption, or with the certificate of a client, is refused', async () => {
  const logger = memoryLogger();
  const strict = await startNode(1, encrypted({ 'authorizer.class.name': 'StandardAuthorizer' }, logger));
  const plain = await startNode(2);
  const client = await startNode(3, encrypted());
  const peers = addresses([1, strict.port], [2, plain.port], [3, client.port]);
  for (const { transport } of [plain, client]) transport.setPeers(peers);
  const has = (pattern: RegExp) => () => logger.lines.some((line) => pattern.test(line));
  await eventually(has(/wrong version number|packet length/), 'the node without encryption is refused');
  await eventually(has(/User:CN=localhost,OU=Test is not in super.users/), 'the certificate is refused');
  assert.notEqual(plain.transport.peer(1).state, 'up');
  assert.notEqual(client.transport.peer(1).state, 'up');
  for (const { transport } of [strict, plain, client]) await transport.stop();
});

test('while a cluster changes over, nodes with and without encryption reach each other', async () => {
  const optional = { 'raft.ssl.optional': 'true' };
  await exchange(encrypted(optional), {});
  await exchange({}, encrypted(optional));
  await exchange(encrypted(optional), encrypted());
  await exchange(encrypted(), encrypted(optional));
});
