import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SHARE_OFFSETS_MIN as MANY, sharedLookUp } from '../../../src/web/search/engine/shared-look-up.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';

const RANGES = [
  { partition: 0, from: 5, to: 5 + 2 * MANY },
  { partition: 1, from: 7, to: 7 },
  { partition: 2, from: 0, to: MANY + 1, held: { from: 9 } },
];
const FACETS = { aggs: { by: { terms: { field: 'level' } } } };

async function sharesOf(body: object, idleThreads: number, aggregationBytes = 0) {
  const index = { idleThreads, lookUp: async () => ({ findings: { aggregationBytes } }) };
  const query = { task: { aggregationBytesMax: 1_000 } };
  const { signal } = new AbortController();
  const shares = await sharedLookUp(index as never, query as never, compileRequest(body, 0), RANGES as never, signal);
  return shares.map(({ ranges }) => ranges);
}

test('idle threads share the offsets of a large aggregation or count, and get each once', async () => {
  const middle = 5 + 1.5 * MANY + 1;
  const halves = [[{ ...RANGES[0], to: middle }], [{ ...RANGES[0], from: middle }, RANGES[2]]];
  assert.deepEqual(await sharesOf(FACETS, 2), halves);
  assert.deepEqual(await sharesOf({ track_total_hits: true }, 2), halves);
  assert.equal((await sharesOf(FACETS, 8)).length, 3);
});

test('one thread takes a search that can end early, or when the others are busy', async () => {
  assert.deepEqual(await sharesOf({}, 2), [RANGES]);
  assert.deepEqual(await sharesOf(FACETS, 1), [RANGES]);
});

test('buckets that several threads have do not count twice towards the limit of memory', async () => {
  assert.deepEqual(await sharesOf(FACETS, 2, 600), [RANGES]);
});
