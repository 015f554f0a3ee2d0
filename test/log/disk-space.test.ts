import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { toDiskError } from '../../src/log/disk/node-file.ts';
import { DiskSpace } from '../../src/log/disk-space.ts';
import { toLogError } from '../../src/log/errors.ts';
import { LogError } from '../../src/log/types.ts';

const MB = 1 << 20;
const GB = 1 << 30;

async function watched(totalBytes: number, freeBytes: number, reserveBytes = -1) {
  const size = { totalBytes, freeBytes };
  const metrics = { segmentBytesWritten: 0, unflushedBytes: 0 };
  const logs = ['idle', 'busy', 'busy'].map((topic) => ({ id: { topic }, sizeBytes: topic === 'idle' ? 9 * GB : 0 }));
  const lines: string[] = [];
  const log = (_fields: unknown, message: string): void => void lines.push(message);
  let nowMs = 0;
  const space = new DiskSpace({
    disk: { description: '/data', space: async () => ({ ...size }) },
    clock: { wallMs: () => nowMs, monotonicMs: () => nowMs, setTimer: () => ({ cancel: () => {} }) },
    logger: { ...silentLogger, info: log, warn: log, error: log },
    metrics,
    reserveBytes: () => reserveBytes,
    walBytes: () => 0,
    walBytesSoon: () => 0,
    logs: () => logs,
  });
  await space.start();
  const measureAfter = (ms: number): Promise<void> => {
    nowMs += ms;
    return space.start();
  };
  return { space, size, metrics, logs, lines, measureAfter };
}

test('the default reserve is small on a large disk that is nearly full, and a tenth of a small disk', async () => {
  const laptop = await watched(2_000 * GB, GB);
  assert.equal(laptop.space.status()!.state, 'ok');
  assert.equal(laptop.space.status()!.reserveBytes, 256 * MB);
  assert.equal((await watched(100 * MB, 50 * MB)).space.status()!.reserveBytes, 10 * MB);
  assert.equal((await watched(100 * MB, 0, 0)).space.isAtReserve, false, '0 switches the reserve off');
});

test('appends count between measurements, and the refusal ends only well above the reserve', async () => {
  const { space, size, metrics, lines, measureAfter } = await watched(1_000 * MB, 300 * MB);
  metrics.segmentBytesWritten += 150 * MB;
  assert.deepEqual([space.isShort, space.isAtReserve], [true, false]);
  metrics.unflushedBytes = 60 * MB;
  assert.deepEqual([space.isAtReserve, space.hasRoomFor(0)], [true, true]);
  assert.deepEqual([space.claim(30 * MB), space.claim(30 * MB)], [true, false]);
  metrics.unflushedBytes = 0;
  size.freeBytes = 110 * MB;
  await measureAfter(1_000);
  assert.equal(space.status()!.state, 'reserve');
  size.freeBytes = 130 * MB;
  await measureAfter(1_000);
  assert.equal(space.isAtReserve, false);
  assert.equal(lines.length, 2);
  assert.match(lines[0]!, /^the disk of \/data has only its reserve left/);
  assert.match(lines[1]!, /has room again/);
});

test('an early warning names the time left and the topics that grow, and is not repeated each second', async () => {
  const { space, size, logs, lines, measureAfter } = await watched(100 * GB, 3_700 * MB, 0);
  size.freeBytes -= 100 * MB;
  for (const log of logs.slice(1)) log.sizeBytes += 50 * MB;
  await measureAfter(100_000);
  const { state, timeLeftMs, topics } = space.status()!;
  assert.deepEqual([state, timeLeftMs], ['filling', 3_600_000]);
  assert.deepEqual(topics, [
    { topic: 'busy', sizeBytes: 100 * MB, bytesPerSecond: MB },
    { topic: 'idle', sizeBytes: 9 * GB, bytesPerSecond: 0 },
  ]);
  await measureAfter(1_000);
  assert.equal(lines.length, 1);
  assert.match(lines[0]!, /reaches its reserve in 60 min at this rate; topics: busy \(.*\/h\), idle/);
  await measureAfter(300_000);
  await measureAfter(300_000);
  assert.equal(space.status()!.timeLeftMs, null, 'old growth is forgotten');
});

test('a burst right after the start causes no warning', async () => {
  const { space, size, lines, measureAfter } = await watched(250 * GB, 73 * GB);
  size.freeBytes -= 300 * MB;
  await measureAfter(10_000);
  assert.deepEqual([space.status()!.state, lines], ['ok', []]);
});

test('the disk is full until flushes resume, and is blamed for a write-ahead log that fills up meanwhile', async () => {
  const { space, lines, measureAfter } = await watched(1_000 * MB, 900 * MB);
  space.noteFailedFlush(new LogError('disk-full', 'over quota'));
  space.noteFull(new LogError('disk-full', 'no free file'), '/wal');
  await measureAfter(60_000);
  assert.deepEqual([space.isFull, space.status()!.state, space.lacksRoomFor(0)], [true, 'full', true]);
  assert.match(lines.at(-1)!, /^the disk of \/data /);
  space.noteResumedFlushes();
  assert.deepEqual([space.isFull, space.status()!.state, space.lacksRoomFor(0)], [false, 'ok', false]);
});

test('a lack of file handles stops writes, but is no reason to remove files', async () => {
  for (const code of ['EMFILE', 'ENFILE', 'ENOSPC']) {
    const { space } = await watched(1_000 * MB, 900 * MB);
    const refusal = toDiskError(Object.assign(new Error(code), { code }), 'open', 'a segment');
    space.noteFailedFlush(toLogError(refusal, 'a flush'));
    space.noteFull(new LogError('disk-full', 'no free file'));
    assert.deepEqual([space.isFull, space.lacksRoomFor(0)], [true, code === 'ENOSPC'], code);
  }
});
