import type { SharePartition } from './share-partition.ts';
import { RecordState } from './state/record-state.ts';

const WORST_MAX = 20;

/** The records of a partition that a share group has received and not finished. */
export interface PartitionDeliveries {
  readonly topic: string;
  readonly partition: number;
  /** Locked by consumers. */
  readonly acquired: number;
  /** Delivered before, and available again. */
  readonly released: number;
  /** The number of released records that wait for their retry delay to end. */
  readonly delayed: number;
  /** Records on their way to the dead-letter queue. */
  readonly givenUp: number;
  /** The ranges with the most deliveries. */
  readonly worst: readonly {
    readonly first: number;
    readonly last: number;
    readonly deliveries: number;
    readonly member: string | null;
    readonly lockedForMs: number | null;
    readonly retryInMs: number | null;
  }[];
}

function isDelayed({ state, lockedUntilMs }: { state: RecordState; lockedUntilMs: number }): boolean {
  return state === RecordState.Available && lockedUntilMs > 0;
}

export function partitionDeliveries(share: SharePartition, nowMs: number): PartitionDeliveries {
  const { topic, partition } = share.partition;
  const ranges = (share.deliveries?.ranges ?? []).filter(({ deliveryCount }) => deliveryCount > 0);
  const count = (wanted: RecordState): number =>
    ranges.reduce((sum, { state, first, last }) => (state === wanted ? sum + last - first + 1 : sum), 0);
  const open = ranges.filter(({ state }) => state === RecordState.Available || state === RecordState.Acquired);
  return {
    topic,
    partition,
    acquired: count(RecordState.Acquired),
    released: count(RecordState.Available),
    delayed: open.filter(isDelayed).reduce((sum, { first, last }) => sum + last - first + 1, 0),
    givenUp: count(RecordState.Archiving),
    worst: open
      .sort((a, b) => b.deliveryCount - a.deliveryCount || a.first - b.first)
      .slice(0, WORST_MAX)
      .map(({ first, last, deliveryCount, state, memberId, lockedUntilMs }) => {
        const isLocked = state === RecordState.Acquired;
        const leftMs = Math.max(0, Math.round(lockedUntilMs - nowMs));
        return {
          first,
          last,
          deliveries: deliveryCount,
          member: isLocked ? memberId : null,
          lockedForMs: isLocked ? leftMs : null,
          retryInMs: isDelayed({ state, lockedUntilMs }) ? leftMs : null,
        };
      }),
  };
}
