import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { commitOffsets, KafkaClient } from '../../../src/client/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { connect } from './support.ts';

const SCHEMA = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}';

let chronik: Chronik;
let admin: Awaited<ReturnType<typeof connect>>;
let alice: typeof admin;

function send(path: string, body: string, headers: Record<string, string> = {}): Promise<Response> {
  const all = { authorization: `Basic ${btoa('admin:x')}`, 'content-type': 'application/json', ...headers };
  return fetch(`${chronik.consoleUrl}${path}`, { method: 'POST', headers: all, body });
}

async function post(path: string, body: object | string): Promise<void> {
  const response = await send(path, typeof body === 'string' ? body : JSON.stringify(body));
  assert.ok(response.ok, await response.text());
}

before(async () => {
  chronik = await Chronik.start({
    topics: ['orders', 'salaries', 'subjects', 'large', 'held'].map((name) => ({ name, partitions: 1 })),
    consolePort: 0,
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="x" user_alice="x";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
    },
  });
  const orders = [1, 2, 3, 4, 5].map((total) => ({ value: { total, status: total % 2 === 0 ? 'failed' : 'paid' } }));
  await post('/_api/topics/orders/records', { records: orders });
  await post('/_api/topics/salaries/records', '{"value":{"amount":9007199254740993,"status":"failed"}}');
  await post('/_api/topics/subjects/records', { value: { status: 'failed' } });
  for (let count = 0; count < 2; count++) await post('/_api/topics/large/records', { value: 'x '.repeat(300_000) });
  await post('/subjects/shop%2Forders/versions', { schema: SCHEMA });
  await post('/_api/access/acls', {
    principal: 'alice',
    operation: 'Read',
    resourceType: 'Topic',
    resourceName: 'orders',
  });
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }], 'test');
  await commitOffsets(kafka, 'billing/eu?', 'orders', [{ partition: 0, after: 2 }]);
  kafka.close();
  admin = await connect(chronik.consoleUrl!, 'admin', 'auto');
  alice = await connect(chronik.consoleUrl!, 'alice');
});
after(async () => {
  await Promise.all([admin?.client.close(), alice?.client.close()]);
  await chronik.stop();
});

test('clients of the newest protocol and of that of 2025 get the same read-only tools', async () => {
  assert.notEqual(admin.client.getNegotiatedProtocolVersion(), alice.client.getNegotiatedProtocolVersion());
  const { tools } = await admin.client.listTools();
  assert.equal(tools.length, 15);
  assert.ok(tools.every(({ annotations }) => annotations?.readOnlyHint === true));
  assert.deepEqual(
    (await alice.client.listTools()).tools.map(({ name }) => name),
    tools.map(({ name }) => name),
  );
});

test('saved queries are listed and run with the rights of the caller', async () => {
  const headers = { authorization: `Basic ${btoa('admin:x')}`, 'content-type': 'application/json' };
  for (const topics of ['orders', 'salaries']) {
    const body = JSON.stringify({ topics, search: 'status:failed' });
    assert.ok((await fetch(`${chronik.consoleUrl}/_api/queries/${topics}`, { method: 'PUT', headers, body })).ok);
  }
  const { queries } = await alice.call('list_saved_queries');
  assert.deepEqual([queries.length, queries[0].name], [1, 'orders']);
  const { rows, incomplete } = await alice.call('run_saved_query', { name: 'orders', limit: 1 });
  assert.deepEqual([rows[0].value.total, incomplete], [4, ['There are more rows: raise limit.']]);
});

test('topics are listed in pages, and described', async () => {
  const first = await admin.call('list_topics', { filter: 's', sort: '-records', limit: 1 });
  assert.equal(first.topics[0].name, 'orders');
  assert.deepEqual(first.incomplete, [`These are entries 1 to 1 of ${first.total}. Continue with offset=1.`]);
  assert.equal((await admin.call('list_topics')).incomplete, undefined);
  const { summary, partitions, groups, settings, incomplete } = await admin.call('describe_topic', { topic: 'orders' });
  assert.deepEqual(
    [summary.records, partitions.length, groups[0].lag, settings['cleanup.policy'], incomplete],
    [5, 1, 3, 'delete', undefined],
  );
});

test('the cursor leads through all records in both orders, and only the last page is complete', async () => {
  for (const [order, expected] of [
    ['newest', [4, 3, 2, 1, 0]],
    ['oldest', [0, 1, 2, 3, 4]],
  ] as const) {
    let page = await admin.call('read_records', { topic: 'orders', order, limit: 3 });
    const records = [...page.records];
    assert.match(page.incomplete[0], /More records follow/);
    page = await admin.call('read_records', { topic: 'orders', cursor: page.next, limit: 2 });
    assert.deepEqual([page.incomplete, page.next], [undefined, null]);
    assert.deepEqual(
      [...records, ...page.records].map(({ offset }) => offset),
      expected,
    );
  }
});

