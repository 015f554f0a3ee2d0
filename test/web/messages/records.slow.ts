import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

const START_MS = 1_700_000_000_000;

let web: TestWeb;
before(async () => {
  web = await startWeb([messagesModule], { topics: ['orders', 'mixed', 'written', 'large'] });
  const lines = Array.from({ length: 120 }, (_, index) =>
    JSON.stringify({
      key: `k${index}`,
      value: { total: index, country: index % 2 === 0 ? 'DE' : 'FR' },
      headers: { source: index % 3 === 0 ? 'web' : 'app' },
      partition: 0,
      timestamp: START_MS + index * 1_000,
    }),
  );
  await send('orders', lines.join('\n'));
});
after(() => web[Symbol.asyncDispose]());

async function send(topic: string, body: string | Buffer, type = 'application/x-ndjson') {
  const response = await fetch(`${web.url}/_api/topics/${topic}/records`, {
    method: 'POST',
    body: typeof body === 'string' ? body : new Uint8Array(body),
    headers: { 'content-type': type },
  });
  // biome-ignore lint/suspicious/noExplicitAny: tests look into it
  return { status: response.status, body: (await response.json()) as any };
}

async function text(path: string): Promise<string> {
  const bytes = await (await fetch(`${web.url}/_api/topics/${path}`)).arrayBuffer();
  return Buffer.from(bytes).toString();
}

const read = async (query: string) => (await web.request(`/_api/topics/orders/records?${query}`)).body;
const offsets = (page: { records: { offset: number }[] }) => page.records.map(({ offset }) => offset);

describe('reading records', () => {
  it('begins with the newest and goes on in both directions', async () => {
    const first = await read('limit=50');
    assert.deepEqual(
      offsets(first),
      Array.from({ length: 50 }, (_, index) => 119 - index),
    );
    const second = await read(`limit=50&cursor=${first.older}`);
    assert.equal(offsets(second)[0], 69);
    const third = await read(`limit=50&cursor=${second.older}`);
    assert.deepEqual([offsets(third).at(-1), third.older], [0, null]);
    assert.deepEqual(offsets(await read(`limit=50&cursor=${first.newer}`)), []);
    assert.deepEqual(offsets(await read(`limit=2&cursor=${second.newer}`)), [70, 71]);
  });

  it('begins at an offset or a time', async () => {
    assert.deepEqual(offsets(await read('offset=10&limit=2')), [10, 11]);
    assert.deepEqual(offsets(await read(`timestamp=${START_MS + 5_500}&limit=2`)), [6, 7]);
    const time = new Date(START_MS + 5_500).toISOString();
    assert.deepEqual(offsets(await read(`timestamp=${time}&order=newest&limit=2`)), [5, 4]);
    assert.equal((await web.request('/_api/topics/orders/records?timestamp=soon')).status, 400);
    assert.equal((await web.request('/_api/topics/nothing/records')).status, 404);
  });

  it('returns only matches of a filter, and counts hits', async () => {
    const query = encodeURIComponent("value.total > 10 && headers.source == 'web' && value.country === 'FR'");
    const page = await read(`limit=3&filter=${query}`);
    assert.deepEqual(offsets(page), [117, 111, 105]);
    assert.deepEqual(offsets(await read(`limit=2&filter=${query}&cursor=${page.older}`)), [99, 93]);
    const texts = await read('search=k11&order=oldest');
    assert.deepEqual(offsets(texts), [11, 110, 111, 112, 113, 114, 115, 116, 117, 118, 119]);
  });

  it('says where a filter is wrong', async () => {
    const wrong = await read(`filter=${encodeURIComponent('value.total >\n>> 3')}`);
    assert.match(wrong.error, /the filter: .* \(line 2, column 1\)/);
  });

  it('reports progress and faults while it searches', async () => {
    const filter = encodeURIComponent('value.total > 50 ? value.nothing.at : value.total == 7');
    const found = await text(`orders/records/search?filter=${filter}`);
    const lines = found
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const last = lines.at(-1);
    assert.deepEqual(lines.flatMap(offsets), [7]);
    assert.deepEqual([last.isComplete, last.older, last.progress.totalRecords], [true, null, 120]);
    assert.deepEqual([last.faults.count, last.faults.first.line, last.faults.first.partition], [69, 1, 0]);
  });

  it('keeps exact numbers, and cuts long values', async () => {
    await send(
      'mixed',
      `{"value":{"id":9007199254740993,"price":1.000000000000000001}}\n{"value":"${'x'.repeat(2_000)}"}`,
    );
    const page = await text('mixed/records?maxLength=1000&order=oldest');
    assert.match(page, /"value":\{"id":9007199254740993,"price":1.000000000000000001\}/);
    assert.match(page, /"value":"x{1000}","valueTruncated":true/);
    const single = await web.request('/_api/topics/mixed/records/0/1');
    assert.equal(single.body.value.length, 2_000);
    const raw = await fetch(`${web.url}/_api/topics/mixed/records/0/0?raw=value`);
    assert.equal(await raw.text(), '{"id":9007199254740993,"price":1.000000000000000001}');
    assert.equal((await web.request('/_api/topics/mixed/records/0/77')).status, 404);
  });

  it('marks a large value of which a page has only the beginning, and returns it whole if it fits', async () => {
    const value = 'a b '.repeat(100_000);
    await send('large', JSON.stringify({ value }));
    const read = async (query: string) => (await web.request(`/_api/topics/large/records${query}`)).body.records[0];
    assert.equal((await read('')).valueTruncated, true);
    const whole = await read('?maxLength=400000');
    assert.ok(whole.value === value && whole.valueTruncated === undefined);
  });
});

