import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { accessTokenOf, BrokerConnection, connectionSecurity, KafkaError } from '../../src/client/index.ts';
import { metadataApi } from '../../src/protocol/generated/metadata.ts';
import { Chronik } from '../../src/server/index.ts';
import { newAuthority } from '../security/support/certificates.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';
import { CLIENT_SECRET, OpenIdProvider } from '../support/sign-on/openid-provider.ts';

const MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';
const PREFIX = 'listener.name.sasl_plaintext.oauthbearer.';

async function serve({ issuer }: OpenIdProvider, settings: Readonly<Record<string, string | number>> = {}) {
  const warnings: string[] = [];
  const logger = {
    ...silentLogger,
    warn: (_: object, message: string) => void warnings.push(message),
    child: () => logger,
  };
  const chronik = await Chronik.start({
    logger,
    topics: ['orders'],
    settings: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'connection.failed.authentication.delay.ms': 1,
      [`${PREFIX}sasl.oauthbearer.jwks.endpoint.url`]: `${issuer}/jwks`,
      [`${PREFIX}sasl.oauthbearer.expected.audience`]: 'kafka',
      [`${PREFIX}sasl.oauthbearer.expected.issuer`]: issuer,
      ...settings,
    },
  });
  const admits = async (token: string): Promise<boolean> => {
    const security = { login: { mechanism: 'OAUTHBEARER', token } } as const;
    try {
      (await BrokerConnection.open({ host: '127.0.0.1', port: chronik.port }, { clientId: 'test', security })).close();
      return true;
    } catch (error) {
      if (error instanceof KafkaError) return false;
      throw error;
    }
  };
  return { chronik, warnings, admits, [Symbol.asyncDispose]: () => chronik.stop() };
}

test('a new key of the issuer counts at once, and one that it withdraws no longer', async () => {
  await using provider = await OpenIdProvider.start();
  await using server = await serve(provider);
  const first = await provider.token('billing');
  assert.deepEqual([await server.admits(first), await server.admits(await provider.token('editor'))], [true, false]);
  await provider.rotate(true);
  assert.deepEqual([await server.admits(await provider.token('billing')), await server.admits(first)], [true, true]);
  await provider.rotate(false);
  assert.deepEqual([await server.admits(await provider.token('billing')), await server.admits(first)], [true, false]);
});

for (const outage of ['failing', 'silent'] as const) {
  test(`valid tokens are accepted while the issuer is ${outage}, and its next keys count afterwards`, async () => {
    await using provider = await OpenIdProvider.start();
    await using server = await serve(provider, { 'sasl.oauthbearer.jwks.endpoint.refresh.ms': 1_000 });
    const token = await provider.token('billing');
    assert.ok(await server.admits(token));
    provider.state = outage;
    await eventually(async () => {
      assert.ok(await server.admits(token));
      return server.warnings.some((line) => line.includes('the former keys stay in use'));
    }, 'a refresh of the keys has failed');
    assert.ok(await server.admits(token));
    await provider.rotate(false);
    provider.state = 'up';
    await eventually(async () => !(await server.admits(token)), 'the withdrawn key is refused');
    assert.ok(await server.admits(await provider.token('billing')));
  });
}

test('a server that starts during an outage accepts tokens when the issuer is back', async () => {
  await using provider = await OpenIdProvider.start();
  const token = await provider.token('billing');
  provider.state = 'failing';
  await using server = await serve(provider);
  assert.equal(await server.admits(token), false);
  provider.state = 'up';
  assert.equal(await server.admits(token), true);
});

