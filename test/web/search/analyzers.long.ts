import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { toJson } from '../../../src/decoding/index.ts';
import { firstSeed } from '../../support/seeds.ts';
import { differenceOf } from './reference/compare.ts';
import { searcherOf } from './reference/in-process.ts';
import { prose } from './reference/prose.ts';
import { analyzedCollections } from './reference/recorded.ts';
import { proseQuery } from './support/prose-queries.ts';
import { Dice } from './support/random-documents.ts';

/** These also match whole values, which differ from their only word if that is stemmed or a stop word. */
const WITH_WHOLE_VALUES = /"(?:terms?|prefix|wildcard)"|(?:the|was|and)\*/;

const folder = await mkdtemp(join(tmpdir(), 'chronik-analyzers-'));
after(() => rm(folder, { recursive: true, force: true }));

for (const collection of analyzedCollections())
  test(`with ${collection.analyzer}, scan and index find and score as OpenSearch has`, async () => {
    const searcher = await searcherOf(collection, await mkdtemp(join(folder, 'recorded-')));
    let differences = 0;
    for (const { request, answer } of collection.searches) {
      const [scanned, indexed] = await searcher.answers(request);
      assert.deepEqual(indexed.hits, scanned.hits, toJson(request));
      const difference = differenceOf(request, scanned, answer);
      if (difference === undefined) continue;
      assert.match(toJson(request), WITH_WHOLE_VALUES, `${difference} for ${toJson(request)}`);
      differences++;
    }
    assert.ok(differences <= collection.searches.length / 100);
  });

for (const analyzer of ['english', 'english_folded', 'logs', 'logs_folded', 'standard_folded'] as const)
  test(`with ${analyzer}, neither the index nor the search in bytes drops a match`, async () => {
    const dice = new Dice(firstSeed());
    // With this many different values, the store uses its words instead of its columns.
    const values = Array.from({ length: 1_100 }, () => ({ note: prose(dice) }));
    const searcher = await searcherOf({ values, analyzer }, await mkdtemp(join(folder, 'generated-')));
    let found = 0;
    for (let round = 0; round < 150; round++) {
      const query = proseQuery(dice, dice.pick(values).note);
      const body = { query, size: 5, highlight: { fields: { '*': {} } }, ...(dice.chance(25) && { sort: ['_score'] }) };
      const [scanned, indexed] = await searcher.answers(body);
      assert.deepEqual(indexed.hits, scanned.hits, toJson(body));
      assert.equal(scanned.hits.total.value, searcher.count(body), toJson(body));
      if (scanned.hits.total.value > 0) found++;
    }
    assert.ok(found > 100, `${found} queries found something`);
  });
