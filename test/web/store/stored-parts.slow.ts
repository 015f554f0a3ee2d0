import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { PURGE_MS, parsePartKey } from '../../../src/web/api/index.ts';
import { ReadAhead } from '../../../src/web/read/read-ahead.ts';
import { type Findings, mergeFindings } from '../../../src/web/search/collect/tally.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';
import type { PartitionIndex } from '../../../src/web/store/follower/partition-index.ts';
import {
  describePart,
  eachShape,
  ObjectBytes,
  type UsablePart,
  usableParts,
  useObjects,
} from '../../../src/web/store/index.ts';
import type { ObjectRange } from '../../../src/web/store/objects/object-access.ts';
import { ObjectList } from '../../../src/web/store/objects/object-list.ts';
import { MemoryLog } from '../search/support/memory-log.ts';

const [PART_ROWS, RECORDS] = [100, 1_200];
const PREFIX = 'topics/orders/id/0/parts/';

/** An object store in memory, which counts what searches read. */
class Bucket {
  readonly objects = new Map<string, Buffer>();
  isDown = false;
  reads = { keys: new Set<string>(), bytes: 0, blocking: 0, atOnce: 0 };
  /** Called when a search begins a read. */
  onRead = (): void => {};
  #open = 0;

  constructor() {
    useObjects({
      read: async (range) => {
        this.reads.atOnce = Math.max(this.reads.atOnce, ++this.#open);
        this.onRead();
        await setImmediate();
        this.#open--;
        return this.#counted(range);
      },
      readNow: (range) => {
        this.reads.blocking++;
        return this.#counted(range);
      },
    });
  }

  get ranges(): string[] {
    return [...this.objects.keys()].sort().map((key) => `${parsePartKey(key)!.first}-${parsePartKey(key)!.next}`);
  }

  bytesOf({ key, from, to }: ObjectRange) {
    return this.isDown ? 'down' : (this.objects.get(key)?.subarray(from, to) ?? 'missing');
  }

  #counted(range: ObjectRange) {
    this.reads.keys.add(range.key);
    this.reads.bytes += range.to - range.from;
    return this.bytesOf(range);
  }
}

const recordOf = (n: number, word = 'word') => ({
  n,
  time: new Date(Date.UTC(2026, 0, 1) + 1_000 * n).toISOString(),
  level: ['info', 'warn', 'error'][n % 3],
  text: `${word}${n} request ${n % 7 === 0 ? 'failed badly' : 'done'}`,
  other: Array.from({ length: 30 }, (_, at) => Math.imul(n * 31 + at, 2_654_435_761).toString(36)).join(' '),
});

/** A replica of a log whose records are all in the bucket. */
function replica(
  t: TestContext,
  bucket: Bucket,
  { mayUpload = false, word = 'word', partRows = PART_ROWS, uploadTurn = async (_bytes: number) => {} } = {},
) {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-stored-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const log = new MemoryLog(folder);
  log.append(Array.from({ length: RECORDS }, (_, n) => recordOf(n, word)));
  log.facts = { objects: { prefix: PREFIX, to: RECORDS, mayUpload }, epochs: [[1, 0]] };
  const problems: string[] = [];
  let exchanges = 0;
  const reachable = (): void => assert.ok(!bucket.isDown, 'the store is down');
  log.objects = {
    readObject: async (range) => bucket.bytesOf(range),
    uploadTurn,
    downloadObject: async ({ key }) => (bucket.objects.has(key) ? Buffer.from(bucket.objects.get(key)!) : 'missing'),
    async listObjects({ after }) {
      reachable();
      return [...bucket.objects.keys()].filter((key) => key > after).sort();
    },
    async putObject({ key, bytes }) {
      reachable();
      bucket.objects.set(key, Buffer.from(bytes));
    },
    transfer: { isBusy: false },
    onExchanged(problem) {
      exchanges++;
      if (problem !== undefined) problems.push(problem);
    },
  };
  const index = log.open(partRows);
  /** Does what the indexer does, until nothing is left. */
  const settle = async ({ builds = true, nowMs = Date.now() } = {}): Promise<void> => {
    for (let before = -1; before !== exchanges;) {
      before = exchanges;
      for (const path of log.damaged.splice(0)) index.dropPath(path, false);
      index.update(log.partition, nowMs);
      index.exchange();
      await setImmediate();
      if (builds && index.isBehind && (await index.follow(new AbortController().signal))) before = -1;
    }
  };
  const search = async (body: object) => {
    bucket.reads = { keys: new Set(), bytes: 0, blocking: 0, atOnce: 0 };
    const { findings, rest } = await log.search({ track_total_hits: true, ...body });
    return { findings, total: findings.total, rest: rest.reduce((sum, { from, to }) => sum + to - from, 0) };
  };
  const count = async (query: object = { match: { text: 'request' } }) => {
    const { total, rest } = await search({ query, size: 0 });
    return [total, rest];
  };
  return { folder, log, index, settle, search, count, problems };
}

