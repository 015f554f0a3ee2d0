import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { registryModule } from '../../../src/web/registry/index.ts';
import { runInProcess } from '../../support/run-command.ts';
import { startWeb } from '../host/support/web.ts';
import { storedIn, valuesIn } from './support/stored.ts';

const web = await startWeb([messagesModule, registryModule], { topics: ['refused', 'http-arrays'] });

async function send(topic: string, query: string, body: string | Buffer, type = 'text/csv') {
  const init = { method: 'POST', headers: { 'content-type': type }, body } as RequestInit;
  const response = await fetch(`${web.url}/_api/topics/${topic}/records?${query}`, init);
  return { status: response.status, ...((await response.json()) as { error?: string; warnings?: string[] }) };
}

const produce = (line: string, input: string | Buffer) =>
  runInProcess(['-b', `127.0.0.1:${web.chronik.port}`, 'produce', ...line.split(' ')], { input });

const SHEET = 'id;city;price\r\n007;"Köln\nOst";12,50\r\n8;Bonn;3\r\n';

suite('files', () => {
  after(() => web[Symbol.asyncDispose]());

  test('the command and the API store the same records for CSV, in a new topic', async () => {
    const latin = Buffer.from(SHEET, 'latin1');
    const checked = await send('by-api', 'dryRun=true', SHEET);
    assert.deepEqual(checked, {
      status: 200,
      count: 2,
      columns: ['id', 'city', 'price'],
      notes: ['Line 1 is the heading. Separator: ";". Columns: id, city, price.'],
      warnings: checked.warnings,
    });
    assert.match(String(checked.warnings), /price is stored as text/);
    assert.equal((await web.request('/_api/topics/by-api/records')).status, 404);
    assert.equal(
      (await send('by-api', 'key=id&decimal=,&text=id', latin, 'text/csv; charset=windows-1252')).status,
      200,
    );
    assert.equal((await produce('by-command --csv --key id --decimal , --encoding windows-1252', latin)).code, 0);
    for (const topic of ['by-api', 'by-command'])
      assert.deepEqual(
        (await storedIn(web, topic)).map(({ key, value }) => [key, value]),
        [
          ['007', '{"id":"007","city":"Köln\\nOst","price":12.50}'],
          ['8', '{"id":"8","city":"Bonn","price":3}'],
        ],
      );
    assert.match((await produce('warned --csv', SHEET)).stderr, /price is stored as text.* set --decimal/);
  });

  test('a file without a heading is imported, and the command says how it is read', async () => {
    const rows = 'U-17,1.50\nU-18,2\n';
    assert.match((await produce('headless --csv', rows)).stderr, /no heading.*set --heading/);
    const { stderr } = await produce('headless --csv --columns id price', rows);
    assert.match(stderr, /no heading\. Separator: ","\. Columns: id, price\.\nStored as numbers: price\./);
    await send('headless', 'columns=id&columns=price', rows);
    assert.deepEqual(
      await valuesIn(web, 'headless'),
      Array(2).fill(['{"id":"U-17","price":1.50}', '{"id":"U-18","price":2}']).flat(),
    );
  });

  test('a compacted topic gets nothing of CSV with an empty key, and a failed check names the columns', async () => {
    await runInProcess([
      '-b',
      `127.0.0.1:${web.chronik.port}`,
      'topic',
      'create',
      'keyed',
      '--config',
      'cleanup.policy=compact',
    ]);
    const rows = `id,n\n${'a,1\n'.repeat(3_000)},2\n`;
    assert.match((await produce('keyed --csv --key id', rows)).stderr, /line 3002 has no key/);
    assert.partialDeepStrictEqual(await send('keyed', 'dryRun=true', rows), { status: 400, columns: ['id', 'n'] });
    assert.deepEqual(await valuesIn(web, 'keyed'), []);
  });

  test('an import is encoded with the schemas of its topic, or says that it is not', async () => {
    const fields = [
      { name: 'id', type: 'int' },
      { name: 'city', type: 'string' },
    ];
    for (const [side, schema] of [
      ['key', 'int'],
      ['value', { type: 'record', name: 'Order', fields }],
    ])
      await web.request(`/subjects/typed-${side}/versions`, {
        method: 'POST',
        body: { schema: JSON.stringify(schema) },
      });
    const rows = 'id,city\n7,Bonn\n';
    assert.match(
      String((await send('typed', 'dryRun=true', rows)).warnings),
      /1 value is stored without the schema typed-value/,
    );
    assert.match((await send('typed', 'useSchemas=true', 'id,city\nx,Bonn\n')).error!, /^line 2: value/);
    assert.equal((await send('typed', 'useSchemas=true&key=id', rows)).warnings, undefined);
    await send('typed', 'useSchemas=true', '{"key":7,"value":{"id":7,"city":"Bonn"}}', 'text/plain');
    const { records } = (await web.request('/_api/topics/typed/records')).body;
    assert.partialDeepStrictEqual(records, Array(2).fill({ keyFormat: 'avro', valueFormat: 'avro' }));
  });

  test('nothing of CSV is sent if its last row is wrong', async () => {
    const rows = `a,b\n${'1,2\n'.repeat(30_000)}`;
    for (const [last, message] of [
      ['1', /line 30002 has 1 cell/],
      [`1,${'x'.repeat(2e6)}`, /line 30002.*max\.message\.bytes/],
    ] as const) {
      assert.match((await send('refused', '', rows + last)).error!, message);
      assert.match((await produce('refused --csv', rows + last)).stderr, message);
    }
    assert.match(
      (await produce('refused --csv', Buffer.from(SHEET, 'latin1'))).stderr,
      /line 2 is not UTF-8.*--encoding/,
    );
    assert.match((await send('refused', '', 'PK\x03\x04\x14\0')).error!, /workbook such as \.xlsx/);
    assert.match((await produce('refused --decimal ,', '1')).stderr, /--decimal needs --csv/);
    assert.match((await send('refused', 'key=a', '{"value":1}', 'application/json')).error!, /\[key\] needs CSV/);
    assert.deepEqual(await valuesIn(web, 'refused'), []);
  });

  test('a JSON array works like its items in lines, in any layout', async () => {
    const values = [{ a: [1, { b: '],"\\' }] }, { a: 2 }];
    const records = values.map((value) => ({ value }));
    for (const indent of [0, 2]) {
      assert.equal((await produce('arrays --json', JSON.stringify(records, null, indent))).code, 0);
      assert.equal(
        (await produce(indent === 0 ? 'arrays --format array' : 'arrays', JSON.stringify(values, null, indent))).code,
        0,
      );
      await send('http-arrays', '', JSON.stringify(records, null, indent), 'text/plain');
      await send('http-arrays', 'format=values', JSON.stringify(values, null, indent), 'text/plain');
    }
    for (const topic of ['arrays', 'http-arrays'])
      assert.deepEqual(
        (await valuesIn(web, topic)).map((value) => JSON.parse(value)),
        Array(4).fill(values).flat(),
      );
    await produce('lines', '[1,2]\n[3]\n');
    await send('lines', 'format=values', '[1,2]\n[3]\n', 'text/plain');
    assert.deepEqual(await valuesIn(web, 'lines'), ['[1,2]', '[3]', '[1,2]', '[3]']);
    for (const [text, message] of [
      ['[\n1,\n2', /ends without \]/],
      ['[\n1\n2\n]', /line 2: this item of the array is no JSON/],
      ['[\n1]\nx', /line 3 has text after the end/],
    ] as const)
      assert.match((await produce('refused', text)).stderr, message);
  });
});
