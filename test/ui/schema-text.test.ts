import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareLines, readable } from '../../ui/src/pages/schemas/text.ts';
import { fc } from '../support/fast-check.ts';

test('a schema is broken into lines without changing it', async () => {
  await fc.assert(
    fc.property(fc.json(), (json) => {
      const text = readable(json, 'JSON');
      assert.equal(text.replaceAll(/\s/g, ''), json.replaceAll(/\s/g, ''));
    }),
    { seed: 1, numRuns: 500 },
  );
  assert.equal(
    readable('{"a":12345678901234567890,"b":1.0}', 'JSON'),
    '{\n  "a": 12345678901234567890,\n  "b": 1.0\n}',
  );
});

test('the lines of a difference make up both texts', async () => {
  const text = fc
    .array(fc.constantFrom('a', 'b', 'c', 'd', 'e'), { minLength: 1, maxLength: 30 })
    .map((all) => all.join('\n'));
  await fc.assert(
    fc.property(text, text, (before, after) => {
      const lines = compareLines(before, after);
      const without = (change: string) =>
        lines
          .filter((line) => line.change !== change)
          .map((line) => line.text)
          .join('\n');
      assert.equal(without('added'), before);
      assert.equal(without('removed'), after);
    }),
    { seed: 2, numRuns: 500 },
  );
  assert.deepEqual(
    compareLines('a\nb', 'a,\nb,\nc').map(({ change }) => change),
    ['same', 'same', 'added'],
  );
});
