import assert from 'node:assert/strict';
import { after, before, it } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { queryCondition, valueCondition } from '../../../ui/src/pages/topic/messages/conditions.ts';
import { kindOf } from '../../../ui/src/query/syntax.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

const VALUES = [
  '{"id":104242,"status":"failed","total":499.9,"customer":{"name":"Anna \\"A\\" Smith"},"note":null}',
  '{"id":1042420,"status":"failed again","total":500,"note":"x"}',
  '{"id":9007199254740993,"status":"paid","total":-5,"lines":[{"id":104242}]}',
  'level=error disk full',
  '{"id":"A-104242","_id":{"$oid":"abc"},"_key":1,"a (b)":true,"trace-id":"x","NOT":2,"1st":3,"zip":{"id":"104242 Berlin"}}',
];

let web: TestWeb;
before(async () => {
  web = await startWeb([messagesModule, searchModule], {
    topics: ['orders', 'numbers', 'codes', 'padded', { name: 'long', partitions: 2 }],
  });
  const records = VALUES.map((value, index) => ({ value: Buffer.from(value), timestamp: 1_700_000_000_000 + index }));
  await sendRecords(web.services.kafka, { topic: 'orders', partition: 0 }, records);
});
after(() => web[Symbol.asyncDispose]());

const read = (query: Record<string, string>, topic = 'orders') =>
  web.request(`/_api/topics/${topic}/records?${new URLSearchParams({ order: 'oldest', ...query })}`);

it('finds the same records with a query in Find and in Search', async () => {
  for (const [text, expected] of [
    ['status:failed', [0, 1]],
    ["status == 'failed'", [0]],
    ['total > 499.9', [1]],
    ['total:>499.9', [1]],
    ['total:(>=0 AND <500) total:[400 TO *]', [0]],
    ['status.keyword:"failed"', [0]],
    ['total = -5', [2]],
    ['"id": 104242', [0, 2]],
    ['"id": 9007199254740992', []],
    ['"name": "Anna \\"A\\" Smith",', [0]],
    ['value.id = 104242', [0]],
    ['total >= 0 && note == null', [0]],
    ['status != paid offset < 3', [0, 1]],
    ['total < 0 || total > 499.9', [1, 2]],
    ['level=error', [3]],
    ['full disk', [3]],
    ['id != 104242 note != undefined', [1]],
    ['total == 500.0', [1]],
    ['status:paid OR (NOT _exists_:total)', [2, 3, 4]],
    // A click on a value.
    [queryCondition('_id.$oid', '"abc"'), [4]],
    [queryCondition('_key', '1'), [4]],
    [queryCondition('a (b)', 'true'), [4]],
    [queryCondition('trace-id', '"x"'), [4]],
    [queryCondition('NOT', '2'), [4]],
    [queryCondition('1st', '3'), [4]],
  ] as const) {
    const found = (await read({ query: text })).body.records.map(({ offset }: { offset: number }) => offset);
    assert.deepEqual(found, expected, text);
    for (const isScored of [false, true]) {
      const body = { query: { chronik_query: { query: text } }, sort: [isScored ? '_score' : 'offset'] };
      const { hits } = (await web.request('/orders/_search', { method: 'POST', body })).body.hits;
      const searched = hits.map(({ _source }: { _source: { offset: number } }) => _source.offset);
      assert.deepEqual(searched.sort(), expected, `${text}, sorted by ${body.sort}`);
    }
  }
});

it('runs a comparison as a query in Find, which does not take "007" for 7', async () => {
  const records = ['7', '"7"', '"007"'].map((code) => ({ value: Buffer.from(`{"code":${code}}`) }));
  await sendRecords(web.services.kafka, { topic: 'codes', partition: 0 }, records);
  const text = 'value.code == 7';
  assert.equal(kindOf(text), 'q');
  assert.equal((await read({ query: text }, 'codes')).body.records.length, 2);
  assert.equal((await read({ filter: text }, 'codes')).body.records.length, 3, 'JavaScript stays as it is');
});

