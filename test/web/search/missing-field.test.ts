import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendRecords } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startWeb } from '../host/support/web.ts';

test('a field that no topic has is named, however many topics are searched', async () => {
  const topics = Array.from({ length: 7 }, (_, at) => `logs-${at}`);
  await using web = await startWeb([searchModule], { topics });
  for (const topic of topics) {
    const value = Buffer.from(JSON.stringify({ level: 'error', [topic.replace('-', '')]: 'a' }));
    await sendRecords(web.services.kafka, { topic, partition: 0 }, [{ value, timestamp: Date.now() }]);
  }
  const warningsFor = async (query: string) =>
    (await web.request('/logs-*/_search', { method: 'POST', body: { query: { chronik_query: { query } } } })).body
      .warnings;
  assert.match(String(await warningsFor('levle:error')), /no field levle\. Try the query: level:error/);
  assert.equal(await warningsFor('logs0:b logs6:b'), undefined);
});
