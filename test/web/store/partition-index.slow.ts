import assert from 'node:assert/strict';
import {
  chmodSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { PURGE_MS } from '../../../src/web/api/index.ts';
import { DiskBudget } from '../../../src/web/store/index.ts';
import { partsIn } from '../../../src/web/store/parts/names.ts';
import { MemoryLog } from '../search/support/memory-log.ts';

/** A log whose first 50 records are indexed. */
async function indexed(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-index-'));
  const log = new MemoryLog(folder);
  t.after(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  const append = (count: number, word = 'word') =>
    log.append(Array.from({ length: count }, (_, at) => ({ text: `${word}${log.records.length + at}` })));
  append(50);
  const index = log.open();
  await log.catchUp(index);
  const [path] = globSync(join(folder, '*.parquet')) as [string];
  /** The number of matches in the store, and of the offsets that it leaves to the scan. */
  const found = async (query: object = { match_all: {} }) => {
    const { findings, rest } = await log.search({ query });
    return [findings.total, rest.reduce((sum, { from, to }) => sum + to - from, 0)];
  };
  const holds = (text: string) => readdirSync(folder).some((name) => readFileSync(join(folder, name)).includes(text));
  return { folder, log, index, path, append, found, holds };
}

test('an index goes on where it was when its process was killed', async (t) => {
  const { log, append, found } = await indexed(t);
  append(30);
  const next = log.open();
  assert.deepEqual([next.state().records, next.state().lag], [50, 30]);
  await log.catchUp(next);
  assert.deepEqual([next.state().records, next.state().lag, await found()], [80, 0, [80, 0]]);
});

test('after a failed write, the records of the step are indexed once', async (t) => {
  const { folder, log, index, append, found } = await indexed(t);
  append(30);
  index.update(log.partition);
  renameSync(folder, `${folder}-aside`);
  writeFileSync(folder, '');
  await assert.rejects(index.follow(new AbortController().signal), { code: 'EEXIST' });
  rmSync(folder);
  renameSync(`${folder}-aside`, folder);
  assert.deepEqual(await found(), [50, 30]);
  await log.catchUp(index);
  assert.deepEqual([await found(), log.damaged], [[80, 0], []]);
});

test('a part that a merge finds damaged is made again from the log, and its neighbors stay', async (t) => {
  const { log, index, path, append, found } = await indexed(t);
  chmodSync(path, 0o600);
  truncateSync(path, readFileSync(path).length >> 1);
  for (let step = 0; step < 9; step++) {
    append(50);
    await log.catchUp(index);
  }
  assert.deepEqual([await found(), await found({ match: { text: 'word7' } }), log.damaged], [[500, 0], [1, 0], [path]]);
});

test('a file that cannot be opened for the moment is kept', async (t) => {
  const { folder, log } = await indexed(t);
  // A link to itself cannot be opened by any user, and says nothing about the content.
  const link = join(folder, '50-60-a.parquet');
  symlinkSync(link, link);
  assert.throws(() => log.open(), { code: 'ELOOP' });
  assert.equal(readdirSync(folder).length, 2);
});

test('drafts and the files of release 0.7.0 are never read, and are deleted', async (t) => {
  const { folder, log, path, found } = await indexed(t);
  renameSync(path, join(folder, '0-a.db.0-50-b.parquet'));
  for (const name of ['0-a.db', '0-a.db-wal', '0-50-c.parquet.draft']) writeFileSync(join(folder, name), 'old');
  assert.deepEqual(await found(), [0, 50]);
  const next = log.open();
  assert.deepEqual([next.state().lag, readdirSync(folder)], [50, []]);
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

test('a deleted record never shows, and leaves the files after an hour, also across a restart', async (t) => {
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
  await next.follow(new AbortController().signal);
  log.open();
  assert.deepEqual([await found(), holds('word0')], [[49, 0], false]);
});

test('after compaction, the columns are not used until they have only the records of the log', async (t) => {
  const { log, index, found, holds } = await indexed(t);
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
  log.open();
  assert.equal(holds('word0'), false);
});

test('a part that cannot be compared with the compacted log is deleted after an hour', async (t) => {
  const { folder, log, index } = await indexed(t);
  log.facts = { revision: 'compacted' };
  log.known = 20;
  await log.catchUp(index);
  assert.equal(readdirSync(folder).length, 1);
  index.update(log.partition, Date.now() + PURGE_MS + 60_000);
  assert.deepEqual(readdirSync(folder), []);
});

test('records of a later epoch than the recovered log has do not show', async (t) => {
  const { log, index, append, found } = await indexed(t);
  append(10);
  log.facts = { epochs: [[5, 50]] };
  await log.catchUp(index);
  log.facts = { epochs: [[4, 50]] };
  assert.deepEqual(await found(), [50, 10]);
});

test('a part that ends behind a recovered log of an earlier epoch does not answer', async (t) => {
  const { log, index, append, found } = await indexed(t);
  append(10);
  log.facts = { epochs: [[5, 52]] };
  await log.catchUp(index);
  log.facts = { epochs: [[4, 50]], to: 55 };
  assert.deepEqual(await found(), [50, 5]);
});

test('a batch that cannot be decoded is left to the scan, and later records are indexed', async (t) => {
  const { log, index, append, found } = await indexed(t);
  append(10);
  log.unreadable = 53;
  await log.catchUp(index);
  assert.deepEqual(await found(), [59, 1]);
  assert.equal(index.isBehind, false);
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
    assert.ok(partsIn(folder).length <= 15);
  }
  assert.deepEqual(await found(), [150, 0]);
  const next = log.open();
  assert.deepEqual([next.state().lag, globSync(join(folder, '*.parquet')).length], [0, partsIn(folder).length]);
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

test('parts and vectors together take at most half of the disk, and give way before records are refused', () => {
  const room = (freeBytes: number, partBytes: number, reserveBytes = 0) => {
    const budget = new DiskBudget();
    budget.note('parts', partBytes);
    new DiskBudget(budget.figures).note('vectors', 200);
    budget.note('disk.reserve.bytes', reserveBytes);
    return budget.roomOn({ totalBytes: 1_000, freeBytes });
  };
  assert.deepEqual([room(400, 299), room(400, 300), room(50, 100), room(24, 100)], ['enough', 'none', 'none', 'short']);
  assert.deepEqual(
    [room(251, 0, -1), room(250, 0, -1), room(199, 0, -1), room(599, 0, 300)],
    ['enough', 'none', 'short', 'short'],
  );
});

test('while records keep arriving, the next step waits for more of them, and less long if there are queries', async (t) => {
  const { log, index, append } = await indexed(t);
  let nowMs = 1e12;
  t.mock.method(performance, 'now', () => nowMs);
  append(1);
  await log.catchUp(index);
  const waitsAfter = (ms: number, records: number) => {
    nowMs += ms;
    append(records);
    index.update(log.partition);
    return [index.isEarly('queried'), index.isEarly('unused')];
  };
  assert.deepEqual(waitsAfter(1_000, 1), [true, true]);
  assert.deepEqual(waitsAfter(0, 0), [false, false]);
  assert.deepEqual(waitsAfter(2_000, 1), [false, true]);
  assert.deepEqual(waitsAfter(5_000, 1), [false, false]);
});

test('records that fill most of a part do not wait', async (t) => {
  const { log, append } = await indexed(t);
  t.mock.method(performance, 'now', () => 1e12);
  const index = log.open(100);
  append(40);
  await log.catchUp(index);
  const waits = [60, 20].map((count) => {
    append(count);
    index.update(log.partition);
    return index.isEarly('unused');
  });
  assert.deepEqual(waits, [true, false]);
});

test('offsets that only the leader still has are left to the scan', async (t) => {
  const { log, index } = await indexed(t);
  log.facts = { from: 40, revision: 'repaired' };
  await log.catchUp(index);
  const { findings, rest } = await log.search({}, {}, { ranges: [{ partition: 0, from: 0, to: 50 }] });
  assert.deepEqual([findings.total, rest], [10, [{ partition: 0, from: 0, to: 40 }]]);
});

test('a backlog is indexed from its newest records, and then completely', async (t) => {
  const { log, index, append } = await indexed(t);
  index.delete();
  append(950);
  const small = log.open(10);
  await small.follow(new AbortController().signal);
  assert.deepEqual(
    partsIn(log.partition.folder).map(({ first }) => first),
    [960],
  );
  await log.catchUp(small);
  assert.deepEqual([small.state().records, small.state().lag], [1_000, 0]);
});

test('an evicted part is scanned, stays evicted across a restart, and is built again when there is room', async (t) => {
  const { log, index, append, found } = await indexed(t);
  append(10);
  await log.catchUp(index);
  assert.ok(index.evictOldest().bytes > 0);
  const again = log.open();
  await log.catchUp(again);
  assert.deepEqual([await found(), log.damaged], [[10, 50], []]);
  again.refillBytes = 1e6;
  await log.catchUp(again);
  assert.deepEqual(await found(), [60, 0]);
});

test("a follower copies the leader's parts without reading the log, and builds what the leader has damaged", async (t) => {
  const [leader, own] = [await indexed(t), await indexed(t)];
  own.index.delete();
  own.log.leader = {
    leaderParts: async () => ({ nodeId: 2, revision: '', names: readdirSync(leader.folder) }),
    partChunk: async ({ name, at }) => readFileSync(join(leader.folder, name)).toString('base64', at, at + 500),
  };
  own.log.facts = { leaderId: 2, revision: '12.34' };
  own.log.known = 0;
  const index = own.log.open();
  const follow = async () => {
    index.update(own.log.partition);
    while (await index.follow(new AbortController().signal, 'unused'));
  };
  await follow();
  assert.deepEqual(await own.found({ match: { text: 'word7' } }), [1, 0]);
  for (let round = 0; round < 20; round++) {
    for (const each of [leader, own]) each.append(50);
    await follow();
    assert.equal((await own.found())[1], 50);
    await leader.log.catchUp(leader.index);
    await follow();
  }
  const ranges = (folder: string) => partsIn(folder).map(({ first, next }) => [first, next]);
  assert.deepEqual([ranges(own.folder), await own.found()], [ranges(leader.folder), [1_050, 0]]);
  assert.ok(ranges(own.folder).length < 10);
  for (const each of [leader, own]) each.append(50);
  await leader.log.catchUp(leader.index);
  const { path } = partsIn(leader.folder).at(-1)!;
  chmodSync(path, 0o600);
  truncateSync(path, 40);
  own.log.known = Number.POSITIVE_INFINITY;
  await follow();
  assert.deepEqual(await own.found(), [1_100, 0]);
});

test('an evicted part is scanned only by searches whose times it can have', async (t) => {
  const { log, index, found } = await indexed(t);
  index.delete();
  log.records.length = 0;
  const at = (day: number) => `2026-03-${10 + day}T00:00:00.0005Z`;
  log.append([1, 2, 3, 4, 5, 6].map((day) => ({ '@timestamp': at(day), at: at(day), text: 'word' })));
  const small = log.open(3);
  await log.catchUp(small);
  small.evictOldest();
  for (const name of ['@timestamp', 'at']) {
    const within = (range: object) =>
      found({ bool: { must: { match: { text: 'word' } }, filter: { range: { [name]: range } } } });
    assert.deepEqual(await within({ gte: at(4) }), [3, 0]);
    assert.deepEqual(await within({ lt: at(0) }), [0, 0]);
    assert.deepEqual(await within({ gte: at(3) }), [3, 3]);
    assert.deepEqual(await within({ lte: at(1) }), [0, 3]);
    assert.deepEqual(await found({ bool: { must_not: { range: { [name]: { gte: at(4) } } } } }), [0, 3]);
  }
});