test('the command gets tokens with client credentials, from an issuer with a private authority', async () => {
  await withFolder(async (folder) => {
    const authority = await newAuthority(folder, 'private');
    await using provider = await OpenIdProvider.start({
      tls: { ...(await authority.issue('issuer')), ca: authority.ca },
    });
    const trust = `ssl.truststore.location='${authority.file}' ssl.truststore.type=PEM`;
    await using server = await serve(provider, { [`${PREFIX}sasl.jaas.config`]: `${MODULE} required ${trust};` });
    const chronik = async (options: string, ...words: readonly string[]) => {
      const file = join(folder, 'client.properties');
      const lines = [
        `bootstrap.servers=${server.chronik.bootstrapServers}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER`,
        `sasl.oauthbearer.token.endpoint.url=${provider.issuer}/token\nsasl.jaas.config=${MODULE} required ${options};`,
      ];
      await writeFile(file, lines.join('\n'));
      return runInProcess(['--command-config', file, ...words], { input: 'hello\n' });
    };
    const client = (id: string, secret = CLIENT_SECRET): string => `clientId="${id}" clientSecret="${secret}"`;
    assert.equal((await chronik(`${client('billing')} ${trust}`, 'produce', 'orders')).code, 0);
    assert.equal((await chronik(`${client('billing')} ${trust}`, 'consume', 'orders')).stdout, 'hello\n');
    for (const words of [
      ['topic', 'list'],
      ['produce', 'orders'],
    ]) {
      assert.match((await chronik(`${client('editor')} ${trust}`, ...words)).stderr, /refuses the access token/);
      const { stderr } = await chronik(`${client('billing', 'mistyped')} ${trust}`, ...words);
      assert.match(stderr, /no token from .*invalid_client/);
      assert.doesNotMatch(stderr, /mistyped/);
      assert.match((await chronik(client('billing'), ...words)).stderr, /no token from .*certificate/);
    }
    await using distrustful = await serve(provider);
    assert.equal(await distrustful.admits(await provider.token('billing')), false);
    assert.match(distrustful.warnings.join(), /set ssl.truststore.location among the options/);
  });
});

test('a connection logs in again before its login ends', async () => {
  await using provider = await OpenIdProvider.start();
  await using server = await serve(provider, { [`${PREFIX}connections.max.reauth.ms`]: 3_000 });
  const settings = {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.oauthbearer.token.endpoint.url': `${provider.issuer}/token`,
    'sasl.oauthbearer.client.credentials.client.id': 'shop',
    'sasl.oauthbearer.client.credentials.client.secret': CLIENT_SECRET,
  };
  const { login } = connectionSecurity(new Map(Object.entries(settings)), () => assert.fail('no file is named'));
  assert.ok(login?.mechanism === 'OAUTHBEARER');
  let logins = 0;
  const token = (): Promise<string> => accessTokenOf(login, '127.0.0.1').finally(() => logins++);
  const security = { login: { ...login, token } };
  const connection = await BrokerConnection.open(
    { host: '127.0.0.1', port: server.chronik.port },
    { clientId: 'test', security },
  );
  await eventually(async () => (await connection.ask(metadataApi, { topics: [] })) && logins === 2, 'the second login');
  connection.close();
});

test('SQL takes the tokens of the command, with the rights of their owner', async () => {
  await withFolder(async (folder) => {
    await using provider = await OpenIdProvider.start();
    await using server = await serve(provider, {
      'search.port': await freePort(),
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      [`${PREFIX}sasl.oauthbearer.sub.claim.name`]: 'team',
      'super.users': 'User:team-of-billing;User:shop',
    });
    const sql = async (id: string) => {
      const file = join(folder, id);
      const login = `sasl.mechanism=OAUTHBEARER\nsasl.jaas.config=${MODULE} required clientId=${id} clientSecret=${CLIENT_SECRET};`;
      await writeFile(
        file,
        `security.protocol=SASL_PLAINTEXT\n${login}\nsasl.oauthbearer.token.endpoint.url=${provider.issuer}/token`,
      );
      return runInProcess([
        '--command-config',
        file,
        'sql',
        'select count(*) from orders',
        '--url',
        server.chronik.consoleUrl!,
      ]);
    };
    const allowed = await sql('billing');
    assert.equal(allowed.code, 0, allowed.stderr);
    assert.match((await sql('shop')).stderr, /orders/);
    assert.match((await sql('editor')).stderr, /the login at .* has failed \(the access token is refused\)/);
  });
});

test('the console warns of a listener that accepts tokens for any audience', async () => {
  await using chronik = await Chronik.start({
    consolePort: await freePort(),
    settings: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
      'sasl.jaas.config': 'PlainLoginModule required user_a="b";',
      'sasl.oauthbearer.jwks.endpoint.url': 'file:/nonexistent',
      'sasl.oauthbearer.allow.unverified.audience': true,
      'sasl.oauthbearer.expected.issuer': 'issuer',
    },
  });
  const response = await fetch(`${chronik.consoleUrl}/_api/overview`, {
    headers: { authorization: `Basic ${btoa('a:b')}` },
  });
  assert.match(await response.text(), /set sasl.oauthbearer.expected.audience/);
});
