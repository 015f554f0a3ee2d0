// Look-ups, TOPIC__current and searches with `current` agree with each other, and with and without the store.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import avro from 'avsc';
import { SeededRandom } from '../../../sim/world/random.ts';
import { randomBelow } from '../../../src/base/random.ts';
import {
  addPartitions,
  changeSettings,
  deleteRecordsBefore,
  deleteTopics,
  ResourceType,
} from '../../../src/client/index.ts';
import { eventually } from '../../support/patience.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { json, TestStore } from './support/test-store.ts';

let store: TestStore;
before(async () => {
  store = await TestStore.start(() => ({ 'log.cleaner.backoff.ms': 50 }));
});
after(() => store[Symbol.asyncDispose]());

const put = (key: string | Buffer, n: number | null, more = {}) =>
  n === null ? { key: Buffer.from(key), value: null, ...more } : json({ n }, { key: Buffer.from(key), ...more });
const currentOf = async (topic: string, key: string, more = {}) =>
  (await store.key(topic, { key, ...more })).record?.value.n;
const historyOf = async (topic: string, key: string, limit = 1_000) => {
  const { records, hasMore } = await store.key(topic, { key, limit: String(limit) }, 'key/history');
  return [records.map(({ value }: { value: { n: number } | null }) => value?.n ?? null), hasMore];
};

/** The values of the current records, which SQL and search must agree on. */
async function allCurrent(topic: string): Promise<number[]> {
  const { rows, error } = await store.sql(`select n from ${topic}__current order by n`);
  assert.equal(error, undefined);
  const { answer } = await store.search(topic, { current: true, size: 1_000, sort: 'n' });
  const found = answer.hits.hits.map(({ sort }: { sort: number[] }) => sort[0]);
  assert.deepEqual(found, rows.flat().map(Number));
  return found;
}

for (let seed = firstSeed(); seed < firstSeed() + seedCount(1); seed++)
  test(`keys that move between partitions, with tombstones and unordered timestamps (seed ${seed})`, async () => {
    const random = new SeededRandom(seed);
    const topic = `random_${seed}`;
    await store.create(topic, 2);
    const written: { key: string; n: number | null; partition: number; timestamp: number }[] = [];
    const startMs = Date.now();
    const check = async () => {
      const current: number[] = [];
      for (const [key, own] of Map.groupBy(written, (each) => each.key)) {
        const lists = [...Map.groupBy(own, (each) => each.partition).values()];
        const history: (number | null)[] = [];
        while (history.length < own.length) {
          const heads = lists.filter((list) => list.length > 0);
          heads.sort((a, b) => b.at(-1)!.timestamp - a.at(-1)!.timestamp);
          history.push(heads[0]!.pop()!.n);
        }
        assert.deepEqual(await historyOf(topic, key), [history, false], key);
        assert.deepEqual(await historyOf(topic, key, 2), [history.slice(0, 2), history.length > 2], key);
        assert.equal(await currentOf(topic, key), history[0] ?? undefined, key);
        if (history[0] !== null) current.push(history[0]!);
      }
      assert.deepEqual(
        await allCurrent(topic),
        current.sort((a, b) => a - b),
      );
    };
    for (const partitions of [2, 4]) {
      if (partitions > 2) await addPartitions(store.kafka, topic, partitions);
      for (let batch = 0; batch < 20; batch++) {
        const partition = randomBelow(random, partitions);
        const some = Array.from({ length: 15 }, (_, at) => {
          const n = written.length + at;
          const key = `k${randomBelow(random, 1 + randomBelow(random, 20))}`;
          const timestamp = startMs + 1_000 * randomBelow(random, 100) + n;
          return { key, n: randomBelow(random, 4) === 0 ? null : n, partition, timestamp };
        });
        written.push(...some);
        await store.send(
          topic,
          [json({ n: -1 }), ...some.map(({ key, n, timestamp }) => put(key, n, { timestamp }))],
          partition,
        );
      }
      await check();
      await store.covers(topic);
      await check();
    }
    assert.equal((await store.sql(`select count(*) from ${topic}__current`)).source, 'store');
  });

