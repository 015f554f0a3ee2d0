import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FrameQueue, WalItem } from '../../src/log/wal/wal.ts';
import { LogQueue, WriteCache } from '../../src/log/wal/write-cache.ts';
import { ManualClock } from './manual-clock.ts';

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
