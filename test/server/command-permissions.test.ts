import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { createSecureContext } from 'node:tls';
import { type ChannelCredentials, Client, credentials, type ServiceError, status } from '@grpc/grpc-js';
import { AdminClient } from '../../src/admin/client.ts';
import { methods } from '../../src/admin/methods.ts';
import { type ClusterOptions, nodeAddresses } from '../../src/cli/connection/cluster-session.ts';
import { readProperties } from '../../src/config/index.ts';
import { secureNode } from '../../src/security/index.ts';
import { startTestCluster } from '../../src/server/testing.ts';
import { withFolder } from '../support/process.ts';

// The methods are those of the service itself, so that a new one is tested too.
test('every command for the cluster is refused without the certificate of a node or an administrator', () =>
  withFolder(async (folder) => {
    await secureNode(folder, folder, ['localhost', '127.0.0.1']);
    const [server, authority, admin] = await Promise.all(
      ['server.pem', 'authority.pem', 'admin.properties'].map((file) => readFile(join(folder, file))),
    );
    const settingOf = (name: string): string =>
      readProperties(admin!.toString())
        .find((each) => each.name === name)!
        .value.replaceAll('\\n', '\n');
    const own = { key: settingOf('ssl.keystore.key'), cert: settingOf('ssl.keystore.certificate.chain') };

    await using cluster = await startTestCluster({
      nodes: 1,
      settings: {
        'listener.security.protocol.map': 'CONTROLLER:SSL,PLAINTEXT:PLAINTEXT',
        'ssl.keystore.location': join(folder, 'server.pem'),
        'ssl.truststore.location': join(folder, 'authority.pem'),
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        // Others with a certificate of the same authority are no administrators by that.
        'super.users': 'User:CN=chronik-node;User:ANONYMOUS',
      },
    });
    const [address] = await nodeAddresses({ bootstrap: cluster.bootstrapServers } as ClusterOptions);
    const call = async (channel: ChannelCredentials, path: string): Promise<ServiceError | undefined> => {
      const client = new Client(address!, channel, { 'grpc.ssl_target_name_override': 'localhost' });
      const pass = (bytes: Buffer): Buffer => bytes;
      try {
        return await new Promise((resolve) => {
          client.makeUnaryRequest(path, pass, pass, Buffer.alloc(0), (error) => resolve(error ?? undefined));
        });
      } finally {
        client.close();
      }
    };
    const encrypted = (options: object): ChannelCredentials =>
      credentials.createFromSecureContext(createSecureContext({ ca: authority!, ...options }));
    const strangers = {
      'without encryption': credentials.createInsecure(),
      'without a certificate': encrypted({}),
      'with a certificate of somebody else': encrypted(own),
    };
    for (const [how, channel] of Object.entries(strangers))
      for (const { path } of Object.values(methods))
        assert.equal((await call(channel, path))?.code, status.UNAVAILABLE, `${path} ${how}`);
    assert.equal(await call(encrypted({ key: server!, cert: server! }), methods.Status.path), undefined);
  }));

for (const [hosts, isAccepted] of [
  [['127.0.0.1'], true],
  [['localhost', 'chronik-node', '127.0.0.2'], false],
] as const)
  test(`a command ${isAccepted ? 'accepts' : 'refuses'} a node at 127.0.0.1 with a certificate for ${hosts}`, () =>
    withFolder(async (folder) => {
      await secureNode(folder, folder, hosts);
      const [own, ca] = await Promise.all(['server.pem', 'authority.pem'].map((file) => readFile(join(folder, file))));
      const tls = { key: own, cert: own, ca };
      await using node = createSecureServer(tls).listen(0, '127.0.0.1');
      await once(node, 'listening');
      const connected = AdminClient.connect([`127.0.0.1:${(node.address() as AddressInfo).port}`], tls);
      if (isAccepted) (await connected).close();
      else await assert.rejects(connected, /no node of the cluster answers/);
    }));
