/**
 * Measures search without a server: node bench/search.ts [records in the index] [MB to scan]. Prints a line of JSON for each figure. Rates
 * are per second of CPU time of one thread, so that other programs on the machine don't count.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildBatch, iterateBatches, readRecords } from '../src/protocol/index.ts';
import type { Document } from '../src/web/search/document/document.ts';
import { IndexFileReader } from '../src/web/search/index/index-file-reader.ts';
import { IndexFileWriter } from '../src/web/search/index/index-file-writer.ts';
import { searchIndexes } from '../src/web/search/index/index-search.ts';
import makeMatcher from '../src/web/search/matcher.worker.ts';

const [records = 500_000, megabytes = 200] = process.argv.slice(2).map(Number);
const FILE_RECORDS = 1_000_000;
const COMMIT_RECORDS = 20_000;
const FIRST_MS = Date.UTC(2026, 0, 1);

const NAMES = ['Anna Smith', 'Bert Brown', 'Carla Jones', 'David Miller', 'Emma Garcia', 'Felix Weber'];
const STATES = ['shipped', 'shipped', 'shipped', 'open', 'failed'];
const WORDS =
  'the quick brown fox jumps over lazy dog while seven wizards quietly brew strong coffee near frozen lake under bright moon'.split(
    ' ',
  );

let state = 1;
function below(limit: number): number {
  state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
  return (state >>> 8) % limit;
}

function order(id: number): object {
  const note = Array.from({ length: 8 }, () => WORDS[below(WORDS.length)]);
  // One in 10,000 has a rare word.
  if (id % 10_000 === 7) note.push(`unicorn${id % 9}`);
  return {
    id,
    status: STATES[below(STATES.length)],
    customer: { name: NAMES[below(NAMES.length)], city: 'Berlin' },
    amount: below(100_000) / 100,
    note: note.join(' '),
  };
}

function print(figures: Readonly<Record<string, string | number>>): void {
  process.stdout.write(`${JSON.stringify(figures)}\n`);
}

async function cpuSeconds(work: () => unknown): Promise<number> {
  const before = process.threadCpuUsage();
  await work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1e6;
}

/** The matcher as src/web/scan/ calls it, with batches that are in memory already. */
async function scan(name: string, query: object): Promise<void> {
  const body = JSON.stringify({ query, size: 10 });
  const matcher = await makeMatcher(
    { topic: 'orders', body, nowMs: FIRST_MS },
    { schemas: { byId: async () => undefined } },
  );
  let bytes = 0;
  let count = 0;
  const seconds = await cpuSeconds(async () => {
    for (let round = 0; bytes < megabytes * 1e6; round = (round + 1) % batches.length) {
      const batch = batches[round]!;
      bytes += batch.length;
      if (matcher.canSkip?.(batch) === true) continue;
      for (const at of iterateBatches(batch))
        for (const record of readRecords(batch, at, { uncompressedBytesMax: 1e9 })) {
          count++;
          const match = matcher.match(record, 0);
          if (match instanceof Promise) await match;
        }
    }
  });
  print({ scan: name, megabytesPerSecond: Math.round(bytes / 1e6 / seconds), decodedRecords: count });
}

const BATCH_RECORDS = 5_000;
const batches = Array.from({ length: 20 }, (_, batch) =>
  buildBatch(
    Array.from({ length: BATCH_RECORDS }, (_, index) => ({
      value: Buffer.from(JSON.stringify(order(batch * BATCH_RECORDS + index))),
      timestamp: FIRST_MS,
    })),
  ),
);
await scan('a word that is nowhere', { match: { value: 'zebra' } });
await scan('a rare word', { match: { value: 'unicorn7' } });
await scan('a word in every sixth record', { match: { 'customer.name': 'anna' } });
await scan('every record', { match_all: {} });

const folder = await mkdtemp(join(tmpdir(), 'chronik-bench-search-'));
try {
  const seconds = await cpuSeconds(() => {
    let writer = IndexFileWriter.create(folder, 0);
    for (let offset = 0; offset < records; offset++) {
      const place = { topic: 'orders', partition: 0, offset, timestamp: FIRST_MS + offset };
      writer.add({ ...place, key: null, value: order(offset), headers: {}, hasBytes: false });
      if ((offset + 1) % COMMIT_RECORDS === 0) writer.commit(offset + 1);
      if ((offset + 1) % FILE_RECORDS !== 0) continue;
      for (let isFirst = true; writer.merge(isFirst); isFirst = false);
      writer.finish();
      writer.close();
      writer = IndexFileWriter.create(folder, offset + 1);
    }
    writer.commit(records);
    writer.close();
  });
  print({ index: 'write', records, recordsPerSecond: Math.round(records / seconds) });

  const readers = new Map<string, IndexFileReader>();
  const tools = {
    records: {
      read: async (places: readonly object[], visit: (document: Document) => void) => {
        for (const place of places) visit({ ...(place as Document), key: null, value: null, headers: {} });
      },
    },
    open(path: string) {
      const reader = readers.get(path) ?? new IndexFileReader(path);
      readers.set(path, reader);
      return reader;
    },
    close() {},
    fingerprintOf: async () => '',
  };
  const partitions = [{ partition: 0, from: 0, to: records, folder, isCompacted: false }];
  const lookUp = async (name: string, request: object): Promise<void> => {
    const times: number[] = [];
    let total = 0;
    for (let round = 0; round < 9; round++) {
      const task = { topic: 'orders', body: JSON.stringify(request), nowMs: FIRST_MS };
      const stop = new Int32Array(new SharedArrayBuffer(4));
      times.push(
        1_000 *
          (await cpuSeconds(async () => {
            total = (
              await searchIndexes({ task, topicId: '', address: { host: '', port: 0 }, partitions, stop }, tools)
            ).findings.total;
          })),
      );
    }
    const [first] = times;
    const median = times.sort((a, b) => a - b)[4]!;
    print({ index: name, firstMs: Math.round(first! * 10) / 10, ms: Math.round(median * 10) / 10, total });
  };
  const text = (query: string, more: object = {}): object => ({
    query: { query_string: { query, default_operator: 'and' } },
    ...more,
  });
  await lookUp('a rare word', text('unicorn7'));
  await lookUp('a word in every sixth record, newest 10', text('customer.name:anna'));
  await lookUp('two words and a phrase', text('failed "anna smith" -fox'));
  await lookUp('a prefix', text('unicorn*'));
  await lookUp(
    'all matches of a frequent word over time',
    text('failed', {
      size: 10,
      track_total_hits: true,
      aggs: { times: { auto_date_histogram: { field: 'timestamp', buckets: 60 } } },
    }),
  );
  for (const reader of readers.values()) reader.close();
} finally {
  await rm(folder, { recursive: true, force: true });
}
