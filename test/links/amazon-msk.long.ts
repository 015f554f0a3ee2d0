import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { clientSecurityOfFile, KafkaClient } from '../../src/client/index.ts';
import { IamListener } from '../support/aws/iam-listener.ts';
import { KeyService, secretOf } from '../support/aws/key-service.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { type Outcome, runInProcess } from '../support/run-command.ts';
import { linkedPair } from './linked-pair.ts';

const PACKAGE = 'software.amazon.msk.auth.iam';
/** The two forms in Amazon's guide. */
const ownMechanism = (options = ''): string => `sasl.mechanism = AWS_MSK_IAM
sasl.jaas.config = ${PACKAGE}.IAMLoginModule required ${options};
sasl.client.callback.handler.class = ${PACKAGE}.IAMClientCallbackHandler`;
const bearer = (options = ''): string => `sasl.mechanism=OAUTHBEARER
sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${options};
sasl.login.callback.handler.class=${PACKAGE}.IAMOAuthBearerLoginCallbackHandler
sasl.client.callback.handler.class=${PACKAGE}.IAMOAuthBearerLoginCallbackHandler`;
const ROLE = 'arn:aws:iam::111122223333:role/mirror';
const ANN = { AWS_ACCESS_KEY_ID: 'ann', AWS_SECRET_ACCESS_KEY: secretOf('ann') };

interface Msk extends Awaited<ReturnType<typeof linkedPair>> {
  readonly listener: IamListener;
  readonly keys: KeyService;
  readonly from: string;
  readonly file: string;
  readonly folder: string;
  /** Writes the client file, which is also the link credentials `msk`. */
  configure(lines: string): Promise<void>;
  /** Runs a command against the IAM listener. */
  run(line: string): Promise<Outcome>;
}

