import type { Clock, Logger } from '../base/index.ts';
import type { LogManager } from '../log/index.ts';

/** Interval of `look`, in milliseconds. */
export const LOOK_INTERVAL_MS = 250;
/** A longer time between two looks is a pause of the process, which says nothing about its disk or network. */
const RUNNING_MS_MAX = 1_000;
/** Waiting for a write or a commit is a symptom from `SLOW_AFTER_MS` on, and a trouble from `STALLED_AFTER_MS` on. */
const SLOW_AFTER_MS = 1_000;
const STALLED_AFTER_MS = 4_000;
/** A disk that finishes no write for this long hangs. Its node applies no metadata. */
const HUNG_AFTER_MS = 20_000;
/** A look that is `PAUSE_MS_MIN` late shows a pause, not work, if the process used at most this share of a core. */
const PAUSE_MS_MIN = 150;
const PAUSED_CPU_SHARE = 0.25;
/**
 * Each pause counts up to `PAUSE_MS_MAX`, and a sum of `PAUSES_MS_MAX` is a trouble, so one pause alone never is. The
 * sum shrinks by `PAUSES_DECAY` of the time that passes.
 */
const PAUSE_MS_MAX = 600;
const PAUSES_MS_MAX = 1_000;
const PAUSES_DECAY = 0.025;
/** A trouble lasts this long after it was last seen. Nodes that recover together are not well yet by then. */
const TROUBLE_MS = 2_000;
/** Each relapse doubles the time until the node is well, this many times. Relapses are forgotten after a calm time. */
const DOUBLINGS_MAX = 4;
const FORGOTTEN_AFTER_MS = 600_000;

const WARNINGS = {
  disk: 'the disk of this node hangs, so it hands its partitions to replicas that are well. Check the disk',
  pauses:
    'this process is paused again and again, so it hands its partitions to replicas that are well. Check the CPU limit, swap and the host',
  commits:
    'the records of this node do not reach its peers, so it hands its partitions to replicas that are well. Check the network, and its MTU',
} as const;

/** Why a node should not lead. `service`: it is starting, or turns clients away. */
export type Trouble = keyof typeof WARNINGS | 'service';

export interface FitnessOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly logs: Pick<LogManager, 'awaitedCommit' | 'isFollowerMemoryFull'>;
  readonly isServing: () => boolean;
  /** How long a node must be without symptoms to be well. */
  readonly calmMs: () => number;
}

/**
 * Decides whether this node should lead: only while it serves clients and commits in time. A node in trouble hands its
 * partitions over, and only a node that is well takes them. A node with mere symptoms does neither, so an overload of
 * all nodes moves nothing.
 *
 * Example: a write has waited for the disk for 1 s. The node is no longer well, but keeps its partitions. After 4 s it
 * is in trouble, and hands over each partition whose other replicas can go on without it.
 */
export class Fitness {
  readonly #options: FitnessOptions;
  #lookedMs: number;
  #cpuMs: number;
  #runningMs = 0;
  #commit: number | undefined;
  #diskWaitMs = 0;
  #pausesMs = 0;
  #symptomMs = Number.NEGATIVE_INFINITY;
  #busyMs = Number.NEGATIVE_INFINITY;
  #trouble: Trouble | undefined;
  #troubleMs = Number.NEGATIVE_INFINITY;
  #relapses = 0;
  /** The end of the time that the last trouble keeps the node from being well. */
  #recoveredMs = Number.NEGATIVE_INFINITY;

  constructor(options: FitnessOptions) {
    this.#options = options;
    this.#lookedMs = options.clock.monotonicMs();
    this.#cpuMs = options.clock.cpuMs?.() ?? 0;
  }

