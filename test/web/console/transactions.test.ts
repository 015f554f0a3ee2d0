import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { commitOffsets } from '../../../src/client/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { groupsModule } from '../../../src/web/console/index.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([groupsModule], { topics: [{ name: 'orders', partitions: 2 }] });
});
after(() => web[Symbol.asyncDispose]());

test('an open transaction is shown with whom it holds back, and aborted after a preview', async () => {
  const producer = await TransactionalClient.start(web.chronik.port, 'payments', 2);
  assert.equal(await producer.produce('orders', 1, 'open'), 0);
  await commitOffsets(web.services.kafka, 'reader', 'orders', [{ partition: 1, after: 0 }]);

  const { body } = await web.request('/_api/transactions');
  assert.deepEqual([body.total, body.openCount, body.silent], [1, 1, []]);
  const [transaction] = body.transactions;
  assert.deepEqual([transaction.transactionalId, transaction.state], ['payments', 'ONGOING']);
  const [partition] = transaction.partitions;
  assert.deepEqual(
    [partition.partition, partition.startOffset, partition.isHoldingBack, partition.waitingGroups],
    [1, 0, true, ['reader']],
  );
  const hanging = await web.request('/_api/transactions/hanging?olderThanMs=0');
  assert.deepEqual(hanging.body.hanging, [], 'its coordinator will end it');

  const abort = '/_api/transactions/payments/abort';
  const preview = await web.request(`${abort}?dryRun=true`, { method: 'POST' });
  assert.match(preview.body.command, /^chronik transaction abort payments/);
  assert.match(preview.body.effects[2], /They get the 1 record that wait.*reader has read up to there/);
  assert.equal((await web.request('/_api/transactions')).body.total, 1, 'the preview has changed nothing');
  assert.equal((await web.request(abort, { method: 'POST' })).status, 200);
  assert.equal((await web.request('/_api/transactions')).body.total, 0);
  assert.equal(await producer.end(true), ErrorCode.PRODUCER_FENCED);
  assert.equal((await web.request(abort, { method: 'POST' })).status, 409, 'it has ended meanwhile');
  producer.close();

  const idle = await web.request('/_api/transactions?idle=true&filter=pay');
  assert.deepEqual([idle.body.total, idle.body.transactions[0].state], [1, 'EMPTY']);
});

test('a transaction is aborted in one partition', async () => {
  const producer = await TransactionalClient.start(web.chronik.port, 'lost', 2);
  assert.equal(await producer.produce('orders', 0, 'open'), 0);
  const { body } = await web.request('/_api/transactions');
  const { startOffset } = body.transactions[0].partitions[0];
  const place = { topic: 'orders', partition: 0, startOffset };
  const abort = (path: string, wanted: object) => web.request(path, { method: 'POST', body: wanted });
  const preview = await abort('/_api/transactions/hanging?dryRun=true', place);
  assert.match(preview.body.command, /transaction abort --topic orders --partition 0 --start-offset \d+/);
  assert.equal((await abort('/_api/transactions/hanging', place)).status, 200);
  assert.equal((await abort('/_api/transactions/hanging', place)).status, 404);
  assert.equal((await abort('/_api/transactions/hanging', { topic: 'orders' })).status, 400);
  assert.equal((await abort('/_api/transactions/absent/abort', {})).status, 404);
  producer.close();
});
