import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { createAuthority, issueCertificate } from '../../src/security/setup/certificates.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';
import { CLIENT_SECRET, OpenIdProvider } from '../support/sign-on/openid-provider.ts';
import { linkedPair } from './linked-pair.ts';

const PASSWORD = 'correct-horse';
const authority = await createAuthority('test');
const [server, client] = await Promise.all(
  ['server', 'ann'].map((name) => issueCertificate(authority, name, ['127.0.0.1'])),
);
const oneLine = (pem: string): string => pem.replaceAll('\n', '\\n');
const TRUST = `ssl.truststore.type=PEM\nssl.truststore.certificates=${oneLine(authority.certificate)}`;
const SERVER_TLS = {
  'ssl.keystore.key': server!.key,
  'ssl.keystore.certificate.chain': server!.certificate,
  'ssl.truststore.certificates': authority.certificate,
};
const login = (mechanism: string, password = PASSWORD): string =>
  `security.protocol=SASL_SSL\n${TRUST}\nsasl.mechanism=${mechanism}\nsasl.jaas.config=M required username="ann" password="${password}";`;

type Pair = Awaited<ReturnType<typeof linkedPair>>;

interface Secured extends Pair {
  /** The secured listener of the source. */
  readonly from: string;
  readonly file: string;
}

/** A source with a secured listener, and a server with the credentials `old`. Fails if a secret is logged or stored. */
function withSecured(
  protocol: string,
  settings: object,
  properties: string,
  work: (pair: Secured) => Promise<void>,
): Promise<void> {
  return withFolder(async (folder) => {
    const [from, file] = [`127.0.0.1:${await freePort()}`, join(folder, 'link-credentials', 'old.properties')];
    const lines: string[] = [];
    const log = (fields: object, message: string): void => void lines.push(JSON.stringify(fields), message);
    const logger = { ...silentLogger, info: log, warn: log, error: log, child: () => logger };
    const listeners = `PLAINTEXT://127.0.0.1:0,${protocol}://${from}`;
    const source = {
      settings: { listeners, 'connection.failed.authentication.delay.ms': 1, ...SERVER_TLS, ...settings },
    };
    {
      await using pair = await linkedPair(source, { logger, storage: { folder } });
      await mkdir(join(folder, 'link-credentials'));
      await writeFile(file, `bootstrap.servers=${from}\n${properties}`);
      await runInProcess(['user', 'set', 'ann', '-b', pair.source.bootstrap], {
        environment: { CHRONIK_PASSWORD: PASSWORD },
      });
      await pair.source.topic('orders', 3);
      await work({ ...pair, from, file });
      lines.push((await pair.here.done('link list --json')).stdout);
    }
    const stored = readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .map((name) => join(folder, name))
      .filter((path) => path !== file && statSync(path).isFile());
    for (const text of [lines.join('\n'), ...stored.map((path) => readFileSync(path, 'latin1'))])
      for (const secret of [PASSWORD, CLIENT_SECRET, 'PRIVATE KEY']) assert.ok(!text.includes(secret), secret);
  });
}

async function copies({ here, from, file }: Secured): Promise<void> {
  await here.done(`link check --from ${from} --topics * --from-config ${file}`);
  await here.done(`link create move --from ${from} --topics * --credentials old`);
  assert.match((await here.done(`link verify move --from-config ${file}`)).stderr, /3 records in 1 partition/);
}

for (const mechanism of ['SCRAM-SHA-512', 'PLAIN'])
  test(`a link logs in with ${mechanism} over TLS`, () =>
    withSecured('SASL_SSL', { 'sasl.enabled.mechanisms': mechanism }, login(mechanism), copies));

test('a link logs in with a certificate', () => {
  const own = `ssl.keystore.type=PEM\nssl.keystore.key=${oneLine(client!.key)}\nssl.keystore.certificate.chain=${oneLine(client!.certificate)}`;
  return withSecured('SSL', { 'ssl.client.auth': 'required' }, `security.protocol=SSL\n${TRUST}\n${own}`, copies);
});

