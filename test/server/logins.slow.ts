import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { after, before, describe, test } from 'node:test';
import { connect as connectEncrypted } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { ClientQuotas } from '../../src/broker/security/client-quotas.ts';
import { changeQuotas, KafkaClient } from '../../src/client/index.ts';
import { ApiKey, type MetadataResponse, type SaslHandshakeResponse } from '../../src/protocol/index.ts';
import { entityName } from '../../src/security/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { freePort } from '../support/free-port.ts';
import { eventually, within } from '../support/patience.ts';
import { WireClient } from '../support/wire-client.ts';

const keyStore = fileURLToPath(new URL('../data/tls/keystore.jks', import.meta.url));
const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';

function framed(message: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(message.length);
  return Buffer.concat([size, message]);
}

async function start(settings: Readonly<Record<string, string | number>>) {
  const [plain, encrypted] = [await freePort(), await freePort()];
  const chronik = await Chronik.start({
    topics: ['orders'],
    settings: {
      listeners: `SASL_PLAINTEXT://127.0.0.1:${plain},SASL_SSL://127.0.0.1:${encrypted}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config': `${MODULE} required user_alice="a";`,
      'ssl.keystore.location': keyStore,
      'ssl.keystore.password': 'secret1',
      'ssl.key.password': 'secret2',
      'connection.failed.authentication.delay.ms': 1,
      ...settings,
    },
  });
  return { chronik, plain, encrypted };
}

describe('logins without the headers of SaslAuthenticate', () => {
  let server: Awaited<ReturnType<typeof start>>;
  before(async () => {
    server = await start({});
  });
  after(() => server.chronik.stop());

  const begin = async (): Promise<WireClient> => {
    const client = await WireClient.connect(server.plain);
    const answer = await client.request<SaslHandshakeResponse>(ApiKey.SaslHandshake, 0, { mechanism: 'PLAIN' });
    assert.deepEqual(answer, { errorCode: 0, mechanisms: ['PLAIN'] });
    return client;
  };

  test('a client is answered with an empty message, and goes on with requests', async () => {
    const client = await begin();
    const answered = once(client.socket, 'data');
    client.write(framed(Buffer.from('\0alice\0a')));
    assert.deepEqual((await answered)[0], Buffer.alloc(4));
    client.close();
    // The test's client knows no empty frames: it waits for the next one.
    const other = await begin();
    other.write(framed(Buffer.from('\0alice\0a')));
    await once(other.socket, 'data');
    const socket = other.socket;
    const next = once(socket, 'data');
    await other.send(ApiKey.Metadata, 0, { topics: [] } satisfies Partial<Record<keyof MetadataResponse, unknown>>);
    assert.ok(((await next)[0] as Buffer).includes('orders'));
    other.close();
  });

  test('a wrong password, and a client that does not wait, are disconnected', async () => {
    for (const messages of [['\0alice\0wrong'], ['\0alice\0a', '\0alice\0a', '\0alice\0a']]) {
      const client = await begin();
      client.write(Buffer.concat(messages.map((message) => framed(Buffer.from(message)))));
      await within(client.waitForClose(), 'the server closes the connection');
    }
  });
});

describe('clients that do not log in', () => {
  test('are disconnected after a time, and do not delay others', async (t) => {
    const { chronik, plain, encrypted } = await start({
      'connection.login.timeout.ms': 500,
      'connection.login.max': 50,
    });
    t.after(() => chronik.stop());
    const silent: Socket[] = [];
    for (let count = 0; count < 100; count++) silent.push(connect(count % 2 === 0 ? plain : encrypted, '127.0.0.1'));
    for (const socket of silent) socket.on('error', () => {}).resume();
    const security = { login: { mechanism: 'PLAIN' as const, user: 'alice', password: 'a' } };
    const client = new KafkaClient([{ host: '127.0.0.1', port: plain, security }]);
    assert.equal((await client.metadata(['orders'])).topics.length, 1);
    await eventually(
      () => silent.every(({ destroyed, readableEnded }) => destroyed || readableEnded),
      'all are closed',
    );
    // Who has logged in stays.
    assert.equal((await client.metadata(['orders'])).topics.length, 1);
    client.close();
  });

  test('may be hundreds at the same time', async (t) => {
    const { chronik, encrypted } = await start({});
    t.after(() => chronik.stop());
    const handshake = async (): Promise<void> => {
      const socket = connectEncrypted({ port: encrypted, host: '127.0.0.1', rejectUnauthorized: false });
      await within(once(socket, 'secureConnect'), 'the connection is encrypted');
      socket.destroy();
    };
    await Promise.all(Array.from({ length: 300 }, handshake));
  });
});

test('a connection of a web process counts for the address of its user, not for its node', () => {
  const stored = new Map([[entityName({ ip: null }), new Map([['connection_creation_rate', '1']])]]);
  const metadata = {
    configuredResources: () => [...stored.keys()],
    dynamicConfigs: (_: number, name: string) => stored.get(name),
    onChange: () => () => {},
    state: { members: new Map() },
  };
  const quotas = new ClientQuotas({ nodeId: 1, metadata, clock: new ManualClock() } as never);
  const isServed = (user: string) =>
    quotas.claimConnection('10.0.0.1') === 0 && quotas.moveConnection('10.0.0.1', user) === 0;
  assert.deepEqual(['10.0.0.7', '10.0.0.7', '10.0.0.8'].map(isServed), [true, false, true]);
  quotas.close();
});

test('an address connects as often as its quota allows', async () => {
  const port = await freePort();
  await using chronik = await Chronik.start({ settings: { listeners: `PLAINTEXT://127.0.0.1:${port}` } });
  const client = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  await changeQuotas(client, { ip: '127.0.0.1' }, new Map([['connection_creation_rate', 2]]));
  const attempts = await Promise.all(
    Array.from({ length: 6 }, async () => {
      const attempt = await WireClient.connect(port);
      const isServed = attempt.request(ApiKey.Metadata, 0, { topics: [] }).then(
        () => true,
        () => false,
      );
      return within(isServed, 'the connection is served or closed').finally(() => attempt.close());
    }),
  );
  const served = attempts.filter(Boolean).length;
  assert.ok(served >= 2 && served < 6, `${served} of 6 were served`);
  client.close();
});
