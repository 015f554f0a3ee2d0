import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { parseJson, toJson } from '../../../src/decoding/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startWeb } from '../host/support/web.ts';
import { differenceOf } from './reference/compare.ts';
import { explanationOf } from './reference/explained.ts';
import { searcherOf } from './reference/in-process.ts';
import { type Json, type RecordedSearch, recordedCollections, TOPIC, timestampAt } from './reference/recorded.ts';

/** Of the searches, each one at this distance also goes through HTTP and the threads of a server. */
const THROUGH_SERVER_EVERY = Number(process.env['CHRONIK_TEST_EVERY'] ?? 100);

const collections = recordedCollections();
const folder = await mkdtemp(join(tmpdir(), 'chronik-opensearch-'));
after(() => rm(folder, { recursive: true, force: true }));

/** Returns `equal`, or the reason for a difference. */
function verdictOf({ request, answer }: RecordedSearch, own: Json, way: string): string {
  assert.equal(answer.error ?? own.error, undefined, toJson(request));
  const difference = differenceOf(request, own, answer);
  const verdict = difference === undefined ? 'equal' : explanationOf(request, difference, answer);
  if (verdict === undefined) assert.fail(`${way}: ${difference} for ${toJson(request)}`);
  return verdict;
}

test('scan and index answer as OpenSearch has', async (context) => {
  const counts = new Map<string, number>();
  for (const [at, collection] of collections.entries()) {
    const searcher = await searcherOf(collection, await mkdtemp(join(folder, `${at}-`)));
    for (const search of collection.searches) {
      const [scanned, indexed] = await searcher.answers(search.request);
      const verdict = verdictOf(search, scanned, 'scan');
      assert.equal(verdictOf(search, indexed, 'index'), verdict);
      assert.deepEqual(indexed.hits.hits, scanned.hits.hits, toJson(search.request));
      counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
    }
  }
  for (const [verdict, count] of counts) context.diagnostic(`${count} ${verdict}`);
  assert.ok(counts.get('equal')! >= 7_350);
});

test('so does a server', async () => {
  for (const { values, searches } of collections) {
    await using web = await startWeb([searchModule], { topics: [{ name: TOPIC, partitions: 1 }] });
    const records = values.map((value, at) => ({ value: Buffer.from(toJson(value)), timestamp: timestampAt(at) }));
    await sendRecords(web.services.kafka, { topic: TOPIC, partition: 0 }, records);
    for (const search of searches.filter((_, at) => at % THROUGH_SERVER_EVERY === 0)) {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: toJson(search.request) };
      const response = await fetch(`${web.url}/${TOPIC}/_search`, request);
      verdictOf(search, parseJson(await response.text()), 'server');
    }
  }
});
