import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SHARE_OFFSETS_MIN as MANY } from '../../../src/web/read/shares.ts';
import { readWhole } from '../../../src/web/read/topic-read.ts';

const RANGES = [
  { partition: 0, from: 5, to: 5 + 2 * MANY },
  { partition: 1, from: 7, to: 7 },
  { partition: 2, from: 0, to: MANY + 1, held: { from: 9 } },
];

async function sharesOf(idleThreads: number, mayShare?: () => boolean) {
  const pool = {
    idleThreads,
    attempt: async ({ ranges }: { ranges: unknown }) => ({ result: ranges, rest: [], unindexed: [] }),
  };
  const read = { ranges: RANGES, partitions: [{}], program: new URL('file:///'), mayShare };
  return readWhole(
    { node: { facts: { nodeId: 1 } }, host: { ownNode: { ask: async () => [] } } } as never,
    pool as never,
    read as never,
    new AbortController().signal,
  );
}

test('idle threads share the offsets of a large read, and get each once', async () => {
  const middle = 5 + 1.5 * MANY + 1;
  const halves = [[{ ...RANGES[0], to: middle }], [{ ...RANGES[0], from: middle }, RANGES[2]]];
  assert.deepEqual(await sharesOf(2, () => true), halves);
  assert.equal((await sharesOf(8, () => true)).length, 3);
});

test('one thread takes a read that can end early, or when the others are busy', async () => {
  assert.deepEqual(await sharesOf(2), [RANGES]);
  assert.deepEqual(await sharesOf(1, () => true), [RANGES]);
});

test('one thread reads again if the results of several are too large together', async () => {
  assert.deepEqual(await sharesOf(2, () => false), [RANGES]);
});
