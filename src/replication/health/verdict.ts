import { roughly } from '../../base/index.ts';
import { Health } from '../../transport/index.ts';

export const SAMPLE_MS = 250;
/** Limits for the wait for a disk operation or a commit. */
const DEGRADED_AFTER_MS = 1_000;
const FAILING_AFTER_MS = 4_000;
const HUNG_AFTER_MS = 20_000;
/** A delay is a pause if the process did not run for this long, and an idle one if it used at most this share of a core. */
const PAUSE_MS_MIN = 150;
const IDLE_CPU_SHARE = 0.25;
/** Idle pauses are a failure from this sum within `IDLE_WINDOW_MS` on. Each counts with at most `PAUSE_MS_MAX`, so one alone never is. */
const IDLE_PAUSES_MS = 1_000;
const IDLE_WINDOW_MS = 10_000;
const PAUSE_MS_MAX = 600;
/** Long idle pauses are a failure even if they are further apart, as on a virtual machine that is frozen regularly. */
const LONG_PAUSE_MS = 1_000;
const LONG_PAUSES = 3;
const LONG_PAUSES_WINDOW_MS = 120_000;
/** Pauses between work are overload, as under a CPU limit. They are reported from this sum on. */
const BUSY_PAUSES_MS = 3_000;
/** Pauses count for this long. A finding is shown for as long after it was last seen, since a hand-over may hide it. */
const MEMORY_MS = 20_000;
/** A write is slow if it takes longer than this, plus the time for its bytes at 20 MB/s. */
const WRITE_MS_MAX = 100;
const BYTES_PER_MS_MIN = 20_000;
/** A disk is slow when samples with slow writes lead those with fast ones by this many. */
const SLOW_SAMPLES = 8;
/** A failure lasts this long after it was last seen. Nodes that recover together are not well yet by then. */
const FAILURE_MS = 2_000;
/** Each relapse doubles the time until the node is well, this many times. Relapses are forgotten after a calm time. */
const DOUBLINGS_MAX = 4;
const FORGOTTEN_AFTER_MS = 600_000;
const NEVER = Number.NEGATIVE_INFINITY;

export type Cause = 'slow-disk' | 'pauses' | 'stalled-commits';

/** What was measured since the previous sample. Waits leave out the time for which the process was paused. */
export interface Sample {
  readonly atMs: number;
  readonly lateMs: number;
  readonly cpuMs: number;
  /** The longest present wait for a commit of the write-ahead log, or for an operation on any disk. */
  readonly diskWaitMs: number;
  /** Commits of the write-ahead log, their time, and the bytes written meanwhile. */
  readonly writes: number;
  readonly writeMs: number;
  readonly writtenBytes: number;
  /** The longest wait of a partition for followers that are well, and of one whose connections to them are blocked. */
  readonly uncommittedMs: number;
  readonly blockedMs: number;
  /** The node does not serve clients, or its memory for followers is full. */
  readonly isRefusing: boolean;
  /** Unflushed entries are close to the limit of the memory tail, at which producers are blocked. */
  readonly isBacklogged: boolean;
}

export interface Verdict {
  readonly sample: Pick<Sample, 'atMs' | 'lateMs' | 'diskWaitMs'>;
  /** For people. Each finding has made the node degraded or failing. */
  readonly findings: readonly { readonly cause: Cause; readonly detail: string; readonly atMs: number }[];
  readonly failure: { readonly cause?: Cause; readonly atMs: number; readonly relapses: number };
  readonly wellFromMs: number;
  /** Until then, the event loop counts as far behind schedule. */
  readonly busyUntilMs: number;
  readonly pauses: readonly { readonly atMs: number; readonly ms: number; readonly isIdle: boolean }[];
  readonly longPausesAtMs: readonly number[];
  readonly slowSamples: number;
}

export function firstVerdict(atMs: number): Verdict {
  const [sample, failure] = [
    { atMs, lateMs: 0, diskWaitMs: 0 },
    { atMs: NEVER, relapses: 0 },
  ];
  return {
    sample,
    findings: [],
    failure,
    wellFromMs: NEVER,
    busyUntilMs: NEVER,
    pauses: [],
    longPausesAtMs: [],
    slowSamples: 0,
  };
}

/**
 * Judges a node after one more sample. Overload only degrades it, so an overload of all nodes moves nothing. A failure
 * needs evidence that load cannot produce: a disk that does not answer, or is slow and falls behind, pauses without
 * work, or broken connections.
 * `calmMs`: how long a node must be without either to be well.
 */
