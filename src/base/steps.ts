import type { Clock } from './clock.ts';

/**
 * Time limit of a step; its last piece of work may exceed it. Steps of several tasks can share a turn of the event
 * loop.
 */
const STEP_MS_MAX = 3;

const FAIR_STEP_MS_MAX = 100;

/**
 * Time for the next step of work that acknowledgements wait for: as long as it has waited for its turn. Reading sockets
 * has no time limit, so with fixed steps, an overloaded node would take in more and more, and finish almost nothing.
 */
export function fairStepMs(waitedMs: number): number {
  return Math.min(FAIR_STEP_MS_MAX, waitedMs);
}

/**
 * Divides long work into steps. `if (steps.isOver) await steps.next()` between the pieces of the work lets the event
 * loop run.
 */
export class Steps {
  protected readonly clock: Clock;
  readonly #defer: (callback: () => void) => void;
  protected stepMs: number;
  #startMs = 0;

  /** `defer`: runs a callback in a later turn of the event loop. `sharedBy`: the number of tasks that share a turn. */
  constructor(
    clock: Clock,
    defer: (callback: () => void) => void = (callback) => void clock.setTimer(0, callback),
    sharedBy = 1,
  ) {
    this.stepMs = STEP_MS_MAX / sharedBy;
    this.clock = clock;
    this.#defer = defer;
    this.begin();
  }

  /** To be called after the work has waited for something else, because the event loop has run meanwhile. */
  begin(): void {
    this.#startMs = this.clock.monotonicMs();
  }

  get isOver(): boolean {
    return this.clock.monotonicMs() - this.#startMs >= this.stepMs;
  }

  /** Resolves in a later turn of the event loop, and begins the next step. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#defer(() => {
        this.begin();
        resolve();
      });
    });
  }
}

/**
 * Steps of a request that a client waits for. Together, such requests get about as much of a long turn of the event loop
 * as everything else; see `fairStepMs`.
 */
export class FairSteps extends Steps {
  static #waiting = 0;

  override async next(): Promise<void> {
    const cutMs = this.clock.monotonicMs();
    const queued = ++FairSteps.#waiting;
    await super.next();
    const sharers = Math.max(queued, FairSteps.#waiting--);
    this.stepMs = Math.max(STEP_MS_MAX, fairStepMs(this.clock.monotonicMs() - cutMs) / (2 * sharers - 1));
  }
}

/** Runs `work`, which yields between its pieces, until it ends or `isCancelled` returns true. */
export async function runInSteps(
  clock: Clock,
  work: Iterable<unknown>,
  isCancelled: () => boolean = () => false,
  defer?: (callback: () => void) => void,
): Promise<void> {
  const steps = new Steps(clock, defer);
  for (const _piece of work) {
    if (steps.isOver) await steps.next();
    if (isCancelled()) return;
  }
}