/** A source whose topic `orders` has 3 records. Fails if a key or token is printed, logged or stored. */
function withMsk(work: (msk: Msk) => Promise<void>): Promise<void> {
  return withFolder(async (folder) => {
    const [port, brokerPort] = [await freePort(), await freePort()];
    const [from, data] = [`127.0.0.1:${port}`, join(folder, 'data')];
    const file = join(data, 'link-credentials', 'msk.properties');
    const texts: string[] = [];
    const log = (fields: object, message: string): void => void texts.push(JSON.stringify(fields), message);
    const logger = { ...silentLogger, info: log, warn: log, error: log, child: () => logger };
    const plain = `PLAINTEXT://127.0.0.1:${await freePort()}`;
    const settings = {
      listeners: `${plain},IAM://127.0.0.1:${brokerPort}`,
      'advertised.listeners': `${plain},IAM://${from}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,IAM:PLAINTEXT',
    };
    await using keys = await KeyService.start();
    await using listener = await IamListener.start(port, brokerPort);
    {
      await using pair = await linkedPair({ settings }, { logger, storage: { folder: data } });
      await mkdir(join(data, 'link-credentials'));
      await pair.source.topic('orders', 3);
      const configure = (lines: string): Promise<void> =>
        writeFile(
          file,
          `bootstrap.servers=${from}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.aws.region=eu-west-1\n${lines}`,
        );
      const run = async (line: string): Promise<Outcome> => {
        const outcome = await runInProcess(['--command-config', file, ...line.split(' ')]);
        texts.push(outcome.stdout, outcome.stderr);
        return outcome;
      };
      await work({ ...pair, listener, keys, from, file, folder, configure, run });
      texts.push((await pair.here.done('link list --json')).stdout);
    }
    const paths = readdirSync(data, { recursive: true, encoding: 'utf8' }).map((name) => join(data, name));
    for (const path of paths) if (path !== file && statSync(path).isFile()) texts.push(readFileSync(path, 'latin1'));
    for (const secret of ['secret-of-', 'session-of-', ...listener.tokens])
      assert.ok(!texts.some((text) => text.includes(secret)), secret);
  });
}

for (const [name, lines] of Object.entries({ AWS_MSK_IAM: ownMechanism(), OAUTHBEARER: bearer() }))
  test(`a client file for ${name} serves links, backups and consumers`, () =>
    withMsk(async ({ here, listener, keys, from, file, folder, configure, run }) => {
      keys.use(ANN);
      await configure(lines);
      await here.done(`link check --from ${from} --topics * --from-config ${file}`);
      await here.done(`link create move --from ${from} --topics * --credentials msk`);
      assert.match((await here.done(`link verify move --from-config ${file}`)).stderr, /3 records in 1 partition/);
      const saved = await run(`backup orders --to ${folder}/backup`);
      assert.equal(saved.code, 0, saved.stderr);
      assert.doesNotMatch(saved.stderr, /no effect/);
      await here.done(`restore orders --from ${folder}/backup --as copy`);
      assert.equal((await here.done('consume copy')).stdout, 'v\nv\nv\n');
      assert.equal((await run('consume orders --group billing --from earliest --max 3')).stdout, 'v\nv\nv\n');
      assert.deepEqual([...new Set(listener.logins), keys.requests.length], ['ann in eu-west-1', 0]);
    }));

test('a link renews its tokens, and goes on when the keys of its role have changed', () =>
  withMsk(async ({ source, here, listener, keys, from, configure }) => {
    keys.validMs = 3_000;
    listener.sessionMs = 2_000;
    const own = `awsRoleAccessKeyId="ann" awsRoleSecretAccessKey="${secretOf('ann')}"`;
    await configure(ownMechanism(`awsRoleArn="${ROLE}" awsRoleExternalId="shop" awsStsRegion="us-west-2" ${own}`));
    await here.done(`link create move --from ${from} --topics * --credentials msk`);
    await eventually(() => listener.refusedRenewals > 0 && keys.requests.length >= 3, 'the third keys');
    await source.send('orders', 2);
    await source.commit('billing', 'orders', 5);
    await here.reaches('billing', 5);
    const { form, authorization } = keys.requests[0]!;
    assert.deepEqual([form['RoleArn'], form['RoleSessionName'], form['ExternalId']], [ROLE, 'chronik', 'shop']);
    assert.match(authorization!, /Credential=ann\/\d+\/us-west-2\/sts\//);
  }));

test('a client connects again if its session cannot be renewed with the next keys', () =>
  withMsk(async ({ listener, keys, from, file, configure }) => {
    keys.use(ANN);
    keys.validMs = 0;
    // Longer than a login on a busy machine, or each new connection would be due for renewal at once.
    listener.sessionMs = 4_000;
    await configure(ownMechanism(`awsRoleArn="${ROLE}"`));
    const address = { host: '127.0.0.1', port: Number(from.split(':')[1]) };
    const client = new KafkaClient([address], undefined, clientSecurityOfFile(file, [from]));
    try {
      await eventually(async () => (await client.metadata([])) && listener.refusedRenewals > 0, 'a refused renewal');
    } finally {
      client.close();
    }
  }));

test('keys come from a profile, or from the role of a service account', () =>
  withMsk(async ({ listener, keys, folder, configure, run }) => {
    await writeFile(`${folder}/keys`, `[shop]\naws_access_key_id=bob\naws_secret_access_key=${secretOf('bob')}\n`);
    keys.use({ ...ANN, AWS_SHARED_CREDENTIALS_FILE: `${folder}/keys` });
    await configure(bearer('awsProfileName="shop"'));
    assert.match((await run('topic list')).stdout, /orders/);
    await configure(bearer('awsProfileName="other"'));
    assert.match((await run('topic list')).stderr, /the profile other gives no keys/);
    await writeFile(`${folder}/token`, 'of-the-pod');
    keys.use({ AWS_ROLE_ARN: ROLE, AWS_WEB_IDENTITY_TOKEN_FILE: `${folder}/token` });
    await configure(bearer());
    assert.match((await run('topic list')).stdout, /orders/);
    assert.deepEqual([...new Set(listener.logins)], ['bob in eu-west-1', 'role-1 in eu-west-1']);
    const { form } = keys.requests[0]!;
    assert.deepEqual([form['WebIdentityToken'], form['RoleSessionName']], ['of-the-pod', 'chronik']);
  }));

test('the role of a container is used only if the file says so', () =>
  withMsk(async ({ keys, configure, run }) => {
    keys.use({ AWS_CONTAINER_CREDENTIALS_FULL_URI: keys.url });
    await configure(ownMechanism());
    assert.match((await run('topic list')).stderr, /add the line sasl\.aws\.credentials=instance/);
    assert.equal(keys.requests.length, 0);
    await configure(`${ownMechanism()}\nsasl.aws.credentials=instance`);
    assert.match((await run('topic list')).stdout, /orders/);
  }));

test('a failed request for keys is repeated as often as awsMaxRetries says', () =>
  withMsk(async ({ keys, configure, run }) => {
    keys.use({ AWS_CONTAINER_CREDENTIALS_FULL_URI: keys.url });
    const codeWith = async (options: string): Promise<number | null> => {
      keys.failures = 5;
      await configure(`${ownMechanism(`awsMaxBackOffTimeMs=1 ${options}`)}\nsasl.aws.credentials=instance`);
      return (await run('topic list')).code;
    };
    assert.notEqual(await codeWith('awsMaxRetries=0'), 0);
    assert.equal(await codeWith(''), 0);
  }));

test('a wrong key and a refused role are explained', () =>
  withMsk(async ({ here, keys, from, configure, run }) => {
    keys.use({ ...ANN, AWS_SECRET_ACCESS_KEY: secretOf('bob') });
    await configure(ownMechanism());
    assert.match((await run('topic list')).stderr, /Access denied/);
    keys.isRefusing = true;
    await configure(ownMechanism(`awsRoleArn="${ROLE}"`));
    const { stderr } = await here.run(`link create move --from ${from} --topics * --credentials msk`);
    assert.match(stderr, /no token for Amazon MSK: AccessDenied: Not authorized/);
  }));
