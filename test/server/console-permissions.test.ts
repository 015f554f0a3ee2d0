import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { KafkaClient, sendRecords } from '../../src/client/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { runInProcess } from '../support/run-command.ts';

describe('the console of a user with few permissions', () => {
  let chronik: Chronik;

  before(async () => {
    chronik = await Chronik.start({
      topics: ['orders', 'secret'],
      consolePort: 0,
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="x" user_bob="x";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      },
    });
    for (const words of [
      'acl add --principal User:alice --operation Read --topic orders',
      'acl add --principal User:alice --operation Describe --group billing',
      'acl add --principal User:bob --operation Create --cluster',
      'group reset-offsets billing --topic orders --to-earliest',
    ])
      assert.equal((await runInProcess([...words.split(' '), '-b', chronik.bootstrapServers])).code, 0, words);
    const client = new KafkaClient([{ host: '127.0.0.1', port: Number(chronik.bootstrapServers.split(':')[1]) }]);
    await sendRecords(client, { topic: 'orders', partition: 0 }, [
      { key: null, value: Buffer.from('a'), timestamp: 1 },
    ]);
    client.close();
  });
  after(() => chronik.stop());

  async function ask(user: string, request: string, body?: object) {
    const [method, path] = request.split(' ') as [string, string];
    const response = await fetch(`${chronik.consoleUrl}/_api/${path}`, {
      method,
      headers: { authorization: `Basic ${btoa(`${user}:x`)}`, ...(body && { 'content-type': 'application/json' }) },
      ...(body && { body: JSON.stringify(body) }),
    });
    return JSON.parse(await response.text());
  }

  test('knows the allowed operations, also implied ones', async () => {
    const { permissions, grant } = await ask('alice', 'GET access?topic=secret&group=billing');
    assert.deepEqual(permissions, {
      cluster: [],
      schemas: [],
      'any topic': ['Read', 'Describe'],
      'any group': ['Describe'],
      'any transactional id': [],
      topic: [],
      group: ['Describe'],
    });
    assert.match(grant, /^chronik acl add --principal User:alice/);
    assert.deepEqual((await ask('bob', 'GET access')).permissions['any topic'], ['Create']);
  });

  test('names the missing permission when a broker refuses', async () => {
    const cases: readonly (readonly [request: string, missing: string, body?: object])[] = [
      ['GET topics/secret', 'Describe on the topic secret'],
      ['GET settings?type=topic&name=orders', 'DescribeConfigs on the topic orders'],
      ['GET settings?type=group&name=billing', 'DescribeConfigs on the group billing'],
      ['GET groups/other', 'Describe on the group other'],
      ['GET access/users', 'Describe on the cluster'],
      ['GET access/quotas', 'DescribeConfigs on the cluster'],
      ['POST topics', 'Create on the topic new', { name: 'new' }],
      ['POST topics/orders/records', 'Write on the topic orders', { records: [{ value: 'a' }] }],
      ['POST topics/orders/partitions', 'Alter on the topic orders', { count: 5 }],
      ['DELETE topics/orders', 'Delete on the topic orders'],
      ['POST groups/billing/offsets', 'Read on the group billing', { to: 'latest', topic: 'orders' }],
      ['DELETE groups/billing', 'Delete on the group billing'],
      [
        'PUT access/quotas',
        'AlterConfigs on the cluster',
        { entity: { user: 'a' }, values: { producer_byte_rate: 1 } },
      ],
    ];
    const answers = await Promise.all(cases.map(([request, , body]) => ask('alice', request, body)));
    assert.deepEqual(
      answers.map(({ status, error }) => `${status} ${/needs (.*)/.exec(error)?.[1] ?? error}`),
      cases.map(([, missing]) => `403 ${missing}`),
    );
  });
});