test('a key is found as it is shown, in any format', async () => {
  await store.create('formats');
  const schema = { type: 'record', name: 'Key', fields: [{ name: 'id', type: 'long' }] };
  const mark = await store.register('formats-key', { schema: JSON.stringify(schema) });
  const hex = (text: string) => Buffer.from(text, 'hex');
  const keys: [stored: string | Buffer, asked: string[], encoding?: string][] = [
    ['1.10', ['1.10']],
    ['1.1', ['1.1']],
    ['007', ['007']],
    ['', ['']],
    ['a/b?c=ü "x"', ['a/b?c=ü "x"']],
    ['"quoted"', ['quoted', '"quoted"']],
    [hex('0000002a'), ['42']],
    [hex('7fffffffffffff01'), ['9223372036854775553']],
    [hex('ffffffffffffffd6'), ['-42']],
    [hex('ff00fe'), ['/wD+']],
    [hex('0102'), ['258'], 'int16'],
    [hex('c0ffee'), ['C0FFEE'], 'hex'],
    ['{"b": 1, "a": "x"}', ['{"a":"x","b":1}']],
    ['{"order":5}', ['{"order":5}']],
    ['{"customer":5}', ['{"customer":5}', '5']],
    ['{"schema":{"type":"struct"},"payload":{"id":6}}', ['6', '{"id":6}']],
    [Buffer.concat([mark, avro.Type.forSchema(schema as never).toBuffer({ id: 8 })]), ['8', '{"id":8}']],
    ['x'.repeat(5_000), ['x'.repeat(5_000)]],
  ];
  await store.send(
    'formats',
    keys.map(([key], n) => put(key, n)),
  );
  await store.covers('formats');
  for (const [n, [, asked, keyEncoding]] of keys.entries())
    for (const key of asked) assert.equal(await currentOf('formats', key, keyEncoding && { keyEncoding }), n, key);
  for (const key of ['7', '{"id":42}', 'x']) assert.deepEqual(await store.key('formats', { key }), { record: null });
  assert.equal(await currentOf('formats', '42', { keyEncoding: 'text' }), undefined);
  assert.match((await store.key('formats', { key: 'x', keyEncoding: 'hex' })).error, /no text in hex/);
  assert.deepEqual(await allCurrent('formats'), [...keys.keys()]);
});

test('a commit is seen by the next look-up; aborted and open transactions do not count', async () => {
  await store.create('paid');
  const client = await TransactionalClient.start(store.disk.server.kafka.port, 'payer', 2);
  for (let n = 1; n <= 20; n++) {
    assert.equal(await client.produce('paid', 0, `{"n":${n}}`, { key: 'a' }), 0);
    assert.equal(await client.end(n % 4 !== 0), 0);
    assert.equal(await currentOf('paid', 'a'), n % 4 === 0 ? n - 1 : n);
  }
  assert.equal(await client.produce('paid', 0, '{"n":21}', { key: 'a' }), 0);
  const { record, warnings } = await store.key('paid', { key: 'a' });
  assert.equal(record.value.n, 19);
  assert.match(String(warnings), /newer record at offset 40 of partition 0.*open transaction/);
  assert.deepEqual(await store.key('paid', { key: 'b' }), { record: null });
  assert.match((await store.key('paid', { key: 'a', encoding: 'hex' })).error, /\[encoding\] is not supported/);
  assert.deepEqual(await allCurrent('paid'), [19]);
  await store.send('paid', [put('a', 22), put('b', 23)]);
  assert.deepEqual((await store.key('paid', { key: 'a' })).warnings, undefined);
  assert.deepEqual([await currentOf('paid', 'a'), await allCurrent('paid')], [22, [22, 23]]);
  await client.end(false);
  client.close();
});

test('compaction, DeleteRecords, and a topic that is created again', async () => {
  const settings = { 'cleanup.policy': 'compact,delete', 'min.compaction.lag.ms': 3_600_000, 'segment.ms': 50 };
  await store.create('changed', 1, settings);
  await store.send('changed', [put('old', 0), ...Array.from({ length: 30 }, (_, n) => put('a', n + 1))]);
  await store.covers('changed');
  assert.deepEqual(await historyOf('changed', 'a', 1), [[30], true]);
  const changes = [
    ['min.compaction.lag.ms', '0'],
    ['max.compaction.lag.ms', '1'],
  ] as const;
  await changeSettings(store.kafka, { resourceType: ResourceType.Topic, resourceName: 'changed' }, changes, []);
  await eventually(
    async () => (await store.disk.server.answers.searchable(['changed']))[0]!.revision.includes(' 0.1 '),
    'compaction',
  );
  assert.deepEqual(
    [await historyOf('changed', 'a', 1), await allCurrent('changed')],
    [
      [[30], false],
      [0, 30],
    ],
  );
  await deleteRecordsBefore(store.kafka, [{ topic: 'changed', partition: 0, before: 0, after: 1, records: 1 }]);
  assert.deepEqual([await currentOf('changed', 'old'), await allCurrent('changed')], [undefined, [30]]);
  await deleteTopics(store.kafka, ['changed']);
  await store.create('changed');
  await store.send('changed', [put('b', 99)]);
  assert.deepEqual([await currentOf('changed', 'a'), await allCurrent('changed')], [undefined, [99]]);
});

