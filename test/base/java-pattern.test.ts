import assert from 'node:assert/strict';
import { test } from 'node:test';
import { translateJavaPattern } from '../../src/base/index.ts';

const matches = (pattern: string, text: string): boolean =>
  new RegExp(`^(?:${translateJavaPattern(pattern).source})$`, 'v').test(text);

test("a translated pattern has Java's meaning", () => {
  for (const [pattern, good, bad] of [
    ['\\0101\\x42\\u0043\\x{44}\\cA\\a\\e\\-', 'ABCD\x01\x07\x1b-', 'ABCDcAae-'],
    ['\\uD83D\\uDE00{2}', '😀😀', '😀'],
    ['\\Qa.[\\E+', 'a.[[', 'ab['],
    ['\\Aa\\R\\h\\v\\z', 'a\r\n\u00a0\n', 'aRhv'],
    ['a\\Z\\r\\n', 'a\r\n', 'aZ\r\n'],
    ['[a-c0-9-_]+', 'a-_1', 'A'],
    ['[\\t-\\r]', '\n', '-'],
    ['[\\w-.]+', 'a-.', ','],
    ['[]a]', ']', 'b'],
    ['[a-z&&[^aeiou]]', 'b', 'e'],
    ['[^a[0-9]]', 'b', '1'],
    ['\\p{Alnum}\\P{Digit}', '1a', 'éa'],
    ['\\p{IsAlphabetic}\\p{IsAlpha}\\pL\\p{IsLu}', 'ééaÖ', 'ééaö'],
    ['\\p{IsLatin}\\p{script=GREEK}\\p{InCyrillic}', 'aαя', 'aaя'],
    ['\\p{javaLowerCase}\\p{javaWhitespace}', 'é ', 'é\u00a0'],
    ['\\w\\s', 'a ', 'é '],
    ['(?U)\\b\\w\\B\\p{Alpha}\\b', 'éé', 'é-'],
    ['a(?i)b(?-i)c', 'aBc', 'aBC'],
    ['(?x) a + # letters\n [ b c ] \\ ', 'aab ', 'aa  '],
    ['a*+a|b', 'b', 'aa'],
    ['(?>ab|a)b', 'abb', 'ab'],
    ['(a)\\11', 'aa1', 'a\t'],
    [`${'(a)'.repeat(9)}(b)\\10`, 'aaaaaaaaabb', 'aaaaaaaaaba0'],
  ] as const)
    assert.deepEqual([matches(pattern, good), matches(pattern, bad)], [true, false], pattern);
});

test('what has no counterpart is refused by name', () => {
  for (const pattern of ['\\G', '\\X', '\\N{DIGIT ONE}', '\\p{InTibetan}', '\\p{constructor}', '(?d)a', '(?<=a?+)b'])
    assert.throws(() => translateJavaPattern(pattern), /not supported/, pattern);
});