function evictAll(index: PartitionIndex): void {
  while (index.evictOldest().bytes > 0);
}

/** A leader that has uploaded all parts. */
async function uploaded(t: TestContext) {
  const bucket = new Bucket();
  const leader = replica(t, bucket, { mayUpload: true });
  await leader.settle();
  assert.equal(bucket.objects.size, RECORDS / PART_ROWS);
  return { bucket, leader };
}

const SEARCHES = [
  { query: { match: { text: 'word77' } } },
  { query: { match_phrase: { text: 'failed badly' } }, size: 5, sort: [{ n: 'desc' }] },
  { query: { wildcard: { other: '*ab*' } }, size: 0 },
  { query: { match: { text: 'failed word3' } }, sort: ['_score'], size: 3 },
  { query: { query_string: { query: 'word500' } } },
  {
    query: { match: { text: 'done' } },
    size: 0,
    aggs: { by: { terms: { field: 'level.keyword' } }, n: { sum: { field: 'n' } } },
  },
  { query: { range: { n: { gte: 250, lt: 420 } } }, size: 400, _source: ['level'] },
];

test('a new replica answers from the object store as the leader does from its disk, and indexes nothing', async (t) => {
  const { bucket, leader } = await uploaded(t);
  const other = replica(t, bucket);
  assert.deepEqual([other.index.hasStubs, other.index.isBehind], [false, false]);
  await other.settle({ builds: false });
  assert.deepEqual([other.index.hasStubs, other.index.isBehind, other.index.state().lag], [true, false, 0]);
  for (const body of SEARCHES) {
    const essence = ({ findings }: { readonly findings: Findings }) => {
      const request = compileRequest(body, 0);
      return [findings.hits, request.aggregations.finish(mergeFindings(request, [findings]).aggregations)];
    };
    const [own, stored] = [await leader.search(body), await other.search(body)];
    assert.ok(own.total > 0 && bucket.reads.bytes > 0, JSON.stringify(body));
    assert.deepEqual(essence(stored), essence(own));
    assert.deepEqual([stored.total, stored.rest], [own.total, 0]);
  }
});

test('a search reads a small share of the parts, several at once, and waits only for the columns of the first', async (t) => {
  const { bucket, leader } = await uploaded(t);
  evictAll(leader.index);
  const size = [...bucket.objects.values()].reduce((sum, { length }) => sum + length, 0);
  assert.deepEqual(await leader.count({ match: { text: 'failed' } }), [172, 0]);
  assert.ok(bucket.reads.bytes < size / 10 && bucket.reads.atOnce >= 4, JSON.stringify([size, bucket.reads]));
  assert.equal(bucket.reads.blocking, 0);
  await leader.search({ size: 0, aggs: { n: { avg: { field: 'n' } } }, query: { match: { text: 'done' } } });
  assert.equal(bucket.reads.blocking, 1);
});

