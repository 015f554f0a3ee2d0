import type { Clock, Timer } from '../clock.ts';
import { STEP_MS, TURN_MS_MAX } from '../turn-budget.ts';
import { CommitWatch } from './commit-watch.ts';
import { type Lane, LaneQueue } from './lane.ts';

const MIB = 1 << 20;

/**
 * The kinds of background work in the order of their priority, each with the rate that it keeps while it yields. That
 * rate grows with what the node commits, so that no kind falls behind producers.
 */
const YIELDING_RATES = {
  flush: (committed) => 16 * MIB + 4 * committed,
  // Acknowledgements may wait for a voter.
  'catch-up': (_committed, limit) => limit,
  checkpoint: (committed) => 16 * MIB + 3 * committed,
  // A pass reads the new records for their keys, and then rewrites about twice as much.
  compaction: (committed) => 8 * MIB + 3 * committed,
  upload: (committed) => 16 * MIB + 2 * committed,
  move: (committed, limit) => Math.max(12 * MIB, limit / 4) + 2 * committed,
  removal: (committed) => 64 * MIB + 4 * committed,
  scrub: (committed) => 4 * MIB + committed / 4,
} satisfies Record<string, (committed: number, limit: number) => number>;

/** About a millisecond of a disk or a processor. */
const PIECE_BYTES = 256 << 10;
/** On a busy node, a piece is as large as the commits of this time, since small writes would cost throughput. */
const PIECE_SECONDS = 0.02;
/** Longest time until waiting pieces notice a new rate, or that they are urgent. */
const RECHECK_MS = 100;
/** The weight of one turn in their mean, so that a single pause starts no burst of work. */
const TURN_WEIGHT = 1 / 8;
const TURN_FACTOR_MAX = 16;

interface LaneOptions {
  /** Called at each use, because settings can change. */
  readonly bytesPerSecondMax?: () => number;
  /** Idle time that the lane may make up for, unless it yields. Default: none, since that causes a burst. */
  readonly creditMs?: number;
  /** While this is true, the pieces of the lane wait for nothing. */
  readonly isUrgent?: () => boolean;
}

/**
 * Paces all background work of an event loop. The work asks its lane before each piece. A lane runs at its own limit until
 * commits are late, and then yields for a while. A piece holds nothing while it runs, so one that hangs blocks no other.
 */
export class BackgroundScheduler {
  readonly #clock: Clock;
  readonly #defer: (callback: () => void) => void;
  readonly #commits = new CommitWatch();
  readonly #waiting = new Set<LaneQueue>();
  #timer: Timer | undefined;
  #isDeferred = false;
  /** The mean wait of recent deferred callbacks: about half a turn. */
  #turnMs = 0;
  #isClosed = false;

  /** `defer` runs a callback after the pending events of the event loop. */
  constructor(clock: Clock, defer: (callback: () => void) => void) {
    this.#clock = clock;
    this.#defer = defer;
  }

  get isYielding(): boolean {
    return this.#commits.isDelayed(this.#clock.monotonicMs());
  }

  /** The size for writes that yield, in whole disk blocks. */
  get pieceBytes(): number {
    const bytes = this.#commits.bytesPerSecond(this.#clock.monotonicMs()) * PIECE_SECONDS;
    return PIECE_BYTES * Math.max(1, Math.floor(bytes / PIECE_BYTES));
  }

  /**
   * How many times its usual amount work should begin in one turn of the event loop. An overloaded node has ten turns a
   * second instead of thousands, so work that waits for several of them would fall behind the producers. Measures the next turn.
   */
  turnFactor(): number {
    this.#dispatchSoon();
    return Math.max(1, Math.min(TURN_FACTOR_MAX, Math.floor(this.#turnMs / STEP_MS)));
  }

  noteCommit(bytes: number, tookMs: number): void {
    this.#commits.note(bytes, tookMs, this.#clock.monotonicMs());
  }

  lane(kind: keyof typeof YIELDING_RATES, options: LaneOptions = {}): Lane {
    const { bytesPerSecondMax, creditMs = 0, isUrgent = () => false } = options;
    const rate = (nowMs: number): number => {
      const limit = bytesPerSecondMax?.() ?? Number.POSITIVE_INFINITY;
      if (!this.#commits.isDelayed(nowMs)) return limit;
      return Math.min(limit, YIELDING_RATES[kind](this.#commits.bytesPerSecond(nowMs), limit));
    };
    const queue = new LaneQueue(Object.keys(YIELDING_RATES).indexOf(kind), rate, isUrgent);
    return {
      take: (bytes, signal) => {
        if (isUrgent() || signal?.aborted === true) return undefined;
        this.#waiting.add(queue);
        this.#dispatchSoon();
        if (queue.isEmpty) queue.limitCredit(this.isYielding ? 0 : creditMs, this.#clock.monotonicMs());
        return queue.add(bytes, signal);
      },
    };
  }

  /** Starts the pieces that are urgent. All others, also later ones, wait until their signal aborts, or for ever. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const queue of this.#waiting) if (queue.isUrgent()) queue.startAll();
  }

  #dispatchSoon(): void {
    if (this.#isDeferred) return;
    this.#isDeferred = true;
    const askedMs = this.#clock.monotonicMs();
    this.#defer(() => {
      this.#isDeferred = false;
      this.#turnMs += TURN_WEIGHT * (Math.min(TURN_MS_MAX, this.#clock.monotonicMs() - askedMs) - this.#turnMs);
      if (!this.#isClosed) this.#dispatch(askedMs);
    });
  }

  /** Each lane that is due starts one piece. Further pieces share a budget by priority, which grows with the turn's length. */
  #dispatch(askedMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    let budgetBytes = PIECE_BYTES * Math.max(1, Math.floor(Math.min(TURN_MS_MAX, nowMs - askedMs) / STEP_MS));
    let waitMs = RECHECK_MS;
    for (const queue of [...this.#waiting].sort((left, right) => left.priority - right.priority)) {
      if (queue.isUrgent()) queue.startAll();
      while (!queue.isEmpty && queue.delayMs(nowMs) < 1) {
        budgetBytes -= queue.startNext(nowMs);
        if (budgetBytes <= 0) break;
      }
      if (queue.isEmpty) this.#waiting.delete(queue);
      else waitMs = Math.min(waitMs, queue.delayMs(nowMs));
    }
    this.#timer?.cancel();
    if (this.#waiting.size === 0) return;
    if (waitMs < 1) {
      this.#dispatchSoon();
      return;
    }
    this.#timer = this.#clock.setTimer(waitMs, () => this.#dispatch(nowMs + waitMs));
    // A node that is stopping may have nothing else to wait for.
    this.#timer.keepAlive?.();
  }
}
