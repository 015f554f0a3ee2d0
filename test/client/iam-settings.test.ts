import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { askNode } from '../../src/cli/connection/node-http.ts';
import type { TokenRequest } from '../../src/client/iam/types.ts';
import { accessTokenOf, type ConnectionSecurity, connectionSecurity, IamTokens } from '../../src/client/index.ts';

/** Its tokens are their region. */
class RegionTokens extends IamTokens {
  override async get({ region }: TokenRequest): Promise<string> {
    return region;
  }
}

function securityOf(options: string, more: Readonly<Record<string, string>> = {}): ConnectionSecurity {
  const settings = {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'AWS_MSK_IAM',
    'sasl.jaas.config': `software.amazon.msk.auth.iam.IAMLoginModule required ${options};`,
    ...more,
  };
  const surroundings = { iamTokens: new RegionTokens(), onUnused: (names: unknown) => assert.fail(String(names)) };
  return connectionSecurity(new Map(Object.entries(settings)), () => assert.fail('no file is named'), surroundings);
}

function regionFor(host: string, more: Readonly<Record<string, string>> = {}): Promise<string> {
  const { login } = securityOf('', more);
  assert.equal(login?.mechanism, 'OAUTHBEARER');
  return accessTokenOf(login, host);
}

test('the region of Amazon MSK comes from the settings, the name of the broker, or the environment', async () => {
  for (const name of ['AWS_REGION', 'AWS_DEFAULT_REGION']) delete process.env[name];
  await assert.rejects(regionFor('kafka.example'), /add the line sasl\.aws\.region=REGION/);
  process.env['AWS_REGION'] = 'eu-north-1';
  assert.equal(await regionFor('kafka.example'), 'eu-north-1');
  const broker = 'b-1.orders-us-east-1.abc123.c2.kafka.us-gov-west-1.amazonaws.com';
  assert.equal(await regionFor(broker), 'us-gov-west-1');
  assert.equal(await regionFor('boot-abc.c1.kafka-serverless.eu-west-1.amazonaws.com'), 'eu-west-1');
  assert.equal(await regionFor(broker, { 'sasl.aws.region': 'ap-south-1' }), 'ap-south-1');
});

test('options for IAM that would have no effect are refused with the line to change', () => {
  assert.throws(() => securityOf('awsMskRegionProvider="a.B"'), /remove it .* add the line sasl\.aws\.region=/);
  assert.throws(() => securityOf('awsRoleSecretAccessKey="s"'), /awsRoleSecretAccessKey .* needs awsRoleArn/);
  assert.throws(() => securityOf('awsRoleArn="r" awsRoleAccessKeyId="a"'), /needs both/);
  assert.throws(() => securityOf('awsMaxRetries=many'), /awsMaxRetries .* must be a whole number/);
  assert.throws(() => securityOf('awsRoleArn="r" awsProfileName="p"'), /remove one of them/);
  assert.throws(() => securityOf('', { 'sasl.aws.credentials': 'role' }), /must be files or instance/);
  assert.throws(() => securityOf('', { 'sasl.mechanism': 'OAUTHBEARER' }), /write sasl\.mechanism=AWS_MSK_IAM/);
});

test('a schema registry does not get the token for the brokers', async () => {
  await using registry = createServer((request, response) => response.end(request.headers.authorization));
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
  assert.equal(await (await askNode(url, securityOf('', { 'sasl.aws.region': 'here' }))).text(), '');
});