test('the bounds of event times save all reads of the other parts', async (t) => {
  const { bucket, leader } = await uploaded(t);
  evictAll(leader.index);
  const times = { range: { time: { gte: recordOf(310).time, lt: recordOf(390).time } } };
  assert.deepEqual(await leader.count({ bool: { must: [{ match: { text: 'request' } }, times] } }), [80, 0]);
  assert.deepEqual(
    [...bucket.reads.keys].map((key) => parsePartKey(key)!.first),
    [300],
  );
});

test('a part follows its records to the store, and one that has left the disk before is built again for it', async (t) => {
  const bucket = new Bucket();
  const { log, index, settle, count } = replica(t, bucket, { mayUpload: true });
  const objects = log.facts.objects!;
  log.facts = { ...log.facts, objects: { ...objects, to: 250 } };
  await settle();
  assert.ok(bucket.objects.size > 0 && [...bucket.objects.keys()].every((key) => parsePartKey(key)!.next <= 250));
  evictAll(index);
  assert.ok((await count())[1]! >= RECORDS - 250);
  log.facts = { ...log.facts, objects: { ...objects, to: 600 } };
  await settle();
  assert.ok([...bucket.objects.keys()].some((key) => parsePartKey(key)!.next > 500));
  log.facts = { ...log.facts, objects };
  await settle();
  evictAll(index);
  assert.deepEqual(await count(), [RECORDS, 0]);
});

for (const [what, spoil] of Object.entries<(bucket: Bucket, key: string) => unknown>({
  missing: ({ objects }, key) => objects.delete(key),
  'cut off': ({ objects }, key) => objects.set(key, objects.get(key)!.subarray(0, 20)),
  damaged: ({ objects }, key) => objects.get(key)!.fill(7, 16 + objects.get(key)!.readUInt32LE(4)),
}))
  test(`an object that is ${what} leaves its offsets to a scan, until the leader has replaced it`, async (t) => {
    const { bucket, leader } = await uploaded(t);
    evictAll(leader.index);
    spoil(bucket, [...bucket.objects.keys()].sort()[5]!);
    assert.deepEqual(await leader.count(), [RECORDS - PART_ROWS, PART_ROWS]);
    await leader.settle();
    const other = replica(t, bucket);
    await other.settle({ builds: false });
    assert.deepEqual(await other.count(), [RECORDS, 0]);
  });

test('while the store is down, its offsets are left to a scan and no stub is lost', async (t) => {
  const { bucket, leader } = await uploaded(t);
  for (let count = 0; count < 10; count++) leader.index.evictOldest();
  bucket.isDown = true;
  assert.deepEqual([await leader.count(), leader.log.damaged], [[200, 1_000], []]);
  bucket.isDown = false;
  assert.deepEqual(await leader.count(), [RECORDS, 0]);
});

test('a store that fails in the middle of a search has no record counted twice or left out', async (t) => {
  const { bucket, leader } = await uploaded(t);
  evictAll(leader.index);
  for (let reads = 1; reads < 30; reads += 3) {
    let left = reads;
    bucket.isDown = false;
    bucket.onRead = () => {
      bucket.isDown = --left <= 0;
    };
    const { total, rest } = await leader.search({
      query: { match: { text: 'request' } },
      size: 0,
      aggs: { n: { avg: { field: 'n' } } },
    });
    assert.equal(total + rest, RECORDS);
  }
});

test('a new replica with a store that is down says so once, and holds up no query', async (t) => {
  const { bucket } = await uploaded(t);
  bucket.isDown = true;
  const other = replica(t, bucket);
  await other.settle();
  assert.deepEqual([other.index.hasStubs, other.problems.length], [true, 1]);
});

test('the parts of an abandoned history with the same offsets and epochs are not used', async (t) => {
  const { bucket } = await uploaded(t);
  const later = replica(t, bucket, { word: 'term', mayUpload: true });
  await later.settle({ builds: false });
  assert.deepEqual(await later.count({ match: { text: 'word77' } }), [0, RECORDS]);
  await later.settle();
  const other = replica(t, bucket, { word: 'term' });
  await other.settle({ builds: false });
  assert.deepEqual(await other.count({ prefix: { text: 'term' } }), [RECORDS, 0]);
});