test('conditions and limits apply after the current rows are chosen', async () => {
  await store.create('narrow', 2);
  const timestamp = Date.now();
  await store.send(
    'narrow',
    [put('a', 9), put('b', 8), put('c', 1), put('d', 2)].map((each) => ({ ...each, timestamp })),
  );
  await store.send('narrow', [put('a', 3, { timestamp: timestamp + 1 }), put('b', null, { timestamp })], 1);
  await store.covers('narrow');
  for (const [query, rows] of [
    ['select n, _value from narrow__current order by n desc limit 1', [['3', '{"n":3}']]],
    ['select n from narrow__current where _partition = 0 and _offset < 3', [['1']]],
    ['select n from narrow__current where n > 5', []],
    ['select count(*) from narrow join narrow__current using (_key)', [['4']]],
  ] as const)
    assert.deepEqual((await store.sql(query)).rows, rows, query);
  assert.deepEqual((await store.sql('describe narrow__current')).rows, (await store.sql('describe narrow')).rows);
  const { answer } = await store.search('narrow', { current: true, query: { term: { partition: 0 } } });
  assert.equal(answer.hits.total.value, 2);
  assert.match(String((await store.key('narrow', { key: 'b' })).warnings), /same timestamp/);
});

test("Debezium's deletes end a key in look-ups, searches and SQL", async () => {
  const change = (op: string) => ({ source: { connector: 'mysql' }, op });
  const forms = {
    plain: change,
    wrapped: (op: string) => ({ payload: change(op) }),
    flat: (op: string) => ({ __deleted: String(op === 'd') }),
    typed: (op: string) => ({ __deleted: op === 'd' }),
  };
  for (const [topic, form] of Object.entries(forms)) {
    await store.create(topic);
    await store.send(
      topic,
      ['c', 'c', 'd'].map((op, n) => json({ n, ...form(op) }, { key: Buffer.from(`${n % 2}`) })),
    );
    await store.covers(topic);
    const { record, tombstone } = await store.key(topic, { key: '0' });
    assert.deepEqual([await allCurrent(topic), record, tombstone.offset], [[1], null, 2], topic);
  }
});

test('a long key is a number unless its first bytes name a schema of the keys of its topic', async () => {
  const mark = await store.register('numbered-key', { schema: '"int"' });
  const lookalike = Buffer.concat([mark, avro.Type.forSchema('int').toBuffer(100_000)]);
  const long = (number: bigint) => Buffer.from(number.toString(16).padStart(16, '0'), 'hex');
  const many = Array.from({ length: 1_500 }, (_, n) => put(long(4_000_000_000_000n + BigInt(n) * 987_654_321n), n + 1));
  for (const [topic, shown] of [
    ['numbered', 100_000],
    ['numbered.dlq', 100_000],
    ['counts', Number(lookalike.readBigInt64BE())],
  ] as const) {
    await store.create(topic);
    await store.send(topic, [put(lookalike, 0), ...many]);
    await store.covers(topic);
    assert.equal(await currentOf(topic, String(shown)), 0, topic);
    assert.equal(await currentOf(topic, '4000987654321'), 2, topic);
    const { rows, source } = await store.sql(`select min(_decoded_key), max(n) from "${topic}"`);
    assert.deepEqual([rows, source], [[[String(shown), '1500']], 'store'], topic);
  }
  await store.register('counts-key', { schema: '"int"' });
  assert.equal((await store.search('counts', { query: { term: { key: 100_000 } } })).answer.hits.total.value, 1);
});

test('a history ends at its maximum size, and says so', async () => {
  await store.create('large');
  for (let n = 0; n < 20; n++)
    await store.send('large', [json({ n, text: 'x'.repeat(1e6) }, { key: Buffer.from('a') })]);
  const { records, hasMore } = await store.key('large', { key: 'a', maxLength: '10' }, 'key/history');
  assert.deepEqual([records.length, records[0].offset, hasMore], [17, 19, true]);
});
