import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CsvOptions, readCsv } from '../../src/json-records/index.ts';
import { fc } from '../support/fast-check.ts';

async function read(text: string, options: CsvOptions = {}) {
  const file = await readCsv(Buffer.from(text), options);
  const records = [];
  for await (const some of file.records()) records.push(...some);
  assert.equal(records.length, file.count);
  return { records, values: records.map(({ value }) => String(value)), warnings: file.warnings.join(' ') };
}

const CLEAN = ['{"id":1,"name":"Ann","paid":true}', '{"id":2,"name":"B, \\"b\\";\\nc","paid":null}'];

test('files as spreadsheets save them give the same objects', async () => {
  const quoted = '"B, ""b"";\nc"';
  for (const text of [
    `id,name,paid\n1,Ann,true\n2,${quoted},\n`,
    `id;name;paid\r\n1;Ann;TRUE\r\n2;${quoted};`,
    `id\tname\tpaid\r1\tAnn\tTrue\r2\t${quoted}\t\r`,
    `sep=|\n"id"|" name "|"paid"\n"1"|"Ann"|"true"\n\n2|${quoted}|\n`,
    `Customers,,,\ntoday,,,\n,,,\nid,name,paid,\n1,Ann,true,\n,,,\n2,${quoted},,\n,,,\n`,
    `id, name, paid\n1, Ann, true\n2, ${quoted}, \n`,
    `Customers; all\n\nid,name,paid\n1,Ann,true\nid,name,paid\n2,${quoted},\n`,
  ])
    assert.deepEqual((await read(text)).values, CLEAN, text);
  assert.match((await read('Title\n\na,b\n1,2\na,b\n')).warnings, /heading is in line 3.* 1 row repeats the heading/);
  assert.match((await read('a,b\nx,2\nTotal,2\n')).warnings, /Line 3 seems to be a total/);
  assert.deepEqual((await read(',total\n0,5\n')).values, ['{"column1":0,"total":5}']);
  assert.deepEqual((await read('name\n"Doe, J"\nRoe\n')).values, ['{"name":"Doe, J"}', '{"name":"Roe"}']);
});

test('a column has numbers only if none of its cells would change', async () => {
  const { values, warnings } = await read(
    'zip;card;price;count;code;exact\n007;12345678901234567890;12,50;1.234;12E3;10.50\n123;1;3;5;1;-1.5e-07\n',
  );
  assert.deepEqual(values, [
    '{"zip":"007","card":"12345678901234567890","price":"12,50","count":"1.234","code":"12E3","exact":10.50}',
    '{"zip":"123","card":"1","price":"3","count":"5","code":"1","exact":-1.5e-07}',
  ]);
  assert.match(warnings, /price is stored as text, because line 2 has "12,50"\. .*the option decimal/);
  assert.match(warnings, /count is stored as text, because the point in line 2, 1\.234, may group thousands/);
});

test('options say what numbers look like, and which columns are text or the key', async () => {
  const german = await read('ID;a;b;c;d\n007;1\u00a0234,50;1.234;1.5;7\n;-3;2;2;8\n', {
    decimal: ',',
    key: 'id',
    text: ['d'],
  });
  assert.deepEqual(german.values, [
    '{"ID":"007","a":1234.50,"b":1234,"c":"1.5","d":"7"}',
    '{"ID":null,"a":-3,"b":2,"c":"2","d":"8"}',
  ]);
  assert.deepEqual(
    german.records.map(({ key }) => key && String(key)),
    ['007', null],
  );
  assert.deepEqual((await read('a;b\n1,234.5;1.234\n', { decimal: '.' })).values, ['{"a":1234.5,"b":1.234}']);
  assert.deepEqual((await read('price\n12,5\n', { heading: 1, decimal: ',' })).values, ['{"price":12.5}']);
});

test('a file that is wrong or ambiguous is refused with its line', async () => {
  for (const [text, message, options] of [
    ['', /the file is empty/],
    ['a,b\n', /no rows after its heading/],
    ['a,b\n"x\ny",2\n1,2,3\n1,2\n', /line 4 has 3 cells, but the heading in line 1 has 2/],
    ['a,b,c\n1,2,3\n1,2', /line 3 has 2 cells/],
    ['a,b\n1,2\n1,"2\n3,4\n', /line 3: a quote is not closed/],
    ['a,b\n1,5" disk\n', /line 2: a cell has a quote in its middle/],
    ['a,a\n1,2\n', /names two columns a/],
    ['1,Ann\n2,Bo\n', /line 1 seems to be no heading/],
    ['price\n12,5\n13,5\n', /line 2 seems to be no heading/],
    ['name\nDoe, J\nRoe, K\n', /the heading may be in line 1 or/],
    ['a,b\n1,2\n', /no column c; it has a, b/, { key: 'c' }],
  ] as const)
    await assert.rejects(read(text, options), message, text);
});

test('any text comes back from its cell', async () => {
  const row = fc.array(fc.string({ unit: fc.constantFrom(...'x,;\t|"\r\n ä\\') }), { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(fc.array(row, { minLength: 1 }), fc.constantFrom(...',;\t'), async (some, separator) => {
      const rows = some.map(([first, ...others]) => [`x${first}`, ...others]);
      const quoted = (cell: string) =>
        /["\r\n]/.test(cell) || cell.includes(separator) ? `"${cell.replaceAll('"', '""')}"` : cell;
      const text = [['a', 'b', 'c'], ...rows].map((cells) => cells.map(quoted).join(separator)).join('\r\n');
      const { values } = await read(text);
      assert.deepEqual(
        values.map((value) => Object.values(JSON.parse(value)).map((cell) => String(cell ?? '').trim())),
        rows.map((cells) => cells.map((cell) => cell.trim())),
      );
    }),
  );
});
