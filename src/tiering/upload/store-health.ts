import type { Clock, Logger, Random } from '../../base/index.ts';
import { backoffMs } from '../../base/index.ts';
import type { ObjectStoreError } from '../../object-store/index.ts';

const PAUSE_MS_MIN = 1_000;
/** Longest pause after failures; also limits how long uploads take to resume after a store setting is corrected. */
const PAUSE_MS_MAX = 60_000;

/**
 * Whether the object store works. After an error, all uploads pause, longer after each further error; then one task
 * tries again, and the others follow when it has succeeded. So a store that is overloaded is left alone.
 * Deletions do not pause, since they free a full store.
 */
export class StoreHealth {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #logger: Logger;
  readonly #store: string;
  #failures = 0;
  #retryMs = 0;
  #failure: string | undefined;
  #lastError: { readonly message: string; readonly timeMs: number } | undefined;

  /** `store`: its address for the log. */
  constructor(clock: Clock, random: Random, logger: Logger, store: string) {
    this.#clock = clock;
    this.#random = random;
    this.#logger = logger;
    this.#store = store;
  }

  get isFailing(): boolean {
    return this.#failures > 0;
  }

  /** How the store fails now, such as "unreachable". Unlike the message of the error, it names no topic. */
  get failure(): string | undefined {
    return this.isFailing ? this.#failure : undefined;
  }

  get lastError() {
    return this.#lastError && { ...this.#lastError, isCurrent: this.isFailing };
  }

  /** Milliseconds until the store may be asked again; 0: now. */
  get pauseMs(): number {
    return this.isFailing ? Math.max(0, this.#retryMs - this.#clock.monotonicMs()) : 0;
  }

  /** Whether another task may begin while `running` others use the store. */
  mayBegin(running: number): boolean {
    return !this.isFailing || (running === 0 && this.pauseMs === 0);
  }

  succeeded(): void {
    if (this.isFailing) this.#logger.info({}, `the object store ${this.#store} works again; copying continues`);
    this.#failures = 0;
  }

  failed({ reason, message }: ObjectStoreError): void {
    this.#failure = reason;
    this.#lastError = { message, timeMs: this.#clock.wallMs() };
    // Requests that were under way fail together, and count once.
    if (this.pauseMs > 0) return;
    if (!this.isFailing) {
      this.#logger.warn(
        {},
        `cannot copy to the object store ${this.#store}, and will try again until it works: ${message} ` +
          'Until then, segments stay on the disks of the nodes.',
      );
    }
    const pauseMs = backoffMs(this.#failures + 1, PAUSE_MS_MIN, PAUSE_MS_MAX);
    this.#failures++;
    this.#retryMs = this.#clock.monotonicMs() + pauseMs * (0.5 + this.#random.next() / 2);
  }
}
