import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startWeb } from '../host/support/web.ts';

const settings = [['memory.limit.bytes', `${512 * 2 ** 20}`]] as const;
const TOO_LARGE = /buckets of the aggregations take more than 16 MB/;

test('the buckets of a search fit into its part of the heap, in one topic and in all together', async () => {
  await using web = await startWeb([searchModule], { topics: ['a', 'b'] }, { settings });
  // Each topic has 10 MB of distinct values, and both have the same.
  for (const topic of ['a', 'b'])
    for (let id = 0; id < 20; id++) {
      const value = Buffer.from(JSON.stringify({ id, text: `${id}`.padEnd(500_000, 'x') }));
      await sendRecords(web.services.kafka, { topic, partition: 0 }, [{ value, timestamp: 1 }]);
    }
  const search = (topics: string, aggs: object) =>
    web.request(`/${topics}/_search`, { method: 'POST', body: { size: 0, aggs } });
  const texts = { terms: { field: 'text.keyword', size: 1 } };

  assert.equal((await search('a', { texts })).body.aggregations.texts.sum_other_doc_count, 19);
  assert.equal((await search('a,b', { ids: { terms: { field: 'id' } } })).status, 200);
  for (const answer of [await search('a', { texts, again: texts }), await search('a,b', { texts })]) {
    assert.equal(answer.status, 400);
    assert.match(answer.body.error.reason, TOO_LARGE);
  }
});

test('the sub-aggregations of a bucket count as its memory', async () => {
  await using web = await startWeb([searchModule], { topics: ['a'] }, { settings });
  const records = Array.from({ length: 2_000 }, () => ({ value: Buffer.from('{}'), timestamp: 1 }));
  await sendRecords(web.services.kafka, { topic: 'a', partition: 0 }, records);
  const search = (count: number) => {
    const aggs = Object.fromEntries(Array.from({ length: count }, (_, at) => [at, { stats: { field: 'offset' } }]));
    const body = { size: 0, aggs: { all: { terms: { field: 'offset' }, aggs } } };
    return web.request('/a/_search', { method: 'POST', body });
  };

  assert.equal((await search(10)).status, 200);
  assert.match((await search(100)).body.error.reason, TOO_LARGE);
});