test('the parts of another epoch or analyzer are not used', async (t) => {
  const { bucket } = await uploaded(t);
  const epochs = [
    [1, 0],
    [2, 650],
  ] as const;
  for (const [facts, covered] of [
    [{ epochs }, 600],
    [{ analyzer: 'english' }, 0],
  ] as const) {
    const other = replica(t, bucket);
    Object.assign(other.log.facts, facts);
    await other.settle({ builds: false });
    assert.deepEqual(await other.count(), [covered, RECORDS - covered]);
  }
});

test('objects with other bounds than the local parts fill the gaps, and no record counts twice', async (t) => {
  const { bucket } = await uploaded(t);
  const other = replica(t, bucket, { partRows: 170 });
  const { objects } = other.log.facts;
  other.log.facts = { ...other.log.facts, objects: undefined };
  await other.settle();
  other.log.facts = { ...other.log.facts, objects: { ...objects!, mayUpload: true } };
  await other.settle();
  for (let step = 0; step < 4; step++) {
    other.index.evictOldest();
    await other.settle({ builds: false });
    assert.deepEqual(await other.count(), [RECORDS, 0]);
  }
});

test('the newest parts return to a disk with room, also during a search', async (t) => {
  const { bucket, leader } = await uploaded(t);
  evictAll(leader.index);
  leader.index.refillBytes = Number.POSITIVE_INFINITY;
  bucket.onRead = () => {
    leader.index.exchange();
    leader.index.update(leader.log.partition);
  };
  assert.deepEqual(await leader.count(), [RECORDS, 0]);
  await leader.settle({ builds: false });
  assert.deepEqual([await leader.count(), bucket.reads.bytes], [[RECORDS, 0], 0]);
});

test('parts that leave the disk during a search are read from the store', async (t) => {
  const { bucket, leader } = await uploaded(t);
  leader.index.evictOldest();
  bucket.onRead = () => evictAll(leader.index);
  assert.deepEqual([await leader.count(), bucket.reads.keys.size], [[RECORDS, 0], RECORDS / PART_ROWS]);
});

test('an object with deleted records is replaced after an hour, and no stub keeps their values', async (t) => {
  const { bucket, leader } = await uploaded(t);
  evictAll(leader.index);
  leader.log.facts = { ...leader.log.facts, from: 250 };
  await leader.settle();
  assert.deepEqual([await leader.count(), bucket.ranges.includes('250-300')], [[RECORDS - 250, 0], false]);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + PURGE_MS });
  await leader.settle();
  assert.deepEqual([await leader.count(), bucket.ranges.includes('250-300')], [[RECORDS - 250, 0], true]);
  const files = readdirSync(leader.folder).map((name) => readFileSync(join(leader.folder, name), 'latin1'));
  assert.ok(!files.some((text) => text.includes('"min":200,')));
});

test('stubs go when the topic is compacted or leaves the store, and outlast a snapshot', async (t) => {
  const { leader } = await uploaded(t);
  evictAll(leader.index);
  leader.log.facts = { ...leader.log.facts, revision: '1.0' };
  await leader.settle({ builds: false });
  assert.deepEqual(await leader.count(), [RECORDS, 0]);
  leader.log.facts = { ...leader.log.facts, objects: undefined };
  await leader.settle({ builds: false });
  assert.deepEqual(readdirSync(leader.folder), []);
});

test('an object that has given wrong bytes once is used again after the hourly listing', async (t) => {
  const { bucket } = await uploaded(t);
  const other = replica(t, bucket);
  await other.settle({ builds: false });
  const key = [...bucket.objects.keys()].sort()[5]!;
  const bytes = bucket.objects.get(key)!;
  bucket.objects.set(key, Buffer.alloc(bytes.length));
  await other.count();
  bucket.objects.set(key, bytes);
  await other.settle({ builds: false });
  assert.deepEqual(await other.count(), [RECORDS - PART_ROWS, PART_ROWS]);
  const now = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => now() + 3_600_000);
  await other.settle({ builds: false });
  assert.deepEqual(await other.count(), [RECORDS, 0]);
});