export function judge(before: Verdict, sample: Sample, calmMs: number): Verdict {
  const { atMs, lateMs, cpuMs, diskWaitMs } = sample;
  const isRecent = (each: { readonly atMs: number }): boolean => atMs - each.atMs < MEMORY_MS;
  let { failure, wellFromMs, slowSamples } = before;
  let findings = before.findings.filter(isRecent);
  const find = (cause: Cause, detail: string, isFailure: boolean): void => {
    findings = [...findings.filter((each) => each.cause !== cause), { cause, detail, atMs }];
    wellFromMs = Math.max(wellFromMs, atMs + calmMs);
    if (!isFailure) return;
    const calmedMs = (relapses: number): number => FAILURE_MS + calmMs * 2 ** relapses;
    let { relapses } = failure;
    if (atMs - failure.atMs > FORGOTTEN_AFTER_MS) relapses = 0;
    else if (atMs - failure.atMs > calmedMs(relapses)) relapses = Math.min(DOUBLINGS_MAX, relapses + 1);
    failure = { cause, atMs, relapses };
    wellFromMs = atMs + calmedMs(relapses);
  };

  const isIdle = cpuMs <= IDLE_CPU_SHARE * (SAMPLE_MS + lateMs);
  const pausedMs = isIdle ? lateMs : lateMs - cpuMs;
  const pauses = before.pauses.filter(isRecent);
  if (pausedMs >= PAUSE_MS_MIN) {
    pauses.push({ atMs, ms: pausedMs, isIdle });
    const countedMs = (some: typeof pauses): number =>
      some.reduce((sum, { ms }) => sum + Math.min(ms, PAUSE_MS_MAX), 0);
    const isFailure =
      countedMs(pauses.filter((each) => each.isIdle && atMs - each.atMs < IDLE_WINDOW_MS)) >= IDLE_PAUSES_MS;
    const detail = `${pauses.length} times in 20 s, for at least ${roughly(countedMs(pauses))} in total`;
    if (isFailure || countedMs(pauses) >= BUSY_PAUSES_MS) find('pauses', detail, isFailure);
  }
  const longPausesAtMs = before.longPausesAtMs.filter((each) => atMs - each < LONG_PAUSES_WINDOW_MS);
  if (isIdle && lateMs >= LONG_PAUSE_MS && longPausesAtMs.push(atMs) >= LONG_PAUSES) {
    find('pauses', `${longPausesAtMs.length} times in 2 min, for at least 1 s each`, true);
  }

  // A late event loop makes writes look slow too.
  if (sample.writes > 0 && Math.max(lateMs, before.sample.lateMs) < WRITE_MS_MAX / 2) {
    const isSlow = sample.writeMs > sample.writes * WRITE_MS_MAX + sample.writtenBytes / BYTES_PER_MS_MIN;
    slowSamples = Math.max(0, Math.min(SLOW_SAMPLES, slowSamples + (isSlow ? 1 : -1)));
    const meanMs = Math.round(sample.writeMs / sample.writes);
    if (slowSamples === SLOW_SAMPLES) find('slow-disk', `a write takes ${meanMs} ms`, false);
  }
  // A leader need not wait for its own disk, but only as long as its memory takes the records.
  if (slowSamples > 0 && sample.isBacklogged) {
    const slow = findings.find(({ cause }) => cause === 'slow-disk');
    if (slow !== undefined) find('slow-disk', slow.detail, true);
  }
  if (diskWaitMs >= FAILING_AFTER_MS) find('slow-disk', `a read or write has waited for ${roughly(diskWaitMs)}`, true);
  if (sample.blockedMs >= FAILING_AFTER_MS) find('stalled-commits', 'its records did not reach the other nodes', true);

  const isBusy = pausedMs >= PAUSE_MS_MIN || lateMs > SAMPLE_MS;
  const isWaiting = Math.max(diskWaitMs, sample.uncommittedMs) >= DEGRADED_AFTER_MS;
  if (isBusy || isWaiting || sample.isRefusing) wellFromMs = Math.max(wellFromMs, atMs + calmMs);
  const busyUntilMs = isBusy ? atMs + calmMs : before.busyUntilMs;
  return { sample, findings, failure, wellFromMs, busyUntilMs, pauses, longPausesAtMs, slowSamples };
}

export function healthOf({ sample, failure, wellFromMs }: Verdict, nowMs: number, isServing: boolean): Health {
  if (sample.diskWaitMs >= HUNG_AFTER_MS) return Health.Hung;
  if (sample.diskWaitMs >= FAILING_AFTER_MS) return Health.Stalled;
  if (!isServing || sample.atMs - failure.atMs < FAILURE_MS) return Health.Failing;
  // After a pause, the process may send a ping before a sample has shown that pause.
  return nowMs - sample.atMs > 2 * SAMPLE_MS || sample.atMs < wellFromMs ? Health.Degraded : Health.Well;
}
