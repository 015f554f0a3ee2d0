import assert from 'node:assert/strict';
import { createHash, pbkdf2Sync, randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Kafka, logLevel, type SASLOptions } from 'kafkajs';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { silentLogger } from '../../src/base/index.ts';
import { KafkaClient, KafkaError } from '../../src/client/index.ts';
import { alterUserScramCredentialsApi } from '../../src/protocol/generated/alter-user-scram-credentials.ts';
import { createAclsApi } from '../../src/protocol/generated/create-acls.ts';
import { createTopicsApi } from '../../src/protocol/generated/create-topics.ts';
import { describeUserScramCredentialsApi } from '../../src/protocol/generated/describe-user-scram-credentials.ts';
import { initProducerIdApi } from '../../src/protocol/generated/init-producer-id.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';

const keyStore = fileURLToPath(new URL('../data/tls/keystore.jks', import.meta.url));

describe('a server with a listener for administrators, and one for clients that encrypt and log in', () => {
  let chronik: Chronik;
  let admin: KafkaClient;
  let port: number;
  const warnings: string[] = [];

  before(async () => {
    port = await freePort();
    chronik = await Chronik.start({
      logger: { ...silentLogger, warn: (_, message) => warnings.push(message) },
      topics: ['orders', 'secret'],
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:${port}`,
        'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512,PLAIN',
        'listener.name.sasl_ssl.plain.sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="bob:1=2,3";',
        'ssl.keystore.location': keyStore,
        'ssl.keystore.password': 'secret1',
        'ssl.key.password': 'secret2',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
        'connection.failed.authentication.delay.ms': 1,
      },
    });
    admin = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
    await setPassword('alice', 'pencil');
    const allow = { resourceType: AclResource.Topic, host: '*', permissionType: 3, resourceName: 'orders' };
    const principals = ['User:alice', 'User:bob'];
    const creations = principals.map((principal) => ({ ...allow, principal, operation: AclOperation.Write }));
    await admin.ask(createAclsApi, { creations });
  });
  after(async () => {
    admin.close();
    await chronik.stop();
  });

  async function setPassword(name: string, password: string): Promise<void> {
    const salt = createHash('sha1').update(name).digest();
    const upsertions = ([1, 2] as const).map((mechanism) => {
      const [bytes, hash] = mechanism === 1 ? ([32, 'sha256'] as const) : ([64, 'sha512'] as const);
      const saltedPassword = pbkdf2Sync(password, salt, 4096, bytes, hash);
      return { name, mechanism, iterations: 4096, salt, saltedPassword };
    });
    for (const upsertion of upsertions) {
      const { results } = await admin.ask(alterUserScramCredentialsApi, { deletions: [], upsertions: [upsertion] });
      assert.equal(results[0]!.errorCode, ErrorCode.NONE);
    }
  }

  async function send(topic: string, sasl: SASLOptions): Promise<void> {
    const kafka = new Kafka({
      brokers: [`127.0.0.1:${port}`],
      ssl: { rejectUnauthorized: false },
      // The client adds fields to this object.
      sasl: { ...sasl },
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
    });
    const producer = kafka.producer();
    try {
      await producer.connect();
      await producer.send({ topic, messages: [{ value: 'x' }] });
    } finally {
      await producer.disconnect();
    }
  }

  const logins: readonly SASLOptions[] = [
    { mechanism: 'scram-sha-256', username: 'alice', password: 'pencil' },
    { mechanism: 'scram-sha-512', username: 'alice', password: 'pencil' },
    { mechanism: 'plain', username: 'alice', password: 'pencil' },
    { mechanism: 'plain', username: 'bob', password: 'bob:1=2,3' },
  ];
  for (const login of logins)
    test(`${login.mechanism}: a user can do what ACLs allow, and nothing else`, async () => {
      await send('orders', login);
      await assert.rejects(send('secret', login), /Not authorized to access topics/);
      const wrong = { ...login, password: 'wrong' } as SASLOptions;
      await assert.rejects(send('orders', wrong), { name: 'KafkaJSSASLAuthenticationError' });
    });

  test('users are listed without their passwords, and can be deleted', async () => {
    await setPassword('carol', 'x');
    const { results } = await admin.ask(describeUserScramCredentialsApi, { users: null });
    const carol = results.find(({ user }) => user === 'carol');
    assert.deepEqual(carol!.credentialInfos, [
      { mechanism: 1, iterations: 4096 },
      { mechanism: 2, iterations: 4096 },
    ]);
    const deletions = [{ name: 'carol', mechanism: 1 }];
    await admin.ask(alterUserScramCredentialsApi, { deletions, upsertions: [] });
    const login: SASLOptions = { mechanism: 'scram-sha-256', username: 'carol', password: 'x' };
    await assert.rejects(send('orders', login), { name: 'KafkaJSSASLAuthenticationError' });
  });

  test('the audit log has what was refused, not what another permission allows', async () => {
    const login = { mechanism: 'PLAIN', user: 'bob', password: 'bob:1=2,3' } as const;
    const bob = new KafkaClient([{ host: '127.0.0.1', port, security: { login, tls: { rejectUnauthorized: false } } }]);
    warnings.length = 0;
    const producer = await bob.ask(initProducerIdApi, { transactionalId: null, transactionTimeoutMs: 1_000 });
    assert.equal(producer.errorCode, ErrorCode.NONE);
    assert.deepEqual(warnings, []);
    const topics = [{ name: 'new', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
    const created = await bob.ask(createTopicsApi, { topics, timeoutMs: 1_000 });
    bob.close();
    assert.equal(created.topics[0]!.errorCode, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assert.deepEqual(warnings, ['refused User:bob from 127.0.0.1: Create on Topic new']);
  });

  test('clients are told the address of the listener that they use', async () => {
    const { brokers } = await admin.metadata([]);
    assert.deepEqual(
      brokers.map((broker) => broker.port),
      [chronik.port],
    );
  });

  test('large requests and responses are encrypted in pieces, and arrive whole', async () => {
    const other = await Chronik.start({
      logger: silentLogger,
      topics: [{ name: 'large', partitions: 3 }],
      settings: {
        listeners: 'SSL://127.0.0.1:0',
        'ssl.keystore.location': keyStore,
        'ssl.keystore.password': 'secret1',
        'ssl.key.password': 'secret2',
      },
    });
    const kafka = new Kafka({
      brokers: [`127.0.0.1:${other.port}`],
      ssl: { rejectUnauthorized: false },
      logLevel: logLevel.NOTHING,
    });
    const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'large', maxWaitTimeInMs: 50 })];
    const values = [1, 900_000, 16_384, 300_001, 5, 700_000, 40_000, 262_144, 3].map((size) => randomBytes(size));
    try {
      await producer.connect();
      await Promise.all(
        values.map((value, at) =>
          producer.send({ topic: 'large', messages: [{ key: `${at}`, value, partition: at % 3 }] }),
        ),
      );
      await consumer.subscribe({ topic: 'large', fromBeginning: true });
      const received = new Map<number, Buffer>();
      await consumer.run({
        eachMessage: async ({ message }) => void received.set(Number(message.key), message.value!),
      });
      await eventually(() => received.size === values.length, 'all records');
      for (const [at, value] of values.entries()) assert.ok(received.get(at)!.equals(value), `record ${at}`);
    } finally {
      await Promise.all([producer.disconnect(), consumer.disconnect()]);
      await other.stop();
    }
  });

  test('a client that does not encrypt is disconnected', async () => {
    const client = new KafkaClient([{ host: '127.0.0.1', port }]);
    await assert.rejects(
      client.retry(() => client.metadata([]), 0),
      (error) => !(error instanceof KafkaError),
    );
    client.close();
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => {});
    socket.write('GET / HTTP/1.1\r\n\r\n');
    await new Promise((resolve) => socket.once('close', resolve));
  });
});
