import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:https';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { KafkaClient } from '../../src/client/index.ts';
import { createAclsApi } from '../../src/protocol/generated/create-acls.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';

const keyStore = fileURLToPath(new URL('../data/tls/keystore.jks', import.meta.url));
const LOGIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

async function start(protocol: 'SASL_PLAINTEXT' | 'SASL_SSL'): Promise<Chronik> {
  const port = await freePort();
  return Chronik.start({
    topics: ['orders', 'secret'],
    consolePort: 0,
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,${protocol}://localhost:${port}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      [`listener.name.${protocol.toLowerCase()}.plain.sasl.jaas.config`]: `${LOGIN_MODULE} required user_alice="wöнder:land" user_admin="root";`,
      'ssl.keystore.location': keyStore,
      'ssl.keystore.password': 'secret1',
      'ssl.key.password': 'secret2',
      'authorizer.class.name': AUTHORIZER,
      'super.users': 'User:ANONYMOUS;User:admin',
      'connection.failed.authentication.delay.ms': 1,
    },
  });
}

const login = (user: string, password: string): Record<string, string> => ({
  authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
});
const alice = login('alice', 'wöнder:land');
const admin = login('admin', 'root');

describe('the console of a server whose clients log in', () => {
  let chronik: Chronik;
  before(async () => {
    chronik = await start('SASL_PLAINTEXT');
    const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
    const allow = { resourceType: AclResource.Topic, host: '*', permissionType: 3, principal: 'User:alice' };
    await kafka.ask(createAclsApi, {
      creations: [{ ...allow, resourceName: 'orders', operation: AclOperation.Read }],
    });
    kafka.close();
  });
  after(() => chronik.stop());

  async function ask(
    path: string,
    headers: Record<string, string>,
    body?: object,
    // biome-ignore lint/suspicious/noExplicitAny: the tests look into it
  ): Promise<{ status: number; body: any }> {
    const response = await fetch(`${chronik.consoleUrl}${path}`, {
      headers: { ...headers, ...(body === undefined ? {} : { 'content-type': 'application/json' }) },
      ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
    });
    return { status: response.status, body: await response.json() };
  }

  test('asks for the name and password of a Kafka user', async () => {
    const refused = await fetch(`${chronik.consoleUrl}/`);
    assert.equal(refused.status, 401);
    assert.match(refused.headers.get('www-authenticate')!, /^Basic realm="Chronik"/);
    for (const wrong of [login('alice', 'x'), login('nobody', 'x'), { authorization: 'Bearer x' }])
      assert.equal((await ask('/health', wrong)).status, 401);
    assert.equal((await ask('/health', alice)).body.status, 'ok');
  });

  test('shows each user what its ACLs allow', async () => {
    const names = async (headers: Record<string, string>): Promise<string[]> => {
      const { body } = await ask('/_api/topics', headers);
      return body.topics.map(({ name }: { name: string }) => name);
    };
    assert.deepEqual(await names(alice), ['orders']);
    assert.deepEqual(await names(admin), ['orders', 'secret']);
    assert.equal((await ask('/_api/topics/orders/records', alice)).status, 200);
    const secret = await ask('/_api/topics/secret/records', alice);
    assert.ok([403, 404].includes(secret.status), JSON.stringify(secret));
    const overview = await ask('/_api/overview', alice);
    assert.equal(overview.status, 403);
    assert.match(overview.body.error, /alice may not see this: it needs Describe on the cluster/);
    assert.equal((await ask('/_api/overview', admin)).status, 200);
  });

  test('lets each user change what its ACLs allow', async () => {
    const refused = await ask('/_api/topics', alice, { name: 'new', partitions: 1 });
    assert.equal(refused.status, 403, JSON.stringify(refused));
    const created = await ask('/_api/topics', admin, { name: 'new', partitions: 1 });
    assert.ok(created.status < 300, JSON.stringify(created));
  });
});

test('the console is encrypted if clients have to encrypt', async () => {
  await using chronik = await start('SASL_SSL');
  const address = chronik.consoleUrl!;
  assert.match(address, /^https:/);
  const asked = request(`${address}/_api/topics`, { headers: admin, rejectUnauthorized: false }).end();
  const [response] = await once(asked, 'response');
  assert.equal(response.statusCode, 200);
  response.resume();
});
