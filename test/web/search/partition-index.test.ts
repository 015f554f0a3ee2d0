import assert from 'node:assert/strict';
import { readdirSync, renameSync, rmSync, symlinkSync, truncateSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import type { Fetched, ReadNetwork, ReadPosition } from '../../../src/client/index.ts';
import { Decoder } from '../../../src/decoding/index.ts';
import { buildBatch } from '../../../src/protocol/index.ts';
import { PartitionIndex } from '../../../src/web/search/index/partition-index.ts';

const signal = new AbortController().signal;
const schemas = { byId: async () => undefined };

/** A partition with one record at each offset below `end`, ten in a batch. */
class Log {
  end = 0;
  /** What the leader knows to be committed. */
  known = Number.POSITIVE_INFINITY;

  readonly fetcher = {
    read: async ({ offset: from }: ReadPosition) => {
      const batches: Buffer[] = [];
      let next = from;
      while (next < Math.min(this.end, this.known)) {
        const records = Array.from({ length: 10 }, (_, index) => ({ value: Buffer.from(`word${next + index}`) }));
        const batch = buildBatch(records);
        batch.writeBigInt64BE(BigInt(next), 0);
        batches.push(batch);
        next += 10;
      }
      return { offset: from, bytes: Buffer.concat(batches), aborted: [], nextOffset: next } as unknown as Fetched;
    },
  };
}

async function opened(t: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-index-'));
  t.after(() => rm(folder, { recursive: true, force: true }));
  const log = new Log();
  const damaged: string[] = [];
  const tools = {
    network: {} as ReadNetwork,
    fetcher: log.fetcher,
    decoder: new Decoder(schemas),
    fileRecords: 1_000,
    onDamage: (path: string) => void damaged.push(path),
  };
  const partition = (from: number, to: number) => ({
    topic: 'orders',
    topicId: 'id',
    partition: 0,
    from,
    to,
    flushedOffset: -1,
    dataDir: null,
    isCompacted: false,
  });
  const open = (from: number, to: number): PartitionIndex => {
    log.end = Math.max(log.end, to);
    const index = new PartitionIndex(folder, partition(from, to), tools);
    t.after(() => index.release());
    return index;
  };
  return { folder, log, open, partition, damaged };
}

test('an index goes on where it was when its process was killed', async (t) => {
  const { open } = await opened(t);
  const killed = open(0, 50);
  await killed.follow(signal);
  const next = open(0, 80);
  assert.deepEqual([next.state().records, next.state().lag], [50, 30]);
  await next.follow(signal);
  assert.deepEqual([next.state().records, next.state().lag, next.isBehind], [80, 0, false]);
});

test('a damaged file is made again from the log', async (t) => {
  const { folder, open, damaged } = await opened(t);
  const first = open(0, 50);
  await first.follow(signal);
  first.release();
  const [file] = readdirSync(folder).filter((name) => name.endsWith('.db'));
  truncateSync(join(folder, file!), 100);
  const next = open(0, 50);
  assert.deepEqual([next.state().lag, damaged], [50, [join(folder, file!)]]);
  await next.follow(signal);
  assert.deepEqual([next.state().records, next.state().lag], [50, 0]);
});

test('a file that cannot be opened for the moment is kept', async (t) => {
  const { folder, open } = await opened(t);
  const first = open(0, 50);
  await first.follow(signal);
  first.release();
  const path = join(folder, readdirSync(folder).find((name) => name.endsWith('.db'))!);
  // A link to itself cannot be opened by any user, and says nothing about the content.
  renameSync(path, `${path}.aside`);
  symlinkSync(path, path);
  assert.throws(() => open(0, 50), /unable to open/);
  rmSync(path);
  renameSync(`${path}.aside`, path);
  assert.equal(open(0, 50).state().lag, 0);
});

test('a file of an earlier release is made again, since its words differ', async (t) => {
  const { folder, open } = await opened(t);
  const first = open(0, 50);
  await first.follow(signal);
  first.release();
  const [file] = readdirSync(folder).filter((name) => name.endsWith('.db'));
  const database = new DatabaseSync(join(folder, file!));
  database.exec('update state set format = 2');
  database.close();
  const next = open(0, 50);
  assert.equal(next.state().lag, 50);
  await next.follow(signal);
  assert.deepEqual([next.state().records, next.state().lag], [50, 0]);
});

test('a file that was deleted is made again', async (t) => {
  const { folder, open, partition } = await opened(t);
  const index = open(0, 50);
  await index.follow(signal);
  await rm(folder, { recursive: true });
  index.update(partition(0, 50));
  assert.equal(index.state().lag, 50);
  await index.follow(signal);
  assert.deepEqual([index.state().records, index.state().lag], [50, 0]);
});

test('a file goes when all of its records are deleted', async (t) => {
  const { folder, log, open, partition } = await opened(t);
  const index = open(0, 50);
  await index.follow(signal);
  index.release();
  log.end = 100;
  index.update(partition(40, 100));
  assert.equal(index.state().records, 50);
  index.update(partition(50, 100));
  assert.deepEqual([index.state().records, readdirSync(folder)], [0, []]);
  await index.follow(signal);
  assert.deepEqual([index.state().records, index.state().lag], [50, 0]);
});

test('what a leader does not know to be committed yet is not taken for missing', async (t) => {
  const { log, open } = await opened(t);
  log.known = 20;
  const index = open(0, 50);
  await index.follow(signal);
  assert.equal(await index.follow(signal), false);
  assert.equal(index.state().lag, 30);
  log.known = 50;
  await index.follow(signal);
  assert.deepEqual([index.state().records, index.state().lag], [50, 0]);
});
