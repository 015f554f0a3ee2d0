import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { createTopics, deleteTopics } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startAnsweredWeb } from '../host/support/web.ts';

const web = await startAnsweredWeb([searchModule]);
const SERVICES = ['frontend', 'frontend-proxy', 'valkey-cart'];

const put = async (path: string, body: object) =>
  assert.equal((await web.request(path, { method: 'PUT', body })).status, 200);
const search = async (topic: string, body: object) =>
  (await web.request(`/${topic}/_search`, { method: 'POST', body })).body;
const count = async (topic: string, query: object) => (await search(topic, { query })).hits.total.value;
const frontends = (topic: string, field: string) => count(topic, { term: { [field]: 'frontend' } });

async function ship(topic: string, documents: readonly object[]): Promise<void> {
  const body = documents.map((each) => `{"create":{}}\n${JSON.stringify(each)}\n`).join('');
  await (await fetch(`${web.url}/${topic}/_bulk`, { method: 'POST', body })).text();
}

suite('declared types', () => {
  after(() => web[Symbol.asyncDispose]());

  test('a keyword of a template matches only as a whole, also in a topic that was there before', async () => {
    await ship(
      'shop',
      SERVICES.map((name) => ({ service: { name }, other: name })),
    );
    assert.equal(await frontends('shop', 'service.name'), 2);
    const name = { type: 'keyword', fields: { text: { type: 'match_only_text' } } };
    const properties = { service: { properties: { name } }, app: { type: 'alias', path: 'service.name' } };
    await put('/_index_template/shop', { index_patterns: 'sh*', template: { mappings: { properties } } });
    const fields = ['service.name', 'value.service.name', 'app', 'service.name.text', 'other'];
    assert.deepEqual(await Promise.all(fields.map((field) => frontends('shop', field))), [1, 1, 1, 2, 2]);
    assert.equal(await count('shop', { match: { 'service.name': 'cart' } }), 0);
    assert.equal(await count('shop', { chronik_query: { query: 'service.name:frontend' } }), 1);
    assert.equal(await count('shop', { chronik_query: { query: 'cart' } }), 1);
    const { body } = await web.request('/shop/_field_caps?fields=service.name');
    assert.deepEqual(Object.keys(body.fields['service.name']), ['keyword']);
  });

  test('a term that is a value, and a word of another, gets a warning unless the field has a type', async () => {
    await put('/_index_template/calls', {
      index_patterns: 'calls',
      template: { mappings: { properties: { whole: { type: 'keyword' }, words: { type: 'text' } } } },
    });
    await ship(
      'calls',
      SERVICES.map((name) => ({ whole: name, words: name, plain: name })),
    );
    const warningsOf = async (query: object) => (await search('calls', { query })).warnings;
    for (const query of [
      { term: { plain: 'frontend' } },
      { bool: { must_not: { terms: { plain: ['a', 'frontend'] } } } },
    ])
      assert.match(
        String(await warningsOf(query)),
        /"frontend" also matches as a word of "frontend-proxy".* plain\.keyword/,
      );
    for (const term of [
      { whole: 'frontend' },
      { words: 'frontend' },
      { 'plain.keyword': 'frontend' },
      { plain: 'cart' },
    ])
      assert.equal(await warningsOf({ term }), undefined, JSON.stringify(term));
  });

  test('a rule for strings makes keywords, and leaves dates and numbers their order', async () => {
    const rules = [
      { text: { path_match: 'message', mapping: { type: 'text' } } },
      { strings: { match_mapping_type: 'string', mapping: { type: 'keyword' } } },
    ];
    await put('/_template/rules', { index_patterns: ['rules'], mappings: { dynamic_templates: rules } });
    await ship(
      'rules',
      SERVICES.map((name, at) => ({ name, message: name, n: 9 + at, day: `2026-03-0${at + 1}T00:00:00Z` })),
    );
    assert.deepEqual([await frontends('rules', 'name'), await frontends('rules', 'message')], [1, 2]);
    assert.equal(await count('rules', { term: { n: 10 } }), 1);
    assert.equal(await count('rules', { term: { n: '010' } }), 0);
    assert.equal(await count('rules', { term: { day: '2026-03-02' } }), 1);
    assert.equal(await count('rules', { range: { n: { gt: 9 } } }), 2);
    assert.equal(await count('rules', { range: { day: { gte: '2026-03-01||+1d' } } }), 2);
  });

  test('a mapping belongs to its topic, and not to a later one of that name', async () => {
    await put('/own', { mappings: { properties: { a: { type: 'keyword' } } } });
    await put('/own/_mapping', { properties: { b: { type: 'keyword' } } });
    const counts = async () => {
      await ship(
        'own',
        SERVICES.map((name) => ({ a: name, b: name })),
      );
      return [await frontends('own', 'a'), await frontends('own', 'b')];
    };
    assert.deepEqual(await counts(), [1, 1]);
    await deleteTopics(web.services.kafka, ['own']);
    assert.deepEqual(await counts(), [2, 2]);
  });

  test("OpenTelemetry's resource attributes are keywords without a template", async () => {
    await ship(
      'otel',
      SERVICES.map((name) => ({ 'resource.team': name, resource: { attributes: { 'service.name': name } } })),
    );
    for (const field of ['resource.team', 'resource.attributes.service.name'])
      assert.equal(await frontends('otel', field), 1);
  });

  test('numbers are times in the unit of time.fields or of a mapping', async () => {
    const settings = [['time.fields', '@timestamp:s,end:us']] as const;
    await createTopics(web.services.kafka, [{ name: 'units', partitions: 1, replicationFactor: 1, settings }]);
    await put('/units/_mapping', {
      properties: { start: { type: 'date', format: 'epoch_second' }, ms: { type: 'date' } },
    });
    const times = [3, 1, 2].map((day) => Date.UTC(2026, 2, day));
    await ship(
      'units',
      times.map((ms) => ({ '@timestamp': ms / 1_000, start: String(ms / 1_000), end: ms * 1_000 + 7, ms })),
    );
    for (const field of ['@timestamp', 'start', 'end', 'ms']) {
      const { hits, aggregations, warnings } = await search('units', {
        query: { range: { [field]: { gte: '2026-03-02' } } },
        sort: [field],
        aggs: { days: { date_histogram: { field, calendar_interval: 'day' } } },
      });
      assert.equal(await count('units', { term: { [field]: '2026-03-02' } }), 1, field);
      const own = {
        '@timestamp': times[2]! / 1_000,
        start: times[2]! / 1_000,
        end: times[2]! * 1_000 + 7,
        ms: times[2]!,
      }[field];
      const inUnit = [{ term: { [field]: own } }, { range: { [field]: { gt: own } } }];
      assert.deepEqual(await Promise.all(inUnit.map((query) => count('units', query))), [1, 1], field);
      const days = aggregations.days.buckets.map(({ key }: never) => key);
      const expected = [times[2], times[0]];
      assert.deepEqual(
        [hits.hits.map(({ _source: { ms } }: never) => ms), days, warnings],
        [expected, expected, undefined],
        field,
      );
    }
  });
});
