import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
const value = {
  status: 'open now',
  note: 'refused card <b>x</b>, card refused',
  customer: { name: 'Zoe' },
  story: [
    'Alpha beta gamma delta.',
    'The quick brown fox jumps over the lazy dog near the river bank today.',
    'Nothing happens in this sentence at all, really nothing at all.',
    'Another fox appears, and the card is refused by the bank.',
    'Finally the fox sleeps under a tree with a card and a quick dream.',
  ].join(' '),
};

before(async () => {
  web = await startWeb([searchModule], { topics: ['notes'] });
  const record = { value: Buffer.from(JSON.stringify(value)), timestamp: Date.now() };
  await sendRecords(web.services.kafka, { topic: 'notes', partition: 0 }, [record]);
});
after(() => web[Symbol.asyncDispose]());

const search = async (body: object, query = '') =>
  (await web.request(`/notes/_search${query}`, { method: 'POST', body })).body;
const marked = async (query: object, options = {}, field = '*') =>
  (await search({ query, highlight: { fields: { [field]: {} }, ...options } })).hits.hits[0].highlight;

test('fragments are those of OpenSearch: the best sentences, cut to their size', async () => {
  const fragments = async (options: object) => (await marked({ match: { story: 'fox' } }, options))['value.story'];
  const sentences = [
    'The quick brown <em>fox</em> jumps over the lazy dog near the river bank today.',
    'Another <em>fox</em> appears, and the card is refused by the bank.',
    'Finally the <em>fox</em> sleeps under a tree with a card and a quick dream.',
  ];
  assert.deepEqual(await fragments({}), sentences);
  assert.deepEqual(await fragments({ fragment_size: 0 }), sentences);
  assert.deepEqual(await fragments({ number_of_fragments: 1 }), [sentences[1]]);
  assert.deepEqual(await fragments({ fragment_size: 20 }), [
    'The quick brown <em>fox</em> jumps',
    'Another <em>fox</em> appears,',
    'Finally the <em>fox</em> sleeps',
  ]);
});

test('the words of a phrase are marked only where they are that phrase', async () => {
  assert.deepEqual(await marked({ match_phrase: { note: 'card refused' } }, { encoder: 'html' }), {
    'value.note': ['refused card &lt;b&gt;x&lt;&#x2F;b&gt;, <em>card</em> <em>refused</em>'],
  });
});

test('a whole value is marked under the name with .keyword', async () => {
  const query = { term: { 'status.keyword': 'open now' } };
  for (const field of ['*', 'status.keyword'])
    assert.deepEqual(await marked(query, {}, field), { 'value.status.keyword': ['<em>open now</em>'] });
  assert.equal(await marked(query, {}, 'status'), undefined);
});

test('an object stays in the source when all its fields are excluded', async () => {
  const { hits } = await search({ _source: { excludes: ['customer.name'] } });
  assert.deepEqual(hits.hits[0]._source.value.customer, {});
});

test('options that would have no effect are refused', async () => {
  const cases: readonly (readonly [name: string, body: object, query?: string])[] = [
    ['type', { highlight: { fields: { note: {} }, type: 'plain' } }],
    ['post_tags', { highlight: { fields: { note: {} }, pre_tags: ['['] } }],
    ['value_type', { aggs: { a: { terms: { field: 'offset', value_type: 'string' } } } }],
    ['default_operator', { query: { query_string: { query: 'a b' } } }, '?default_operator=and'],
  ];
  for (const [name, body, query] of cases)
    assert.match((await search(body, query)).error.reason, new RegExp(`\\[${name}\\]`));
});
