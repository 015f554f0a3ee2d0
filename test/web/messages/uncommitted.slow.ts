import assert from 'node:assert/strict';
import { after, before, it } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { eventually } from '../../support/patience.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

const ALL = 'isolation=read_uncommitted';

let web: TestWeb;
let producer: TransactionalClient;
const send = (value: string) =>
  sendRecords(web.services.kafka, { topic: 'orders', partition: 0 }, [
    { value: Buffer.from(value), timestamp: Date.now() },
  ]);
const ask = (path: string) => web.request(`/_api/topics/orders/${path}`);
const offsets = (records: readonly { offset: number }[]) => records.map(({ offset }) => offset);

// Offset 1 is the marker of the aborted transaction.
before(async () => {
  web = await startWeb([messagesModule], { topics: ['orders'] });
  producer = await TransactionalClient.start(web.chronik.port, 'shop', 2);
  assert.equal(await producer.produce('orders', 0, 'word aborted'), 0);
  assert.equal(await producer.end(false), 0);
  await eventually(async () => (await ask('records')).body.newer.endsWith('.2'), 'the marker is written');
  await send('word committed');
  assert.equal(await producer.produce('orders', 0, 'word open'), 0);
  await send('word behind');
});
after(async () => {
  producer.close();
  await web[Symbol.asyncDispose]();
});

it('lists, finds and exports uncommitted records only on request', async () => {
  for (const filter of ['', 'search=word', 'query=word']) {
    assert.deepEqual(offsets((await ask(`records?${filter}`)).body.records), filter === '' ? [2] : [4, 2]);
    assert.deepEqual(offsets((await ask(`records?${ALL}&${filter}`)).body.records), [4, 3, 2, 0]);
    assert.deepEqual(offsets((await ask(`records/export?format=json&${filter}`)).body), [2, 4]);
    assert.deepEqual(
      offsets((await ask(`records/export?format=json&from=earliest&${ALL}&${filter}`)).body),
      [0, 2, 3, 4],
    );
  }
  const { older } = (await ask(`records?limit=1&${ALL}`)).body;
  assert.deepEqual(offsets((await ask(`records?cursor=${older}&${ALL}`)).body.records), [3, 2, 0]);
});

it('finds the committed records behind an open transaction', async () => {
  const find = async (query: string) => {
    const text = await (await fetch(`${web.url}/_api/topics/orders/records/search?${query}`)).text();
    const lines = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    return { ...lines.at(-1), found: offsets(lines.flatMap(({ records }) => records)) };
  };
  for (const filter of ['search=word', 'query=word', 'query=word timestamp > now-1h', 'filter=offset >= 0']) {
    const newest = await find(filter);
    assert.deepEqual([newest.found, newest.isComplete, newest.warnings], [[4, 2], true, undefined], filter);
    assert.match(newest.newer, /\.3$/);
    const oldest = await find(`${filter}&from=earliest`);
    assert.deepEqual(oldest.found, [2, 4], filter);
    assert.match(oldest.warnings.join(), /open transaction.* offset 3 of partition 0/);
    const { older } = await find(`${filter}&limit=1`);
    assert.deepEqual((await find(`${filter}&cursor=${older}`)).found, [2], filter);
  }
});

it('keeps the cursor for newer pages before an open transaction, whose records may still come', async () => {
  assert.match((await ask('records?query=word')).body.newer, /\.3$/);
  const { records, newer, warnings } = (await ask('records?query=word&from=earliest')).body;
  assert.deepEqual(offsets(records), [2]);
  assert.match(newer, /\.3$/);
  assert.match(warnings.join(), /lacks up to 1 record of orders behind an open transaction/);
});

it('says why a single record is not committed', async () => {
  assert.match((await ask('records/0/4')).body.error, /an open transaction holds back the records from offset 3 on/);
  assert.match((await ask('records/0/0')).body.error, /its transaction was aborted/);
  assert.match((await ask(`records/0/1?${ALL}`)).body.error, /marker .* The next one is at 2/);
  const states = [];
  for (const offset of [0, 2, 3, 4]) {
    const { status, body } = await ask(`records/0/${offset}?${ALL}`);
    states.push(status === 200 && body.uncommitted);
  }
  assert.deepEqual(states, ['aborted', undefined, 'held', 'held']);
});

it('follows uncommitted records that match a query', async () => {
  const response = await fetch(`${web.url}/_api/topics/orders/tail?query=live&${ALL}`);
  await send('other');
  await send('live');
  let text = '';
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (text.includes('"live"')) break;
  }
  assert.deepEqual(text.match(/"value":"\w+"/g), ['"value":"live"']);
});
