import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Chunk, PartFile, shapeAt } from '../../../src/web/store/index.ts';
import { partsIn } from '../../../src/web/store/parts/names.ts';
import { describePart } from '../../../src/web/store/parts/part-file.ts';
import { MemoryLog } from './support/memory-log.ts';

const RECORDS = 1_100;
const BY_KEY = { query: { term: { 'id.keyword': 'order-42' } } };

async function indexed(
  t: TestContext,
  values: readonly object[] = Array.from({ length: RECORDS }, (_, at) => ({ id: `order-${at}` })),
) {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-index-'));
  const log = new MemoryLog(folder);
  t.after(() => {
    rmSync(folder, { recursive: true });
  });
  log.append(values);
  const index = log.open();
  // A step also ends after some time, which would split the records into several parts on a busy machine.
  const clock = t.mock.method(performance, 'now', () => 0);
  await log.catchUp(index);
  clock.mock.restore();
  return { folder, log, path: partsIn(folder)[0]!.path };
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
  assert.equal((await log.search(body)).records, 0);
  await log.catchUp(log.open());
  assert.notEqual(partsIn(folder)[0]!.path, path);
  const { records, findings } = await log.search({ query: { match_phrase: { note: 'runs 7' } } });
  assert.deepEqual([log.damaged, records, findings.total], [[], RECORDS, 1]);
});

test('an error that says nothing about a part is not taken for damage', async (t) => {
  const { log } = await indexed(t);
  const error = new RangeError('a bug');
  t.mock.method(PartFile.prototype, 'bytesOf', () => {
    throw error;
  });
  await assert.rejects(log.search(BY_KEY), /so the topic is scanned: a bug/);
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
  assert.equal(await answer({ query: { match: { 'labels.name1100': 'neither' } } }), 0);
  assert.equal(await answer({ query: { exists: { field: 'labels.name7' } } }), 1);
  assert.equal(await answer({ query: { exists: { field: 'labels.name1100' } } }), 'scanned');
  assert.equal(await answer(terms('labels.name1100')), 'scanned');
});

test('scores over many rare fields come from the store too', async (t) => {
  const { log } = await indexed(
    t,
    Array.from({ length: 600 }, (_, at) => ({ [`name${at % 300}`]: 'fox' })),
  );
  const covered = async (sort: string[]) => (await log.search({ query: { match: { '*': 'fox' } }, sort })).records;
  assert.deepEqual([await covered([]), await covered(['_score'])], [600, 600]);
});

/** Flips a bit of the column `id`, counted from its start or from that of its terms. */
const flipped = (place: (chunk: Required<Chunk>) => number) => (path: string) => {
  const bytes = readFileSync(path);
  const chunk = shapeAt(describePart(path).shape, ['value', 'id'])!.columns.string as Required<Chunk>;
  bytes[16 + bytes.readUInt32LE(4) + place(chunk)]! ^= 1;
  writeFileSync(path, bytes);
};

const DAMAGE = {
  'is empty': (path: string) => truncateSync(path, 0),
  'is cut off': (path: string) => truncateSync(path, 5_000),
  'is something else': (path: string) => writeFileSync(path, 'x'.repeat(50_000)),
  'has a flipped bit in a column': flipped(({ at }) => at + 100),
  'has a flipped bit in the index of its terms': flipped(({ terms }) => terms.at + 9),
  'has a flipped bit in its terms': flipped(({ terms }) => terms.blocksAt + 9),
};

for (const [title, damage] of Object.entries(DAMAGE))
  test(`a part that ${title} is reported as damaged, and its records are left to the scan`, async (t) => {
    const { path, log } = await indexed(t);
    chmodSync(path, 0o600);
    damage(path);
    const { rest } = await log.search({ query: { bool: { should: [BY_KEY.query, { match: { id: '0' } }] } } });
    assert.deepEqual([log.damaged, rest], [[path], [{ partition: 0, from: 0, to: RECORDS }]]);
  });

test('a folder that cannot be listed is not taken for one without parts', async (t) => {
  const folder = join((await indexed(t, [{}])).folder, 'other');
  assert.deepEqual(partsIn(folder), []);
  symlinkSync(folder, folder);
  assert.throws(() => partsIn(folder), { code: 'ELOOP' });
});

test('a pattern finds whole values whose piece is in no word', async (t) => {
  const notes = ['\x1b[31mfailed', `${'a'.repeat(300)}needle`, 'cafe\u0301 au lait', '2026-03-01T10:00:00Z', 'other'];
  const { log } = await indexed(
    t,
    [...notes, 9_031].map((note) => ({ note })),
  );
  const patterns = { '*31m*': 1, '*needle': 1, 'cafe*': 1, '*03*': 2, '*ail*': 1, '*31': 1 };
  for (const [note, count] of Object.entries(patterns))
    assert.equal((await log.search({ query: { wildcard: { note } } })).findings.total, count, note);
});
