import type { Clock, Logger } from '../../base/index.ts';
import type { LogManager } from '../../log/index.ts';
import type { Health } from '../../transport/index.ts';
import { type Cause, firstVerdict, healthOf, judge, SAMPLE_MS, type Verdict } from './verdict.ts';

/** A longer time between two samples is a pause of the process, which says nothing about its disk or network. */
const RUNNING_MS_MAX = 1_000;

const WARNINGS: Readonly<Record<Cause, string>> = {
  'slow-disk':
    'a disk of this node hangs or cannot keep up, so it hands its partitions to replicas that are well. Check the disks',
  pauses:
    'this process is paused again and again, so it hands its partitions to replicas that are well. Check the CPU limit, swap and the host',
  'stalled-commits':
    'the records of this node do not reach its peers, so it hands its partitions to replicas that are well. Check the network, and its MTU',
};

export interface HealthSamplerOptions {
  readonly clock: Clock;
  /** Undefined on a standalone node, which hands nothing over. */
  readonly logger: Logger | undefined;
  readonly logs: Pick<LogManager, 'awaitedDiskWork' | 'isFollowerMemoryFull' | 'isBacklogged' | 'metrics'>;
  readonly isServing: () => boolean;
  readonly calmMs: () => number;
}

/** Measures an event loop and its disks. Leadership, readiness, `doctor` and the alerts all use its verdict. */
export class HealthSampler {
  verdict: Verdict;
  /** A clock that stands still while the process is paused. */
  runningMs = 0;
  readonly #options: HealthSamplerOptions;
  #totals: Readonly<Record<'cpuMs' | 'writes' | 'writeMs' | 'writtenBytes', number>>;
  #waits: readonly { readonly work: number | undefined; readonly sinceMs: number }[] = [];
  #uncommittedMs = 0;
  #blockedMs = 0;

  constructor(options: HealthSamplerOptions) {
    this.#options = options;
    this.verdict = firstVerdict(options.clock.monotonicMs());
    this.#totals = this.#readTotals();
  }

  get health(): Health {
    return healthOf(this.verdict, this.#options.clock.monotonicMs(), this.#options.isServing());
  }

  /** A partition has committed nothing for `ms` on `runningMs`, although a majority of its other replicas is well. */
  noteUncommitted(ms: number, isBlocked: boolean): void {
    this.#uncommittedMs = Math.max(this.#uncommittedMs, ms);
    if (isBlocked) this.#blockedMs = Math.max(this.#blockedMs, ms);
  }

  /** To be called `SAMPLE_MS` after the previous call. */
  sample(): void {
    const { clock, logs, logger, isServing, calmMs } = this.#options;
    const [before, earlier, totals] = [this.verdict, this.#totals, this.#readTotals()];
    const atMs = clock.monotonicMs();
    this.runningMs += Math.min(atMs - before.sample.atMs, RUNNING_MS_MAX);
    this.#waits = logs.awaitedDiskWork.map((work, at) =>
      work !== undefined && work === this.#waits[at]?.work ? this.#waits[at] : { work, sinceMs: this.runningMs },
    );
    const sample = {
      atMs,
      lateMs: atMs - before.sample.atMs - SAMPLE_MS,
      cpuMs: totals.cpuMs - earlier.cpuMs,
      diskWaitMs: Math.max(...this.#waits.map(({ sinceMs }) => this.runningMs - sinceMs)),
      writes: totals.writes - earlier.writes,
      writeMs: totals.writeMs - earlier.writeMs,
      writtenBytes: totals.writtenBytes - earlier.writtenBytes,
      uncommittedMs: this.#uncommittedMs,
      blockedMs: this.#blockedMs,
      // Full memory delays this node's acknowledgements. Once it is degraded, its leaders do not blame themselves.
      isRefusing: !isServing() || logs.isFollowerMemoryFull,
      isBacklogged: logs.isBacklogged,
    };
    [this.#totals, this.#uncommittedMs, this.#blockedMs] = [totals, 0, 0];
    this.verdict = judge(before, sample, calmMs());
    const { failure } = this.verdict;
    const isNew = failure.atMs === atMs && atMs - before.failure.atMs > calmMs();
    if (isNew) logger?.warn({}, WARNINGS[failure.cause!]);
  }

  #readTotals() {
    const { walSyncCount: writes, walSyncSeconds, walBytes, segmentBytesWritten } = this.#options.logs.metrics;
    const cpuMs = this.#options.clock.cpuMs?.() ?? 0;
    return { cpuMs, writes, writeMs: walSyncSeconds.sum * 1_000, writtenBytes: walBytes + segmentBytesWritten };
  }
}