describe('sending records', () => {
  it('takes keys, values, headers and bytes, and returns their places', async () => {
    const records = [
      { key: 'a', value: 'text', headers: { h: 'v' } },
      { key: 'a', value: null },
      {
        valueBase64: '/wE=',
        headers: [
          { key: 'x', value: '1' },
          { key: 'x', value: '2' },
        ],
      },
      { value: { a: 1 }, valueFormat: 'cbor' },
    ];
    const sent = await web.request('/_api/topics/written/records', { method: 'POST', body: { records } });
    assert.equal(sent.status, 200, JSON.stringify(sent.body));
    assert.deepEqual(
      sent.body.offsets.map((each: { offset: number }) => each.offset),
      [0, 1, 2, 3],
    );
    const { records: found } = (await web.request('/_api/topics/written/records?order=oldest')).body;
    assert.deepEqual(
      found.map((each: { valueFormat: string }) => each.valueFormat),
      ['text', 'null', 'binary', 'cbor'],
    );
    assert.deepEqual(found[2].headerList, [
      { name: 'x', value: '1' },
      { name: 'x', value: '2' },
    ]);
    assert.deepEqual(found[3].value, { a: 1 });
  });

  it('imports a file as people save it', async () => {
    const text = '\ufeff{"value":"ü1"}\r\n\r\n{"value":"ü2"}\r\n';
    for (const bytes of [Buffer.from(text), Buffer.from(text, 'utf16le')]) {
      const sent = await send('written', bytes);
      assert.equal(sent.body.offsets?.length, 2, JSON.stringify(sent.body));
      const { partition, offset } = sent.body.offsets[1];
      assert.equal((await web.request(`/_api/topics/written/records/${partition}/${offset}`)).body.value, 'ü2');
    }
  });

  it('names the line that is wrong, and sends nothing', async () => {
    const before = (await web.request('/_api/topics/written/records?limit=1')).body.records[0].offset;
    for (const [text, message] of [
      ['{"value":1}\n\n{"value":1', /^line 3: this is no JSON/],
      ['{"value":1}\n{"vale":1}', /^line 2: a record has no field "vale"/],
      ['{"value":1}\n{"value":1,"partition":9}', /^line 2: written has no partition 9/],
      ['{"value":"x","valueSchemaId":5}', /^line 1: value: the registry has no schema 5/],
    ] as const) {
      const sent = await send('written', text);
      assert.equal(sent.status, 400);
      assert.match(sent.body.error, message);
    }
    assert.match(
      (await send('written', Buffer.from('{"value":1}\n\xff\n', 'latin1'))).body.error,
      /^line 2 is not UTF-8/,
    );
    assert.equal((await web.request('/_api/topics/written/records?limit=1')).body.records[0].offset, before);
  });
});

describe('exporting records', () => {
  it('writes what can be imported again', async () => {
    const exported = await text('written/records/export?order=oldest&limit=4');
    const sent = await send('mixed', exported);
    assert.equal(sent.body.offsets?.length, 4, JSON.stringify(sent.body));
    const again = await text('mixed/records/export?order=oldest&offset=2');
    const content = (each: string) => each.replaceAll(/"topic":"\w+","partition":0,"offset":\d+,/g, '');
    assert.equal(content(again), content(exported));
    const list = await web.request('/_api/topics/orders/records/export?format=json');
    assert.equal(list.body.length, 120);
  });

  it('keeps formulas from spreadsheets', async () => {
    await send('mixed', '{"key":"-5","value":"=HYPERLINK(\\"http://x\\")"}\n{"key":"+a","value":"1,2"}');
    const csv = await text('mixed/records/export?format=csv&limit=2');
    const [heading, second, first] = csv.split('\r\n');
    assert.equal(heading, '\ufeffpartition,offset,timestamp,key,value,headers');
    assert.match(first!, /,'\+a,"1,2",$/);
    assert.match(second!, /,-5,"'=HYPERLINK\(""http:\/\/x""\)",$/);
  });
});
