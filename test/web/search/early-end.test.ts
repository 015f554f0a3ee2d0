import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { answerOf } from '../../../src/web/search/engine/answer.ts';
import { SearchEngine } from '../../../src/web/search/engine/engine.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

const FIRST_MS = Date.now() - 3_600_000;
const ascending = Array.from({ length: 100 }, (_, at) => 1_000 + at);
/** Four topics are searched at once, so the last one begins when hits are known. */
const TIMES = { a: ascending, b: ascending, c: ascending, cc: ascending, d: [500, 501, 9_000, ...ascending, 7, 600] };
let web: TestWeb;

before(async () => {
  web = await startWeb([], { topics: Object.keys(TIMES) });
  for (const [topic, times] of Object.entries(TIMES)) {
    const records = times.map((ms) => ({ value: Buffer.from('x'), timestamp: FIRST_MS + ms }));
    await sendRecords(web.services.kafka, { topic, partition: 0 }, records);
  }
});
after(() => web[Symbol.asyncDispose]());

async function search(topics: string, body: object) {
  const engine = new SearchEngine(undefined);
  const prepared = await engine.prepare(web.services, topics, { size: 2, track_total_hits: 5, ...body });
  await engine.run(prepared, new AbortController().signal);
  const { running } = prepared;
  const { hits, total } = JSON.parse(answerOf(running, 0)).hits;
  const { scannedRecords, totalRecords } = running.progress();
  const times = hits.map(({ sort }: { sort: number[] }) => sort[0]! - FIRST_MS);
  return { times, relation: total.relation, skipped: totalRecords - scannedRecords, running };
}

test('a scan for the newest leaves out only what is older than its hits', async () => {
  const { times, relation, skipped, running } = await search('a,b,c,cc,d', {});
  assert.deepEqual([times, relation, running.isComplete], [[9_000, 1_099], 'gte', false]);
  assert(skipped >= 2, `${skipped} records were left out`);
});

test('nothing is left out while a page is not full', async () => {
  const { times } = await search('a,b,c,d', { size: 5, search_after: [FIRST_MS + 1_001] });
  assert.deepEqual(times, [1_000, 1_000, 1_000, 1_000, 600]);
});

test('a scan for the oldest finds one that was written late, and stops counting', async () => {
  const { times, relation, running } = await search('d', { sort: [{ timestamp: 'asc' }] });
  assert.deepEqual([times, relation, running.isComplete], [[7, 500], 'gte', false]);
  assert(running.findings().total < TIMES.d.length);
});
