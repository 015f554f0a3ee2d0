import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '@node-rs/crc32';
import { editDistance } from '../../../src/base/index.ts';
import { regexpLanguage } from '../../../src/web/search/query/regexp.ts';
import { similarTerms, termsOf } from '../../../src/web/search/query/term-patterns.ts';
import { type Chunk, type TermPattern, Terms, Texts } from '../../../src/web/store/index.ts';
import { encodeTerms } from '../../../src/web/store/terms/terms-writer.ts';
import { Tokenizer } from '../../../src/web/store/terms/tokenizer.ts';
import {
  Analyzer,
  compareTexts,
  DATE_MARK,
  dateOf,
  IRREGULAR_MARK,
  isText,
  sloppyCount,
  wordsOfLeaf,
} from '../../../src/web/values/index.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { Dice } from '../search/support/random-documents.ts';

const ANALYZERS = (['standard', 'logs', 'english', 'logs_folded', 'english_folded'] as const).map(
  (name) => new Analyzer(name),
);
const PIECES = [
  ...'aZs07_.:\',;- \n/"#\0'.repeat(3),
  ...[
    'é',
    'e\u0301',
    '\u200d',
    '\u200b',
    '中',
    'カ',
    'ー',
    'ก',
    '😀',
    '٣',
    '’',
    '·',
    'İ',
    'Σ',
    '‿',
    '\u00ad',
    '\ufe0f',
  ],
  ...[
    '\x1b[31m',
    '\x1b[',
    '\x1b(B',
    'x'.repeat(130),
    'The',
    '2026-01-31',
    'T12:00:00Z',
    ' 12:00:00',
    '31/Jan/2026:12:00:00',
  ],
];

const isIrregular = (text: string, analyzer: Analyzer) =>
  text.includes('\x1b') || /[a-zA-Z\d]\p{M}|İ/u.test(text) || analyzer.tokens(text).some(({ length }) => length >= 255);

function indexOf(strings: readonly string[], analyzer = ANALYZERS[0]!) {
  const texts = new Texts();
  for (const each of strings) texts.addString(each);
  const { index, blocks, blockCount, filterCells } = encodeTerms(texts, analyzer);
  const bytes = Buffer.concat([index, blocks]);
  const chunk = {
    values: texts.length,
    terms: { at: 0, length: index.length, crc: crc32c(index), blocksAt: index.length, blocks: blockCount, filterCells },
  };
  const counts = { readBytes: 0 };
  const terms = new Terms(chunk as Chunk, {
    read({ at, length, crc }) {
      if (crc !== undefined) assert.equal(crc32c(bytes.subarray(at, at + length)), crc);
      counts.readBytes += length;
      return bytes.subarray(at, at + length);
    },
    reserve() {},
    tick() {},
  });
  const accepted = (pattern: TermPattern) => {
    const found: string[] = [];
    terms.each(pattern, (_, text) => found.push(text()));
    return found;
  };
  return { terms, blockCount, size: bytes.length, counts, accepted };
}

