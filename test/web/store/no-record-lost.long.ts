// A record is in the answer, or the answer fails. TestStore compares each answer with that of a scan.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { eventually } from '../../support/patience.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { json, TestStore } from './support/test-store.ts';

let store: TestStore;
before(async () => {
  store = await TestStore.start();
});
after(() => store[Symbol.asyncDispose]());

const SUM = { size: 0, aggs: { sum: { sum: { field: 'n' } } } };
const numbersIn = ({ hits }: { hits: { hits: { _source: { value: { n: number } } }[] } }): number[] =>
  hits.hits.map(({ _source }) => _source.value.n).sort((a, b) => a - b);

test('an open transaction hides only its own records', async () => {
  await store.create('payments');
  await store.send('payments', [json({ n: 1 })]);
  await store.covers('payments');
  const { port } = store.disk.server.kafka;
  const [open, other] = [
    await TransactionalClient.start(port, 'open', 2),
    await TransactionalClient.start(port, 'other', 2),
  ];
  await other.produce('payments', 0, '{"n":2}');
  await open.produce('payments', 0, '{"n":1000}');
  await other.produce('payments', 0, '{"n":4}');
  await other.end(true);
  await other.produce('payments', 0, '{"n":2000}');
  await store.send('payments', [json({ n: 8, note: 'late' })]);
  await other.end(false);
  await open.produce('payments', 0, '{"n":4000}');
  await store.send('payments', [json({ n: 16 })]);
  await eventually(async () => (await store.ask('/payments/_count')).count === 5, 'the markers');
  assert.deepEqual((await store.sql('select sum(n), max(note) from payments')).rows, [['31', 'late']]);
  assert.equal((await store.search('payments', SUM)).answer.aggregations.sum.value, 31);
  assert.deepEqual(numbersIn(await store.ask('/payments/_search?q=offset:>1+AND+timestamp:>now-1h')), [4, 8, 16]);

  const pit = { id: (await store.ask('/payments/_pit', {})).id };
  const first = await store.ask('/payments/_search?scroll=1m', { size: 2 });
  await open.end(true);
  await eventually(async () => (await store.ask('/payments/_count')).count === 7, 'the commit');
  await store.covers('payments');
  assert.deepEqual(numbersIn(await store.ask('/_search', { pit })), [1, 2, 4, 8, 16]);
  assert.deepEqual(numbersIn(await store.ask('/_search/scroll', { scroll_id: first._scroll_id })), [4, 8]);
  for (const client of [open, other]) client.close();
});

test('a value that cannot be decoded fails a sum, unless a partial result is allowed', async () => {
  const values = {
    unknown: Buffer.of(0, 0, 0, 0, 99, 2),
    cut: Buffer.from('{"level":"error","n":10'),
    opaque: Buffer.of(255, 1),
  };
  for (const [topic, value] of Object.entries(values)) {
    await store.create(topic);
    await store.send(topic, [json({ level: 'error', n: 5 }), { value }, json({ level: 'info', n: 1 })]);
    await store.covers(topic);
    for (const query of ['select sum(n) from', 'select level, count(*) from', 'select * from (from'])
      assert.match(
        (await store.sql(`${query} ${topic}${query.includes('(from') ? ') where n > 1' : ' group by all'}`)).error
          .error,
        /at partition 0, offset 1 cannot be decoded/,
      );
    const partial = await store.sql(`select sum(n) from ${topic}`, ',"allow_partial":true');
    assert.deepEqual([partial.rows, partial.warnings.length], [[['6']], 1]);
    assert.deepEqual((await store.sql(`select n from ${topic} order by _offset`)).rows, [['5'], [null], ['1']]);
    assert.deepEqual((await store.sql(`select sum(n) from ${topic} where _offset > 1`)).rows, [['1']]);

    const { answer } = await store.search(topic, { ...SUM, query: { match: { level: 'error' } } });
    assert.deepEqual([answer._shards.failed, answer.aggregations.sum.value], [1, 5], topic);
    assert.equal((await store.ask(`/${topic}/_search?allow_partial_search_results=false`, SUM)).status, 503);
    assert.equal(
      (await store.search(topic, { ...SUM, query: { range: { offset: { lt: 1 } } } })).answer._shards.failed,
      0,
    );
  }
  assert.equal((await store.search('cut', { ...SUM, query: { match: { level: 'info' } } })).answer._shards.failed, 0);
  assert.equal((await store.search('opaque', { query: { match: { level: 'info' } } })).answer._shards.failed, 0);
});

test('terms finds the most frequent value behind many others', async () => {
  await store.create('visits');
  for (let from = 0; from < 70_000; from += 10_000)
    await store.send(
      'visits',
      Array.from({ length: 10_000 }, (_, at) =>
        json({ by: at % 2 === 0 || from > 0 ? from + at : at % 4 === 1 ? -1 : -at }),
      ),
    );
  const { answer } = await store.search('visits', { size: 0, aggs: { top: { terms: { field: 'by', size: 1 } } } });
  assert.deepEqual(answer.aggregations.top, {
    doc_count_error_upper_bound: 0,
    sum_other_doc_count: 67_500,
    buckets: [{ key: -1, doc_count: 2_500 }],
  });
});

test("a request that names the record's timestamp is told of the value's own", async () => {
  await store.create('imported');
  await store.send('imported', [json({ timestamp: '2020-01-12T10:00:00Z' })]);
  const requests = (field: string) => [
    { query: { chronik_query: { query: `${field} >= 2020-01-01` } } },
    { sort: [field] },
    { aggs: { last: { max: { field } } } },
  ];
  for (const body of requests('timestamp'))
    assert.match(String((await store.search('imported', body)).answer.warnings), /write value\.timestamp for that/);
  for (const body of [{}, ...requests('_timestamp'), ...requests('value.timestamp')])
    assert.equal((await store.search('imported', body)).answer.warnings, undefined);
});
