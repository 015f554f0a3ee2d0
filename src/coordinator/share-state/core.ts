import type { Uuid } from '../../base/index.ts';
import type { ShareSnapshotValue } from '../../protocol/generated/records/share-snapshot.ts';
import type { CoordinatorContext } from '../runtime/index.ts';
import { coordinatorKey, type SharePartition, type ShareStateRecord, type StateBatch } from './model.ts';
import { mergeBatches } from './state-batches.ts';

/** The stored state of a share partition. */
export interface StoredState {
  readonly key: SharePartition;
  /** The state now. Epoch and timestamps are those of the last snapshot. */
  readonly value: ShareSnapshotValue;
  /** Changes since the last snapshot. */
  readonly changes: readonly StateBatch[];
  /** Updates since the last snapshot. */
  readonly updates: number;
}

export interface ShareStateEnvironment extends CoordinatorContext<ShareStateRecord> {
  hasPartition(topicId: Uuid, partition: number): boolean;
  /** The number of updates after which a snapshot is written. */
  updatesPerSnapshot(): number;
}

/** The states of one partition of `__share_group_state`. Only records change them. */
export class ShareStateCore {
  readonly env: ShareStateEnvironment;
  readonly #states = new Map<string, StoredState>();

  constructor(env: ShareStateEnvironment) {
    this.env = env;
  }

  get size(): number {
    return this.#states.size;
  }

  get(key: SharePartition): StoredState | undefined {
    return this.#states.get(coordinatorKey(key));
  }

  states(): Iterable<StoredState> {
    return this.#states.values();
  }

  /** Applies the records and writes them to the log. Calls `done` with 0 when they are committed. */
  persist(records: readonly ShareStateRecord[], done: (errorCode: number) => void): void {
    for (const record of records) this.apply(record);
    this.env.persist(records, done, true);
  }

  /**
   * Applies one record of the log. The topic is compacted, so only the last update of a partition is certain to be
   * there: each one contains all changes since its snapshot. One that belongs to another snapshot is out of date.
   */
  apply({ kind, key, value }: ShareStateRecord): void {
    const name = coordinatorKey(key);
    if (kind === 'snapshot') {
      if (value === null) this.#states.delete(name);
      else this.#states.set(name, { key, value, changes: [], updates: 0 });
      return;
    }
    const before = this.#states.get(name);
    if (value === null || before?.value.snapshotEpoch !== value.snapshotEpoch) return;
    const { startOffset, leaderEpoch, deliveryCompleteCount } = value;
    const stateBatches = mergeBatches(before.value.stateBatches, value.stateBatches, startOffset);
    this.#states.set(name, {
      key,
      value: { ...before.value, startOffset, leaderEpoch, deliveryCompleteCount, stateBatches },
      changes: value.stateBatches,
      updates: before.updates + 1,
    });
  }
}
