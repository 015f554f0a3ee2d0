import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { startWeb } from '../host/support/web.ts';

test('a request that the broker refuses in part names the record, and what was stored', async () => {
  const topics = [{ name: 'strict', partitions: 2, configs: { 'confluent.value.schema.validation': true } }];
  await using web = await startWeb([messagesModule], { topics });
  const records = [0, 1, 1].map((partition, index) => ({ partition, key: 'k', value: index === 2 ? 'x' : null }));
  const { status, body } = await web.request('/_api/topics/strict/records', { method: 'POST', body: { records } });
  assert.equal(status, 400);
  assert.match(body.error, /^record 3 of the request: .*stored 1 of its 3 records: the first 1 for partition 0$/);
});

test('partitions that the topic does not have are an error, unless others are named too', async () => {
  await using web = await startWeb([messagesModule], { topics: [{ name: 'two', partitions: 2 }] });
  const { status, body } = await web.request('/_api/topics/two/records?partitions=2,7');
  assert.deepEqual([status, body.error], [400, 'two has no partition 2,7: it has 2, and they count from 0']);
  assert.equal((await web.request('/_api/topics/two/records?partitions=1-7')).status, 200);
});
