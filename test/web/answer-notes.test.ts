import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { sendRecords } from '../../src/client/index.ts';
import { topicsModule } from '../../src/web/console/index.ts';
import { searchModule } from '../../src/web/elastic/index.ts';
import { mcpModule } from '../../src/web/mcp/index.ts';
import { messagesModule } from '../../src/web/messages/index.ts';
import { startWeb, type TestWeb } from './host/support/web.ts';
import { connect } from './mcp/support.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([messagesModule, searchModule, topicsModule, mcpModule], { topics: ['tickets'] });
  const value = Buffer.from('{"priority":"urgent","tag":"delivery","due":"2026-01-03"}');
  // 21:30 on 2 January in New York.
  const timestamp = Date.parse('2026-01-03T02:30:00Z');
  await sendRecords(web.services.kafka, { topic: 'tickets', partition: 0 }, [{ timestamp, value }]);
});
after(() => web[Symbol.asyncDispose]());

const search = (query: string, zone?: string) =>
  web.request('/tickets/_search', { method: 'POST', body: { query: { chronik_query: { query, time_zone: zone } } } });
const find = (query: string, timeZone = 'UTC') =>
  web.request(`/_api/topics/tickets/records?${new URLSearchParams({ query, timeZone })}`);

test('search, Find and MCP get the same warning about a query', async () => {
  await using mcp = await connect(web.url);
  for (const [query, expected, fixed] of [
    ['urgent and not billing', /capital letters/, 'urgent AND NOT billing'],
    ['priority:urgent and not tag:billing', /capital letters/, 'priority:urgent AND NOT tag:billing'],
    ['not tag:billing', /capital letters/, 'NOT tag:billing'],
    ['prioirty:urgent', /no field prioirty/, 'priority:urgent'],
    ['tag is null', /no IS NULL/, 'tag == null'],
  ] as const) {
    const { warnings, correction } = (await search(query)).body;
    assert.match(warnings[0], expected);
    assert.deepEqual([correction.text, warnings[0].endsWith(fixed)], [fixed, true]);
    assert.deepEqual((await find(query)).body.warnings, warnings);
    assert.deepEqual((await mcp.call('search', { topics: 'tickets', query })).incomplete, warnings);
    assert.deepEqual((await mcp.call('find_records', { topic: 'tickets', query })).incomplete, warnings);
  }
});

test('a sound query has no warning, with or without a match', async () => {
  for (const query of ['priority:urgent AND NOT tag:billing', 'priority:low', 'salt and pepper'])
    for (const { body } of [await search(query), await find(query)]) assert.equal(body.warnings, undefined, query);
});

test('a query of the search API is warned about small operators, and a script about an assignment', async () => {
  assert.match((await web.request('/tickets/_count?q=tag:a and tag:b')).body.warnings[0], /capital letters/);
  const { correction } = (await web.request('/_api/topics/tickets/records?filter=value.tag = 1')).body;
  assert.deepEqual([correction.text, correction.kind], ['value.tag == 1', 'filter']);
});

test('the error for a query in another syntax says what would work', async () => {
  for (const { status, body } of [await search('lines[0].sku == 1'), await find('lines[0].sku == 1')])
    assert.deepEqual([status, JSON.stringify(body).includes('Try the query: lines.sku == 1')], [400, true]);
});

test('the timestamp is compared in the zone of the request, and times in values as they are written', async () => {
  for (const [query, inUtc, inNewYork] of [
    ['timestamp:[2026-01-02T21:30:00 TO 2026-01-02T21:30:59]', 0, 1],
    ['timestamp == "2026-01-02 21:30:00.000"', 0, 1],
    ['timestamp:2026-01-03', 1, 0],
    ['timestamp <= "2026-01-03T02:30:00Z" timestamp >= "2026-01-03T03:30:00+01:00"', 1, 1],
    ['due >= 2026-01-03', 1, 1],
  ] as const) {
    const counts = [
      (await search(query)).body.hits.total.value,
      (await search(query, 'America/New_York')).body.hits.total.value,
      (await find(query, 'America/New_York')).body.records.length,
    ];
    assert.deepEqual(counts, [inUtc, inNewYork, inNewYork], query);
  }
  assert.equal((await search('a', 'Mars/Olympus')).status, 400);
});
