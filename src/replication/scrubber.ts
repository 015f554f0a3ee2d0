import { type BackgroundScheduler, type Clock, type Lane, type Logger, Steps } from '../base/index.ts';
import { DamagedRecordsError, LogError } from '../log/index.ts';
import type { RaftPartition } from './raft-partition.ts';

/** Little compared with the traffic of clients, but enough for a terabyte a day. */
const BYTES_PER_SECOND = 16 << 20;
/** The log reads 1 MiB at a time. If the last batch of a piece ended beyond that, it would read twice as much. */
const PIECE_BYTES = 896 << 10;
/** Longest pause between rounds. Only segments that are due are read, so most rounds find nothing to do. */
const ROUND_PAUSE_MS = 60_000;
/** Delay of the first round. A node alone has no replica to repair from, and often runs only for a test. */
const FIRST_ROUND_DELAY_MS = { member: 1_000, alone: 600_000 };

export interface ScrubberOptions {
  readonly partitions: () => Iterable<RaftPartition>;
  /** See ReplicationSettings.scrubIntervalMs. */
  readonly intervalMs: () => number;
  readonly background: Pick<BackgroundScheduler, 'lane'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Runs a callback after a delay, unless the node was closed. */
  readonly after: (delayMs: number, callback: () => void) => void;
}

/**
 * Reads all segments at a low rate, after each start and then periodically, so that damage is found while other
 * replicas still have the data. The replica keeps serving; see DamagedReplicas.
 */
export class Scrubber {
  readonly #options: ScrubberOptions;
  readonly #lane: Lane;
  #round: RaftPartition[] = [];
  /** Fixed for a round, so that it ends also if it takes longer than the interval. */
  #dueBeforeMs = 0;
  /** The partition for which this round has reported an error last. */
  #reported: RaftPartition | undefined;

  constructor(options: ScrubberOptions) {
    this.#options = options;
    this.#lane = options.background.lane('scrub', { bytesPerSecondMax: () => BYTES_PER_SECOND });
  }

  start(kind: 'member' | 'alone'): void {
    this.#startRoundAfter(FIRST_ROUND_DELAY_MS[kind]);
  }

  #startRoundAfter(delayMs: number): void {
    const { partitions, intervalMs, clock, after } = this.#options;
    after(Math.min(delayMs, intervalMs()), () => {
      this.#round = [...partitions()];
      this.#reported = undefined;
      this.#dueBeforeMs = clock.wallMs() - intervalMs();
      void this.#checkNext();
    });
  }

  /** Checks one piece of the first partition that has any left. */
  async #checkNext(): Promise<void> {
    const steps = new Steps(this.#options.clock, (callback) => this.#options.after(0, callback));
    for (let partition = this.#round.at(-1); partition !== undefined; partition = this.#round.at(-1)) {
      const bytes = await this.#checkPiece(partition);
      if (bytes > 0) {
        await this.#lane.take(bytes);
        this.#options.after(0, () => void this.#checkNext());
        return;
      }
      this.#round.pop();
      if (steps.isOver) await steps.next();
    }
    this.#startRoundAfter(ROUND_PAUSE_MS);
  }

  /** Returns the number of bytes checked; 0 if nothing is left to check or the log can no longer be read. */
  async #checkPiece(partition: RaftPartition): Promise<number> {
    const { log } = partition;
    try {
      return await log.verifySome(PIECE_BYTES, this.#dueBeforeMs);
    } catch (error) {
      // The log has reported the damage.
      if (error instanceof DamagedRecordsError) return PIECE_BYTES;
      if (!(error instanceof LogError)) throw error;
      if (error.reason !== 'io-error' || log.failure !== undefined) return 0;
      if (this.#reported !== partition) {
        const fields = { topic: log.id.topic, partition: log.id.partition };
        this.#options.logger.warn(fields, `cannot check a segment for damage, and will try again: ${error.message}`);
      }
      this.#reported = partition;
      return PIECE_BYTES;
    }
  }
}
