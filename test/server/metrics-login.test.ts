import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { silentLogger } from '../../src/base/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';

const keyStore = fileURLToPath(new URL('../data/tls/keystore.jks', import.meta.url));

test('the metrics port encrypts and asks for a login like a listener', async () => {
  const warnings: string[] = [];
  await using chronik = await Chronik.start({
    logger: { ...silentLogger, warn: (_, message) => warnings.push(message) },
    metricsPort: 0,
    settings: {
      listeners: `SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
      'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,METRICS:SASL_SSL',
      'listener.name.metrics.ssl.keystore.location': keyStore,
      'listener.name.metrics.ssl.keystore.password': 'secret1',
      'listener.name.metrics.ssl.key.password': 'secret2',
      'sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="a:b" user_nobody="x";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin',
      'metrics.token': 'sesame',
      'connection.failed.authentication.delay.ms': 1,
    },
  });
  const url = chronik.metricsUrl!;
  assert.match(url, /^https:/);
  const ask = async (path: string, authorization?: string): Promise<{ status: number; body: string }> => {
    const headers = authorization === undefined ? {} : { authorization };
    const asked = request(new URL(path, url), { headers, rejectUnauthorized: false, agent: false }).end();
    const [response] = (await once(asked, 'response')) as [IncomingMessage];
    return { status: response.statusCode!, body: await text(response) };
  };
  const basic = (login: string): string => `Basic ${Buffer.from(login).toString('base64')}`;
  for (const right of ['Bearer sesame', basic('admin:a:b')])
    assert.match((await ask('/metrics', right)).body, /^chronik_logins_total /m);
  for (const wrong of [undefined, 'Bearer x', basic('admin:x'), basic('nobody:'), 'Basic', basic(':a:b')])
    assert.equal((await ask('/metrics', wrong)).status, 401, wrong);
  const logged =
    'refused a login from 127.0.0.1 on the listener METRICS: there is no user admin, or the password is wrong';
  assert.ok(warnings.includes(logged), warnings.join('\n'));
  const refused = await ask('/clients', basic('nobody:x'));
  assert.deepEqual([refused.status, refused.body], [403, 'metrics need the permission to describe the cluster\n']);
  assert.equal((await ask('/health')).status, 200);
});
