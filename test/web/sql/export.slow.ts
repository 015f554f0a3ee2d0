import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type DuckDBConnection, DuckDBInstance } from '@duckdb/node-api';
import { firstSeed } from '../../support/seeds.ts';
import { TestSql } from './support/sql.ts';

const SEED = firstSeed(20_261_222);
const RECORDS = 3_000;
const QUERIES = 25;

/** A number in [0, limit) from a sequence that only depends on the seed. */
let state = SEED;
function random(limit: number): number {
  state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
  return Math.floor((state / 2 ** 32) * limit);
}
const pick = <Value>(values: readonly Value[]): Value => values[random(values.length)]!;

const WORDS = ['open', 'paid', 'sent', 'lost', 'ünïcode', "o'clock", ''];

function makeValue(id: number): Record<string, unknown> {
  const value: Record<string, unknown> = { id, customer: random(50), amount: random(4_000) / 4, status: pick(WORDS) };
  if (random(3) > 0) value['is_new'] = random(2) === 0;
  if (random(4) > 0) value['note'] = random(5) === 0 ? null : `${pick(WORDS)} ${random(100)}`;
  if (random(2) > 0) value['big'] = 9_000_000_000_000_000 + random(1_000_000) * 7;
  return value;
}

/** Queries in which `orders` and `customers` are the tables. Their rows have an order, and sums are exact in doubles. */
function makeQuery(): string {
  const column = pick(['customer', 'status', 'is_new', 'note', 'id % 7']);
  const number = pick(['amount', 'id', 'customer', 'big']);
  const condition = pick([
    `amount > ${random(1_000)}`,
    `status = '${pick(WORDS).replaceAll("'", "''")}'`,
    'note is null',
    'is_new',
    `id between ${random(1_500)} and ${1_500 + random(1_500)}`,
    `note like '%${random(10)}'`,
    `big > 9000000003500000`,
  ]);
  const other = pick(['not is_new', `customer <> ${random(50)}`, 'true', 'amount < 900 or is_new']);
  return pick([
    `select id, ${number}, ${column} as c from orders where ${condition} and (${other}) order by id limit ${random(50) + 1}`,
    `select ${column} as c, count(*), sum(${number}), max(note) from orders where ${condition} group by c order by c nulls first, 2`,
    `select o.id, c.name, o.${pick(['amount', 'status'])} from orders o left join customers c on c.id = o.customer where ${condition.replace(/\bid\b/, 'o.id')} order by o.id limit 40`,
    `select c.name, count(distinct o.status) from orders o join customers c on c.id = o.customer group by all order by all`,
    `select id, sum(amount) over (partition by customer order by id rows 3 preceding) from orders where ${condition} order by id desc limit 30`,
    `with best as (select customer, max(amount) as most from orders group by customer) select * from best where most > ${random(1_000)} order by customer`,
  ]);
}

let sql: TestSql;
let plain: DuckDBConnection;
let folder: string;
let values: Record<'orders' | 'customers', readonly Record<string, unknown>[]>;
before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'chronik-test-export-'));
  sql = await TestSql.start([{ name: 'orders', partitions: 3 }, 'customers']);
  values = {
    orders: Array.from({ length: RECORDS }, (_, id) => makeValue(id)),
    customers: Array.from({ length: 45 }, (_, id) => ({ id, name: `${pick(WORDS)}-${id}` })),
  };
  const { orders, customers } = values;
  for (const partition of [0, 1, 2]) {
    const own = orders.filter(({ id }) => (id as number) % 3 === partition);
    await sql.send('orders', own, partition);
  }
  await sql.send('customers', customers);
  plain = await (await DuckDBInstance.create(':memory:', { threads: '1' })).connect();
  for (const [topic, rows] of Object.entries(values)) {
    const file = join(folder, `${topic}.ndjson`);
    await writeFile(file, rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
    await plain.run(`create table ${topic} as from read_json('${file}', format = 'newline_delimited')`);
  }
});
after(async () => {
  await sql[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

test(`queries have the same result over a topic and over a file with its values (seed ${SEED})`, async () => {
  for (let index = 0; index < QUERIES; index++) {
    const query = makeQuery();
    const expected = (await plain.runAndReadAll(query)).getRows();
    const events = await sql.events(query);
    assert.equal(events.at(-1)!['error'], undefined, `${query}: ${JSON.stringify(events.at(-1))}`);
    const rows = events.flatMap(({ rows }) => (rows as unknown[] | undefined) ?? []);
    const texts = expected.map((row) => row.map((value) => (value === null ? null : String(value))));
    assert.deepEqual(rows, texts, query);
  }
});

test('an export has the values as they were sent', async () => {
  const columns = '* exclude (_topic, _partition, _offset, _timestamp, _timestamp_type, _key, _value, _headers)';
  const lines = (await sql.text(`select ${columns} from orders order by id`, 'ndjson')).trim().split('\n');
  const withoutNulls = (value: object): object =>
    Object.fromEntries(Object.entries(value).filter(([, field]) => field !== null));
  assert.deepEqual(
    lines.map((line) => withoutNulls(JSON.parse(line))),
    values.orders.map(withoutNulls),
  );
});

test('a topic can be queried while records are added', async () => {
  let isOver = false;
  const writing = (async () => {
    for (let id = RECORDS; !isOver; id++) await sql.send('orders', [makeValue(id)]);
  })();
  let before = 0;
  for (let index = 0; index < 10; index++) {
    const [row] = await sql.rows('select count(*) as n, count(distinct id) as ids, max(id) + 1 as next from orders');
    const { n, ids, next } = row as Record<string, number>;
    // All that was there when the query began, without holes.
    assert.deepEqual([ids, next], [n, n]);
    assert.ok(n! >= before);
    before = n!;
  }
  isOver = true;
  await writing;
});
