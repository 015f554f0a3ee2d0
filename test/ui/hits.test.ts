import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendRecords } from '../../src/client/index.ts';
import { searchModule } from '../../src/web/elastic/index.ts';
import { valuesIn, valuesRequest, withValue } from '../../ui/src/pages/search/frequent-values.ts';
import { startWeb } from '../web/host/support/web.ts';

test('a click on a frequent value finds as many records as were counted, or the others', async () => {
  await using web = await startWeb([searchModule], { topics: [{ name: 't', partitions: 1 }] });
  const post = async (body: object): Promise<string> => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    return (await fetch(`${web.url}/t/_search`, request)).text();
  };
  const columns = {
    id: ['9007199254740993', '9007199254740992', '2.5'],
    'is ok': ['true', 'false', 'true'],
    _note: ['"a \\"b\\" OR c"', '""', '["x","2026-03-01T10:00:00Z"]'],
  };
  const records = [0, 1, 2].map((at) => ({
    value: Buffer.from(`{${Object.entries(columns).map(([name, values]) => `"${name}":${values[at]}`)}}`),
  }));
  await sendRecords(web.services.kafka, { topic: 't', partition: 0 }, records);
  const total = async (query: string): Promise<number> =>
    JSON.parse(await post({ query: { chronik_query: { query } } })).hits.total.value;
  const texts: string[] = [];
  for (const name of Object.keys(columns))
    for (const { text, count } of valuesIn(await post(valuesRequest({}, `value.${name}`, 6)))) {
      texts.push(text);
      assert.equal(await total(withValue('', name, text, '==')), count, text);
      assert.equal(await total(withValue('offset:0 OR offset:[1 TO 2]', name, text, '!=')), 3 - count, text);
    }
  assert.deepEqual(texts.slice(0, 5), ['2.5', '9007199254740992', '9007199254740993', 'true', 'false']);
  assert.equal(texts.length, 9);
});
