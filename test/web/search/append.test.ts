import assert from 'node:assert/strict';
import { test } from 'node:test';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { Scanner } from '../../../src/web/scan/index.ts';
import { startWeb } from '../host/support/web.ts';

test('an appended document is stored as it was sent, if it is JSON', async () => {
  await using web = await startWeb([searchModule], { topics: [{ name: 'prices', partitions: 1 }] });
  const append = async (body: string, type = 'application/json'): Promise<number> => {
    const headers = { 'content-type': type };
    const response = await fetch(`${web.url}/prices/_doc`, { method: 'POST', headers, body });
    await response.text();
    return response.status;
  };
  const text = '{ "price": 14.7600, "2": 1e3, "1": "\\u00e4ö" }\n';
  assert.deepEqual([await append(text), await append(text, 'application/x-ndjson')], [201, 201]);
  for (const wrong of ['{"price":', ' ', 'null']) assert.equal(await append(wrong), 400, wrong);
  const ranges = [{ partition: 0, from: 0, to: 10 }];
  const request = { topic: 'prices', ranges, order: 'oldest', hitsMax: 10 } as const;
  const stored: string[] = [];
  for await (const { hits } of new Scanner(web.services).scan(request, new AbortController().signal))
    stored.push(...hits.map(({ value }) => Buffer.from(value!).toString()));
  assert.deepEqual(stored, [text, text]);
});
