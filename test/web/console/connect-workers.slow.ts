import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { connectModule } from '../../../src/web/console/index.ts';
import { newAuthority } from '../../security/support/certificates.ts';
import { freePort } from '../../support/free-port.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import { FakeWorker, refusal } from './support/connect-worker.ts';

const CONNECTORS = '/_api/connect/default/connectors';

function start(workers: string, more: Readonly<Record<string, string>> = {}): Promise<TestWeb> {
  return startWeb([connectModule], {}, { settings: Object.entries({ 'connect.workers': workers, ...more }) });
}

async function workerWithConnector(): Promise<FakeWorker> {
  const worker = await FakeWorker.start();
  worker.connectors.set('out', { 'connector.class': 'Plain' });
  return worker;
}

async function outcome(web: TestWeb, path = CONNECTORS, method = 'GET'): Promise<string> {
  const { status, body } = await web.request(path, { method });
  return `${status} ${body.error ?? ''}`;
}

test('an invalid list of workers prevents the start, without showing its password', async () => {
  for (const value of [
    'connect:8083',
    'a=ftp://bob:s3cr3t@c',
    'http://bob:1/s3cr3t@c',
    'http://bob:s3cr3t%@c',
    'http://c,',
  ])
    await assert.rejects(Chronik.start({ settings: { 'connect.workers': value } }), ({ message }: Error) => {
      assert.match(message, /connect\.workers.*must be a list such as/);
      return !message.includes('s3cr3t');
    });
});

test('a worker that is down, also behind a proxy, is skipped, and named if no other answers', async () => {
  using worker = await workerWithConnector();
  const down = `http://127.0.0.1:${await freePort()}`;
  using proxy = await FakeWorker.start();
  proxy.intercept = () => [503, '<html>'];
  using gateway = await FakeWorker.start();
  gateway.intercept = () => [502, { message: 'no upstream' }];
  await using web = await start(`${down},${proxy.url},${gateway.url},${worker.url},alone=${down}`);
  assert.equal(await outcome(web, `${CONNECTORS}/out/pause`, 'POST'), '200 ');
  assert.deepEqual([proxy.requests.length, gateway.requests.length], [1, 1], 'they have moved to the end');
  assert.equal(
    await outcome(web, '/_api/connect/alone/connectors'),
    `502 the Connect worker ${down} refuses the connection: check that the worker runs`,
  );
});

test('a plugin that the worker lacks is looked up once, not for each failed connector', async () => {
  using worker = await FakeWorker.start();
  for (const name of ['a', 'b', 'c']) worker.connectors.set(name, { 'connector.class': 'Gone' });
  worker.trace = 'Failed to find any class';
  await using web = await start(worker.url);
  assert.deepEqual([await outcome(web), await outcome(web)], ['200 ', '200 ']);
  assert.equal(worker.requests.filter((request) => request.includes('/Gone/')).length, 1);
});

test('an unknown connector.class is a mistake in the request, not a failure of the worker', async () => {
  using worker = await FakeWorker.start();
  const dump = 'BadRequestException: Failed to find any class that implements Connector and which name matches Nope';
  worker.intercept = ({ method }) => (method === 'PUT' ? refusal(500, dump) : undefined);
  await using web = await start(worker.url);
  const created = { name: 'a', config: { 'connector.class': 'Nope' } };
  const { status, body } = await web.request(CONNECTORS, { method: 'POST', body: created });
  assert.match(`${status} ${body.error}`, /^400 the Connect cluster default has no plugin Nope: check connector.class/);
});

test('a change without an answer is not sent to another worker', async () => {
  using first = await workerWithConnector();
  using second = await workerWithConnector();
  await using web = await start(`${first.url},${second.url}`, { 'connect.request.timeout.ms': '2000' });
  for (const worker of [first, second]) worker.intercept = ({ method }) => (method === 'POST' ? 'silent' : undefined);
  assert.match(await outcome(web, `${CONNECTORS}/out/restart`, 'POST'), /^504 .*within 2 s.*may still take effect/);
  assert.equal([...first.requests, ...second.requests].filter((request) => request.startsWith('POST')).length, 1);
});

