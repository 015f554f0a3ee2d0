import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { silentLogger } from '../../../src/base/index.ts';
import { commitOffsets, KafkaClient } from '../../../src/client/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { FakeWorker, refusal } from './support/connect-worker.ts';

const CONNECTORS = '/_api/connect/main/connectors';
const HIDDEN = '[hidden]';
const VISIBLE = {
  name: 'out',
  'connector.class': 'Sink',
  'connection.host': 'db.example',
  'key.converter': 'Plain',
  'key.ignore': 'true',
  'basic.auth.credentials.source': 'USER_INFO',
  'other.password': `$\{file:/etc/secrets:db}`,
  transforms: 'lock',
  'transforms.lock.type': 'Encrypt',
  'transforms.lock.field': 'card',
};
/** Each secret contains s3cr3t. */
const SECRETS = {
  pin: 'pin s3cr3t/1',
  'transforms.lock.cipher': 'cipher-s3cr3t',
  'aws.secret.access.key': 'aws-s3cr3t',
  'basic.auth.user.info': 'bob:info-s3cr3t',
  'connection.uri': 'mongodb://bob:uri-s3cr3t@db.example/shop',
  'queue.uri': 'amqp://bob:a/b-s3cr3t@mq.example',
  'git.url': 'https://token-s3cr3t@git.example/',
  'http.url': 'https://api.example/?code=code-s3cr3t',
  'signed.url': 'https://bucket.example/a?X-Amz-Expires=1&X-Amz-Signature=amz-s3cr3t',
  'jdbc.url': 'jdbc:sqlserver://db.example;user=bob;Password=jdbc-s3cr3t;encrypt=true',
  'consumer.override.sasl.jaas.config': 'Module required username="bob" password="jaas s3cr3t";',
};
const STORED = { ...VISIBLE, ...SECRETS };
const SHOWN = { ...VISIBLE, ...Object.fromEntries(Object.keys(SECRETS).map((name) => [name, HIDDEN])) };

let worker: FakeWorker;
let chronik: Chronik;
const log: string[] = [];

