import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import type { AnalyzerName } from '../../../src/config/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { wordsPrefilter } from '../../../src/web/search/query/prefilter.ts';
import { rawFilter } from '../../../src/web/search/query/raw-words.ts';
import { Analyzer } from '../../../src/web/values/analyzer.ts';
import { isStopWord, otherStems } from '../../../src/web/values/english.ts';
import { firstSeed } from '../../support/seeds.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import { inflected } from './reference/prose.ts';
import { analyzedCollections } from './reference/recorded.ts';
import { Dice } from './support/random-documents.ts';

const TOPICS = ['standard', 'english', 'logs', 'standard_folded'] as const;
const NOTES = [
  'java.lang.NullPointerException at Cart.java:42',
  'The refunds were happily running late',
  'state of the art',
  'state in an art',
  'Crème brûlée in the Straße',
  'IT',
];

let web: TestWeb;
before(async () => {
  const topics = TOPICS.map((name) => ({ name, partitions: 1 }));
  web = await startWeb([searchModule, messagesModule], { topics }, {}, { analyzer: (topic: AnalyzerName) => topic });
  // Each record has a batch of its own, which a scan can skip.
  for (const topic of TOPICS)
    for (const note of NOTES)
      await sendRecords(web.services.kafka, { topic, partition: 0 }, [
        { value: Buffer.from(JSON.stringify({ note })) },
      ]);
});
after(() => web[Symbol.asyncDispose]());

// biome-ignore lint/suspicious/noExplicitAny: tests look into it
const search = (topic: string, body: object): Promise<any> =>
  web.request(`/${topic}/_search`, { method: 'POST', body });

async function offsets(topic: string, query: object): Promise<number[]> {
  const { body } = await search(topic, { query, sort: ['offset'] });
  return body.hits.hits.map(({ sort }: { sort: number[] }) => sort[0]);
}

for (const [topic, text, expected] of [
  ['standard', 'NullPointerException', []],
  ['logs', 'NullPointerException', [0]],
  ['logs', 'java.lang.NullPointerException Cart.java', [0]],
  ['logs', 'lang.Null*', [0]],
  ['logs', 'java.Cart', []],
  ['standard', 'refund', []],
  ['english', 'refunded runs', [1]],
  ['english', '"state of the art"', [2]],
  ['english', 'note:it', [5]],
  ['english', 'note == "IT"', [5]],
  ['standard', 'creme', []],
  ['standard_folded', 'creme strasse', [4]],
  ['standard_folded', 'Brûl* cr?mé', [4]],
  ['standard_folded', 'note == "Creme brulee in the Strasse"', []],
] as const)
  test(`with ${topic}, Search and Find for ${text} give [${expected}]`, async () => {
    assert.deepEqual(await offsets(topic, { chronik_query: { query: text } }), expected);
    const found = await fetch(`${web.url}/_api/topics/${topic}/records/search?query=${encodeURIComponent(text)}`);
    const records = (await found.text())
      .trim()
      .split('\n')
      .flatMap((line) => JSON.parse(line).records);
    assert.deepEqual(
      records.map(({ offset }) => offset),
      expected,
    );
  });

test('in the query DSL, a stop word stands for any word of a phrase, and is left out elsewhere', async () => {
  assert.deepEqual(await offsets('english', { match_phrase: { note: 'the states of the art' } }), [2, 3]);
  assert.deepEqual(await offsets('english', { match: { note: 'the' } }), []);
});

test('each topic of a search has its own analyzer, also in highlights', async () => {
  const query = { match: { note: 'run NullPointerException brulee' } };
  const { body } = await search('*', { query, sort: ['topic'], highlight: { fields: { note: {} } } });
  assert.deepEqual(
    body.hits.hits.map(({ _index, highlight }: { _index: string; highlight: object }) => [
      _index,
      Object.values(highlight)[0][0],
    ]),
    [
      ['english', 'The refunds were happily <em>running</em> late'],
      ['logs', 'java.lang.<em>NullPointerException</em> at Cart.java:42'],
      ['standard_folded', 'Crème <em>brûlée</em> in the Straße'],
    ],
  );
});

test('the mapping shows the analyzer, and a query can name no other', async () => {
  const { body } = (await web.request('/english,standard/_mapping')) as Awaited<ReturnType<typeof search>>;
  const analyzerOf = (topic: string): unknown => body[topic].mappings.properties.value.properties.note.analyzer;
  assert.deepEqual([analyzerOf('english'), analyzerOf('standard')], ['english', undefined]);
  const query = { match: { note: { query: 'run', analyzer: 'english' } } };
  assert.deepEqual(await offsets('english', query), [1]);
  const refused = await search('logs', { query });
  assert.equal(refused.status, 400);
  assert.match(refused.body.error.reason, /cannot be \[english\], because logs has \[logs\]/);
});

test('the words are those of OpenSearch', () => {
  const differing = new Set<string>();
  for (const { analyzer: name, texts } of analyzedCollections()) {
    const analyzer = new Analyzer(name);
    for (const [text, expected] of texts) {
      const words = analyzer.words(text);
      assert.deepEqual(
        analyzer.spans(text).map(({ word }) => word),
        words,
      );
      assert.ok(words.length >= expected.length, text);
      for (const [at, word] of words.entries())
        if ((isStopWord(word) ? null : word) !== (expected[at] ?? null)) differing.add(analyzer.tokens(text)[at]!);
    }
  }
  // The final sigma, and what is no English: a lone suffix, and a double y.
  assert.deepEqual(
    [...differing].filter((token) => !/^οδοσ$|^ies$|yy/.test(token)),
    [],
  );
});

test('the prefilters know every stem that a word or its beginning can have', () => {
  const [dice, analyzer] = [new Dice(firstSeed()), new Analyzer('english')];
  for (let round = 0; round < 5_000; round++) {
    const word = inflected(dice);
    const [stem] = analyzer.words(word) as [string];
    assert.notEqual(rawFilter(wordsPrefilter('*', [stem]), analyzer)?.([Buffer.from(word)]), false, word);
    const start = word.slice(0, 1 + dice.below(word.length));
    assert.ok(stem.startsWith(start) || otherStems(start).includes(stem), `${start} of ${word}`);
  }
});

test('no folded word has a sign at which the index would split it', () => {
  const analyzer = new Analyzer('standard_folded');
  for (let code = 0x80; code <= 0xffff; code++)
    for (const word of analyzer.words(String.fromCharCode(code)))
      assert.match(word, /^(?:[a-z\d]|[^\0-\x7f])+$/u, word);
});
