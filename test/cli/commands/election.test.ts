import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whenLed } from '../../../src/cli/connection/session.ts';

/** An error as the client library throws it for a topic in a Metadata response. */
function answer(apiId: string, apiCode: number): Error {
  return new AggregateError([Object.assign(new Error(apiId), { apiId, apiCode })]);
}

test('a command asks again while a partition has no leader', async () => {
  let asked = 0;
  const metadata = await whenLed(async () => {
    asked += 1;
    if (asked < 3) throw answer('LEADER_NOT_AVAILABLE', 5);
    return 'metadata';
  });
  assert.deepEqual([metadata, asked], ['metadata', 3]);
});

test('a command does not ask again when a topic does not exist', async () => {
  let asked = 0;
  const refused = whenLed(async () => {
    asked += 1;
    throw answer('UNKNOWN_TOPIC_OR_PARTITION', 3);
  });
  await assert.rejects(refused);
  assert.equal(asked, 1);
});