test('workers before Kafka 3.0 get a restart for each task, because they ignore includeTasks', async () => {
  using worker = await workerWithConnector();
  worker.trace = 'failed';
  await using web = await start(worker.url);
  const restarts = async (version: string, query: string): Promise<string[]> => {
    worker.version = version;
    assert.equal(await outcome(web, `${CONNECTORS}/out/restart${query}`, 'POST'), '200 ');
    return worker.requests.splice(0).flatMap((request) => /^POST \/connectors\/out\/(\S+)/.exec(request)?.[1] ?? []);
  };
  assert.deepEqual(await restarts('2.8.2', ''), ['restart', 'tasks/0/restart']);
  assert.deepEqual(await restarts('6.2.1-ccs', '?onlyFailed=true'), ['tasks/0/restart']);
  assert.deepEqual(await restarts('3.0.0', '?onlyFailed=true'), ['restart?includeTasks=true&onlyFailed=true']);
});

test('status 500 is retried only if the worker expects a rebalance', async () => {
  using worker = await workerWithConnector();
  await using web = await start(worker.url);
  const refusals = [refusal(500, 'Request cannot be completed because a rebalance is expected')];
  worker.intercept = () => refusals.shift();
  assert.equal(await outcome(web, `${CONNECTORS}/out`), '200 ');
  refusals.push(refusal(500, 'Request timed out'));
  assert.match(await outcome(web, `${CONNECTORS}/out`), /^502 .*status 500: Request timed out/);
});

test('a request is repeated during a rebalance, until that takes too long', async () => {
  using worker = await workerWithConnector();
  await using web = await start(worker.url);
  const conflict = { error_code: 409, message: 'Cannot complete request momentarily due to stale configuration' };
  let conflicts = 2;
  worker.intercept = ({ method }) => (method === 'DELETE' && conflicts-- > 0 ? [409, conflict] : undefined);
  assert.equal(await outcome(web, `${CONNECTORS}/out`, 'DELETE'), '200 ');
  conflicts = Infinity;
  assert.match(await outcome(web, `${CONNECTORS}/out`, 'DELETE'), /^503 .*is rebalancing/);
});

test('answers that are not those of a worker are errors', async () => {
  using worker = await FakeWorker.start();
  await using web = await start(worker.url);
  for (const [status, expected] of [
    [200, /does not respond in JSON/],
    [302, /status 302/],
    [404, /may be starting/],
  ] as const) {
    worker.intercept = () => [status, '<html>'];
    const text = await outcome(web);
    assert.ok(text.startsWith('502') && expected.test(text), text);
  }
});

test('a missing or wrong login is explained, and does not ask the browser for one', async () => {
  using worker = await FakeWorker.start();
  worker.intercept = ({ headers }) =>
    headers.authorization === `Basic ${btoa('bob:a,b/c')}` ? undefined : [401, 'User cannot access the resource.'];
  const as = (login: string): string => worker.url.replace('//', `//${login}@`);
  await using web = await start(`${as('bob:a%2Cb%2Fc')},none=${worker.url},wrong=${as('bob:no')}`);
  assert.equal(await outcome(web), '200 ');
  assert.match(await outcome(web, '/_api/connect/none/connectors'), /^502 .*requires authentication/);
  assert.match(await outcome(web, '/_api/connect/wrong/connectors'), /^502 .*refuses the user and password/);
});

test('TLS works with an own authority and a client certificate, and each mistake names its setting', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-connect-'));
  t.after(() => rm(folder, { recursive: true }));
  const authority = await newAuthority(folder, 'authority');
  const { key, cert, file } = await authority.issue('worker');
  using worker = await FakeWorker.start({ key, cert, ca: authority.ca, requestCert: true });
  using plain = await FakeWorker.start();
  const trust = { 'connect.ssl.truststore.location': authority.file };
  const both = { ...trust, 'connect.ssl.keystore.location': file };
  for (const [url, settings, expected] of [
    [worker.url, both, /^200 $/],
    [worker.url, {}, /not trusted.*connect\.ssl\.truststore\.location/],
    [worker.url, trust, /connect\.ssl\.keystore\.location/],
    [worker.url, { 'connect.ssl.truststore.location': join(folder, 'none') }, /truststore\.location cannot be used/],
    [worker.url.replace('https', 'http'), both, /expect https:\/\//],
    [plain.url.replace('http', 'https'), both, /does not speak TLS/],
  ] as const) {
    await using web = await start(url, settings);
    assert.match(await outcome(web), expected);
  }
});

test('console.changes=none also forbids validation, for which a plugin may connect to other systems', async () => {
  using worker = await workerWithConnector();
  await using web = await start(worker.url, { 'console.changes': 'none' });
  assert.match(await outcome(web, `${CONNECTORS}?dryRun=true`, 'POST'), /^403 .*console\.changes/);
  assert.match(await outcome(web, `${CONNECTORS}/out`, 'DELETE'), /^403 .*console\.changes/);
  assert.equal(await outcome(web), '200 ');
});
