import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import { Decoder } from '../../../src/decoding/index.ts';
import { buildBatch, readRecords } from '../../../src/protocol/index.ts';
import { type Document, type Place, toDocument } from '../../../src/web/search/document/document.ts';
import { indexFiles } from '../../../src/web/search/index/index-file.ts';
import { IndexFileReader } from '../../../src/web/search/index/index-file-reader.ts';
import { IndexFileWriter } from '../../../src/web/search/index/index-file-writer.ts';
import { searchIndexes } from '../../../src/web/search/index/index-search.ts';

/** An index file for the offsets below `to`. Only the first has a record, with the key `order-42`. */
function indexed(t: TestContext, to = 1) {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-index-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const batch = buildBatch([{ key: Buffer.from('order-42'), value: Buffer.from('paid') }]);
  const [record] = readRecords(batch, 0, { uncompressedBytesMax: batch.length });
  const document = toDocument(record!, 'orders', 0, new Decoder({ byId: async () => undefined })) as Document;
  const writer = IndexFileWriter.create(folder, 0);
  writer.add(document);
  writer.commit(to);
  writer.close();

  const search = async () => {
    let reader: IndexFileReader | undefined;
    const read = async (places: readonly Place[], visit: (found: Document) => void): Promise<void> => {
      if (places.length > 0) visit(document);
    };
    const open = (path: string): IndexFileReader => {
      reader ??= new IndexFileReader(path);
      return reader;
    };
    const body = JSON.stringify({ query: { term: { 'key.keyword': 'order-42' } } });
    const lookUp = {
      task: { topic: 'orders', body, nowMs: 0, statistics: new Map() },
      topicId: '',
      address: { host: '', port: 0 },
      partitions: [{ partition: 0, from: 0, to, folder, isCompacted: false }],
      stop: new Int32Array(new SharedArrayBuffer(4)),
    };
    try {
      return await searchIndexes(lookUp, { records: { read }, open, close() {}, fingerprintOf: async () => '' });
    } finally {
      reader?.close();
    }
  };
  return { folder, path: writer.path, search };
}

test('an index file of any size answers a search for an exact key', async (t) => {
  for (const to of [1, 150_001, 999_999]) {
    const { damaged, records, findings } = await indexed(t, to).search();
    assert.deepEqual([damaged, records, findings.hits.length], [[], to, 1]);
  }
});

test('an error that says nothing about an index file is not taken for damage', async (t) => {
  const { search } = indexed(t);
  const errors = [new RangeError('a bug'), Object.assign(new Error('out of memory'), { errcode: 7 })];
  for (const method of ['read', 'find'] as const) {
    for (const error of errors) {
      const failing = t.mock.method(IndexFileReader.prototype, method, () => {
        throw error;
      });
      await assert.rejects(search(), error);
      failing.mock.restore();
    }
  }
});

const changedBy = (statement: string) => (path: string) => {
  using database = new DatabaseSync(path, { defensive: false });
  database.exec(statement);
};

const DAMAGE = {
  'is empty': (path: string) => truncateSync(path, 0),
  'is cut off': (path: string) => truncateSync(path, 5_000),
  'is no database': (path: string) => writeFileSync(path, 'x'.repeat(5_000)),
  'lacks a column': changedBy('alter table times rename column max to other'),
  'names an unknown tokenizer': changedBy(
    "pragma writable_schema = on; update sqlite_schema set sql = replace(sql, 'ascii', 'other')",
  ),
  'has a garbled state': changedBy("update state set names = '['"),
  'has garbled timestamps': changedBy("update times set times = x'00'"),
  'has garbled words': changedBy("update words_data set block = x'ffffffff' where id > 10"),
};

for (const [title, damage] of Object.entries(DAMAGE))
  test(`an index file that ${title} is reported as damaged, and its records are left to the scan`, async (t) => {
    const { path, search } = indexed(t);
    damage(path);
    const { damaged, rest } = await search();
    assert.deepEqual([damaged, rest], [[path], [{ partition: 0, from: 0, to: 1 }]]);
  });

test('a folder that cannot be listed is not taken for one without index files', (t) => {
  const folder = join(indexed(t).folder, 'other');
  assert.deepEqual(indexFiles(folder), []);
  symlinkSync(folder, folder);
  assert.throws(() => indexFiles(folder), { code: 'ELOOP' });
});