it('takes a text with leading zeros for no number', async () => {
  const codes = ['7', '"7"', '"007"', '"007 x"', '-7.5', '"-07.5"', '"-0745"', '["007"]', '[7]'];
  const records = codes.map((code) => ({ value: Buffer.from(`{"code":${code},"in":{"deep":${code}}}`) }));
  await sendRecords(web.services.kafka, { topic: 'padded', partition: 0 }, records);
  const offsetsOf = async (query: Record<string, string>): Promise<number[]> =>
    (await read(query, 'padded')).body.records.map(({ offset }: { offset: number }) => offset);
  for (const [text, expected] of [
    ['code == "007"', [2, 7]],
    ["value.code === '007'", [2, 7]],
    ['code="007" offset < 5', [2]],
    ['code != "007"', [0, 1, 3, 4, 5, 6, 8]],
    ['"deep": "007",', [2, 7]],
    ['(code == "-07.5" || code == "7")', [0, 1, 5, 8]],
    ['code == 007', [0, 2, 7, 8]],
    ['offset == "007"', [7]],
  ] as const) {
    assert.equal(kindOf(text), 'q', text);
    assert.deepEqual(await offsetsOf({ query: text }), expected, text);
    const body = { query: { chronik_query: { query: text } } };
    const { hits } = (await web.request('/padded/_search', { method: 'POST', body })).body.hits;
    assert.deepEqual(hits.map(({ _source }: { _source: { offset: number } }) => _source.offset).sort(), expected, text);
  }
  assert.deepEqual(await offsetsOf({ filter: valueCondition(['code'], '"007"') }), [2], 'a click on the value');
});

it('reads only the times, offsets and partitions that a query allows, as Search does', async () => {
  for (const partition of [0, 1])
    for (let batch = 0; batch < 10; batch++) {
      // The last batch is older than those before.
      const records = Array.from({ length: 100 }, () => ({
        value: Buffer.from('word'),
        timestamp: 1.7e12 + (batch % 9) * 1_000,
      }));
      await sendRecords(web.services.kafka, { topic: 'long', partition }, records);
    }
  const find = async (query: string, isolation: string): Promise<readonly [hits: number, bytes: number]> => {
    const parameters = new URLSearchParams({ query, isolation, limit: '1000' });
    const text = await (await fetch(`${web.url}/_api/topics/long/records/search?${parameters}`)).text();
    const { hits, scannedBytes } = JSON.parse(text.trim().split('\n').at(-1)!).progress;
    return [hits, scannedBytes];
  };
  for (const isolation of ['read_committed', 'read_uncommitted']) {
    const [, allBytes] = await find('nothing', isolation);
    for (const [query, count] of [
      ['word timestamp >= 1700000008000', 200],
      ['offset >= 150 offset < 160', 20],
      ['partition:1 offset < 300', 300],
      ['timestamp > 2030-01-01', 0],
    ] as const) {
      const [hits, bytes] = await find(query, isolation);
      assert.equal(hits, count, query);
      assert.ok(bytes < allBytes / 4, `${query}: ${bytes} of ${allBytes} bytes`);
    }
  }
});

it('refuses a chronik_query without a text, or with a very long one', async () => {
  for (const clause of [{}, { query: 'a '.repeat(5_001) }, { query: 'a', fields: ['b'] }]) {
    const body = { query: { chronik_query: clause } };
    assert.equal((await web.request('/orders/_search', { method: 'POST', body })).status, 400);
  }
});

it('keeps the meaning of search, and refuses a wrong query or two kinds of filter', async () => {
  assert.deepEqual((await read({ search: 'status:failed' })).body.records, []);
  const wrong = await read({ query: '(status:failed' });
  assert.deepEqual([wrong.status, /a bracket that is not closed/.test(wrong.body.error)], [400, true]);
  assert.equal((await read({ query: 'a', search: 'b' })).status, 400);
});

it('matches values in the format that the request names', async () => {
  await sendRecords(web.services.kafka, { topic: 'numbers', partition: 0 }, [{ value: Buffer.from('AB') }]);
  assert.equal((await read({ query: 'value:16706', valueFormat: 'int16' }, 'numbers')).body.records.length, 1);
  assert.equal((await read({ query: 'value:16706' }, 'numbers')).body.records.length, 0);
});
