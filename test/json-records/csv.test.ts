import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CsvOptions, readCsv } from '../../src/json-records/index.ts';
import { fc } from '../support/fast-check.ts';

async function read(text: string, options: CsvOptions = {}) {
  const file = await readCsv(Buffer.from(text), options);
  const records = [];
  for await (const some of file.records()) records.push(...some);
  assert.equal(records.length, file.count);
  return {
    records,
    values: records.map(({ value }) => String(value)),
    warnings: file.warnings.join(' '),
    notes: file.notes,
  };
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

test('tab-separated text has no quoting unless all its quotes enclose cells', async () => {
  const sheet = (first: string, last: string) => `id\treview\tstars\n1\t${first}\t1\n2\tfine\t4\n3\t${last}\t5\n`;
  const reviews = async (text: string, options?: CsvOptions) =>
    (await read(text, options)).values.map((value) => JSON.parse(value).review);
  for (const [first, last] of [
    ['"Never again', 'the 15" model'],
    ['"Never again', 'good'],
    ['"Top" she said', '"good"'],
    ['"good"', '15"'],
  ] as const)
    assert.deepEqual(await reviews(sheet(first, last)), [first, 'fine', last]);
  assert.match((await read(sheet('"Never', 'good'))).warnings, /quotes are stored as text, because those in line 2/);
  assert.deepEqual(await reviews(sheet('"a\nb"', '"15"""')), ['a\nb', 'fine', '15"']);
  assert.match((await read(sheet('"a"', 'b'))).warnings, /Quotes around cells are removed/);
  const ambiguous = sheet('"Never again', 'size 15"');
  await assert.rejects(read(ambiguous), /the quote in line 2 may be text.*the option quotes/);
  await assert.rejects(read(ambiguous.replace('fine\t4', 'fine\t4\t')), /the quote in line 2 may be text/);
  assert.equal((await reviews(ambiguous, { quotes: 'text' })).length, 3);
  assert.equal((await reviews(ambiguous, { quotes: 'enclose' })).length, 1);
  await assert.rejects(read('"a,b\n1,2\n'), /line 1: a quote is not closed/);
});

test('a first row that looks like the others is no heading', async () => {
  for (const [first, second] of [
    ['U-17', 'U-204'],
    ['mira@example.com', 'ole@example.org'],
    ['2026-03-10 08:00', '2026-03-11 09:30'],
    ['true', 'FALSE'],
    ['10.0.0.1', '10.0.0.17'],
    ['paid', 'paid'],
    ['1999', '2004'],
    ['5d41402abc4b2a76', 'b9719d911017c592'],
  ])
    await assert.rejects(read(`Mira,${first}\nOle,${second}\n`), /line 1 seems to be no heading/, first);
  for (const text of ['col1,col2\nval1,val2\n', 'city,2025,2026-01\nBonn,5,7\n', 'a,b\na,b\nc,d\n'])
    assert.match((await read(text)).notes[0]!, /^Line 1 is the heading/);
});

test('a file without a heading keeps its first row', async () => {
  const text = 'U-17,5\nU-17,5\nU-18,\n';
  const numbered = await read(text, { heading: 0, key: 'column1' });
  assert.deepEqual(numbered.values.slice(1), ['{"column1":"U-17","column2":5}', '{"column1":"U-18","column2":null}']);
  assert.equal(numbered.notes[0], 'The file has no heading. Separator: ",". Columns: column1, column2.');
  assert.equal((await read(text, { columns: ['id', 'n'] })).values[0], '{"id":"U-17","n":5}');
  assert.deepEqual((await read('a,b\n1,2\n', { heading: 1, columns: ['x', 'y'] })).values, ['{"x":1,"y":2}']);
  await assert.rejects(read(text, { columns: ['id'] }), /line 1 has 2 cells, but the option columns has 1/);
});

test('addresses and telephone numbers stay text, and the notes name each converted column', async () => {
  const text =
    'ip;phone;people;load;up\n192.168.178.101;612 345 678;1.234.567;1.234.567,5;true\n192.168.178.102;112;5;2 000;false\n';
  const { values, notes, warnings } = await read(text, { decimal: ',', number: ['people'] });
  assert.equal(values[0], '{"ip":"192.168.178.101","phone":"612 345 678","people":1234567,"load":1234567.5,"up":true}');
  assert.deepEqual(notes, [
    'Line 1 is the heading. Separator: ";". Columns: ip, phone, people, load, up.',
    'Stored as numbers: people (1.234.567 becomes 1234567), load (1.234.567,5 becomes 1234567.5).',
    'Stored as booleans: up.',
  ]);
  assert.match(warnings, /ip is stored as text.* phone is stored as text.*the option number/);
  assert.deepEqual((await read('ids;n\n101,102,103;1\n', { decimal: '.' })).values, ['{"ids":"101,102,103","n":1}']);
  await assert.rejects(read(text, { number: ['up'] }), /line 2 has "true" in the column up/);
});

test('rows without a key are counted, and an export is not taken for a sheet', async () => {
  assert.match((await read('id,n\nx,1\n,2\n,3\n', { key: 'id' })).warnings, /2 records get no key.* line 3/);
  const exported = 'partition,offset,timestamp,key,value,headers\n0,0,,k,v,\n';
  await assert.rejects(read(exported), /export them as JSON/);
  assert.equal((await read(exported, { heading: 1 })).values.length, 1);
});

test('any text comes back from its cell', async () => {
  const row = fc.array(fc.string({ unit: fc.constantFrom(...'x,;\t|"\r\n ä\\') }), { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(fc.array(row, { minLength: 1 }), fc.constantFrom(...',;\t'), async (some, separator) => {
      const rows = some.map(([first, ...others]) => [`x${first}`, ...others]);
      const quoted = (cell: string) =>
        /["\r\n]/.test(cell) || cell.includes(separator) ? `"${cell.replaceAll('"', '""')}"` : cell;
      const text = [['a', 'b', 'c'], ...rows].map((cells) => cells.map(quoted).join(separator)).join('\r\n');
      const { values } = await read(text, { heading: 1, quotes: 'enclose' });
      assert.deepEqual(
        values.map((value) => Object.values(JSON.parse(value)).map((cell) => String(cell ?? '').trim())),
        rows.map((cells) => cells.map((cell) => cell.trim())),
      );
    }),
  );
});

test('a decimal comma does not choose the separator', async () => {
  for (const [text, heading, first, separator] of [
    ['21,5;48,2\n21,7;47,9\n', 0, '{"column1":21.5,"column2":48.2}', '";"'],
    ['21,5\t48,2\n21,7\t47,9\n', 0, '{"column1":21.5,"column2":48.2}', 'tab'],
    ['Doe, J;1,5\nRoe, K;2,5\n', 0, '{"column1":"Doe, J","column2":1.5}', '";"'],
    ['21,5\n21,7\n', 0, '{"column1":21.5}', 'none'],
    ['price\n1,5\n2,5\n', undefined, '{"price":1.5}', 'none'],
    ['id,n,price\n1,2,"1,5"\n', undefined, '{"id":1,"n":2,"price":1.5}', '","'],
    ['1,"1,5"\n', 0, '{"column1":1,"column2":1.5}', '","'],
  ] as const) {
    const { values, notes } = await read(text, { decimal: ',', heading });
    assert.equal(values[0], first);
    assert.ok(notes[0]!.includes(`Separator: ${separator}.`), notes[0]);
  }
  assert.deepEqual((await read('1,2\n', { decimal: ',', heading: 0, separator: ',' })).values, [
    '{"column1":1,"column2":2}',
  ]);
  await assert.rejects(read('21,5;48,2\n21,7;47,9\n', { decimal: ',' }), /no heading, since it has the number 21,5/);
});

test('rows of empty cells and removed spaces are reported, but empty lines are not', async () => {
  for (const [text, warning] of [
    ['answer\nyes\n\n""\nno\n', /^1 row is left out, because all cells are empty, first in line 4\.$/],
    ['answer\nyes\n""', /^1 row is left out.* line 3/],
    ['a,b\r\n\r\n1,2\r\n,\r\n3,4\r\n , \r\n', /^2 rows are left out.* line 4/],
    ['a,b\n\n1,2\n\n\n', /^$/],
    ['user, pw\nbob,  two\n', /^Spaces before cells are removed, because line 1/],
  ] as const)
    assert.match((await read(text)).warnings, warning, text);
  assert.deepEqual((await read('user, pw\nbob, " two"\n')).values, ['{"user":"bob","pw":" two"}']);
  await assert.rejects(read('a,b\n\n1,2\n\n1,"2\n'), /line 5: a quote is not closed/);
});

test('trimmed tabs are filled in, unless the row may be broken or cut off', async () => {
  const { values, warnings } = await read('a\tb\tc\n1\tx\t\n2\ty\n');
  assert.deepEqual(values, ['{"a":1,"b":"x","c":null}', '{"a":2,"b":"y","c":null}']);
  assert.equal(warnings, '1 row gets null for missing cells at the end, first in line 3.');
  for (const text of [
    'a\tb\tc\n1\tone\ntwo\tz\n',
    'a\tb\tc\n1\tx\tone\ntwo\n',
    'a\tb\tc\n1\tx\tz\n2\ty',
    'a,b,c\n1,x,\n2,y\n',
  ])
    await assert.rejects(read(text), /line 3 has \d cells?, but the heading in line 1 has 3/, text);
});
