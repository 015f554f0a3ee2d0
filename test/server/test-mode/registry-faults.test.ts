import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { type FaultRule, startTestServer } from '../../../src/server/testing.ts';
import { eventually } from '../../support/patience.ts';
import { connect, produce } from './support.ts';

const kafka = await startTestServer({ seed: { topics: ['orders'], schemas: [{ subject: 'a/b', schema: '"long"' }] } });
after(() => kafka.stop());
beforeEach(() => kafka.reset());

const api = 'SchemaRegistry';
const headers = { 'content-type': 'application/json' };
const get = async (path: string) => (await fetch(kafka.url + path)).status;
const subjects = async () => (await fetch(`${kafka.url}/subjects`)).json();
const register = (subject: string) =>
  fetch(`${kafka.url}/subjects/${subject}/versions`, { method: 'POST', headers, body: '{"schema":"\\"int\\""}' }).then(
    ({ status }) => status,
    () => 'closed',
  );

test('a status applies to its route and subject, after `skip` requests and `times` times', async () => {
  await kafka.addFault({
    api,
    action: 'error',
    status: 503,
    route: 'GET /subjects/*/versions',
    subject: 'a/b',
    skip: 1,
    times: 2,
  });
  const paths = ['/subjects', '/subjects/other/versions', ...Array(4).fill('/subjects/a%2Fb/versions/1')];
  const statuses = [];
  for (const path of paths) statuses.push(await get(path));
  assert.deepEqual(statuses, [200, 404, 200, 503, 503, 200]);
});

test('an outage of the registry leaves Kafka alone, and one of Kafka the registry', async () => {
  const { id } = await kafka.addFault({ api, action: 'error', status: 500 });
  const response = await fetch(`${kafka.url}/schemas/ids/1`);
  assert.deepEqual([response.status, ((await response.json()) as { error_code: number }).error_code], [500, 50_001]);
  assert.deepEqual(await produce(await connect(kafka), 'a'), [0]);
  await kafka.removeFaults(id);
  await kafka.addFault({ action: 'disconnect' });
  assert.equal(await get('/schemas/ids/1'), 200);
});

test('only lose-response and `after` do the work', async () => {
  await kafka.addFault({ api, action: 'disconnect', subject: 'refused' });
  await kafka.addFault({ api, action: 'lose-response', subject: 'lost' });
  await kafka.addFault({ api, action: 'error', status: 504, after: true, subject: 'late' });
  assert.deepEqual(
    [await register('refused'), await register('lost'), await register('late')],
    ['closed', 'closed', 504],
  );
  assert.deepEqual(await subjects(), ['a/b', 'late', 'lost']);
});

test('a delayed request continues when its rule is removed, and is dropped by a reset', async () => {
  const results = [];
  for (const end of [() => kafka.removeFaults(), () => kafka.reset()]) {
    await kafka.addFault({ api, action: 'delay', ms: 1_000_000, route: 'POST /subjects' });
    const sent = register('delayed');
    await eventually(async () => (await kafka.faults())[0]!.fired === 1, 'the delay');
    await end();
    results.push([await sent, await subjects()]);
  }
  assert.deepEqual(results, [
    [200, ['a/b', 'delayed']],
    ['closed', ['a/b']],
  ]);
});

test('a rule that could never fire is refused', async () => {
  const refused = (rule: FaultRule, message: RegExp) => assert.rejects(kafka.addFault(rule), message);
  await refused({ api, action: 'error' }, /status is missing/);
  await refused({ api, action: 'disconnect', topic: 'orders' }, /has no topic/);
  await refused({ api, action: 'disconnect', route: 'GET /subject' }, /the route must be like/);
  await refused({ api, action: 'throttle', ms: 1 }, /status 429/);
  await refused({ action: 'disconnect', subject: 'a' }, /applies only to the api SchemaRegistry/);
});
