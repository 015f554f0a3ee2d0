// A document id counts once in search and SQL, with and without the store. The statuses are those of OpenSearch 3.5.
import assert from 'node:assert/strict';
import { chmodSync, globSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { addPartitions, deleteRecordsBefore, deleteTopics } from '../../../src/client/index.ts';
import { eventually } from '../../support/patience.ts';
import { firstSeed } from '../../support/seeds.ts';
import { Dice } from '../search/support/random-documents.ts';
import { json, TestStore } from './support/test-store.ts';

let store: TestStore;
before(async () => {
  store = await TestStore.start(() => ({ 'log.cleaner.backoff.ms': 50 }));
});
after(() => store[Symbol.asyncDispose]());

const index = (_id: string | number, v: number) => [{ index: { _id } }, { v }];
const create = (_id: string, v: number) => [{ create: { _id } }, { v }];
const statuses = async (topic: string, lines: object[][], server = 0) =>
  (await store.bulk(topic, lines.flat(), server)).map(({ status }) => status);
const withId = (id: string, v: number) => json({ v }, { headers: [{ key: '__id', value: Buffer.from(id) }] });

/** The values that count, on which search and SQL must agree. */
async function values(topic: string): Promise<number[]> {
  const { rows, error } = await store.sql(`select v from "${topic}" order by v`);
  assert.equal(error, undefined);
  const { answer } = await store.search(topic, {
    size: 1_000,
    sort: 'v',
    aggs: { n: { value_count: { field: 'v' } } },
  });
  const found = answer.hits.hits.map(({ sort }: { sort: number[] }) => sort[0]);
  assert.deepEqual([found, answer.aggregations.n.value], [rows.flat().map(Number), rows.length]);
  return found;
}

test('create refuses a known id, and index replaces its document', async () => {
  assert.deepEqual(
    await statuses('t', [create('a', 1), create('a', 2), index('b', 3), create('b', 4)]),
    [201, 409, 201, 409],
  );
  const [conflict, updated] = await store.bulk('t', [...create('a', 5), ...index('b', 6), ...index(7, 7)], 1);
  assert.deepEqual([conflict.status, conflict.error.type], [409, 'version_conflict_engine_exception']);
  assert.deepEqual([updated.status, updated.result], [200, 'updated']);
  for (const round of [0, 1]) {
    if (round === 1) await store.covers('t');
    assert.deepEqual(await values('t'), [1, 6, 7]);
    const idsOf = async (body: object) =>
      (await store.search('t', { sort: '_id', ...body })).answer.hits.hits.map(({ _id }: { _id: string }) => _id);
    assert.deepEqual(await idsOf({}), ['7', 'a', 'b']);
    assert.deepEqual(await idsOf({ query: { ids: { values: ['7', 'b', 'B', 'zz'] } } }), ['7', 'b']);
    assert.deepEqual(await idsOf({ query: { query_string: { query: '_id:a' } } }), ['a']);
    assert.deepEqual(await idsOf({ query: { term: { v: 3 } } }), []);
    assert.deepEqual((await store.ask('/t/_doc/b'))._source, { v: 6 });
    assert.equal((await store.ask('/t/_doc/zz')).found, false);
    assert.deepEqual(
      (await store.sql('select v from t where v < 7 order by v desc limit 2')).rows.flat().map(Number),
      [6, 1],
    );
    assert.equal((await store.sql('select * from t where v < 7 order by v desc limit 2')).rows.length, 2);
  }
  assert.equal((await store.ask('/t/_doc/a', { v: 10 })).result, 'updated');
  assert.equal((await store.ask('/t/_doc/n', { v: 11 })).result, 'created');
  for (const path of ['/t/_create/a', '/t/_doc/a?op_type=create'])
    assert.equal((await store.ask(path, { v: 12 })).status, 409);
  assert.deepEqual(await values('t'), [6, 7, 10, 11]);
});

test('equal keys, equal routings, other days and a topic with document.ids=false keep their records apart', async () => {
  const routed = (v: number) => [{ index: { routing: 'a' } }, { v }];
  await statuses('apart', [index('a', 1), routed(2), routed(3)]);
  await store.send(
    'apart',
    [4, 5].map((v) => json({ v }, { key: Buffer.from('a') })),
  );
  assert.deepEqual(await values('apart'), [1, 2, 3, 4, 5]);
  for (const [at, day] of ['01', '02', '02'].entries()) await statuses(`days-2027.01.${day}`, [index('a', at)]);
  await store.create('off', 1, { 'document.ids': false });
  assert.deepEqual(await statuses('off', [create('a', 1), create('a', 2)]), [201, 201]);
  for (const topic of ['apart', 'days-daily', 'off']) await store.covers(topic);
  assert.deepEqual(
    [await values('apart'), await values('days-daily'), await values('off')],
    [
      [1, 2, 3, 4, 5],
      [0, 2],
      [1, 2],
    ],
  );
});

test('a point in time and a scroll keep the documents of their time', async () => {
  await store.create('paged', 2);
  await statuses(
    'paged',
    [1, 2, 3, 4].map((v) => index(`d${v}`, v)),
  );
  await statuses('paged', [index('d1', 5)]);
  const { id } = await store.ask('/paged/_pit?keep_alive=1m', {});
  let page = await store.ask('/paged/_search?scroll=1m', { size: 1 });
  await statuses(
    'paged',
    [1, 2, 3, 4].map((v) => index(`d${v}`, 10 + v)),
  );
  assert.deepEqual(await values('paged'), [11, 12, 13, 14]);
  const valuesIn = ({ hits }: typeof page): number[] => hits.hits.map(({ _source }: typeof page) => _source.v);
  assert.deepEqual(valuesIn(await store.ask('/_search', { pit: { id }, sort: 'v' })), [2, 3, 4, 5]);
  const scrolled: number[] = [];
  for (; page.hits.hits.length > 0; page = await store.ask('/_search/scroll', { scroll_id: page._scroll_id }))
    scrolled.push(...valuesIn(page));
  assert.deepEqual(scrolled.sort(), [2, 3, 4, 5]);
});

test('an id counts once after partitions are added, records are deleted, and its topic is created again', async () => {
  const dice = new Dice(firstSeed());
  await store.create('moved');
  const newest = new Map<string, number>();
  let v = 0;
  for (const partitions of [1, 3, 3]) {
    if (v === 40) await addPartitions(store.kafka, 'moved', partitions);
    const ids = Array.from({ length: 40 }, () => `id-${dice.below(50)}`);
    const expected = ids.map((id) => (newest.size === newest.set(id, v++).size ? 200 : 201));
    assert.deepEqual(
      await statuses(
        'moved',
        ids.map((id, at) => index(id, v - 40 + at)),
      ),
      expected,
    );
    assert.deepEqual(
      await values('moved'),
      [...newest.values()].sort((a, b) => a - b),
    );
  }
  await deleteTopics(store.kafka, ['moved']);
  await store.create('moved', 2, { 'document.ids': true });
  await store.send('moved', [withId('id-1', 1)], 0);
  await store.send('moved', [withId('id-1', 2)], 1);
  assert.deepEqual(await values('moved'), [2]);
  await deleteRecordsBefore(store.kafka, [{ topic: 'moved', partition: 1, before: 0, after: 1, records: 1 }]);
  assert.deepEqual(await values('moved'), [1]);
  await deleteRecordsBefore(store.kafka, [{ topic: 'moved', partition: 0, before: 0, after: 1, records: 1 }]);
  assert.deepEqual(await statuses('moved', [create('id-1', 3)]), [201]);
});

test('an id is free again when compaction has removed its document', async () => {
  const settings = { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 };
  await store.create('erased', 1, settings);
  for (const status of [201, 409])
    assert.deepEqual(await statuses('erased', [create('a', 1), create('b', 2)]), [status, status]);
  await store.send('erased', [{ key: Buffer.from('a'), value: null }]);
  await eventually(async () => {
    await store.send('erased', [{ key: Buffer.from('other'), value: null }]);
    return (await store.ask('/erased/_doc/a')).found === false;
  }, 'a compaction');
  assert.deepEqual((await store.ask('/erased/_doc/b'))._source, { v: 2 });
  assert.deepEqual(await statuses('erased', [create('a', 3), create('b', 4)]), [201, 409]);
});

test('the store marks records without a query, and damaged marks are made again', async () => {
  await store.create('large', 1, { 'document.ids': true });
  for (let first = 0; first < 150_000; first += 10_000)
    await store.send(
      'large',
      Array.from({ length: 10_000 }, (_, at) => ({ ...withId(`${(first + at) % 149_000}`, 1), key: Buffer.of(1) })),
    );
  const runs = () => globSync('search/marks/*.ids/*-*', { cwd: store.folder }).map((name) => join(store.folder, name));
  await eventually(() => runs().some((path) => statSync(path).size > 4e6), 'a run on the disk');
  const count = async () => (await store.search('large', { size: 0, track_total_hits: true })).answer.hits.total.value;
  assert.equal(await count(), 149_000);
  for (const path of runs()) {
    chmodSync(path, 0o600);
    writeFileSync(path, '');
  }
  await store.send('large', [withId('5000', 2)]);
  assert.equal(await count(), 149_000);
});

test('a document is read from the day that its index names, and a refused action keeps its id', async () => {
  for (const day of [1, 2]) await statuses(`dated-2027.01.0${day}`, [index('a', day)]);
  const found = async (day: number) => (await store.ask(`/dated-2027.01.0${day}/_doc/a`))._source?.v;
  assert.deepEqual([await found(1), await found(2), await found(3)], [1, 2, undefined]);
  const [refused] = await store.bulk('dated-daily', [{ delete: { _index: 'other', _id: 'a' } }]);
  assert.deepEqual([refused.status, refused._index, refused._id], [400, 'other', 'a']);
});

test('a letter beyond U+FFFF is one edit of a fuzzy word, with and without the store', async () => {
  const words = ['𐐨𐐩𐐪', '𐐨𐐪', '𐐪𐐩𐐨𐐫'];
  await store.bulk(
    'letters',
    words.flatMap((m, _id) => [{ index: { _id } }, { m }]),
  );
  for (const round of [0, 1]) {
    if (round === 1) await store.covers('letters');
    const { answer } = await store.search('letters', {
      sort: '_id',
      query: { fuzzy: { m: { value: '𐐨𐐪𐐩', fuzziness: 1 } } },
    });
    assert.deepEqual(
      answer.hits.hits.map(({ _id }: { _id: string }) => _id),
      ['0', '1'],
    );
  }
});