test('a link logs in with access tokens, and goes on after the first has expired', async () => {
  const tokenSeconds = 4;
  await using provider = await OpenIdProvider.start({ tokenSeconds });
  const prefix = 'listener.name.sasl_plaintext.oauthbearer.';
  const settings = {
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    [`${prefix}sasl.oauthbearer.jwks.endpoint.url`]: `${provider.issuer}/jwks`,
    [`${prefix}sasl.oauthbearer.expected.audience`]: 'kafka',
    [`${prefix}sasl.oauthbearer.expected.issuer`]: provider.issuer,
    [`${prefix}sasl.oauthbearer.clock.skew.seconds`]: 1,
    [`${prefix}connections.max.reauth.ms`]: 3_000,
  };
  const properties = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=${provider.issuer}/token
sasl.jaas.config=M required clientId=shop clientSecret=${CLIENT_SECRET};`;
  await withSecured('SASL_PLAINTEXT', settings, properties, async (pair) => {
    await copies(pair);
    const expiredMs = Date.now() + (tokenSeconds + 2) * 1_000;
    await eventually(() => Date.now() > expiredMs, 'the end of the first token');
    await pair.source.send('orders', 2);
    await pair.source.commit('billing', 'orders', 5);
    await pair.here.reaches('billing', 5);
  });
});

test('wrong or missing credentials are refused without the secret, and check names missing rights', () => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  return withSecured(
    'SASL_SSL',
    settings,
    login('SCRAM-SHA-512', `${PASSWORD}!`),
    async ({ source, here, from, file }) => {
      const refusal = async (line: string): Promise<string> => {
        const { code, stdout, stderr } = await here.run(line);
        assert.notEqual(code, 0);
        assert.ok(!`${stdout}${stderr}`.includes(PASSWORD));
        return stdout + stderr;
      };
      const create = `link create move --topics * --from ${from}`;
      assert.match(
        await refusal(`${create} --credentials old`),
        /cannot reach the source: .*SASL_AUTHENTICATION_FAILED/,
      );
      assert.match(await refusal(`${create} --credentials other`), /cannot read .*other\.properties/);
      assert.match(await refusal(`${create} --credentials ../old`), /not with a path/);
      assert.match(
        await refusal(`link create move --topics * --from ann:${PASSWORD}@${from}`),
        /--from takes no login/,
      );
      await writeFile(file, `bootstrap.servers=${from}\n${login('SCRAM-SHA-512')}`);
      await source.done('acl add --principal User:ann --operation Describe --topic orders');
      const report = await refusal(`link check --topics * --from ${from} --from-config ${file}`);
      for (const right of ['Read on the topic', 'DescribeConfigs on the topic', 'Describe on the cluster'])
        assert.match(report, new RegExp(`^error .*lacks ${right}`, 'm'));
      assert.match(
        await refusal(`link check --topics orders,hidden --from ${from} --from-config ${file}`),
        /^error +topic +hidden +the login at the source lacks Describe/m,
      );
      assert.match(await refusal(`${create} --credentials old`), /lacks DescribeConfigs.*cannot copy 1 topic/s);
    },
  );
});

test('credentials are used only at the addresses that their file lists', () =>
  withSecured('SASL_SSL', { 'sasl.enabled.mechanisms': 'PLAIN' }, login('PLAIN'), async ({ here, from, file }) => {
    let connections = 0;
    const port = await freePort();
    await using _ = createServer((socket) => {
      connections++;
      socket.destroy();
    }).listen(port, '127.0.0.1');
    const other = `127.0.0.1:${port}`;
    const isRefused = async (line: string, address: string): Promise<void> => {
      const { code, stderr } = await here.run(line);
      assert.deepEqual([code, stderr.includes(`bootstrap.servers: add ${address} there`)], [1, true], stderr);
    };
    await isRefused(`link create move --from ${other},${from} --topics * --credentials old`, other);
    await here.done(`link create move --from ${from} --topics * --credentials old`);
    await isRefused(`link update move --from ${other}`, other);
    await writeFile(file, login('PLAIN'));
    await isRefused(`link create second --from ${from} --topics x --credentials old`, from);
    assert.equal(connections, 0);
  }));
