import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Turns } from '../../../src/web/validation/turns.ts';

test('a topic does not wait for the backlog of another', async () => {
  const turns = new Turns();
  const begun: string[] = [];
  const topics = [...Array.from({ length: 50 }, () => 'busy'), 'other'];
  await Promise.all(topics.map((topic) => turns.run(topic, () => setImmediate(begun.push(topic)))));
  assert.equal(begun.length, 51);
  assert.equal(begun.indexOf('other'), 2);
});
