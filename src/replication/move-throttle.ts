import { Limiter } from '../base/index.ts';
import type { ReplicationMetrics } from './metrics.ts';
import { Pace, type PaceOptions } from './pace.ts';

/** Each read is sent before it is counted, so this number limits the burst at the start of a move. */
const READS_AT_ONCE = 2;

export interface MoveThrottleOptions extends PaceOptions {
  /** A topic that is copied without a limit. */
  readonly exemptTopic: string | undefined;
  readonly metrics: ReplicationMetrics;
}

/**
 * Limits the rate at which this node copies logs for new replicas: the entries that it reads from disk as a leader, and
 * the snapshots that it fetches. Voters that catch up are not limited, since acknowledgements may wait for them.
 */
export class MoveThrottle {
  readonly #options: MoveThrottleOptions;
  readonly #reads = new Limiter(READS_AT_ONCE);
  readonly #sending: Pace;
  readonly #fetching: Pace;

  constructor(options: MoveThrottleOptions) {
    this.#options = options;
    this.#sending = new Pace(options);
    this.#fetching = new Pace(options);
  }

  appliesTo(topic: string): boolean {
    return topic !== this.#options.exemptTopic;
  }

  /** Runs `send` when the limit allows it. `send` returns the bytes that count. */
  send(send: () => Promise<number>): Promise<void> {
    return this.#reads.run(async () => {
      const sizeBytes = await send();
      this.#options.metrics.moveBytes += sizeBytes;
      await this.#sending.take(sizeBytes);
    });
  }

  /** Resolves when the limit allows the request of another piece of a snapshot. */
  fetch(sizeBytes: number): Promise<void> {
    this.#options.metrics.moveBytes += sizeBytes;
    return this.#fetching.take(sizeBytes);
  }
}