test('a large column after small reads is loaded only for as many parts as the memory allows', async (t) => {
  const { bucket, leader } = await uploaded(t);
  evictAll(leader.index);
  const tools = { fingerprintOf: async () => '', onInvalid: () => assert.fail() };
  const parts = await usableParts([leader.log.partition], [{ partition: 0, from: 0, to: RECORDS }], tools);
  const largestOf = ({ path }: UsablePart) => {
    const { shape, object } = describePart(path);
    const chunks = [...eachShape(shape)].flatMap(([, { columns }]) => Object.values(columns));
    const { at, length } = chunks.reduce((a, b) => (b.length > a.length ? b : a));
    return { from: object!.dataAt + at, to: object!.dataAt + at + length };
  };
  const { from, to } = largestOf(parts[0]!);
  const bytesMax = 2.5 * (to - from);
  using ahead = new ReadAhead(() => false, bytesMax);
  ahead.expect({ parts });
  for (const part of parts.slice(0, 3)) (await ahead.open(part))!(() => {});
  for (const [done, part] of parts.slice(3).entries()) {
    (await ahead.open(part))!(() => ObjectBytes.of(part.summary.object!.key).read(largestOf(part)));
    await setImmediate();
    assert.ok(bucket.reads.keys.size <= done + 1 + 2, `${bucket.reads.keys.size} parts are loaded after ${done + 1}`);
  }
  assert.deepEqual([bucket.reads.keys.size, bucket.reads.blocking], [parts.length - 3, 1]);
});

test('the list of objects is made again only when the partition changes for them', async (t) => {
  const { bucket, leader } = await uploaded(t);
  const { mock } = t.mock.method(ObjectList.prototype, 'copyOf');
  const lists = () => [...new Set(mock.calls.map((call) => call.this as ObjectList))];
  for (let round = 0; round < 3; round++) {
    leader.log.append([recordOf(RECORDS + round)]);
    await leader.settle({ builds: false });
  }
  assert.deepEqual(
    lists().map(({ all, spans }) => [all.length, spans]),
    [[bucket.objects.size, [{ from: 0, to: RECORDS }]]],
  );
  leader.log.facts = { ...leader.log.facts, from: 300 };
  await leader.settle({ builds: false });
  assert.deepEqual(lists().at(-1)!.spans, [{ from: 300, to: RECORDS }]);
});

test('an upload waits for the rate limit of the node', async (t) => {
  const bucket = new Bucket();
  const [asked, turn] = [[] as number[], Promise.withResolvers<void>()];
  const uploadTurn = (bytes: number) => (asked.push(bytes) > 1 ? Promise.resolve() : turn.promise);
  const leader = replica(t, bucket, { mayUpload: true, uploadTurn });
  await leader.settle();
  assert.deepEqual([asked.length, bucket.objects.size], [1, 0]);
  turn.resolve();
  await leader.settle();
  assert.deepEqual(asked.sort(), Array.from(bucket.objects.values(), ({ length }) => length).sort());
});

test('the records of aborted transactions are in no object, also if a marker is its last offset', async (t) => {
  const bucket = new Bucket();
  const [leader, other] = [replica(t, bucket, { mayUpload: true }), replica(t, bucket)];
  for (const { log } of [leader, other])
    log.aborted = [
      { from: 250, to: 420 },
      { from: RECORDS - 30, to: RECORDS },
    ];
  await leader.settle();
  evictAll(leader.index);
  await other.settle({ builds: false });
  for (const { count } of [leader, other]) {
    assert.deepEqual(await count(), [RECORDS - 200, 0]);
    assert.deepEqual(await count({ match: { text: 'word249 word250 word418 word420 word1180' } }), [2, 0]);
  }
});
