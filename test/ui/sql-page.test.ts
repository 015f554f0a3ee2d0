import assert from 'node:assert/strict';
import { test } from 'node:test';
import { completions } from '../../ui/src/pages/sql/complete.ts';
import { csvOf, jsonLinesOf } from '../../ui/src/pages/sql/result-files.ts';

test('completion keeps what precedes the last dot, and offers only the names that can follow it', () => {
  const customer = 'STRUCT(price DECIMAL(9,2), "c, d" VARCHAR, city VARCHAR, card STRUCT(code BIGINT))';
  const used = new Map([
    ['orders', [{ name: 'customer', data_type: customer }]],
    ['customers', [{ name: 'city', data_type: 'VARCHAR' }]],
  ]);
  const query = 'from orders as o join customers c using (id)';
  const offered = (word: string): string[] =>
    completions(word, query, ['orders', 'customers', 'chronik.topics'], used).map(({ text }) => text);
  assert.deepEqual(offered('o.customer.c'), ['o.customer."c, d"', 'o.customer.city', 'o.customer.card']);
  assert.deepEqual(offered('customer.card.'), ['customer.card.code']);
  assert.deepEqual(offered('o.c'), ['o.customer']);
  assert.deepEqual(offered('C.c'), ['C.city']);
  assert.deepEqual(offered('x.ci'), []);
  assert.deepEqual(offered('chronik.t'), ['chronik.topics']);
  assert.deepEqual(offered('orders__'), ['orders__current']);
});

test('a file of the shown rows keeps digits, types and instants', () => {
  const cells = [
    ['BIGINT', '-9007199254740993'],
    ['DOUBLE', 'NaN'],
    ['VARCHAR', '-7'],
    ['VARCHAR[]', '["a"]'],
    ['BOOLEAN', null],
    ['TIMESTAMP WITH TIME ZONE', '2027-07-01T23:00:00.123456Z'],
    ['TIMESTAMP', '2027-07-01T23:00:00'],
  ] as const;
  const shown = {
    options: { time_zone: 'Asia/Kolkata' },
    columns: cells.map(([type], at) => ({ name: 'abcdefg'[at]!, type })),
    rows: [{ cells: cells.map(([, text]) => text) }],
  };
  const [instant, plain] = ['2027-07-02T04:30:00.123456+05:30', '2027-07-01T23:00:00'];
  assert.equal(csvOf(shown), `\ufeffa,b,c,d,e,f,g\r\n-9007199254740993,NaN,'-7,"[""a""]",,${instant},${plain}\r\n`);
  assert.equal(
    jsonLinesOf(shown),
    `{"a":-9007199254740993,"b":"NaN","c":"-7","d":["a"],"e":null,"f":"${instant}","g":"${plain}"}\n`,
  );
});
