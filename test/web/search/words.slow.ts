import assert from 'node:assert/strict';
import { test } from 'node:test';
import { namePattern } from '../../../src/base/index.ts';
import type { Document } from '../../../src/web/search/document/document.ts';
import { findField } from '../../../src/web/search/document/field.ts';
import { wildcardTest } from '../../../src/web/search/query/patterns.ts';
import { parseDateMath } from '../../../src/web/search/time/date-math.ts';
import { compareScalars } from '../../../src/web/values/leaves.ts';
import { wordSpans, wordsOf } from '../../../src/web/values/words.ts';
import { fc } from '../../support/fast-check.ts';

const texts = [
  ['The card was REFUSED, try again', ['the', 'card', 'was', 'refused', 'try', 'again']],
  ['order-42 user_id', ['order', '42', 'user_id']],
  ['v1.2.3 at 10.0.0.1:9092', ['v1.2.3', 'at', '10.0.0.1', '9092']],
  ['anna@example.com', ['anna', 'example.com']],
  ['Stra\u00dfe CAFE\u0301', ['stra\u00dfe', 'caf\u00e9']],
  ['ΟΔΟΣ', ['οδοσ']],
  ['東京 タワー', ['東', '京', 'タワー']],
  ['– 😀 … _', ['😀']],
] as const;

for (const [text, words] of texts) {
  test(`the words of ${text}`, () => {
    assert.deepEqual(wordsOf(text), words);
    assert.deepEqual(
      wordSpans(text).map(({ word }) => word),
      words,
    );
  });
}

test('a name with points is below its first part, as it is for the index', () => {
  const document = { value: { a: { b: 1 }, 'a.b': 2, 'a.b.c': 3, ab: 4 } } as unknown as Document;
  assert.deepEqual(findField('a').leaves(document), [1, 2, 3]);
  assert.deepEqual(findField('a.b').leaves(document), [1, 2, 3]);
  assert.deepEqual(findField('a.b.c').leaves(document), [3]);
});

test('calculates with dates', () => {
  const nowMs = Date.UTC(2026, 2, 31, 10, 20, 30);
  const calculated = (text: string, options = {}): string =>
    new Date(parseDateMath(text, { nowMs, ...options })!).toISOString();
  assert.equal(calculated('now-1h'), '2026-03-31T09:20:30.000Z');
  assert.equal(calculated('now/d'), '2026-03-31T00:00:00.000Z');
  assert.equal(calculated('now/d', { roundsUp: true }), '2026-03-31T23:59:59.999Z');
  assert.equal(calculated('now/w'), '2026-03-30T00:00:00.000Z');
  assert.equal(calculated('2026-01-31||+1M'), '2026-02-28T00:00:00.000Z');
  assert.equal(calculated('2026-01-31T12:00:00+02:00'), '2026-01-31T10:00:00.000Z');
  assert.throws(() => calculated('now-1x'), /no date/);
  assert.equal(parseDateMath('yesterday', { nowMs }), undefined);
});

test('patterns of field names match what a regular expression would', async () => {
  const text = (letters: string) => fc.string({ unit: fc.constantFrom(...letters), maxLength: 7 });
  await fc.assert(
    fc.property(text('ab.*'), text('ab.'), fc.boolean(), (pattern, name, withBelow) => {
      const expected = new RegExp(
        `^${pattern.replaceAll('.', '\\.').replaceAll('*', '.*')}${withBelow ? '(\\.|$)' : '$'}`,
      );
      assert.equal(namePattern(pattern, withBelow)(name), expected.test(name));
    }),
    { numRuns: 5_000 },
  );
  assert.equal(namePattern(`${'*a'.repeat(30)}*b`, true)('a'.repeat(200)), false);
});

test('patterns with * take time in proportion to the text', () => {
  const matches = wildcardTest('*a*a*a*a*a*a*a*a*b', false);
  const startMs = performance.now();
  assert.equal(matches('a'.repeat(20_000)), false);
  assert.ok(performance.now() - startMs < 10_000);
  assert.equal(wildcardTest('A\\*?*', false)('A*b'), true);
  assert.equal(wildcardTest('a?c', true)('A😀C'), true);
});

test('NaN has a place among sorted values, so that it disturbs no others', () => {
  assert.deepEqual([1.5, 'a', 2, Number.NaN, 3.5, 0.5].sort(compareScalars), [0.5, 1.5, 2, 3.5, Number.NaN, 'a']);
});
