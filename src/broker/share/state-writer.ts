import { type Clock, sleep } from '../../base/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { StateChange } from './state/deliveries.ts';
import type { StoreOutcome } from './types.ts';

const RETRY_DELAY_MS = 500;

const PASSING: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.REQUEST_TIMED_OUT,
]);

const STORED: StoreOutcome = { errorCode: ErrorCode.NONE, errorMessage: null };

/** Whether the coordinator may accept the same request later. */
export function isPassing({ errorCode }: StoreOutcome): boolean {
  return PASSING.has(errorCode);
}

export function retryDelay(clock: Clock): Promise<void> {
  return sleep(clock, RETRY_DELAY_MS);
}

interface WriterOptions {
  readonly clock: Clock;
  /** Returns what has changed since the last call. */
  take(): StateChange | undefined;
  write(change: StateChange): Promise<StoreOutcome>;
  onStored(): void;
  /** The state will never be stored. Must call `close`. */
  onRefused(outcome: StoreOutcome): void;
}

/**
 * Stores the changes of one share partition. Everything that changes during a write is part of the next one. A write is
 * repeated until its result is known. So no change is ever reverted: a waiting caller is told after a while that its
 * result is unknown.
 */
export class StateWriter {
  readonly #options: WriterOptions;
  #waiting: ((outcome: StoreOutcome) => void)[] = [];
  #isWriting = false;
  #inFlight: StateChange | undefined;
  #end: StoreOutcome | undefined;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** The change that was taken, and that the coordinator has not accepted. */
  get inFlight(): StateChange | undefined {
    return this.#inFlight;
  }

  /** Begins to store what has changed. */
  begin(): void {
    if (!this.#isWriting && this.#end === undefined) void this.#run();
  }

  /** Resolves when everything that has changed until now is stored, or cannot be. */
  stored(): Promise<StoreOutcome> {
    if (this.#end !== undefined) return Promise.resolve(this.#end);
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      this.begin();
    });
  }

  /** Ends all waits with `outcome`. Nothing is written after that. */
  close(outcome: StoreOutcome): void {
    this.#end ??= outcome;
    settle(this.#waiting, this.#end);
  }

  async #run(): Promise<void> {
    this.#isWriting = true;
    for (;;) {
      const waiting = this.#waiting;
      this.#waiting = [];
      const change = this.#options.take();
      if (change === undefined) {
        this.#isWriting = false;
        settle(waiting, STORED);
        return;
      }
      this.#inFlight = change;
      const outcome = await this.#write(change, waiting);
      settle(waiting, this.#end ?? outcome);
      if (this.#end !== undefined) return;
      if (outcome.errorCode !== ErrorCode.NONE) {
        this.#options.onRefused(outcome);
        return;
      }
      this.#inFlight = undefined;
      this.#options.onStored();
    }
  }

  async #write(change: StateChange, waiting: ((outcome: StoreOutcome) => void)[]): Promise<StoreOutcome> {
    for (;;) {
      const outcome = await this.#options.write(change);
      if (this.#end !== undefined || !isPassing(outcome)) return outcome;
      settle(waiting, outcome);
      settle(this.#waiting, outcome);
      await retryDelay(this.#options.clock);
      if (this.#end !== undefined) return this.#end;
    }
  }
}

function settle(waiting: ((outcome: StoreOutcome) => void)[], outcome: StoreOutcome): void {
  for (const resolve of waiting.splice(0)) resolve(outcome);
}
