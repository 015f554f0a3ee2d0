import type { ShareGroupSettings } from '../../coordinator/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { ReleaseTerms, RetryWait } from './state/deliveries.ts';

/**
 * When a record that fails at `nowMs` is delivered again, by its deliveries so far; undefined if the group has no
 * delay.
 */
export function retryTimes({ backoffMs, backoffMsMax }: ShareGroupSettings, nowMs: number): ReleaseTerms['retryAtMs'] {
  if (backoffMs === 0) return undefined;
  // A first delay above the maximum applies too, and does not grow.
  const longestMs = Math.max(backoffMs, backoffMsMax);
  return (deliveryCount) => nowMs + Math.min(longestMs, backoffMs * 2 ** (deliveryCount - 1));
}

/** For each partition. Beyond the limit, the group that left first is forgotten, and its delays begin again. */
const GROUPS_MAX = 100;

/** Another epoch means that the state was changed by another leader, or by an administrator. */
interface Epochs {
  readonly leaderEpoch: number;
  readonly stateEpoch: number;
}

/**
 * Keeps the delays of groups that have no consumer on this node. The coordinator stores no times, so each load would
 * begin them again, and a consumer that connects for less than the delay would never get these records.
 */
export class KeptRetries {
  readonly #kept = new WeakMap<Partition, Map<string, Epochs & { readonly waits: readonly RetryWait[] }>>();

  keep(partition: Partition, groupId: string, epochs: Epochs, waits: readonly RetryWait[]): void {
    const { isLeader, leaderEpoch } = partition.status;
    if (waits.length === 0 || !isLeader || leaderEpoch !== epochs.leaderEpoch) return;
    const groups = this.#kept.get(partition) ?? new Map();
    this.#kept.set(partition, groups.set(groupId, { ...epochs, waits }));
    if (groups.size > GROUPS_MAX) groups.delete(groups.keys().next().value);
  }

  /** Undefined if none are known for these epochs. */
  take(partition: Partition, groupId: string, { leaderEpoch, stateEpoch }: Epochs): readonly RetryWait[] | undefined {
    const groups = this.#kept.get(partition);
    const kept = groups?.get(groupId);
    groups?.delete(groupId);
    return kept?.leaderEpoch === leaderEpoch && kept.stateEpoch === stateEpoch ? kept.waits : undefined;
  }
}
