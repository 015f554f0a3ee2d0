import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { resolvedSettings } from '../../../src/cli/connection/config-providers.ts';
import { registryAccess } from '../../../src/cli/connection/registry-settings.ts';
import { registryModule } from '../../../src/web/registry/index.ts';
import { withFolder } from '../../support/process.ts';
import { type Outcome, runInProcess } from '../../support/run-command.ts';
import { startWeb, type TestWeb } from '../../web/host/support/web.ts';

const PROVIDERS = {
  'config.providers': 'env,file,dir',
  'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
  'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
  'config.providers.dir.class': 'org.apache.kafka.common.config.provider.DirectoryConfigProvider',
};

let web: TestWeb;
before(async () => {
  web = await startWeb([registryModule]);
});
after(() => web[Symbol.asyncDispose]());

async function run(settings: Readonly<Record<string, string>>, line: string, input = ''): Promise<Outcome> {
  const all = { 'bootstrap.servers': `INTERNAL://\${env:BROKERS},`, ...PROVIDERS, ...settings };
  const lines = Object.entries(all).map((setting) => setting.join('='));
  let outcome: Outcome | undefined;
  await withFolder(async (folder) => {
    const file = join(folder, 'client.properties');
    await writeFile(file, lines.join('\n'));
    const environment = { BROKERS: web.chronik.bootstrapServers };
    outcome = await runInProcess(['--command-config', file, ...line.split(' ')], { environment, input });
  });
  return outcome!;
}

test("bootstrap.servers may have a listener's name and a placeholder, and its mistakes name the setting", async () => {
  const listed = await run({}, 'topic list');
  assert.equal(listed.code, 0, listed.stderr);
  assert.match((await run({ 'bootstrap.servers': 'a/b' }, 'topic list')).stderr, /for bootstrap\.servers of/);
  const unset = await run({ 'sasl.mechanism': `\${env:UNSET}` }, 'topic list');
  assert.match(unset.stderr, /provider env has no value for sasl\.mechanism: the variable UNSET is not set/);
});

test('config providers read files and directories, within their allowed paths', async () => {
  await withFolder(async (folder) => {
    await writeFile(join(folder, 'secrets'), 'user=ann');
    const settings = { ...PROVIDERS, login: `\${file:${folder}/secrets:user} \${dir:${folder}:secrets}` };
    assert.equal(resolvedSettings(settings, /^login$/).get('login'), 'ann user=ann');
    const limited = { ...settings, 'config.providers.dir.param.allowed.paths': join(folder, 'sec') };
    assert.throws(() => resolvedSettings(limited, /^login$/), /allowed\.paths does not allow/);
  });
});

test('settings that matter and have no effect are named', async () => {
  const settings = { 'sasl.mechanism': 'PLAIN', 'ssl.truststore.type': 'PEM', 'transactional.id': 't' };
  const { code, stderr } = await run(settings, 'produce named', 'a\n');
  assert.equal(code, 0, stderr);
  assert.match(stderr, /no effect: sasl\.mechanism \(.*security\.protocol=PLAINTEXT/);
  assert.match(stderr, /no effect: transactional\.id;/);
});

test('a schema is registered in the registry that the file names', async () => {
  const { code, stderr } = await run({ 'schema.registry.url': `${web.url}/` }, 'schema register a-value', '"long"');
  assert.equal(code, 0, stderr);
  assert.deepEqual((await web.request('/subjects')).body, ['a-value']);
});

test('each login goes only to the registry that it is meant for', () => {
  const login = { mechanism: 'PLAIN', user: 'ann', password: 'of-brokers' } as const;
  const options = { bootstrap: 'kafka:9092', output: 'table', security: { login } } as const;
  const loginWith = (settings: Record<string, string>, more: { schemaRegistry?: string } = {}): unknown => {
    const clientSettings = { 'schema.registry.url': 'https://registry', ...settings };
    return registryAccess({ ...options, ...more, clientSettings }).security.login;
  };
  const own = { 'basic.auth.user.info': 'bob:a:b' };
  assert.equal(loginWith({}), undefined);
  assert.equal(loginWith({ 'schema.registry.url': 'http://kafka:11092' }), login);
  assert.equal(loginWith({ 'basic.auth.credentials.source': 'SASL_INHERIT' }), login);
  assert.deepEqual(loginWith(own), { mechanism: 'PLAIN', user: 'bob', password: 'a:b' });
  assert.equal(loginWith(own, { schemaRegistry: 'https://other' }), login);
  assert.deepEqual(loginWith({ 'bearer.auth.token': 't' }), { mechanism: 'OAUTHBEARER', token: 't' });
  assert.throws(() => loginWith({ 'bearer.auth.credentials.source': 'CUSTOM' }), /bearer\.auth\.credentials\.source/);
});
