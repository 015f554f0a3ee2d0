import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { SmallBatchPolicy } from '../../src/log/segment/small-batch-policy.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, readAll, Writer } from './opened.ts';

const COMMIT_BYTES = 250_000;

function newPolicy() {
  const clock = new ManualClock();
  const changes: boolean[] = [];
  const policy = new SmallBatchPolicy({
    clock,
    heavyCommitBytes: 64_000,
    onChanged: (isDirect) => changes.push(isDirect),
  });
  /** Commits at the given MB/s of each way, and returns the share of the time with direct writes. */
  const load = (seconds: number, wal: number, direct: number, commitBytes = COMMIT_BYTES): number => {
    let directMs = 0;
    for (const endMs = clock.nowMs + 1000 * seconds; clock.nowMs < endMs;) {
      policy.noteCommit(commitBytes);
      const tookMs = commitBytes / 1000 / (policy.isDirect ? direct : wal);
      if (policy.isDirect) directMs += tookMs;
      clock.advance(tookMs);
    }
    return directMs / 1000 / seconds;
  };
  return { clock, policy, changes, load };
}

test('on a disk with a throughput limit, direct writes are chosen within seconds, and stay', () => {
  const { changes, load } = newPolicy();
  load(6, 60, 100);
  assert.deepEqual(changes, [true]);
  assert.ok(load(900, 60, 100) > 0.98);
  assert.deepEqual(changes, [true]);
});

test('after one confirmation of direct writes, no trial writes batches twice for minutes', () => {
  const { load } = newPolicy();
  load(12, 60, 100);
  assert.ok(load(240, 60, 100) > 0.999);
});

test('direct writes that have won by accident are given up within seconds', () => {
  const { policy, changes, load } = newPolicy();
  while (changes.length === 0) load(0.1, 60, 100);
  load(6, 150, 70);
  assert.deepEqual([changes, policy.isDirect], [[true, false], false]);
});

test('on a disk that is limited by its syncs, trials become rare and change nothing', () => {
  const { changes, load } = newPolicy();
  assert.ok(load(900, 150, 70) < 0.02);
  assert.deepEqual(changes, []);
});

test('a gain within the noise changes nothing, and a later real one is found within a minute', () => {
  const { changes, load } = newPolicy();
  load(900, 60, 63);
  assert.deepEqual(changes, []);
  load(60, 60, 100);
  assert.deepEqual(changes, [true]);
});

test('light loads and rare large commits start no trial', () => {
  const { load } = newPolicy();
  assert.equal(load(60, 30, 30, 16_000), 0);
  assert.equal(load(600, 0.1, 0.1), 0);
});

test('bursts that are too short for a trial do not pay for one each', () => {
  const { clock, load } = newPolicy();
  let share = 0;
  for (let burst = 0; burst < 100; burst++, clock.advance(5000)) share += load(3, 150, 70) / 100;
  assert.ok(share < 0.05, `${share} of the time`);
});

test('a sustained load after any number of short bursts gets its trial within seconds', () => {
  for (let bursts = 1; bursts <= 30; bursts++) {
    const { clock, changes, load } = newPolicy();
    for (let burst = 0; burst < bursts; burst++, clock.advance(5000)) load(3, 60, 100);
    load(7, 60, 100);
    assert.deepEqual(changes, [true], `after ${bursts} bursts`);
  }
});

test('when the load becomes light, batches go through the write-ahead log again', () => {
  const { policy, changes, load } = newPolicy();
  load(200, 60, 100);
  load(3, 10, 10, 16_000);
  assert.deepEqual(changes, [true, false]);
  assert.equal(policy.isDirect, false);
});

test('a pause of the producers during a trial does not decide it', () => {
  const { clock, policy, changes, load } = newPolicy();
  load(7, 60, 100);
  while (policy.isDirect) load(0.1, 60, 100);
  clock.advance(5000);
  assert.ok(load(3, 60, 100) > 0.9);
  assert.deepEqual(changes, [true]);
});

/** Six logs get batches of 4 KB, from a producer with five requests in flight, on a disk that takes 10 MB a second. */
async function loadLimitedDisk(seed: number, crashAfter: number) {
  const clock = new ManualClock();
  const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  const disk = new SimulatedDisk({ random: new SeededRandom(seed), delay: turn });
  const manager = await openOn(disk.mount(), { clock, tailBytesMax: 16 << 20 });
  const { metrics } = manager;
  const writers: Writer[] = [];
  for (let partition = 0; partition < 6; partition++) writers.push(await Writer.open(manager, logId('t', partition)));
  const written = (): number => metrics.walBytes + metrics.segmentBytesWritten;
  let requests = 0;
  const produce = async (): Promise<void> => {
    for (;;) {
      await Promise.all(writers.map((writer) => writer.append({ values: [`${requests}`, 'x'.repeat(4000)] })));
      requests++;
    }
  };
  const runWhile = async (goesOn: () => boolean): Promise<void> => {
    while (goesOn()) {
      const before = written();
      await turn();
      clock.advance(0.01 + (written() - before) / 10_000);
    }
  };
  for (let inFlight = 0; inFlight < 5; inFlight++) void produce();
  await runWhile(() => requests < 900);
  const before = { requests, written: written(), commits: metrics.walSyncCount };
  let hasCrashed = false;
  // Longer than the time between two flushes, which would write the batches again.
  await runWhile(() => requests < 1200);
  const count = requests - before.requests;
  const bytesPerByte = (written() - before.written) / (count * 6 * 4000);
  const requestsPerCommit = count / (metrics.walSyncCount - before.commits);
  disk.crashAfter(crashAfter, () => {
    hasCrashed = true;
  });
  await runWhile(() => !hasCrashed);
  return { disk, bytesPerByte, requestsPerCommit, acknowledged: writers.map(({ log }) => log.highWatermark) };
}

test('small batches are written once to a limited disk, and a power loss takes none that were acknowledged', async () => {
  for (let seed = 1; seed <= 4; seed++) {
    const { disk, bytesPerByte, requestsPerCommit, acknowledged } = await loadLimitedDisk(seed, 4 * seed);
    assert.ok(bytesPerByte < 1.3, `${bytesPerByte} bytes were written per byte`);
    assert.ok(requestsPerCommit > 4, `${requestsPerCommit} requests shared a commit`);
    const manager = await openOn(disk.mount());
    for (const [partition, endOffset] of acknowledged.entries()) {
      const { log } = await Writer.open(manager, logId('t', partition));
      assert.equal(log.failure, undefined);
      assert.ok(2 * (await readAll(log)).length >= endOffset);
    }
    await manager.close();
  }
});
