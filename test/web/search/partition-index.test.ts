import assert from 'node:assert/strict';
import {
  copyFileSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import { roomOn } from '../../../src/web/search/index/disk-space.ts';
import { searchIndexes } from '../../../src/web/search/index/index-search.ts';
import { PURGE_MS } from '../../../src/web/search/index/partition-index.ts';
import { WordsWriter } from '../../../src/web/search/index/words-writer.ts';
import { indexFiles } from '../../../src/web/store/index.ts';
import { MemoryLog } from './support/memory-log.ts';

/** A log whose first 50 records are indexed. */
async function indexed(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-index-'));
  const log = new MemoryLog(folder);
  t.after(() => {
    log[Symbol.dispose]();
    rmSync(folder, { recursive: true, force: true });
  });
  const append = (count: number, word = 'word') =>
    log.append(Array.from({ length: count }, (_, at) => ({ text: `${word}${log.records.length + at}` })));
  append(50);
  const index = log.open();
  await log.catchUp(index);
  index.release();
  const [words] = globSync(join(folder, '*.db')) as [string];
  /** The number of matches in the store, and of the offsets that it leaves to the scan. */
  const found = async (query: object = { match_all: {} }) => {
    const { findings, rest } = await log.search({ query });
    return [findings.total, rest.reduce((sum, { from, to }) => sum + to - from, 0)];
  };
  const holds = (text: string) => readdirSync(folder).some((name) => readFileSync(join(folder, name)).includes(text));
  return { folder, log, index, words, append, found, holds };
}

test('an index goes on where it was when its process was killed', async (t) => {
  const { log, append, found } = await indexed(t);
  append(30);
  const next = log.open();
  assert.deepEqual([next.state().records, next.state().lag], [50, 30]);
  await log.catchUp(next);
  assert.deepEqual([next.state().records, next.state().lag, await found()], [80, 0, [80, 0]]);
});

test('columns whose words were not committed before a crash are written again, and no record counts twice', async (t) => {
  const { log, index, words, append, found } = await indexed(t);
  copyFileSync(words, `${words}.before`);
  append(30);
  await log.catchUp(index);
  index.release();
  renameSync(`${words}.before`, words);
  const next = log.open();
  assert.deepEqual([next.state().lag, log.damaged], [30, []]);
  await log.catchUp(next);
  assert.deepEqual(
    [await found(), await found({ match: { text: 'word60' } })],
    [
      [80, 0],
      [1, 0],
    ],
  );
});

test('after a full disk, the records of the failed step are indexed once', async (t) => {
  const { log, index, append, found } = await indexed(t);
  append(30);
  t.mock.method(WordsWriter.prototype, 'commit').mock.mockImplementationOnce(() => {
    throw Object.assign(new Error('database or disk is full'), { errcode: 13 });
  });
  await assert.rejects(log.catchUp(index), /disk is full/);
  assert.deepEqual(await found(), [50, 30]);
  await log.catchUp(index);
  assert.deepEqual([await found(), log.damaged], [[80, 0], []]);
});

test('damaged words are made again from the log, with their columns', async (t) => {
  const { log, words, found } = await indexed(t);
  truncateSync(words, 100);
  const next = log.open();
  assert.deepEqual([next.state().lag, log.damaged, globSync(`${words}*`)], [50, [words], []]);
  await log.catchUp(next);
  assert.deepEqual(await found(), [50, 0]);
});

test('a file that cannot be opened for the moment is kept', async (t) => {
  const { log, words } = await indexed(t);
  // A link to itself cannot be opened by any user, and says nothing about the content.
  renameSync(words, `${words}.aside`);
  symlinkSync(words, words);
  assert.throws(() => log.open(), /unable to open/);
  rmSync(words);
  renameSync(`${words}.aside`, words);
  assert.equal(log.open().state().lag, 0);
});

test('a file of an earlier release is made again', async (t) => {
  const { log, words, found } = await indexed(t);
  const database = new DatabaseSync(words);
  database.exec('update state set format = 3');
  database.close();
  const next = log.open();
  assert.deepEqual([next.state().lag, globSync(`${words}*`)], [50, []]);
  await log.catchUp(next);
  assert.deepEqual(await found(), [50, 0]);
});

for (const pattern of ['*', '*.parquet'])
  test(`the files ${pattern} are made again after they were deleted`, async (t) => {
    const { folder, log, index, found } = await indexed(t);
    for (const path of globSync(join(folder, pattern))) rmSync(path);
    assert.deepEqual(await found(), [0, 50]);
    index.update(log.partition, Date.now() + 10_000);
    await log.catchUp(index);
    assert.deepEqual(await found(), [50, 0]);
  });

test('a file goes when all of its records are deleted', async (t) => {
  const { folder, log, index, append, found } = await indexed(t);
  append(50);
  index.update({ ...log.partition, from: 40 });
  assert.equal(index.state().records, 50);
  log.facts = { from: 50 };
  index.update(log.partition);
  assert.deepEqual([index.state().records, readdirSync(folder)], [0, []]);
  await log.catchUp(index);
  assert.deepEqual(await found(), [50, 0]);
});

test('a deleted record never shows, and leaves the files after a day, also across a restart', async (t) => {
  const { log, index, found, holds } = await indexed(t);
  log.facts = { from: 1 };
  assert.deepEqual(
    [await found(), await found({ match: { text: 'word0' } })],
    [
      [49, 0],
      [0, 0],
    ],
  );
  index.update(log.partition);
  const next = log.open();
  next.update(log.partition, Date.now() + PURGE_MS - 60_000);
  assert.deepEqual([next.state().lag, holds('word0')], [0, true]);
  next.update(log.partition, Date.now() + PURGE_MS + 60_000);
  await log.catchUp(next);
  assert.deepEqual([await found(), holds('word0')], [[49, 0], false]);
});

test('after compaction, the columns are not used until they have only the records of the log', async (t) => {
  const { log, index, words, found } = await indexed(t);
  for (let offset = 0; offset < 50; offset += 2) log.records[offset] = undefined;
  log.facts = { revision: 'compacted' };
  const word = (text: string) => found({ match: { text } });
  assert.deepEqual(
    [await found(), await word('word2'), await word('word3')],
    [
      [0, 50],
      [0, 0],
      [1, 0],
    ],
  );
  await log.catchUp(index);
  assert.deepEqual(
    [await found(), await word('word2'), await word('word3')],
    [
      [25, 0],
      [0, 0],
      [1, 0],
    ],
  );
  assert.equal(indexFiles(log.partition.folder)[0]!.path, words, 'the words are not built again at once');
  index.update(log.partition, Date.now() + PURGE_MS + 60_000);
  assert.deepEqual(globSync(`${words}*`), []);
});

for (const isCompared of [true, false])
  test(`a compaction that removed nothing ${isCompared ? 'leaves the file' : 'counts as a deletion until the file is compared'}`, async (t) => {
    const { log, index, words } = await indexed(t);
    log.facts = { revision: 'compacted' };
    if (isCompared) await log.catchUp(index);
    else index.update(log.partition);
    index.update(log.partition, Date.now() + PURGE_MS + 60_000);
    assert.equal(globSync(words).length, isCompared ? 1 : 0);
  });

test('records of a later epoch than the recovered log has do not show', async (t) => {
  const { log, index, append, found } = await indexed(t);
  append(10);
  log.facts = { epochs: [[5, 50]] };
  await log.catchUp(index);
  log.facts = { epochs: [[4, 50]] };
  assert.deepEqual(await found(), [50, 10]);
});

test('columns that lack a record of a new leader are built again', async (t) => {
  const { log, index, append, found } = await indexed(t);
  append(10);
  const kept = log.records[55];
  log.records[55] = undefined;
  await log.catchUp(index);
  log.records[55] = kept;
  log.facts = { revision: 'leader' };
  await log.catchUp(index);
  assert.deepEqual(await found(), [60, 0]);
});

test('records that a recovery has replaced do not show', async (t) => {
  const { log, index, append, found } = await indexed(t);
  log.records.length = 45;
  append(20, 'other');
  log.facts = {
    epochs: [
      [0, 0],
      [1, 45],
    ],
  };
  assert.deepEqual(await found(), [0, 65]);
  await log.catchUp(index);
  assert.deepEqual(
    [await found({ prefix: { text: 'word' } }), await found({ prefix: { text: 'other' } })],
    [
      [45, 0],
      [20, 0],
    ],
  );
});

test('a trickle of records leaves few parts', async (t) => {
  const { folder, log, index, append, found } = await indexed(t);
  for (let count = 0; count < 100; count++) {
    append(1);
    await log.catchUp(index);
    assert.ok(indexFiles(folder)[0]!.parts.length <= 15);
  }
  assert.deepEqual(await found(), [150, 0]);
  const next = log.open();
  assert.deepEqual(
    [next.state().lag, globSync(join(folder, '*.parquet')).length],
    [0, indexFiles(folder)[0]!.parts.length],
  );
});

test('what a leader does not know to be committed yet is not taken for missing', async (t) => {
  const { log, index, append } = await indexed(t);
  append(50);
  log.known = 70;
  await log.catchUp(index);
  assert.equal(index.state().lag, 30);
  log.known = 100;
  await log.catchUp(index);
  assert.deepEqual([index.state().records, index.state().lag], [100, 0]);
});

test('the store takes at most half of the disk, and gives way to the log', () => {
  const room = (freeBytes: number, storeBytes: number) => roomOn({ totalBytes: 1_000, freeBytes }, storeBytes);
  assert.deepEqual([room(400, 499), room(400, 500), room(50, 100), room(24, 100)], ['enough', 'none', 'none', 'short']);
});

test('offsets that only the leader still has are left to the scan', async (t) => {
  const { log, index } = await indexed(t);
  log.facts = { from: 40, revision: 'repaired' };
  await log.catchUp(index);
  const lookUp = { ...log.lookUp, ranges: [{ partition: 0, from: 0, to: 50 }] };
  const { findings, rest } = await searchIndexes(
    lookUp,
    { topic: 'orders', body: '{}', nowMs: 0, analyzer: 'standard' },
    log.tools,
  );
  assert.deepEqual([findings.total, rest], [10, [{ partition: 0, from: 0, to: 40 }]]);
});
