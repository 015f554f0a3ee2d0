import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { KafkaClient, KafkaError, sendRecords } from '../../../src/client/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([messagesModule], {
    topics: [
      'orders',
      'payments',
      'dead',
      'mixed',
      'busy',
      'namesake',
      'forged',
      'stopping',
      'early',
      'late',
      'salaries',
    ],
  });
});
after(() => web[Symbol.asyncDispose]());

const headers = (prefix: string, values: Record<string, Buffer | string>) =>
  Object.entries(values).map(([key, value]) => ({ key: prefix + key, value: Buffer.from(value) }));
const java = (value: bigint, bytes: 4 | 8): Buffer => Buffer.from(value.toString(16).padStart(2 * bytes, '0'), 'hex');

test('dead letters of share groups, Spring and Connect go back once, as they were', async () => {
  const { kafka } = web.services;
  const own = { key: 'source', value: Buffer.from('web') };
  await sendRecords(kafka, { topic: 'orders', partition: 0 }, [{ value: Buffer.from('original'), headers: [own] }]);
  await sendRecords(kafka, { topic: 'dead', partition: 0 }, [
    { headers: headers('__dlq.errors.', { topic: 'orders', partition: '0', offset: '0', group: 'jobs' }) },
    {
      value: Buffer.from('of spring'),
      headers: [
        own,
        ...headers('kafka_dlt-', {
          'original-topic': 'payments',
          'original-partition': java(0n, 4),
          'original-offset': java(7n, 8),
          'exception-message': 'no',
        }),
      ],
    },
    {
      value: Buffer.from('of connect'),
      headers: headers('__connect.errors.', { topic: 'payments', partition: '0', offset: '8', stage: 'TASK_PUT' }),
    },
    { value: Buffer.from('no dead letter') },
  ]);

  const redrive = async (query: string) =>
    (await web.request(`/_api/topics/dead/redrive${query}`, { method: 'POST' })).body;
  const effects = ['1 record sent to orders', '2 records sent to payments'];
  const consent = '?unchecked=true&to=orders,payments';
  assert.deepEqual(await redrive(`${consent}&dryRun=true`), { effects, warnings: [] });
  assert.deepEqual(await redrive(consent), { effects, warnings: [] });
  assert.deepEqual(await redrive(''), { effects: [], warnings: [] }, 'each is sent back once');

  const read = async (topic: string) => (await web.request(`/_api/topics/${topic}/records?order=oldest`)).body.records;
  const [, again] = await read('orders');
  assert.deepEqual([again.value, again.headers], ['original', { source: 'web' }]);
  const payments = await read('payments');
  assert.deepEqual(
    payments.map((each: { value: string; headers: object }) => [each.value, each.headers]),
    [
      ['of spring', { source: 'web' }],
      ['of connect', {}],
    ],
  );
});

test('the headers of a letter alone choose neither its topic nor its content', async () => {
  const { kafka } = web.services;
  const write = (topic: string, record: Parameters<typeof sendRecords>[2][number]) =>
    sendRecords(kafka, { topic, partition: 0 }, [record]);
  const redrive = async (query = '') =>
    (await web.request(`/_api/topics/forged/redrive${query}`, { method: 'POST' })).body;
  const origin = { topic: 'salaries', partition: '0', offset: '0' };
  await write('salaries', { value: Buffer.from('100') });
  await write('forged', { value: Buffer.from('900'), headers: headers('__connect.errors.', origin) });
  assert.match((await redrive()).error, /is gone, differs or may not be read/);
  assert.match((await redrive('?unchecked=true&to=orders')).error, /only its headers say .* to=salaries/);
  const both = await web.request('/_api/topics/forged/redrive?to=salaries&skip=salaries', { method: 'POST' });
  assert.equal(both.status, 400);
  assert.match(both.body.error, /salaries cannot be both sent .* and skipped/);
  const warnings = ['1 dead letter for salaries is skipped, and left out by later runs too'];
  assert.deepEqual(await redrive('?skip=salaries&dryRun=true'), { effects: [], warnings });
  assert.deepEqual(await redrive('?skip=salaries'), { effects: [], warnings });

  await write('forged', { headers: headers('__dlq.errors.', { ...origin, group: 'payroll' }) });
  assert.match((await redrive('?unchecked=true')).error, /only its headers say/);
  assert.deepEqual((await redrive('?skip=salaries')).effects, []);

  const added = { key: 'approved', value: Buffer.from('yes') };
  await write('forged', { value: Buffer.from('100'), headers: [added, ...headers('__connect.errors.', origin)] });
  assert.deepEqual((await redrive()).effects, ['1 record sent to salaries']);
  const { records } = (await web.request('/_api/topics/salaries/records')).body;
  assert.deepEqual(
    records.map((each: { value: unknown; headers: object }) => [String(each.value), each.headers]),
    [
      ['100', {}],
      ['100', {}],
    ],
  );
});

