import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { deleteTopics } from '../../../src/client/index.ts';
import { TestSql } from './support/sql.ts';

const AT = '2026-03-10T18:30:00+01:00';
const ANN = `{"name":"Ann","age":30,"since":"${AT}","home":{"city":"Oslo"}}`;
const BOB = '{"name":"Bob","age":9,"home":{"zip":"1"}}';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start(['orders', 'late', 'cut', 'prices', 'again']);
  await sql.send('orders', [
    `{"id":1,"buyer":${ANN},"placed":"${AT}","times":["${AT}"],"items":[{"price":2,"due":"${AT}"},{"price":1.5}],"none":[]}`,
    `{"id":2,"buyer":${BOB},"placed":"2026-03-10T18:30:00Z"}`,
  ]);
});
after(() => sql[Symbol.asyncDispose]());

/** The values of all rows; the answer has this warning, or none. */
async function check(query: string, expected: readonly unknown[], warning = /^$/): Promise<void> {
  const { body } = await sql.ask(query);
  assert.deepEqual(body.rows?.flatMap(Object.values) ?? body, expected, query);
  assert.match((body.warnings ?? []).join(), warning, query);
}

test('an object that is taken as text is its JSON', async () => {
  await check("select id from orders where buyer like '%Ann%'", [1]);
  await check(`select id from orders where buyer::varchar like '%"name":"Ann"%'`, [1]);
  await check("select buyer || '', length(buyer) from orders where id = 2", [BOB, BOB.length]);
  await check("select string_agg(buyer, ';' order by id) from orders", [`${ANN};${BOB}`]);
});

test('functions for JSON get what was written: at any depth, through aliases, and beside typed fields', async () => {
  await check('select json_keys(buyer.home) from orders order by id', [['city'], ['zip']]);
  await check('with part as (select buyer as b from orders where id = 2) select json_keys(b) from part', [
    ['name', 'age', 'home'],
  ]);
  await check("select buyer->>'since', buyer->>'home' from orders where buyer.age > 10", [AT, '{"city":"Oslo"}']);
  await check("select items[1]->>'due', items[1]->>'price' from orders where id = 1", [AT, '2']);
  await check("select item->>'due' from orders, unnest(items) u(item) where item.price > 1.5", [AT]);
  await check("select id from orders where buyer.since like '%+01:00'", [1]);
  await check("select json_exists(buyer, '$.since') from orders where buyer.age = 9", [true], /is a STRUCT here/);
});

test('what passes through an inner query keeps its type where the outer one needs it', async () => {
  await check('with part as (select buyer.home, buyer as b from orders) select max(b.age) from part', [30]);
  await check('select max(part) from (select buyer.age, buyer from orders) part where age = 9', [
    { age: 9, buyer: { name: 'Bob', age: 9, since: null, home: { city: null, zip: '1' } } },
  ]);
  await check('select max(age) from (select buyer.* from orders)', [30]);
});

test('a field that no record has is NULL, however it is named', async () => {
  for (const field of ["buyer['other']", 'items[1].other', 'none[1].other', 'list_transform(items, i -> i.other)[1]'])
    await check(`select ${field} from orders where id = 1`, [null], /no record of orders that was read has/);
  await check("select buyer[name] from orders, (select 'age' as name) order by id", [30, 9], /is JSON/);
});

test('a time with an offset is the same moment beside any expression of timestamps', async () => {
  for (const time of [
    "date_trunc('minute', placed)",
    'placed + interval 0 second',
    'coalesce(placed, _timestamp)',
    'case when true then placed end',
    'placed::timestamp',
    'times[1]',
    "buyer['since']",
  ])
    await check(`select id from orders where ${time} = '${AT}'`, [1]);
  await check(`with part as (select id, placed as t from orders) select id from part where t = '${AT}'`, [1]);
  await check(`with part(a, b) as (select id, placed from orders) select a from part where b = '${AT}'`, [1]);
  await check(`select count(*) from orders having min(placed) = '${AT}'`, [2]);
  await check(`select (select min(placed) from orders) = '${AT}'`, [true]);
  await check(`select id from orders where strftime(placed, '%Y-%m-%dT%H:%M:%S+01:00') = '${AT}'`, [2]);
});

test('a time that is also used as text is text', async () => {
  const warning = /placed in orders is used as text/;
  await check(`select id from orders where placed like '2026%' and placed = '${AT}'`, [1], warning);
  await check("select count(*) from orders where placed <> ''", [2], warning);
  await check("select coalesce(buyer.since, 'never') from orders order by id", [AT, 'never'], /used as text/);
});

test('a time in a condition stays as it was written when its column turns out to be text', async () => {
  await sql.send(
    'late',
    Array.from({ length: 5_000 }, (_, index) => ({ seen: index === 2_500 ? 'soon' : AT })),
  );
  await check(`select count(*) from late where seen = '${AT}'`, [4_999]);
});

test('a text that was cut in an emoji does not fail the queries of its topic', async () => {
  await sql.send('cut', [String.raw`{"n":1,"text":"a\ud83d"}`, String.raw`{"n":2,"text":"\ud83d\ude00\\ud83d\uDE00"}`]);
  await check('select n, text from cut order by n', [1, 'a\ufffd', 2, '😀\\ud83d\ufffd']);
});

test('decimals are numbers in the JSON of a value or of an object', async () => {
  const amount = { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 };
  const price = { type: 'record', name: 'Price', fields: [{ name: 'amount', type: amount }] };
  const schema = JSON.stringify({ type: 'record', name: 'Offer', fields: [{ name: 'price', type: price }] });
  await sql.send('prices', [Buffer.concat([await sql.register('prices-value', { schema }), Buffer.of(2, 125)])]);
  await check('select _decoded_value from prices', [{ price: { amount: 1.25 } }]);
  await check("select price::varchar from prices where price like '%1.25%'", ['{"amount":1.25}']);
  await check("select typeof(price.amount), _decoded_value->>'$.price.amount' from prices", ['DECIMAL(6,2)', '1.25']);
});

test('a topic that was just created again has none of the old columns and types', async () => {
  await sql.send('again', [{ id: 'a', old: true }]);
  await check('select id from again', ['a']);
  await deleteTopics(sql.web.services.kafka, ['again']);
  await sql.createTopic('again');
  await sql.send('again', [{ id: 9 }, { id: 10 }]);
  await check('select max(id) from again', [10]);
});
