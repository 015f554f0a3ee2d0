import assert from 'node:assert/strict';
import {
  chmodSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import { WordsReader } from '../../../src/web/search/index/words-reader.ts';
import { indexFiles } from '../../../src/web/store/index.ts';
import { MemoryLog } from './support/memory-log.ts';

const RECORDS = 1_100;
/** More different keys than are compared without the words. */
const BY_KEY = { query: { term: { 'id.keyword': 'order-42' } } };

async function indexed(
  t: TestContext,
  values: readonly object[] = Array.from({ length: RECORDS }, (_, at) => ({ id: `order-${at}` })),
) {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-index-'));
  const log = new MemoryLog(folder);
  t.after(() => {
    log[Symbol.dispose]();
    rmSync(folder, { recursive: true });
  });
  log.append(values);
  const index = log.open();
  // A step also ends after some time, which would split the records into several parts on a busy machine.
  const clock = t.mock.method(performance, 'now', () => 0);
  await log.catchUp(index);
  clock.mock.restore();
  index.release();
  return { folder, log, path: indexFiles(folder)[0]!.path };
}

test('words find the candidates among any number of offsets where the columns are not exact', async (t) => {
  const { log } = await indexed(t);
  log.facts = { isExact: false };
  const { records, findings } = await log.search(BY_KEY);
  assert.deepEqual([log.damaged, records, findings.hits.length], [[], RECORDS, 1]);
});

test('words of a former analyzer answer no search, and are built again', async (t) => {
  const { log, folder, path } = await indexed(
    t,
    Array.from({ length: RECORDS }, (_, at) => ({ note: `running ${at}` })),
  );
  const body = { query: { match: { note: 'runs' } } };
  log.facts = { analyzer: 'english' };
  assert.equal((await log.search(body)).findings.total, RECORDS);
  log.facts = { analyzer: 'english', isExact: false };
  assert.equal((await log.search(body)).records, 0);
  await log.catchUp(log.open());
  assert.notEqual(indexFiles(folder)[0]!.path, path);
  const { records, findings } = await log.search({ query: { match_phrase: { note: 'runs 7' } } });
  assert.deepEqual([log.damaged, records, findings.total], [[], RECORDS, 1]);
});

test('an error that says nothing about an index file is not taken for damage', async (t) => {
  const { log } = await indexed(t);
  const errors = [new RangeError('a bug'), Object.assign(new Error('out of memory'), { errcode: 7 })];
  for (const method of ['reaches', 'find'] as const) {
    for (const error of errors) {
      const failing = t.mock.method(WordsReader.prototype, method, () => {
        throw error;
      });
      await assert.rejects(log.search(BY_KEY), error);
      failing.mock.restore();
    }
  }
  assert.deepEqual(log.damaged, []);
});

test('fields beyond the limits of columns are found by their words, and aggregated by a scan', async (t) => {
  const labels = (at: number) => ({ [`name${at}`]: at % 2 === 0 ? 'even' : 'odd' });
  const { log } = await indexed(
    t,
    Array.from({ length: 1_200 }, (_, at) => ({ level: at % 3, labels: labels(at) })),
  );
  const answer = async (body: object) => {
    const { findings, rest } = await log.search(body);
    return rest.length === 0 ? findings.total : 'scanned';
  };
  const terms = (field: string) => ({ aggs: { values: { terms: { field } } } });
  assert.equal(await answer({ query: { match: { '*': 'even' } }, ...terms('level') }), 600);
  assert.equal(await answer({ query: { exists: { field: 'labels.name7' } } }), 1);
  assert.equal(await answer({ query: { exists: { field: 'labels.name1100' } } }), 'scanned');
  assert.equal(await answer(terms('labels.name1100')), 'scanned');
});

test('scores over many rare fields are left to the scan', async (t) => {
  const { log } = await indexed(
    t,
    Array.from({ length: 600 }, (_, at) => ({ [`name${at % 300}`]: 'fox' })),
  );
  const covered = async (sort: string[]) => (await log.search({ query: { match: { '*': 'fox' } }, sort })).records;
  assert.deepEqual([await covered([]), await covered(['_score'])], [600, 0]);
});

const changedBy = (statement: string) => (path: string) => {
  using database = new DatabaseSync(path, { defensive: false });
  database.exec(statement);
};

const DAMAGE = {
  'is empty': (path: string) => truncateSync(path, 0),
  'is cut off': (path: string) => truncateSync(path, 5_000),
  'is no database': (path: string) => writeFileSync(path, 'x'.repeat(5_000)),
  'lacks a column': changedBy('alter table state rename column names to other'),
  'names an unknown tokenizer': changedBy(
    "pragma writable_schema = on; update sqlite_schema set sql = replace(sql, 'ascii', 'other')",
  ),
  'has a garbled state': changedBy("update state set names = '['"),
  'has a flipped bit in a column': (path: string) => {
    for (const part of globSync(`${path}.*.parquet`)) {
      const bytes = readFileSync(part);
      for (let at = 16 + bytes.readUInt32LE(4); at < bytes.length; at += 50) bytes[at]! ^= 1;
      chmodSync(part, 0o644);
      writeFileSync(part, bytes);
    }
  },
  'has garbled words': changedBy("update words_data set block = x'ffffffff' where id > 10"),
};

for (const [title, damage] of Object.entries(DAMAGE))
  test(`an index file that ${title} is reported as damaged, and its records are left to the scan`, async (t) => {
    const { path, log } = await indexed(t);
    damage(path);
    const { rest } = await log.search(BY_KEY);
    assert.deepEqual([log.damaged, rest], [[path], [{ partition: 0, from: 0, to: RECORDS }]]);
  });

test('a folder that cannot be listed is not taken for one without index files', async (t) => {
  const folder = join((await indexed(t, [{}])).folder, 'other');
  assert.deepEqual(indexFiles(folder), []);
  symlinkSync(folder, folder);
  assert.throws(() => indexFiles(folder), { code: 'ELOOP' });
});
