import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Decoded, Decoder } from '../../../src/decoding/index.ts';
import type { KafkaRecord } from '../../../src/protocol/index.ts';
import { eachShape, Texts, VALUE_KINDS } from '../../../src/web/store/index.ts';
import { RecordRows } from '../../../src/web/store/rows/record-rows.ts';
import { RepeatedObjects } from '../../../src/web/store/rows/repeated-objects.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { NO_SCHEMAS } from '../search/support/memory-log.ts';
import { Dice } from '../search/support/random-documents.ts';

const decoder = new Decoder(NO_SCHEMAS);
const NUMBERS =
  '0 7 -12 0.5 -0.25 1.0 10.50 1e2 1E-7 0.1 123456789012345 1234567890.12345 0.30000000000000004 9007199254740993 9007199254740991.0 1e400 1.00000000000000001';
const STRINGS = [
  '',
  'plain text',
  'ä😀',
  String.raw`a\"b\\`,
  String.raw`\u00e4\n`,
  String.raw`\ud800`,
  'd',
  'true',
  '2026-01-31T12:00:00Z',
];
const LEAVES = ['null', 'true', 'false', ...NUMBERS.split(' '), ...STRINGS.map((each) => `"${each}"`)];
const ODD = [
  '-0',
  '-0.0',
  '01',
  '1.',
  '-',
  '1e',
  '.5',
  'nul',
  'True',
  '"\t"',
  String.raw`"\x"`,
  '"',
  '1 2',
  '',
  `[${'1,'.repeat(130)}1]`,
  `${'['.repeat(14)}1${']'.repeat(14)}`,
];
const NAMES = [
  'a',
  'b',
  'c',
  'a.b',
  'ü',
  '',
  '7',
  '__proto__',
  'op',
  'source',
  'payload',
  '__deleted',
  String.raw`\u0061`,
];

function jsonOf(dice: Dice, depth = 0): string {
  const space = () => (dice.below(10) === 0 ? dice.pick([' ', '\n\t ', '\r']) : '');
  const kind = depth === 0 ? 9 : dice.below(depth > 2 ? 7 : 10);
  if (kind < 7) return dice.pick(dice.below(40) === 0 ? ODD : LEAVES);
  const inner = () => space() + jsonOf(dice, depth + 1) + space();
  if (kind === 7) return `[${dice.list(3, inner).join(',') || space()}]`;
  return `{${dice.list(3, () => `${space()}"${dice.pick(NAMES)}"${space()}:${inner()}`).join(',') || space()}}`;
}

function contentOf(rows: RecordRows) {
  return [...eachShape(rows.shape)].map(([path, { columns, gap, isAltered, hasDots, hasDottedNulls }]) => [
    [path, gap, isAltered, hasDots, hasDottedNulls],
    VALUE_KINDS.filter((kind) => columns[kind]).map((kind) => {
      const { values, ...levels } = rows.dataOf(path, kind);
      return [kind, levels, values instanceof Texts ? values.encoded : values];
    }),
  ]);
}

test('a repeated text counts once for the size of a part, unless its column alone is larger', () => {
  const rows = new RecordRows(0);
  const texts = Array.from({ length: 70_000 }, (_, at) => (at < 2_000 ? 'x'.repeat(100) : `${at}`));
  const add = (text: string) => {
    for (const name of 'abcdefghij') rows.set(name, text);
    rows.endRow();
  };
  texts.slice(0, 2_000).forEach(add);
  assert.equal(rows.bytes, 2_000 * 104);
  // With these, too many differ for a dictionary.
  texts.slice(2_000).forEach(add);
  const { values, codes } = rows.dataOf(['a'], 'string');
  assert.deepEqual([codes, texts.map((_, at) => values.at(at))], [undefined, texts]);
  assert.ok(Math.abs(rows.bytes / (10 * (values as Texts).encoded.length) - 1) < 0.01);
});

for (let seed = firstSeed(); seed < firstSeed() + seedCount(3); seed++)
  test(`JSON gives the same columns from its bytes as when it is decoded (seed ${seed})`, () => {
    const dice = new Dice(seed);
    const [direct, decoded] = [new RecordRows(0), new RecordRows(0)];
    let directCount = 0;
    for (let offset = 0; offset < 4_000; offset++) {
      let value = Buffer.from(jsonOf(dice) + dice.pick(['', '', '', '', '\n', ' }']));
      if (dice.below(15) === 0)
        value[dice.below(value.length)] = dice.pick([0xff, 0xc3, 0x22, 0x5c, 0x2c, 0x7d, 0x5d, 0]);
      if (dice.below(30) === 0) value = value.subarray(0, dice.below(value.length));
      const record = { offset, timestamp: 0, key: null, value, headers: [] } as unknown as KafkaRecord;
      const sides = [decoder.key(record), decoder.value(record)] as [Decoded, Decoded];
      decoded.addDecoded(record, false, ...sides);
      if (direct.addJson(record, false, sides[0])) directCount++;
      else direct.addDecoded(record, false, ...sides);
    }
    assert.deepEqual(contentOf(direct), contentOf(decoded));
    assert.ok(directCount > 1_200, `only ${directCount} records were read from their bytes`);
  });

test('objects that records repeat give the same columns, and are parsed only once', (t) => {
  const dice = new Dice(firstSeed());
  const padding = `"pad":"${'x'.repeat(60)}"`;
  const leaf = () => dice.pick(dice.chance(90) ? ['7', '0.5', 'true', 'null', '"ä"', '"b"'] : [...LEAVES, '"}"', '{}']);
  const flat = () => NAMES.slice(0, 5).map((name) => `"${name}":${leaf()}`);
  const objects = Array.from({ length: 200 }, () => `{${[padding, ...flat().slice(dice.below(5))].join(',')}}`);
  const [direct, decoded] = [new RecordRows(0), new RecordRows(0)];
  const { mock } = t.mock.method(RepeatedObjects.prototype, 'add');
  for (let offset = 0; offset < 6_000; offset++) {
    // The texts of `own` lose their dictionary.
    const own = offset % 200 === 0 ? objects[0] : `{"pad":"${'y'.repeat(60)}${offset}"}`;
    const value = Buffer.from(`{"pod":${dice.pick(objects)},"other":${dice.pick(objects)},"own":${own}}`);
    const record = { offset, timestamp: 0, key: null, value, headers: [] } as unknown as KafkaRecord;
    const sides = [decoder.key(record), decoder.value(record)] as [Decoded, Decoded];
    decoded.addDecoded(record, false, ...sides);
    if (!direct.addJson(record, false, sides[0])) direct.addDecoded(record, false, ...sides);
  }
  assert.deepEqual(contentOf(direct), contentOf(decoded));
  assert.ok(mock.callCount() > 3_000, `only ${mock.callCount()} objects were known`);
});
