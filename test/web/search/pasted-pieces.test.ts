import assert from 'node:assert/strict';
import { after, before, suite, test } from 'node:test';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startAnsweredWeb } from '../host/support/web.ts';

const LINES = [
  '2026-03-10 18:01:53,447 ERROR cannot reach 10.20.30.41:8020',
  '2026-03-10 18:01:53.902 WARN trying 10.20.30.42:8020',
  '2026-03-10 18:01:54,010 INFO connected to 10.20.301.7 with status 404',
  'deleting block -1030832046197982436 at 2026-03-10T09:14:19.346Z',
  'java.net.NoRouteToHostException: No route',
];
const web = await startAnsweredWeb([searchModule], { topics: ['standard'] });

async function search(topic: string, query: string) {
  const body = { query: { chronik_query: { query } }, sort: ['offset'] };
  const { hits, correction } = (await web.request(`/${topic}/_search`, { method: 'POST', body })).body;
  return { lines: hits.hits.map(({ _source }: { _source: { m: string } }) => LINES.indexOf(_source.m)), correction };
}

suite('pasted pieces of words', () => {
  before(async () => {
    const body = LINES.map((m) => `{"create":{}}\n${JSON.stringify({ m })}\n`).join('');
    for (const topic of ['logs', 'standard'])
      await (await fetch(`${web.url}/${topic}/_bulk`, { method: 'POST', body })).text();
  });
  after(() => web[Symbol.asyncDispose]());

  for (const topic of ['logs', 'standard'])
    test(`a second, the beginning of an address and a negative id are found with the analyzer ${topic}`, async () => {
      for (const [query, expected] of [
        ['2026-03-10 18:01:53', [0, 1]],
        ['"18:01:53"', [0, 1]],
        ['WARN 18:01:53', [1]],
        ['2026-03-10T09:14:19', [3]],
        ['10.20.30.', [0, 1]],
        ['10.20.30', [0, 1]],
        ['10.20.30.4', []],
        ['-1030832046197982436', [3]],
        ['block -1030832046197982436', [3]],
        ['2026 -404', [0, 1, 3]],
      ] as const)
        assert.deepEqual((await search(topic, query)).lines, expected, query);
    });

  test('a text that occurs only within words gets the query that finds it', async () => {
    for (const [query, expected] of [
      ['NoRouteToHostException', [4]],
      ['m:RouteToHost', [4]],
      ['annot rea', [0]],
      ['09:14:19', [3]],
    ] as const) {
      const { lines, correction } = await search('standard', query);
      assert.deepEqual([lines, (await search('standard', correction?.text ?? query)).lines], [[], expected], query);
    }
    assert.equal((await search('standard', 'nowhere')).correction, undefined);
  });

  test('a word whose hits a filter excludes gets no advice', async () => {
    const filter = [{ chronik_query: { query: 'connected' } }, { range: { timestamp: { lt: 1_000 } } }];
    const { body } = await web.request('/standard/_search', { method: 'POST', body: { query: { bool: { filter } } } });
    assert.deepEqual([body.hits.hits, body.warnings, body.correction], [[], undefined, undefined]);
  });
});
