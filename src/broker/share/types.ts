import type { Clock } from '../../base/index.ts';
import type { ShareGroupSettings } from '../../coordinator/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { ShareMetrics } from './metrics.ts';
import type { KeptRetries } from './retry-delays.ts';
import type { DeadLetters } from './state/deliveries.ts';
import type { StoredBatch } from './state/stored-batches.ts';

/** A partition as one share group consumes it. */
export interface ShareKey {
  readonly groupId: string;
  readonly topicId: string;
  readonly partition: number;
}

export interface StoreOutcome {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/**
 * The coordinator of the states of share partitions, wherever it is. Never rejects. A write may be repeated, and may
 * have been executed although it failed.
 */
export interface ShareStateStore {
  /** Reads a state, and refuses the writes of leaders with older epochs from then on. Start offset -1: none yet. */
  read(
    key: ShareKey,
    leaderEpoch: number,
  ): Promise<
    StoreOutcome & {
      readonly stateEpoch: number;
      readonly startOffset: number;
      readonly stateBatches: readonly StoredBatch[];
    }
  >;
  write(
    key: ShareKey,
    change: {
      readonly stateEpoch: number;
      readonly leaderEpoch: number;
      readonly startOffset: number;
      readonly deliveryCompleteCount: number;
      readonly stateBatches: readonly StoredBatch[];
    },
  ): Promise<StoreOutcome>;
}

/** Takes the records that a share group has given up (KIP-1191). */
export interface DeadLetterQueue {
  /**
   * Resolves when the records are in the queue, or cannot be put there. Gives up as well when `isCancelled` returns
   * true. Never rejects.
   */
  send(groupId: string, source: Partition, letters: DeadLetters, isCancelled: () => boolean): Promise<void>;
}

/** The node's services that share partitions need. */
export interface ShareContext {
  readonly clock: Clock;
  readonly states: ShareStateStore;
  readonly deadLetters: DeadLetterQueue;
  readonly metrics: ShareMetrics;
  readonly retries: KeptRetries;
  /** The current settings of a group. */
  settingsOf(groupId: string): ShareGroupSettings;
}
