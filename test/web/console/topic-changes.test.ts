import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { topicsModule } from '../../../src/web/console/index.ts';
import { snapshotsOf } from '../../../src/web/console/snapshot/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([topicsModule], { topics: ['orders', 'a.b_c-d', 'spare'] });
});
after(() => web[Symbol.asyncDispose]());

const send = (topic: string, count: number, timestamp = Date.now()): Promise<number[]> => {
  const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.from('x'), timestamp }));
  return sendRecords(web.services.kafka, { topic, partition: 0 }, records);
};
const change = (method: string, path: string, body?: unknown) => web.request(path, { method, body });
const topicOf = async (name: string) => (await web.request(`/_api/topics/${name}`)).body;

test('a topic is created as the preview says, and the preview creates nothing', async () => {
  const body = { name: 'fresh', partitions: 3, settings: { 'retention.ms': '1000', 'cleanup.policy': 'delete' } };
  const preview = await change('POST', '/_api/topics?dryRun=true', body);
  assert.equal(preview.status, 200);
  assert.match(preview.body.effects[0], /fresh with 3 partitions and 1 replica/);
  assert.match(preview.body.command, /^chronik topic create fresh --partitions 3 --config retention.ms=1000 --config/);
  assert.equal((await web.request('/_api/topics/fresh')).status, 404);
  assert.equal((await change('POST', '/_api/topics', body)).status, 200);
  const topic = await topicOf('fresh');
  assert.deepEqual([topic.partitions, topic.retentionMs], [3, 1000]);
});

test('the broker refuses what cannot be, in its own words', async () => {
  const refused = async (method: string, path: string, body: unknown, status: number, reason: RegExp) => {
    const answer = await change(method, `${path}?dryRun=true`, body);
    assert.equal(answer.status, status);
    assert.match(answer.body.error, reason);
  };
  await refused('POST', '/_api/topics', { name: 'orders' }, 409, /already exists/);
  await refused('POST', '/_api/topics', { name: 'a b' }, 400, /a b/);
  await refused('POST', '/_api/topics', { name: '' }, 400, /./);
  await refused('POST', '/_api/topics', { name: 'x', settings: { 'retention.ms': 'soon' } }, 400, /retention\.ms/);
  await refused('POST', '/_api/topics/orders/partitions', { count: 0 }, 400, /count/);
  await refused('DELETE', '/_api/topics/none', undefined, 404, /there is no topic none/);
  await refused('DELETE', `/_api/topics/${encodeURIComponent('<b>/../ü')}`, undefined, 400, /./);
});

test('a topic grows and never shrinks', async () => {
  const preview = await change('POST', '/_api/topics/a.b_c-d/partitions?dryRun=true', { count: 4 });
  assert.match(preview.body.effects[0], /3 more partitions: 4 instead of 1/);
  assert.equal((await topicOf('a.b_c-d')).partitions, 1);
  await change('POST', '/_api/topics/a.b_c-d/partitions', { count: 4 });
  assert.equal((await topicOf('a.b_c-d')).partitions, 4);
  assert.equal((await change('POST', '/_api/topics/a.b_c-d/partitions?dryRun=true', { count: 2 })).status, 400);
});

test('records are deleted after a preview that counts them', async () => {
  assert.equal((await topicOf('orders')).lastWriteMs, null);
  await send('orders', 5);
  const path = '/_api/topics/orders/delete-records';
  const preview = await change('POST', `${path}?dryRun=true`, { beforeOffset: 2 });
  assert.match(preview.body.effects[0], /Deletes 2 records in 1 partition/);
  assert.equal(preview.body.confirm, 'orders');
  await change('POST', path, { beforeOffset: 2 });
  const { body } = await web.request('/_api/topics/orders/partitions');
  assert.deepEqual([body.partitions[0].startOffset, body.partitions[0].endOffset], [2, 5]);
  assert.deepEqual((await change('POST', path, { beforeTimeMs: 1 })).body.effects, []);
  assert.equal((await change('POST', path, {})).status, 400);
  assert.equal((await change('POST', path, { all: true, partitions: [7] })).status, 404);
});

test('shorter retention tells how many records go', async () => {
  await send('spare', 3, Date.now() - 7_200_000);
  const path = '/_api/settings?type=topic&name=spare';
  const preview = await change('PATCH', `${path}&dryRun=true`, { 'retention.ms': '3600000' });
  assert.match(preview.body.effects.join(' '), /becomes 3600000 \(1 h\)\. .*3 records are older than 1 h/);
  assert.equal(preview.body.confirm, 'spare');
  const settingOf = async () => {
    const { body } = await web.request(path);
    return body.settings.find(({ name }: { name: string }) => name === 'retention.ms');
  };
  assert.equal((await settingOf()).isSet, false);
  await change('PATCH', path, { 'retention.ms': '36000000' });
  const { isSet, value, inherited, source } = await settingOf();
  assert.deepEqual(
    { isSet, value, inherited, source },
    { isSet: true, value: '36000000', inherited: '604800000', source: 'topic' },
  );
  await change('PATCH', path, { 'retention.ms': null });
  assert.equal((await settingOf()).isSet, false);
});

test('a topic is deleted with its name, size and readers in the preview', async () => {
  const preview = await change('DELETE', '/_api/topics/fresh?dryRun=true');
  assert.match(preview.body.effects.join(' '), /Deletes the topic fresh with 0 records .* No group/);
  assert.equal((await web.request('/_api/topics/fresh')).status, 200);
  assert.equal((await change('DELETE', '/_api/topics/fresh')).status, 200);
  assert.equal((await web.request('/_api/topics/fresh')).status, 404);
});

test('deleted records that are still on disk do not count towards the bytes written a second', async () => {
  await change('POST', '/_api/topics', { name: 'shrunk', partitions: 1 });
  await send('shrunk', 5_000);
  await change('POST', '/_api/topics/shrunk/delete-records', { all: true });
  await send('shrunk', 10);
  await snapshotsOf(web.services).renew();
  const { bytesPerSecond, messagesPerSecond } = await topicOf('shrunk');
  const recordBytes = bytesPerSecond / messagesPerSecond;
  assert.ok(recordBytes > 0 && recordBytes < 20, `${recordBytes} bytes a record`);
});
