import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '@node-rs/crc32';
import { KeptWords } from '../../../src/web/search/table/kept-words.ts';
import { type Chunk, Texts, Words } from '../../../src/web/store/index.ts';
import { Splitter } from '../../../src/web/store/words/splitter.ts';
import { encodeWords } from '../../../src/web/store/words/words-writer.ts';
import { Analyzer, COLOUR_MARK, DATE_MARK, dateOf, isText, wordsOfLeaf } from '../../../src/web/values/index.ts';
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

function wordsOf(texts: Texts, analyzer: Analyzer) {
  const { index, blocks, blockCount, filterCells } = encodeWords(texts, analyzer);
  const bytes = Buffer.concat([index, blocks]);
  const chunk = {
    values: texts.length,
    words: { at: 0, length: index.length, crc: crc32c(index), blocks: blockCount, filterCells },
  };
  const words = new Words(chunk as Chunk, ({ at, length, crc }) => {
    if (crc !== undefined) assert.equal(crc32c(bytes.subarray(at, at + length)), crc);
    return bytes.subarray(at, at + length);
  });
  return { words, blockCount, size: bytes.length };
}

for (let seed = firstSeed(); seed < firstSeed() + seedCount(2); seed++) {
  test(`bytes are split as the analyzer splits their text (seed ${seed})`, () => {
    const dice = new Dice(seed);
    for (const analyzer of ANALYZERS) {
      const splitter = new Splitter(analyzer);
      for (let round = 0; round < 6_000; round++) {
        const text = dice.list(9, () => dice.pick(PIECES)).join('');
        // The bytes behind a text must not continue its words.
        const texts = new Texts(Buffer.alloc(8_192, 'a1'));
        texts.addString(text);
        const count = splitter.split(texts, 0);
        assert.deepEqual(
          Array.from(splitter.found.subarray(0, count), (token) => splitter.tokens.texts.at(token)),
          [
            ...(isText(text) ? analyzer.tokens(text) : []),
            ...(text.includes('\x1b') ? [COLOUR_MARK] : []),
            ...(dateOf(text) === undefined ? [] : [DATE_MARK]),
          ],
          `${analyzer.name}: ${JSON.stringify(text)}`,
        );
      }
    }
  });

  test(`words, phrases and prefixes are found in the texts that have them (seed ${seed})`, () => {
    const dice = new Dice(seed);
    const analyzer = dice.pick(ANALYZERS);
    const word = () =>
      dice.below(2) === 0
        ? dice.pick(['a', 'ab', 'running', 'runs', 'the', 'über'])
        : `${dice.pick(['w', '', 'session0000'])}${dice.below(1 + dice.below(3_000)).toString(dice.pick([10, 16, 36]))}`;
    const strings = Array.from({ length: 3_000 }, (_, at) => dice.list(at % 200 === 0 ? 600 : 6, word).join(' '));
    const texts = new Texts();
    for (const each of strings) texts.addString(each);
    const { words, blockCount } = wordsOf(texts, analyzer);
    assert.ok(blockCount > 5);
    const split = strings.map((each) => wordsOfLeaf(each, analyzer));
    for (let round = 0; round < 200; round++) {
      const source =
        round % 5 === 0
          ? analyzer.words(`${word()} ${word()} zz`)
          : split[round % 4 === 0 ? 200 * dice.below(15) : dice.below(3_000)]!;
      const asked = source.slice(dice.below(source.length + 1)).slice(0, 1 + dice.below(3));
      if (asked.length === 0) continue;
      const isPrefix = dice.below(3) === 0;
      if (isPrefix) asked.push(asked.pop()!.slice(0, 1 + dice.below(3)));
      const fits = (own: string | undefined, at: number) =>
        isPrefix && at === asked.length - 1 ? own?.startsWith(asked[at]!) : own === asked[at];
      const right = split.flatMap((own, text) =>
        own.some((_, start) => asked.every((__, at) => fits(own[start + at], at))) ? [text] : [],
      );
      const { texts: found, sure } = words.find(asked, isPrefix);
      const title = JSON.stringify([asked, isPrefix]);
      assert.deepEqual(
        [...found].filter((text) => sure.includes(text) || right.includes(text)),
        right,
        title,
      );
      // Only a repeated or a late word leaves a doubt.
      const isPlain = (text: number) => split[text]!.length < 255 && new Set(split[text]).size === split[text]!.length;
      if (!isPrefix || asked.length === 1)
        assert.deepEqual(
          [...found].filter((text) => isPlain(text) && !sure.includes(text)),
          [],
          title,
        );
    }
  });
}

test('ids take little more than half of their length, and each is found', () => {
  const dice = new Dice(firstSeed());
  const digits = (length: number) => Array.from({ length }, () => dice.below(16).toString(16)).join('');
  const ids = Array.from({ length: 2_000 }, (_, at) => digits(at % 50 === 0 ? 31 : 32));
  const texts = new Texts();
  for (const id of ids) texts.addString(id);
  const { words, size } = wordsOf(texts, ANALYZERS[0]!);
  assert.ok(size < 21 * ids.length, `${size / ids.length} bytes`);
  assert.deepEqual(
    ids.flatMap((id) => [...words.find([id], false).sure]),
    [...ids.keys()],
  );
});

test('the texts of frequent words are kept within a limit, apart from those of prefixes and phrases', () => {
  const texts = new Texts();
  for (let at = 0; at < 600; at++) texts.addString(['a b', 'b a', 'ab'][at % 3]!);
  let bytes = 0;
  const { words } = wordsOf(texts, ANALYZERS[0]!);
  const kept = new KeptWords(words, 5_000, (more) => {
    bytes += more;
  });
  assert.equal(kept.find(['a'], false), kept.find(['a'], false));
  for (let round = 0; round < 2; round++)
    for (const asked of [['a'], ['ab'], ['a', 'b'], ['b', 'a']])
      for (const isPrefix of [false, true]) {
        assert.deepEqual(kept.find(asked, isPrefix), words.find(asked, isPrefix));
        assert.ok(bytes > words.sizeBytes && bytes <= words.sizeBytes + 5_000);
      }
});
