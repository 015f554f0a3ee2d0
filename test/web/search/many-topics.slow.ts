import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startWeb } from '../host/support/web.ts';

const TOPICS = Array.from({ length: 40 }, (_, at) => `t${at}`);
/** The hits of all topics have 80 MB, and those of the answer 2 MB. */
const [RECORDS, TEXT] = [20, 'x'.repeat(100_000)];

test('a search of many topics keeps only the best hits, and sums their buckets', async () => {
  const settings = [['memory.limit.bytes', String(2 ** 30)]] as const;
  await using web = await startWeb([searchModule], { topics: TOPICS }, { settings });
  for (const [at, topic] of TOPICS.entries())
    for (let n = 0; n < RECORDS; n++) {
      const value = Buffer.from(JSON.stringify({ rank: at * RECORDS + n, kind: `k${n % 2}`, text: TEXT }));
      await sendRecords(web.services.kafka, { topic, partition: 0 }, [{ value, timestamp: 1 }]);
    }
  const search = async (body: object) => (await web.request('/t*/_search', { method: 'POST', body })).body;
  const ranks = ({ hits }: { hits: { hits: { sort: number[] }[] } }) => hits.hits.map(({ sort }) => sort[0]);
  const last = TOPICS.length * RECORDS - 1;

  const highest = await search({
    size: RECORDS,
    sort: { rank: 'desc' },
    timeout: '200s',
    aggs: { kinds: { terms: { field: 'kind' } } },
  });
  assert.deepEqual(
    ranks(highest),
    Array.from({ length: RECORDS }, (_, at) => last - at),
  );
  assert.deepEqual(
    highest.aggregations.kinds.buckets.map(({ doc_count }: { doc_count: number }) => doc_count),
    [400, 400],
  );
  const lowest = await search({ from: 18, size: 4, sort: 'rank', _source: false, timeout: '200s' });
  assert.deepEqual([ranks(lowest), lowest.hits.total.value], [[18, 19, 20, 21], last + 1]);
});