test('large numbers keep their digits', async () => {
  for (const [tool, input] of [
    ['read_records', { topic: 'salaries' }],
    ['find_records', { topic: 'salaries', text: 'failed' }],
    ['get_record', { topic: 'salaries', partition: 0, offset: 0 }],
    ['search', { topics: 'salaries', query: 'failed' }],
    ['sql', { query: 'select amount from salaries' }],
  ] as const)
    assert.match(await admin.text(tool, input), /"amount":9007199254740993\b/, tool);
});

test('get_key has the current record of a key, and says when a history is cut', async () => {
  await post('/_api/topics/subjects/records', { records: [1, 2].map((value) => ({ key: '42', value })) });
  assert.equal((await admin.call('get_key', { topic: 'subjects', key: 42 })).record.value, '2');
  const { records, incomplete } = await admin.call('get_key', { topic: 'subjects', key: '42', history: 1 });
  assert.deepEqual([records.length, incomplete], [1, ['Older records are left out.']]);
});

test('a value that is cut says so, and a result beyond the limit is refused', async () => {
  assert.match((await admin.call('read_records', { topic: 'large' })).incomplete[0], /values are cut/);
  assert.equal((await admin.call('get_record', { topic: 'large', partition: 0, offset: 0 })).value.length, 600_000);
  assert.match(
    await admin.refusal('read_records', { topic: 'large', maxLength: 1_000_000 }),
    /larger than 1 MB.*maxLength/,
  );
});

test('a scan reports its limit, and records for which the condition fails', async () => {
  const all = await admin.call('find_records', { topic: 'orders', condition: 'value.total > 3' });
  assert.deepEqual([all.records.length, all.incomplete, all.next], [2, undefined, null]);
  const first = await admin.call('find_records', { topic: 'orders', text: 'failed', limit: 1 });
  assert.match(first.incomplete[0], /more records may match/);
  const rest = await admin.call('find_records', { topic: 'orders', text: 'failed', cursor: first.next });
  assert.deepEqual([first.records[0].offset, rest.records[0].offset, rest.records.length], [3, 1, 1]);
  const faulty = await admin.call('find_records', { topic: 'orders', condition: 'missing(value)' });
  assert.match(faulty.incomplete[0], /fails for 5 records/);
});

test('a group comes with the reason for its lag, and a subject with its schema', async () => {
  const { groups } = await admin.call('list_groups');
  assert.deepEqual([groups[0].group, groups[0].lag, groups[0].problem], ['billing/eu?', 3, 'no consumer runs']);
  assert.match((await admin.call('describe_group', { group: 'billing/eu?' })).findings[0].text, /no consumer/i);
  assert.equal((await admin.call('list_schemas')).subjects[0].subject, 'shop/orders');
  assert.equal((await admin.call('get_schema', { subject: 'shop/orders' })).schema, SCHEMA);
});

test('search and SQL say when there are more hits, buckets or rows', async () => {
  const aggregations = { states: { terms: { field: 'status.keyword', size: 1 } } };
  const found = await admin.call('search', {
    topics: 'orders',
    query: 'total:>0',
    size: 2,
    fields: ['value.total'],
    aggregations,
  });
  assert.deepEqual(found.hits.hits[0]._source, { value: { total: 5 } });
  assert.match(found.incomplete.join(), /from=2.*more values than buckets/);
  const named = await admin.call('search', { topics: 'subjects', query: 'failed' });
  assert.deepEqual([named.hits.total.value, named.incomplete], [1, undefined]);
  const rows = await admin.call('sql', { query: 'select total from orders order by total', limit: 2 });
  assert.deepEqual(rows.rows, [{ total: 1 }, { total: 2 }]);
  assert.match(rows.incomplete[0], /first 2 rows/);
});

