import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HistogramCounts } from '../../src/base/index.ts';
import { HealthSampler } from '../../src/replication/health/health-sampler.ts';
import { firstVerdict, healthOf, judge, SAMPLE_MS, type Sample } from '../../src/replication/health/verdict.ts';
import { Health } from '../../src/transport/index.ts';

const CALM = {
  lateMs: 0,
  cpuMs: 0,
  diskWaitMs: 0,
  writes: 0,
  writeMs: 0,
  writtenBytes: 0,
  uncommittedMs: 0,
  blockedMs: 0,
  isBacklogged: false,
};

/** Each phase is a number of equal samples. Returns the health and the findings at the end. */
function after(...phases: (readonly [number, Partial<Sample>])[]): readonly [Health, ...string[]] {
  let verdict = firstVerdict(0);
  for (const [count, measured] of phases) {
    for (let at = 0; at < count; at++) {
      const atMs = verdict.sample.atMs + SAMPLE_MS + (measured.lateMs ?? 0);
      verdict = judge(verdict, { ...CALM, isRefusing: false, atMs, ...measured }, 5_000);
    }
  }
  return [healthOf(verdict, verdict.sample.atMs, true), ...verdict.findings.map(({ detail }) => detail)];
}

const FAST = { writes: 200, writeMs: 200 };
const SLOW = { writes: 1, writeMs: 240 };
const PAUSED = { lateMs: 250, writes: 1, writeMs: 400 };

test('a node whose writes are mostly slow is reported, takes no leadership, and gives none away', () => {
  assert.deepEqual(after([100, FAST], [8, SLOW]), [Health.Degraded, 'a write takes 240 ms']);
  assert.deepEqual(after([100, FAST], [5, SLOW]), [Health.Well]);
  assert.deepEqual(after([40, SLOW], [80, FAST]), [Health.Well]);
  assert.deepEqual(after([40, SLOW], [80, {}]), [Health.Well]);
  assert.deepEqual(after([40, { ...SLOW, writtenBytes: 16e6 }]), [Health.Well], 'large writes take their time');
});

test('a slow disk is a failure while its backlog fills the memory, but a backlog alone is not', () => {
  const isBacklogged = true;
  assert.deepEqual(after([8, SLOW], [1, { isBacklogged }]), [Health.Failing, 'a write takes 240 ms']);
  assert.equal(after([8, SLOW], [1, { isBacklogged }], [9, SLOW])[0], Health.Degraded);
  assert.deepEqual(after([8, SLOW], [120, { ...FAST, isBacklogged }]), [Health.Well]);
  assert.deepEqual(after([5, { ...SLOW, isBacklogged }]), [Health.Well]);
});

test('a disk that does not answer degrades a node after 1 s, stalls it after 4 s, and is hung after 20 s', () => {
  assert.deepEqual(after([1, { diskWaitMs: 1_000 }]), [Health.Degraded]);
  assert.deepEqual(after([1, { diskWaitMs: 4_000 }]), [Health.Stalled, 'a read or write has waited for 4 s']);
  assert.equal(after([1, { diskWaitMs: 20_000 }])[0], Health.Hung);
});

test('repeated pauses are a failure, pauses between work are overload, and work alone is not reported', () => {
  assert.deepEqual(after([20, PAUSED]), [Health.Failing, '20 times in 20 s, for at least 5 s in total']);
  assert.deepEqual(after([10, { lateMs: 750, cpuMs: 350 }]), [
    Health.Degraded,
    '10 times in 20 s, for at least 4 s in total',
  ]);
  assert.deepEqual(after([100, { lateMs: 550, cpuMs: 800 }]), [Health.Degraded]);
  assert.deepEqual(after([100, { lateMs: 140 }]), [Health.Well]);
  assert.deepEqual(after([1, { lateMs: 30_000 }]), [Health.Degraded]);
  assert.deepEqual(after([20, PAUSED], [81, FAST]), [Health.Well]);
});

test('long pauses are a failure even if they are far apart', () => {
  const every = (calmSamples: number) =>
    [1, 2, 3].flatMap(
      () =>
        [
          [calmSamples, FAST],
          [1, { lateMs: 3_000 }],
        ] as const,
    );
  assert.deepEqual(after(...every(120)), [Health.Failing, '3 times in 2 min, for at least 1 s each']);
  assert.deepEqual(after(...every(300)), [Health.Degraded]);
});

test('entries that wait are a failure only if the connections are blocked', () => {
  assert.deepEqual(after([1, { uncommittedMs: 60_000 }]), [Health.Degraded]);
  assert.equal(after([1, { uncommittedMs: 4_000, blockedMs: 4_000 }])[0], Health.Failing);
});

for (const [at, name] of ['commit', 'operation on the data disk'].entries()) {
  test(`a disk hangs when one ${name} has waited for 20 s in which the process ran`, () => {
    let nowMs = 0;
    const metrics = { walSyncCount: 0, walSyncSeconds: new HistogramCounts([]), walBytes: 0, segmentBytesWritten: 0 };
    const logs = {
      awaitedDiskWork: [0, 0],
      isFollowerMemoryFull: false,
      isBacklogged: false,
      metrics: metrics as never,
    };
    const clock = { wallMs: () => 0, monotonicMs: () => nowMs, setTimer: assert.fail as never };
    const sampler = new HealthSampler({ clock, logger: undefined, logs, isServing: () => true, calmMs: () => 5_000 });
    const healthAfter = (...intervalsMs: number[]): Health => {
      for (const ms of intervalsMs) {
        nowMs += ms;
        logs.awaitedDiskWork[1 - at]!++;
        sampler.sample();
      }
      return sampler.health;
    };
    assert.equal(healthAfter(250, 25_000), Health.Degraded);
    assert.equal(healthAfter(...Array(76).fill(250)), Health.Hung);
    logs.awaitedDiskWork[at]!++;
    assert.equal(healthAfter(250), Health.Failing);
  });
}