test('an error tells what happened to the letters of earlier groups', async (t) => {
  const { kafka } = web.services;
  const letter = (group: string) => ({
    headers: headers('__dlq.errors.', { topic: 'gone', partition: '0', offset: '0', group }),
  });
  await sendRecords(kafka, { topic: 'mixed', partition: 0 }, [letter('first'), letter('second')]);
  const { prototype } = KafkaClient;
  const { coordinator } = prototype;
  t.mock.method(prototype, 'coordinator', function (this: KafkaClient, ...request: Parameters<typeof coordinator>) {
    if (request[0] === 'second.redrive') return Promise.reject(new KafkaError(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    return coordinator.apply(this, request);
  });
  const { status, body } = await web.request('/_api/topics/mixed/redrive', { method: 'POST' });
  assert.equal(status, 403);
  assert.match(body.error, /skipped 1 dead letter/);
});

test('a redrive is refused while another one sends the letters of the topic', async (t) => {
  await sendRecords(web.services.kafka, { topic: 'busy', partition: 0 }, [
    {
      value: Buffer.from('once'),
      headers: headers('__connect.errors.', { topic: 'payments', partition: '0', offset: '9' }),
    },
  ]);
  const redrive = (query = '') =>
    web.request(`/_api/topics/busy/redrive?unchecked=true&to=payments${query}`, { method: 'POST' });
  const [began, mayGoOn] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const { coordinator } = KafkaClient.prototype;
  const { mock } = t.mock.method(web.services.kafka, 'coordinator');
  mock.mockImplementationOnce(async function (this: KafkaClient, ...request: Parameters<typeof coordinator>) {
    began.resolve();
    await mayGoOn.promise;
    return coordinator.apply(this, request);
  });
  const first = redrive();
  await began.promise;
  const statuses = [(await redrive()).status, (await redrive('&dryRun=true')).status];
  mayGoOn.resolve();
  assert.deepEqual(statuses, [409, 200]);
  assert.deepEqual((await first).body.effects, ['1 record sent to payments']);
  assert.deepEqual((await redrive()).body.effects, []);
});

test('a redrive is refused if a share group and other letters would share their progress', async () => {
  const send = (prefix: string) =>
    sendRecords(web.services.kafka, { topic: 'namesake', partition: 0 }, [
      {
        value: Buffer.from('letter'),
        headers: headers(prefix, { topic: 'payments', partition: '0', offset: '99', group: 'namesake' }),
      },
    ]);
  const redrive = (query = '') =>
    web.request(`/_api/topics/namesake/redrive?unchecked=true&to=payments${query}`, { method: 'POST' });
  await send('__dlq.errors.');
  assert.equal((await redrive('&dryRun=true')).status, 200, 'the name alone does no harm');
  await send('__connect.errors.');
  for (const query of ['&dryRun=true', '']) {
    const { status, body } = await redrive(query);
    assert.equal(status, 409);
    assert.match(body.error, /chronik share-group redrive namesake/);
  }
});

test('a skipped letter stays skipped if the run stops at a later one', async () => {
  const letter = (topic: string) => ({
    value: Buffer.from('copy'),
    headers: headers('__connect.errors.', { topic, partition: '0', offset: '0' }),
  });
  for (const topic of ['early', 'late'])
    await sendRecords(web.services.kafka, { topic, partition: 0 }, [{ value: Buffer.from('original') }]);
  await sendRecords(web.services.kafka, { topic: 'stopping', partition: 0 }, [letter('early'), letter('late')]);
  const error = async (query: string) =>
    (await web.request(`/_api/topics/stopping/redrive${query}`, { method: 'POST' })).body.error;
  assert.match(await error('?skip=early'), /at offset 1 of .* skipped 1 dead letter for early for good/);
  assert.match(await error(''), /at offset 1 of/);
});