  get trouble(): Trouble | undefined {
    if (this.#lookedMs - this.#troubleMs < TROUBLE_MS) return this.#trouble;
    return this.#options.isServing() ? undefined : 'service';
  }

  get isWell(): boolean {
    const { clock, calmMs } = this.#options;
    // After a pause, the process may send a ping before `look` has noticed that pause.
    const isCurrent = clock.monotonicMs() - this.#lookedMs <= 2 * LOOK_INTERVAL_MS;
    const wellFromMs = Math.max(this.#symptomMs + calmMs(), this.#recoveredMs);
    return isCurrent && this.#lookedMs >= wellFromMs && this.trouble === undefined;
  }

  /** The event loop has lately been far behind schedule. */
  get isBusy(): boolean {
    return this.#lookedMs - this.#busyMs < this.#options.calmMs();
  }

  get isDiskHung(): boolean {
    return this.#diskWaitMs >= HUNG_AFTER_MS;
  }

  /** A clock that stands still while the process is paused. */
  get runningMs(): number {
    return this.#runningMs;
  }

  /**
   * A partition has committed nothing for `ms` on `runningMs`, although a majority of its other replicas is well. That
   * is a trouble only if the connections to them are blocked. Otherwise its entries wait for their turn on a full
   * network, which is a symptom however long it takes.
   */
  noteUncommitted(ms: number, isCutOff: boolean): void {
    this.#noteWait('commits', isCutOff ? ms : Math.min(ms, SLOW_AFTER_MS));
  }

  look(): void {
    const { clock, logs, isServing } = this.#options;
    const elapsedMs = clock.monotonicMs() - this.#lookedMs;
    const ranMs = Math.min(elapsedMs, RUNNING_MS_MAX);
    this.#lookedMs += elapsedMs;
    this.#runningMs += ranMs;
    this.#lookAtDelay(elapsedMs);
    const commit = logs.awaitedCommit;
    this.#diskWaitMs = commit !== undefined && commit === this.#commit ? this.#diskWaitMs + ranMs : 0;
    this.#commit = commit;
    this.#noteWait('disk', this.#diskWaitMs);
    // Full memory delays this node's acknowledgements. As a symptom, it keeps its leaders from blaming themselves.
    if (!isServing() || logs.isFollowerMemoryFull) this.#symptomMs = this.#lookedMs;
  }

  #lookAtDelay(elapsedMs: number): void {
    const lateMs = elapsedMs - LOOK_INTERVAL_MS;
    const usedMs = (this.#options.clock.cpuMs?.() ?? 0) - this.#cpuMs;
    this.#cpuMs += usedMs;
    this.#pausesMs = Math.max(0, this.#pausesMs - PAUSES_DECAY * elapsedMs);
    const isPause = lateMs >= PAUSE_MS_MIN && usedMs <= PAUSED_CPU_SHARE * elapsedMs;
    if (!isPause && lateMs <= LOOK_INTERVAL_MS) return;
    this.#busyMs = this.#lookedMs;
    this.#symptomMs = this.#lookedMs;
    if (isPause) this.#pausesMs = Math.min(PAUSES_MS_MAX, this.#pausesMs + Math.min(lateMs, PAUSE_MS_MAX));
    if (this.#pausesMs === PAUSES_MS_MAX) this.#noteTrouble('pauses');
  }

  #noteWait(trouble: keyof typeof WARNINGS, ms: number): void {
    if (ms >= SLOW_AFTER_MS) this.#symptomMs = this.#lookedMs;
    if (ms >= STALLED_AFTER_MS) this.#noteTrouble(trouble);
  }

  #noteTrouble(trouble: keyof typeof WARNINGS): void {
    const { logger, calmMs } = this.#options;
    const nowMs = this.#lookedMs;
    if (nowMs > this.#recoveredMs) {
      this.#relapses = nowMs - this.#troubleMs > FORGOTTEN_AFTER_MS ? 0 : Math.min(DOUBLINGS_MAX, this.#relapses + 1);
      logger.warn({}, WARNINGS[trouble]);
    }
    this.#trouble = trouble;
    this.#troubleMs = nowMs;
    this.#recoveredMs = nowMs + TROUBLE_MS + calmMs() * 2 ** this.#relapses;
  }
}