/** Fails if the answer has a secret. */
async function ask(method: string, path: string, body?: object, user = 'admin') {
  const response = await fetch(`${chronik.consoleUrl}${path}`, {
    method,
    headers: { authorization: `Basic ${btoa(`${user}:x`)}`, ...(body && { 'content-type': 'application/json' }) },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  assert.doesNotMatch(text, /s3cr3t/);
  return { status: response.status, body: JSON.parse(text) };
}

const edit = (changes: object, more = {}, query = '') =>
  ask('PUT', `${CONNECTORS}/out${query}`, { config: { ...SHOWN, ...changes }, ...more });
const sentSecrets = (): string[] => worker.requests.filter((request) => request.includes('s3cr3t'));

before(async () => {
  worker = await FakeWorker.start();
  const write = (fields: object, message: string): void => void log.push(`${message} ${JSON.stringify(fields)}`);
  chronik = await Chronik.start({
    topics: ['orders', 'salaries'].map((name) => ({ name, partitions: 1 })),
    consolePort: 0,
    logger: { ...silentLogger, debug: write, info: write, warn: write, error: write },
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="x" user_viewer="x" user_alice="x";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
      'connect.workers': `main=${worker.url.replace('//', '//bob:login-s3cr3t@')}`,
    },
  });
  for (const [principal, operation] of [
    ['viewer', 'DescribeConfigs'],
    ['alice', 'Describe'],
  ]) {
    const acl = { principal, operation, resourceType: 'Cluster', resourceName: 'kafka-cluster' };
    assert.equal((await ask('POST', '/_api/access/acls', acl)).status, 200);
  }
});
beforeEach(() => {
  worker.connectors.clear();
  worker.connectors.set('out', STORED);
  worker.requests.length = 0;
  Object.assign(worker, { clusterId: 'other', trace: undefined, validated: [], intercept: () => undefined });
});
after(async () => {
  worker[Symbol.dispose]();
  await chronik.stop();
});

test('settings are hidden by their type, their name or the form of their value', async () => {
  assert.deepEqual((await ask('GET', `${CONNECTORS}/out`)).body.config, SHOWN);
  assert.deepEqual((await ask('GET', '/_api/connect')).body.clusters, [{ name: 'main', workers: [worker.url] }]);
  assert.equal((await ask('GET', `/_api/settings?type=broker&name=${chronik.nodeId}`)).status, 200);
});

test('all settings of a plugin that the worker cannot describe are hidden', async () => {
  worker.connectors.set('out', { 'connector.class': 'Gone', 'tasks.max': '1', pin: 's3cr3t' });
  const { config } = (await ask('GET', `${CONNECTORS}/out`)).body;
  assert.deepEqual(config, { 'connector.class': 'Gone', 'tasks.max': '1', pin: HIDDEN });
});

test('traces lose secrets, their parts and their encodings, and keep the cause', async () => {
  const quoted = [
    ...Object.values(SECRETS),
    'info-s3cr3t',
    'uri-s3cr3t',
    'jdbc-s3cr3t',
    'token-s3cr3t',
    'a/b-s3cr3t',
    'jaas s3cr3t',
    'pin%20s3cr3t%2F1',
  ];
  worker.trace = [
    `org.apache.kafka.connect.errors.ConnectException: ${quoted.join(' | ')} | https://a:provided-s3cr3t@b/?token=s3cr3t`,
    '\tat org.example.Task.put(Task.java:1)',
    'Caused by: java.sql.SQLException: db.example refuses aws-s3cr3t',
  ].join('\n');
  const cause = 'SQLException: db.example refuses [hidden]';
  const [task] = (await ask('GET', `${CONNECTORS}/out`)).body.tasks;
  assert.deepEqual([task.error, task.trace.includes('Task.java:1')], [cause, true]);
  const [row] = (await ask('GET', CONNECTORS)).body.connectors;
  assert.deepEqual([row.error, row.failedTasks, row.lag], [cause, 1, null]);
});

test('validation and refusals of the worker quote no secret, not even one from a config provider', async () => {
  worker.validated = [
    { name: 'pin', value: HIDDEN, errors: [`Invalid value ${SECRETS.pin}`] },
    { name: 'other.password', value: 'file-s3cr3t', errors: ['Login with file-s3cr3t has failed'] },
    { name: 'tasks.max', value: null, errors: ['Invalid value number-s3cr3t'] },
    { name: 'token.timeout.ms', value: HIDDEN, errors: ['Invalid value typed-s3cr3t'] },
  ];
  const changes = { 'tasks.max': `$\{file:/etc/secrets:tasks}`, 'token.timeout.ms': `$\{env:TIMEOUT}` };
  const { errors } = (await edit(changes, {}, '?dryRun=true')).body;
  assert.deepEqual(Object.keys(errors), ['pin', 'other.password', 'tasks.max', 'token.timeout.ms']);
  assert.equal(errors.pin, 'Invalid value [hidden]');
  assert.equal((await edit(changes)).status, 400);
  worker.validated = [];
  for (const path of ['/config/validate', '/out/config']) {
    worker.intercept = ({ url }) => (url!.endsWith(path) ? refusal(500, 'Invalid value thrown-s3cr3t') : undefined);
    assert.match((await edit(changes)).body.error, /config provider/);
  }
  worker.intercept = ({ method }) => (method === 'POST' ? refusal(500, `Cannot use ${SECRETS.pin}`) : undefined);
  const { body } = await ask('POST', CONNECTORS, {
    name: 'new',
    config: { 'connector.class': 'Sink', pin: SECRETS.pin },
  });
  assert.match(body.error, /status 500: Cannot use \[hidden\]/);
  assert.deepEqual(worker.connectors, new Map([['out', STORED]]));
});

test('an edit keeps hidden values, and replaces or removes the others', async () => {
  assert.deepEqual((await edit({}, {}, '?dryRun=true')).body.effects, []);
  assert.equal((await edit({ 'tasks.max': 2 })).status, 200);
  assert.deepEqual(worker.connectors.get('out'), { ...STORED, 'tasks.max': '2' });
  const config = { ...VISIBLE, 'connection.host': 'new.example', pin: 'new-s3cr3t' };
  assert.equal((await ask('PUT', `${CONNECTORS}/out`, { config })).status, 200);
  assert.deepEqual(worker.connectors.get('out'), config);
});

test('stored secrets reach a changed destination only after that change is confirmed, not even for validation', async () => {
  const moved = { 'connection.host': 'elsewhere.example' };
  const preview = (await edit(moved, { keepSecretsWith: ['connection.host'] }, '?dryRun=true')).body;
  assert.deepEqual([preview.keepSecretsWith, preview.confirm], [['connection.host'], 'out']);
  assert.match(preview.warnings[0], /pin.*connection\.host.*another destination/);
  assert.equal((await edit(moved)).status, 409);
  assert.equal((await edit({ ...moved, proxy: 'p' }, { keepSecretsWith: ['connection.host'] })).status, 409);
  assert.deepEqual(sentSecrets(), []);
  assert.equal((await edit(moved, { keepSecretsWith: ['connection.host'] })).status, 200);
  assert.deepEqual(worker.connectors.get('out'), { ...STORED, ...moved });
});

test('an edit cannot uncover a secret, copy it, or test a guess', async () => {
  const uncovered = await edit({ 'connector.class': 'Plain' }, { keepSecretsWith: ['connector.class'] });
  assert.match(uncovered.body.error, /pin would no longer be hidden/);
  for (const changes of [{ comment: HIDDEN }, { pin: `${HIDDEN}!` }])
    assert.match((await edit(changes)).body.error, /enter the whole value/);
  const [right, wrong] = await Promise.all([SECRETS.pin, 'guess'].map((pin) => edit({ pin }, {}, '?dryRun=true')));
  assert.deepEqual(right, wrong);
  assert.deepEqual(sentSecrets(), []);
});

test('input that a worker would change or misread is refused', async () => {
  const create = async (name: string, config: object) => (await ask('POST', CONNECTORS, { name, config })).body.error;
  const plain = { 'connector.class': 'Plain' };
  assert.match(await create('out', plain), /already has a connector out/);
  assert.match(await create('..', plain), /cannot be a name/);
  assert.match(await create('a ', plain), /name in the body/);
  assert.match(await create('a', {}), /connector\.class is missing/);
  assert.match(await create('a', { ...plain, name: 'b' }), /must be a/);
  assert.match(await create('a', { ...plain, limit: 2 ** 63 }), /limit must be text/);
  assert.match(await create('a', { ...plain, limit: null }), /limit must be text/);
  assert.equal((await ask('PUT', `${CONNECTORS}/missing`, { config: plain })).status, 404);
  assert.equal((await ask('GET', `/_api/connect/${encodeURIComponent(worker.url)}/connectors`)).status, 404);
});

test('viewing needs DescribeConfigs on the cluster, and changing and validating need Alter', async () => {
  const refused = await ask('GET', CONNECTORS, undefined, 'alice');
  assert.deepEqual([refused.status, /DescribeConfigs/.test(refused.body.error)], [403, true]);
  for (const [method, path] of [
    ['POST', '?dryRun=true'],
    ['PUT', '/out'],
    ['DELETE', '/out'],
    ['POST', '/out/pause'],
    ['POST', '/out/resume'],
    ['POST', '/out/restart'],
  ]) {
    const { status, body } = await ask(method!, CONNECTORS + path, { name: 'new', config: SHOWN }, 'viewer');
    assert.deepEqual([status, /Alter/.test(body.error)], [403, true], `${method} ${path}`);
  }
  assert.deepEqual(worker.requests, []);
  assert.equal((await ask('GET', `${CONNECTORS}/out`, undefined, 'viewer')).status, 200);
});

test('a viewer who sees only some topics of a sink gets no lag instead of a part', async () => {
  worker.clusterId = chronik.clusterId;
  worker.connectors.set('out', { 'connector.class': 'Plain', topics: 'orders, salaries' });
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }], 'test');
  for (const topic of ['orders', 'salaries']) {
    await ask('POST', `/_api/topics/${topic}/records`, { value: 'a' });
    await commitOffsets(kafka, 'connect-out', topic, [{ partition: 0, after: 0 }]);
  }
  kafka.close();
  for (const [resourceType, resourceName] of [
    ['Group', 'connect-out'],
    ['Topic', 'orders'],
  ])
    await ask('POST', '/_api/access/acls', { principal: 'viewer', operation: 'Describe', resourceType, resourceName });
  const lags = async (user: string) => {
    const { lag, lagNote } = (await ask('GET', `${CONNECTORS}/out`, undefined, user)).body;
    return [(await ask('GET', CONNECTORS, undefined, user)).body.connectors[0].lag, lag, lagNote];
  };
  await eventually(async () => (await lags('admin')).join() === '2,2,', 'the whole lag');
  assert.deepEqual(await lags('viewer'), [null, null, 'The lag needs Describe on the topic salaries.']);
});

test('the audit log has the user and the names of changed settings, and the whole log no secret', async () => {
  await edit({ region: 'eu' }, { keepSecretsWith: ['region'] });
  const entries = () => log.filter((line) => line.includes('change region'));
  await eventually(() => entries().length > 0, 'an entry of the audit log');
  assert.equal(entries().length, 1);
  assert.match(entries()[0]!, /User:admin.*PUT \/_api\/connect\/main\/connectors\/out: 200.*keeping the secrets .*pin/);
  assert.doesNotMatch(log.join('\n'), /s3cr3t/);
});

test('the audit has each change of a connector without its values, but no dry run and no refusal', async () => {
  const read = async () => (await ask('GET', '/_api/audit?kind=connector')).body.entries;
  const before = (await read()).length;
  await edit({ 'tasks.max': '2' }, {}, '?dryRun=true');
  assert.equal((await edit({ region: 'us' })).status, 409);
  await edit({ 'tasks.max': '2' });
  const entries = await read();
  const [{ principal, name, action, values }] = entries;
  assert.deepEqual(
    [entries.length - before, principal, name, action, values],
    [1, 'User:admin', 'main/out', 'alter', [{ name: 'tasks.max', before: null, after: '(hidden)' }]],
  );
});
