/**
 * Measures the matcher of a search without a server: node bench/search.ts [MB to scan]. Prints a line of JSON for each figure. Rates
 * are per second of CPU time of one thread, so that other programs on the machine don't count.
 */
import { workerFile } from '../src/base/index.ts';
import { buildBatch, iterateBatches, readRecords } from '../src/protocol/index.ts';
import makeMatcher from '../src/web/read/matcher.worker.ts';

const [megabytes = 200] = process.argv.slice(2).map(Number);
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
    { program: workerFile('web/search/collect/search').href, task: { topic: 'orders', body, nowMs: FIRST_MS } },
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
