import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deadLetterOf } from '../../src/client/groups/dead-letters.ts';

function headersOf(prefix: string, topic: string) {
  return Object.entries({ topic, partition: '0', offset: '7' }).map(([name, value]) => ({
    key: `${prefix}${name}`,
    value: Buffer.from(value),
  }));
}

test('the origin of a dead letter of a dead letter is the one that was added last', () => {
  const [share, connect] = [headersOf('__dlq.errors.', 'jobs'), headersOf('__connect.errors.', 'dlq.jobs')];
  const originOf = (headers: unknown[]) => deadLetterOf({ headers } as never)?.origin.topic;
  assert.equal(originOf([...share, ...connect]), 'dlq.jobs');
  assert.equal(originOf([...connect, ...share]), 'jobs');
});