for (let seed = firstSeed(); seed < firstSeed() + seedCount(2); seed++) {
  test(`bytes are split as the analyzer splits their text (seed ${seed})`, () => {
    const dice = new Dice(seed);
    for (const analyzer of ANALYZERS) {
      const tokenizer = new Tokenizer(analyzer);
      for (let round = 0; round < 6_000; round++) {
        const text = dice.list(9, () => dice.pick(PIECES)).join('');
        // The bytes behind a text must not continue its words.
        const texts = new Texts(Buffer.alloc(8_192, 'a1'));
        texts.addString(text);
        const count = tokenizer.split(texts, 0);
        assert.deepEqual(
          Array.from(tokenizer.found.subarray(0, count), (token) => tokenizer.tokens.texts.at(token)),
          [
            ...(isText(text) ? analyzer.tokens(text) : []),
            ...(isIrregular(text, analyzer) ? [IRREGULAR_MARK] : []),
            ...(dateOf(text) === undefined ? [] : [DATE_MARK]),
          ],
          `${analyzer.name}: ${JSON.stringify(text)}`,
        );
      }
    }
  });

  test(`words, phrases and prefixes are counted in the texts that have them (seed ${seed})`, () => {
    const dice = new Dice(seed);
    const analyzer = dice.pick(ANALYZERS);
    const word = () =>
      dice.below(2) === 0
        ? dice.pick(['a', 'ab', 'running', 'runs', 'the', 'über'])
        : `${dice.pick(['w', '', 'session0000'])}${dice.below(1 + dice.below(3_000)).toString(dice.pick([10, 16, 36]))}`;
    const strings = Array.from({ length: 3_000 }, (_, at) => dice.list(at % 200 === 0 ? 600 : 6, word).join(' '));
    const { terms, blockCount } = indexOf(strings, analyzer);
    assert.ok(blockCount > 5);
    const split = strings.map((each) => wordsOfLeaf(each, analyzer));
    for (let round = 0; round < 200; round++) {
      const source =
        round % 5 === 0
          ? analyzer.words(`${word()} ${word()} zz`)
          : split[round % 4 === 0 ? 200 * dice.below(15) : dice.below(3_000)]!;
      const asked = source.slice(dice.below(source.length + 1)).slice(0, 1 + dice.below(4));
      if (asked.length === 0) continue;
      const isPrefix = dice.below(3) === 0;
      if (isPrefix) asked.push(asked.pop()!.slice(0, 1 + dice.below(3)));
      const slop = asked.length > 1 ? dice.pick([0, 0, 1, 3]) : 0;
      if (slop > 0 && !isPrefix) asked.reverse();
      if (asked.length > 2 && dice.chance(30)) asked[dice.below(2)] = '';
      const fits = (own: string | undefined, at: number) =>
        isPrefix && at === asked.length - 1 ? own?.startsWith(asked[at]!) : own === asked[at] || asked[at] === '';
      const countIn = (own: readonly string[]) => {
        if (slop === 0) return own.filter((_, start) => asked.every((__, at) => fits(own[start + at], at))).length;
        const words = asked.flatMap((word, at) => {
          const positions = own.flatMap((each, position) => (fits(each, at) ? position : []));
          return word === '' ? [] : { at, positions, from: 0, to: positions.length };
        });
        return sloppyCount(words, slop);
      };
      const { texts, counts } = terms.frequenciesOf({ words: asked, isPrefix, slop });
      assert.deepEqual(
        Array.from(texts, (text, at) => [text, counts?.[at] ?? 1]),
        split.map((own, text) => [text, countIn(own)]).filter(([, count]) => count! > 0),
        JSON.stringify([asked, isPrefix, slop]),
      );
    }
  });

  test(`an automaton accepts the terms that its pattern matches (seed ${seed})`, () => {
    const dice = new Dice(seed);
    const word = (length = 7) =>
      ['a', ...dice.list(length, () => dice.pick([...'aabbcf0éж𐐨']))].sort(() => dice.below(3) - 1).join('');
    const all = [...new Set(Array.from({ length: 6_000 }, () => word()))].sort(compareTexts);
    const { accepted, blockCount } = indexOf([...all, '2026-01-31', '\x1b[0m']);
    assert.ok(blockCount > 5);
    for (let round = 0; round < 15; round++) {
      const [asked, edits] = [word(), dice.below(3)];
      const prefix = [...asked].slice(0, dice.pick([0, 0, 1, 2])).join('');
      const similar = all.filter((each) => each.startsWith(prefix) && editDistance([...asked], [...each]) <= edits);
      assert.deepEqual(accepted(similarTerms(asked, edits, prefix)), similar, `${asked}~${edits}`);
      // The last has more states than an automaton keeps.
      const source =
        round === 14
          ? '.*[aé].{5}|.*b.{4}|.*[c𐐨].{6}'
          : dice.list(4, () => dice.pick([word(1), '.', '.*', '[a-cж]+', '(b|é)?'])).join('');
      const matching = all.filter((each) => new RegExp(`^(?:${source})$`, 'u').test(each));
      assert.deepEqual(accepted(termsOf(regexpLanguage(source, false))), matching, source);
    }
  });
}

function someIds(count: number): string[] {
  const dice = new Dice(firstSeed());
  const digits = (length: number) => Array.from({ length }, () => dice.below(16).toString(16)).join('');
  return Array.from({ length: count }, (_, at) => digits(at % 50 === 0 ? 31 : 32));
}

test('ids take little more than half of their length, and each is found', () => {
  const ids = someIds(2_000);
  const { terms, size } = indexOf(ids);
  assert.ok(size < 21 * ids.length, `${size / ids.length} bytes`);
  assert.deepEqual(
    ids.flatMap((id) => [...terms.postingsOf(id)!.texts()]),
    [...ids.keys()],
  );
});

test('an automaton reads only the blocks that can have its terms', () => {
  const { accepted, counts, size } = indexOf([...someIds(20_000), 'sync', 'zinc']);
  counts.readBytes = 0;
  assert.deepEqual(accepted(termsOf(regexpLanguage('[sz].nc', false))), ['sync', 'zinc']);
  assert.deepEqual(accepted(termsOf(regexpLanguage('.*inc', false))), ['zinc']);
  assert.deepEqual(accepted(similarTerms('sinks', 2, '')), []);
  assert.ok(counts.readBytes < size / 50, `${counts.readBytes} of ${size} bytes`);
});

test('long postings are compressed, and a pattern reads their blocks only once', () => {
  const lines = Array.from({ length: 20_000 }, (_, at) => (at % 3 === 0 ? 'cache is full' : 'the cache is cold'));
  const { terms, size, counts, accepted } = indexOf(lines);
  assert.ok(size < lines.length / 2, `${size} bytes`);
  assert.equal(terms.frequenciesOf({ words: ['cache', 'is', 'cold'], isPrefix: false }).texts.length, 13_333);
  const pattern = termsOf(regexpLanguage('c.*', false));
  assert.deepEqual(accepted(pattern), ['cache', 'cold']);
  counts.readBytes = 0;
  assert.deepEqual([accepted(pattern), counts.readBytes], [['cache', 'cold'], 0]);
});
