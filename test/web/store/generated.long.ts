// Generated queries give the same answers with and without the store.
import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { eventually } from '../../support/patience.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { prose } from '../search/reference/prose.ts';
import { proseQuery } from '../search/support/prose-queries.ts';
import { Dice, randomRecord, WORDS } from '../search/support/random-documents.ts';
import { randomRequest } from '../search/support/random-requests.ts';
import { generateQuery } from '../sql/support/generated-query.ts';
import { GeneratedTopic } from '../sql/support/generated-topic.ts';
import { json, type Source, TestStore } from './support/test-store.ts';

const FIRST_MS = Date.UTC(2026, 2, 1);
const FORMATS = ['json', 'avro', 'protobuf'] as const;

let store: TestStore;
// An engine that has grown over many queries is replaced, and then has narrower types than the other.
beforeEach(async () => {
  store = await TestStore.start();
});
afterEach(() => store[Symbol.asyncDispose]());

function assertMostly(sources: readonly Source[], share: number): void {
  const count = sources.filter((each) => each === 'store').length;
  assert.ok(count >= share * sources.length, `the store answered ${count} of ${sources.length} alone`);
}

/** Each field mostly has one type, as in real topics; a few records have others. */
function logLine(dice: Dice, at: number): string {
  const odd = (usual: string): string =>
    dice.below(700) === 0 ? dice.pick(['1.0', '"7"', 'true', '12345678901234567890', '1e3', '2.5', 'null']) : usual;
  const time = new Date(FIRST_MS + at * 7_000 - dice.below(60_000)).toISOString();
  const fields = {
    '@timestamp': `"${time}"`,
    nanos: `"${time.slice(0, -1)}${100_000 + dice.below(900_000)}+02:00"`,
    status: odd(`"${dice.pick(['open', 'paid', 'anna'])}"`),
    amount: dice.chance(5)
      ? 'null'
      : dice.chance(50)
        ? String(dice.below(1_000))
        : (dice.below(100_000) / 100).toFixed(2),
    a: odd(String(at * 3)),
    big: String(2n ** 62n + BigInt(dice.below(5))),
    customer: JSON.stringify(
      dice.chance(10) ? null : { name: `${dice.pick(WORDS)} n${dice.below(5_000)}`, vip: dice.chance(50) },
    ),
    tags: JSON.stringify(dice.list(3, () => dice.pick(WORDS))),
    items: `[${dice.list(2, () => `{"qty":${odd(String(dice.below(5)))},"parts":[${dice.list(2, () => dice.below(9))}]}`)}]`,
  };
  return `{${Object.entries(fields).map(([name, value]) => `"${name}":${value}`)}}`;
}

const LOG_COLUMNS = [
  '"@timestamp"',
  'nanos',
  'status',
  'amount',
  'a',
  'big',
  'customer.name',
  'customer.vip',
  'tags[1]',
  'items[1].qty',
  'items[-1].parts[1]',
  'len(tags)',
  '_timestamp',
  '_key',
  "_headers['source']",
  '_timestamp_type',
  '_value is null',
  '_decoded_key',
];
const MIXED_COLUMNS = [
  'status',
  'amount',
  'tags',
  'customer',
  'name',
  'x',
  '"a.b"',
  '_key',
  '_decoded_key',
  '_decoded_value',
  '_headers',
];

const LOG_REQUESTS: readonly object[] = [
  {
    aggs: {
      a: {
        date_histogram: { field: '@timestamp', calendar_interval: 'hour' },
        aggs: { b: { stats: { field: 'amount' } } },
      },
    },
  },
  {
    aggs: {
      a: { auto_date_histogram: { field: 'nanos' } },
      b: { min: { field: 'nanos' } },
      c: { cardinality: { field: 'customer.name' } },
    },
  },
  {
    aggs: {
      a: {
        terms: { field: 'tags' },
        aggs: { b: { terms: { field: 'items.qty' }, aggs: { c: { sum: { field: 'items.parts' } } } } },
      },
    },
  },
  {
    aggs: {
      a: { date_range: { field: 'nanos', ranges: [{ to: '2026-03-01T01:00:00Z' }] } },
      b: { avg: { field: 'amount', missing: 1 } },
    },
  },
  {
    aggs: {
      a: { filters: { filters: [{ term: { 'customer.vip': true } }], other_bucket: true } },
      b: { terms: { field: 'big' } },
    },
  },
  { aggs: { a: { percentiles: { field: 'amount' } }, b: { percentiles: { field: 'nanos' } } } },
  { sort: [{ nanos: 'desc' }] },
  { sort: [{ '@timestamp': 'asc' }], from: 100 },
  { sort: [{ amount: 'desc' }, { a: 'asc' }] },
  { sort: [{ 'items.qty': { order: 'asc', mode: 'max' } }], search_after: [2] },
  { sort: [{ 'customer.name.keyword': 'desc' }] },
  { sort: ['_score'] },
];

/** Some of the values cannot be decoded. */
const PARTIAL = ',"allow_partial":true';

