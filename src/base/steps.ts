import { type Clock, systemClock } from './clock.ts';
import { STEP_MS, TurnBudget } from './turn-budget.ts';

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
    this.stepMs = STEP_MS / sharedBy;
    this.clock = clock;
    this.#defer = defer;
    this.begin();
  }

  /** To be called after the work has waited for something else, because the event loop has run meanwhile. */
  begin(): void {
    this.#startMs = this.clock.monotonicMs();
  }

  /** The time of the current step so far. */
  get usedMs(): number {
    return this.clock.monotonicMs() - this.#startMs;
  }

  get isOver(): boolean {
    return this.usedMs >= this.stepMs;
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

/** Steps of work that a client waits for. They grow in long turns of the event loop; see TurnBudget. */
export class FairSteps extends Steps {
  /** `kind`: work that shares a part of the budget. Default: requests. */
  override async next(kind: unknown = FairSteps): Promise<void> {
    const resume = (this.clock.turns ?? new TurnBudget()).pause(kind, this.clock.monotonicMs());
    await super.next();
    this.stepMs = resume(this.clock.monotonicMs());
  }
}

/** Steps in the web process and in threads. They are longer, since no heartbeat of Raft waits there. */
export class LongSteps extends Steps {
  protected override stepMs = 10;

  constructor() {
    super(systemClock, setImmediate);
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