test('records behind an open transaction are found by queries, and otherwise reported as missing', async () => {
  await post('/_api/topics/held/records', { value: { status: 'early' } });
  const producer = await TransactionalClient.start(chronik.port, 'open', 2);
  assert.equal(await producer.produce('held', 0, '{"status":"open"}'), 0);
  await post('/_api/topics/held/records', { value: { status: 'late' } });
  const notes = async (): Promise<string[]> => {
    const results = await Promise.all([
      admin.call('read_records', { topic: 'held' }),
      admin.call('find_records', { topic: 'held', text: 'late' }),
      admin.call('search', { topics: 'hel*', query: 'late' }),
      admin.call('sql', { query: 'select count(*) from held' }),
    ]);
    return results.flatMap(({ incomplete = [] }) => incomplete);
  };
  assert.deepEqual(await notes(), ['An open transaction hides the newest records of held in the partitions 0.']);
  assert.equal((await admin.call('find_records', { topic: 'held', text: 'late' })).records.length, 1);
  assert.equal((await admin.call('search', { topics: 'hel*', query: 'late' })).hits.total.value, 1);
  const open = { topic: 'held', partition: 0, offset: 1 };
  assert.match(await admin.refusal('get_record', open), /isolation=read_uncommitted/);
  assert.equal((await admin.call('get_record', { ...open, isolation: 'read_uncommitted' })).uncommitted, 'held');
  assert.equal(await producer.end(true), 0);
  producer.close();
  await eventually(async () => (await notes()).length === 0, 'complete results');
});

test('search and find_records take the queries of the console, and a text that looks like one gets a hint', async () => {
  const [topic, partitions] = ['orders', [0]];
  for (const query of ['offset > 0', 'offset:>0', 'offset != 0']) {
    const { hits } = await admin.call('search', { topics: topic, query: `partition == 0 ${query}` });
    const { records } = await admin.call('find_records', { topic, partitions, query });
    const all = await admin.call('read_records', { topic, partitions: 0 });
    assert.deepEqual([hits.total.value, records.length], [all.records.length - 1, all.records.length - 1], query);
  }
  const { incomplete } = await admin.call('find_records', { topic, text: 'status:failed' });
  assert.match(incomplete[0], /pass it as "query"/);
});

test('wrong input and the limits of the routes are errors that say what to do', async () => {
  assert.match(await admin.refusal('read_records', { topic: 'orders', limit: 1_001 }), /limit.*1000/);
  assert.match(await admin.refusal('read_records', { topic: 'orders', lmit: 1 }), /lmit/);
  assert.match(await admin.refusal('read_records', { topic: 'nothing' }), /nothing/);
  assert.match(await admin.refusal('find_records', { topic: 'orders' }), /either text or condition/);
  assert.match(await admin.refusal('search', { query: 'a', size: 10_001 }), /10,?000/);
  assert.match(await admin.refusal('sql', { query: 'select totl from orders' }), /did you mean total/);
  await admin.refusal('sql', { query: 'delete from orders' });
});

test('a user who may read one topic gets nothing of the others', async () => {
  assert.equal((await alice.call('read_records', { topic: 'orders' })).records.length, 5);
  const described = await alice.call('describe_topic', { topic: 'orders' });
  assert.deepEqual(described.groups, []);
  assert.match(described.incomplete.join(), /The settings are missing/);
  for (const [tool, input] of [
    ['list_topics', { internal: true }],
    ['list_groups', {}],
    ['search', { query: 'failed' }],
    ['sql', { query: 'select * from chronik.topics' }],
  ] as const)
    assert.doesNotMatch(await alice.text(tool, input), /salaries|billing/, tool);
  for (const [tool, input] of [
    ['describe_topic', { topic: 'salaries' }],
    ['read_records', { topic: 'salaries' }],
    ['find_records', { topic: 'salaries', text: 'failed' }],
    ['get_record', { topic: 'salaries', partition: 0, offset: 0 }],
    ['search', { topics: 'salaries', query: 'failed' }],
    ['sql', { query: 'select * from salaries' }],
    ['sql', { query: 'select * from salaries__current' }],
    ['search', { topics: 'salaries', query: 'failed', current: true }],
    ['get_key', { topic: 'salaries', key: 'a' }],
    ['describe_group', { group: 'billing/eu?' }],
    ['list_schemas', {}],
    ['get_schema', { subject: 'shop/orders' }],
  ] as const)
    assert.doesNotMatch(await alice.refusal(tool, input), /9007199254740993/, tool);
});

test('a client without a valid login, and a page of another site, are refused', async () => {
  await assert.rejects(connect(chronik.consoleUrl!));
  await assert.rejects(connect(chronik.consoleUrl!, 'mallory'));
  const list = '{"jsonrpc":"2.0","id":1,"method":"tools/list"}';
  const accept = 'application/json, text/event-stream';
  assert.equal((await send('/mcp', list, { accept })).status, 200);
  assert.equal((await send('/mcp', list, { accept, origin: 'http://other.example' })).status, 403);
});
