import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { memoryDisk } from '../../src/log/index.ts';
import type { FrameQueue } from '../../src/log/wal/wal.ts';
import type { WalItem } from '../../src/log/wal/wal-item.ts';
import { LogQueue, WriteCache } from '../../src/log/wal/write-cache.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, Writer } from './opened.ts';

function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
}

async function paced(logs: number) {
  const clock = new ManualClock();
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const manager = await openOn(disk.mount(), { clock });
  const writers: Writer[] = [];
  for (let partition = 0; partition < logs; partition++) {
    writers.push(await Writer.open(manager, logId('t', partition)));
    clock.advance(1_000);
  }
  /** Whether the appends are durable without the clock's help. */
  const areWritten = async (appends: Promise<void>[]) => {
    let isDone = false;
    void Promise.all(appends).then(() => (isDone = true));
    for (let turn = 0; turn < 50 && !isDone; turn++) await settle();
    return isDone;
  };
  return { clock, manager, writers, areWritten };
}

test('rare appends to many logs share commits, those to few logs are not delayed, and closing is not either', async () => {
  const { clock, manager, writers, areWritten } = await paced(100);
  const { metrics } = manager;
  for (let at = 0; at < 40; at++) await writers[0]!.append();
  const before = metrics.walSyncCount;
  for (const writer of writers.slice(0, 64)) await writer.append();
  assert.equal(metrics.walSyncCount - before, 64, 'until it is seen that many logs write, each record is a commit');

  const delayed = writers.slice(0, 20).map((writer) => writer.append());
  assert.equal(await areWritten(delayed), false);
  clock.advance(2);
  await Promise.all(delayed);
  assert.equal(metrics.walSyncCount - before, 65, 'all of them in one commit');
  assert.ok(await areWritten(writers.map((writer) => writer.append())), 'a large commit does not wait');
  assert.ok(await areWritten([writers[0]!.append({ values: ['x'.repeat(300_000)] })]), 'nor does a large batch');

  const last = writers[4]!.append();
  await manager.close();
  await last;
});

test('many producers of one log share commits, but not a second after they have stopped', async () => {
  const { clock, manager, writers, areWritten } = await paced(1);
  const send = (id: number) => writers[0]!.append({ producerId: id, producerEpoch: 0, baseSequence: 0 });
  for (let id = 0; id < 32; id++) await send(id);
  const delayed = send(32);
  assert.equal(await areWritten([delayed]), false);
  clock.advance(2);
  await delayed;
  clock.advance(1_000);
  for (let id = 33; id < 36; id++) assert.ok(await areWritten([send(id)]));
  await manager.close();
});

test('a log in memory acknowledges appends without a disk', async () => {
  const manager = await openOn(memoryDisk());
  const writer = await Writer.open(manager);
  await writer.append();
  assert.equal(writer.log.highWatermark, 1);
  await manager.close();
});

const LIMITS = { flushMs: 100, flushBytes: 1_000, flushRecords: 1_000 };

test('a busy write-ahead log gets one commit of due frames at a time, and synced frames pass the others', () => {
  const clock = new ManualClock();
  const commit: string[] = [];
  const wal = {
    push: ({ payload }: WalItem) => commit.push(`${payload}`),
    get isCommitFull() {
      return commit.length >= 2;
    },
  } as unknown as FrameQueue;
  const cache = new WriteCache({ clock, bytesMax: 1_000, wal: () => wal });
  const queues = { a: new LogQueue(cache), b: new LogQueue(cache), c: new LogQueue(cache) };
  const frame = (text: string) => ({ payload: Buffer.from(text) }) as WalItem;
  for (const text of ['a1', 'b1', 'a2']) queues[text[0] as 'a' | 'b'].push(frame(text), LIMITS);
  clock.advance(100);
  queues.b.push(frame('b2'), LIMITS);
  queues.c.push(frame('c1'));
  assert.deepEqual(commit.splice(0), ['a1', 'a2', 'c1']);
  cache.fillCommit();
  assert.deepEqual(commit, ['b1', 'b2']);
});
