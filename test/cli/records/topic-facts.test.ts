import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Admin } from '@platformatic/kafka';
import { LATEST, offsetsAt } from '../../../src/cli/records/topic-facts.ts';

const READ_COMMITTED = 1;

test('with read_committed, the end of a partition is the start of an open transaction', async () => {
  const admin = {
    listOffsets: async ({ isolationLevel }: { isolationLevel?: number }) => [
      { name: 't', partitions: [{ partitionIndex: 0, offset: isolationLevel === READ_COMMITTED ? 2n : 3n }] },
    ],
  } as unknown as Admin;
  const asked = new Map([['t', [0]]]);
  assert.equal((await offsetsAt(admin, asked, LATEST, { committed: true })).get('t:0'), 2n);
  assert.equal((await offsetsAt(admin, asked, LATEST)).get('t:0'), 3n);
});