for (let seed = firstSeed(); seed < firstSeed() + seedCount(1); seed++) {
  test(`SQL over schemas and JSON (seed ${seed})`, async () => {
    const random = new SeededRandom(seed);
    const topics = FORMATS.map((format) => new GeneratedTopic(`${format}_${seed}`, format, random));
    for (const topic of topics) {
      const { schema, values } = topic.encoded();
      await store.create(topic.name);
      const mark = schema === undefined ? Buffer.alloc(0) : await store.register(`${topic.name}-value`, schema);
      await store.send(
        topic.name,
        values.map((value) => ({ value: Buffer.concat([mark, value]) })),
      );
    }
    for (const { name } of topics) await store.covers(name);
    const sources: Source[] = [];
    for (let count = 0; count < 80; count++) {
      const { sql, parameters } = generateQuery(topics, random);
      const { error, source } = await store.sql(sql, `,"parameters":[${parameters.map((each) => each.json)}]`);
      assert.equal(error, undefined, sql);
      sources.push(source);
    }
    assertMostly(sources, 0.5);
  });

  test(`SQL, searches and Find over logs with a few odd values (seed ${seed})`, async () => {
    const [dice, topic] = [new Dice(seed), `logs_${seed}`];
    await store.create(topic, 2);
    for (let first = 0; first < 6_000; first += 1_000) {
      const records = Array.from({ length: 1_000 }, (_, at) => {
        const { key, headers } = randomRecord(dice, 0);
        const value =
          dice.below(300) === 0
            ? dice.pick([null, Buffer.from('{"cut'), Buffer.of(255)])
            : json(logLine(dice, first + at)).value;
        return { key, headers, value, timestamp: FIRST_MS + (first + at) * 1_000 } as never;
      });
      await store.send(topic, records, (first / 1_000) % 2);
    }
    await store.covers(topic);
    const sources: Source[] = [];
    // Types widen when a query reads an odd value. Here both engines read all of them.
    for (const column of LOG_COLUMNS)
      sources.push(
        (
          await store.sql(
            `select typeof(any_value(v)), count(v), min(v), max(v), bit_xor(hash(v, _offset)) from (select ${column} v, _offset from ${topic} where v is distinct from null)`,
            PARTIAL,
          )
        ).source,
      );
    assertMostly(sources, 0.9);
    for (let count = 0; count < 12; count++) {
      const [one, other] = [dice.pick(LOG_COLUMNS), dice.pick(LOG_COLUMNS)];
      const condition = `md5(concat(${one}, _offset, _partition)) < '008'`;
      const { rows } = await store.sql(
        `select *, ${other} from ${topic} where ${condition} order by _partition, _offset`,
        PARTIAL,
      );
      assert.notEqual(rows.length, 0, condition);
      await store.sql(
        `select customer, items from ${topic} order by ${one} desc, _offset, _partition limit 3 offset ${count}`,
        PARTIAL,
      );
    }
    const timesMs = [FIRST_MS, FIRST_MS + 2_000_000, FIRST_MS + 5_000_000];
    const queries = [
      undefined,
      { range: { nanos: { gte: '2026-03-01T02:00:00Z' } } },
      { range: { amount: { gt: 10, lte: 500 } } },
      { match: { 'customer.name': 'anna n7' } },
    ];
    sources.length = 0;
    for (const request of LOG_REQUESTS)
      for (const query of [dice.pick(queries), dice.pick(queries)])
        sources.push((await store.search(topic, { query, track_total_hits: true, ...request })).source);
    for (let count = 0; count < 30; count++)
      sources.push((await store.search(topic, { ...randomRequest(dice, timesMs), size: dice.pick([0, 5]) })).source);
    assertMostly(sources, 0.8);
    let found = 0;
    for (const query of ['n77', 'status:anna', 'amount > 995', 'NOT _exists_:status', 'customer.name:*n12*'])
      for (const more of ['', '&from=earliest&limit=7']) found += (await store.find(topic, query, more)).places.length;
    assert.ok(found > 100);
  });

  test(`searches and Find while the analyzer changes (seed ${seed})`, async () => {
    const [dice, topic] = [new Dice(seed), `prose_${seed}`];
    const notes = Array.from({ length: 2_000 }, () => prose(dice));
    await store.create(topic);
    await store.send(
      topic,
      [...notes, 'Zürich.jumping'].map((note) => json({ note })),
    );
    await store.covers(topic);
    const compare = async (count: number): Promise<Source[]> => {
      const sources: Source[] = [];
      while (sources.length < count) {
        const sort = dice.pick(['_score', 'offset']);
        const body = { query: proseQuery(dice, dice.pick(notes)), sort, highlight: { fields: { '*': {} } } };
        const { answer, source } = await store.search(topic, body);
        // A query of stop words reads nothing.
        if (answer.progress?.total_records !== 0) sources.push(source);
      }
      return sources;
    };
    for (const [analyzer, folds, query] of [
      ['english', false, 'zürich.jumps'],
      ['logs', true, 'zurich'],
      ['english', true, 'zurich.jumped'],
    ] as const) {
      const before = store.wordFiles();
      await store.alter(topic, { 'search.analyzer': analyzer, 'search.fold.accents': folds });
      // The index files still have the words of the former analyzer, or are being built.
      assert.deepEqual((await store.find(topic, query)).places, ['0-2000']);
      await compare(5);
      await eventually(() => !store.wordFiles().some((name) => before.includes(name)), 'the former words are deleted');
      await store.covers(topic);
      assert.deepEqual((await store.find(topic, query)).places, ['0-2000']);
      assertMostly(await compare(25), 1);
    }
  });

  test(`SQL over values of any type (seed ${seed})`, async () => {
    const [dice, topic] = [new Dice(seed), `mixed_${seed}`];
    await store.create(topic);
    await store.send(
      topic,
      Array.from({ length: 400 }, (_, at) => randomRecord(dice, FIRST_MS + at)),
    );
    await store.covers(topic);
    const sources: Source[] = [];
    for (let count = 0; count < 60; count++) {
      const [column, from] = [dice.pick(MIXED_COLUMNS), dice.below(400)];
      const value = dice.pick([column, `${column} is null`, `${column} = ${column}`]);
      sources.push(
        (
          await store.sql(
            `select ${value} as v from ${topic} where _offset + 0 between ${from} and ${from + 8} order by _offset`,
          )
        ).source,
      );
    }
    assertMostly(sources, 0.3);
  });
}
