import assert from 'node:assert/strict';
import { globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { deleteRecordsBefore, deleteTopics } from '../../../src/client/index.ts';
import { parsePartKey } from '../../../src/web/api/index.ts';
import { eventually } from '../../support/patience.ts';
import { json, TestStore } from './support/test-store.ts';

const RECORDS = 3_000;
let store: TestStore;

before(async () => {
  store = await TestStore.start((folder) => ({
    'remote.log.storage.system.enable': true,
    'object.store.url': join(folder, 'bucket'),
    'remote.log.manager.task.interval.ms': 100,
    'remote.log.manager.orphan.search.interval.ms': 1_000,
    'recovery.copy.interval.ms': 1_000,
    'log.retention.check.interval.ms': 200,
    'search.disk.bytes': 150_000,
  }));
});
after(() => store[Symbol.asyncDispose]());

const objectsOf = (topic: string): string[] =>
  globSync(join(store.folder, '..', 'bucket/topics', topic, '*/*/parts/*'));
const noise = (n: number): string =>
  Array.from({ length: 20 }, (_, at) => Math.imul(n * 31 + at, 2_654_435_761).toString(36)).join(' ');

/** A topic whose only part is too large for the disk. */
async function tiered(topic: string, word = 'word'): Promise<void> {
  const settings = { 'remote.storage.enable': true, 'remote.copy.interval.ms': 1_000, 'local.retention.ms': 1_000 };
  await store.create(topic, 1, { ...settings, 'file.delete.delay.ms': 0 });
  await sendRecords(topic, word);
  await eventually(() => objectsOf(topic).length > 0, 'an object');
  await inStubs(topic);
}

async function sendRecords(topic: string, word: string): Promise<void> {
  const contentOf = (n: number) => ({ n, text: `${word}${n % 50}`, items: [{ a: n, b: 'x' }], noise: noise(n) });
  await store.send(
    topic,
    Array.from({ length: RECORDS }, (_, n) => json(contentOf(n), { key: Buffer.from(`k${n % 1_000}`) })),
  );
}

async function inStubs(topic: string): Promise<void> {
  await store.covers(topic);
  await eventually(() => store.wordFiles().some((name) => isStubOf(topic, name)), 'a stub');
}

function isStubOf(topic: string, name: string): boolean {
  try {
    return readFileSync(join(store.folder, name)).includes(`"object":{"key":"topics/${topic}/`);
  } catch {
    return false;
  }
}

const found = async (topic: string, text = 'word7') => {
  const { answer, source } = await store.search(topic, { query: { match: { text } }, track_total_hits: true });
  return [answer.hits.total.value, source];
};

test('search, SQL, Find and keys answer from the object store as from the log', async () => {
  await tiered('logs');
  assert.deepEqual(await found('logs'), [60, 'store']);
  const aggs = { by: { terms: { field: 'text.keyword' } } };
  assert.equal((await store.search('logs', { size: 0, aggs, current: true })).source, 'store');
  for (const query of [
    'select text, count(*), sum(n) from logs group by 1 order by 1',
    'select sum(items[1].a) from logs',
    "select max(noise) from logs where text = 'word3'",
    'select count(*) from logs a join logs b on a.n = b.n + 1',
  ]) {
    const { source, error } = await store.sql(query);
    assert.deepEqual([source, error], ['store', undefined], query);
  }
  const { places, bytes } = await store.find('logs', 'n:1500');
  assert.ok(places.length === 1 && bytes[0]! <= bytes[1]!);
  assert.match(JSON.stringify(await store.key('logs', { key: 'k5' })), /2005/);
});

test('SQL fetches no columns of the parts whose bounds its conditions rule out', async () => {
  const settings = { 'remote.storage.enable': true, 'remote.copy.interval.ms': 1_000 };
  await store.create('days', 3, settings);
  for (const day of [0, 1, 2]) {
    const timeOf = (n: number): string => new Date(Date.UTC(2026, 0, 1 + 3 * day) + 1_000 * n).toISOString();
    const contentOf = (n: number) => ({ n, day, At: timeOf(n), local: timeOf(n).slice(0, -1), noise: noise(n) });
    const records = Array.from({ length: 2_000 }, (_, n) => json(contentOf(n)));
    await store.send('days', records, day);
  }
  const stubCount = () => store.wordFiles().filter((name) => isStubOf('days', name)).length;
  await eventually(() => stubCount() === 3, 'the stubs');
  await store.covers('days');
  const count = async (condition: string, more = '') => {
    const { rows, source } = await store.sql(`select count(n) from days where ${condition}`, more);
    return `${rows} ${source}`;
  };
  assert.equal(await count(`"At" >= '2026-01-04 00:33:19'`), '2001 store');
  assert.equal(await count("local <= '2026-01-03 16:00'", ',"time_zone":"America/Los_Angeles"'), '2000 store');
  assert.equal(await count("local < '2026-01-04 00:00:05'", ',"time_zone":"Asia/Tokyo"'), '2005 store');
  // A query that still needs one of these objects scans.
  for (const path of objectsOf('days')) if (!path.includes('/1/parts/')) rmSync(path);
  assert.equal(await count('day = 1 and n < 10'), '10 store');
  assert.equal(await count(`"At" between '2026-01-02' and '2026-01-04T02:00:00+02:00'`), '1 store');
  assert.equal(await count("local > '2026-01-04 00:30' and date '2026-01-07' - interval 1 hour > local"), '199 store');
  assert.equal(await count('true'), '6000 both');
});

test('a node without its index uses the objects, and uploads none again', async () => {
  const objects = objectsOf('logs');
  for (const name of store.wordFiles()) rmSync(join(store.folder, name));
  await inStubs('logs');
  assert.deepEqual([await found('logs'), objectsOf('logs')], [[60, 'store'], objects]);
});

test('an object that is deleted by hand changes no answer, and is replaced', async () => {
  for (const path of objectsOf('logs')) rmSync(path);
  const { rows, source } = await store.sql('select sum(n) from logs');
  assert.deepEqual([rows, source], [[[String((RECORDS * (RECORDS - 1)) / 2)]], 'scan']);
  await eventually(() => objectsOf('logs').length > 0, 'a new object');
  await inStubs('logs');
});

test('the parts leave the store with their records', async () => {
  await store.send('logs', [json({ text: 'word7' })]);
  await deleteRecordsBefore(store.kafka, [
    { topic: 'logs', partition: 0, before: 0, after: RECORDS, records: RECORDS },
  ]);
  assert.equal((await found('logs'))[0], 1);
  await eventually(() => objectsOf('logs').every((path) => parsePartKey(path)!.first >= RECORDS), 'the deletion');
});

for (const setting of ['searchable=false', 'cleanup.policy=compact', 'remote.storage.enable=false'])
  test(`the parts leave the store after ${setting}`, async () => {
    const [name, value] = setting.split('=') as [string, string];
    await tiered(name);
    await store.alter(name, { [name]: value, 'remote.log.delete.on.disable': true });
    await eventually(() => objectsOf(name).length === 0, 'the deletion');
    await found(name);
  });

test('a topic that is created again gets none of the old parts, which leave the store', async () => {
  await tiered('again');
  const old = objectsOf('again');
  await deleteTopics(store.kafka, ['again']);
  await tiered('again', 'term');
  assert.deepEqual([(await found('again'))[0], await found('again', 'term7')], [0, [60, 'store']]);
  await eventually(() => !objectsOf('again').some((path) => old.includes(path)), 'the deletion');
});
