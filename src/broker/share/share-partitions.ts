import { ErrorCode } from '../../protocol/index.ts';
import type { Partition } from '../../replication/index.ts';
import { SharePartition } from './share-partition.ts';
import type { ShareContext, StoreOutcome } from './types.ts';

const UNUSED: StoreOutcome = { errorCode: ErrorCode.SHARE_SESSION_NOT_FOUND, errorMessage: null };

/** The share partitions that this node has in memory: those that consumers with an open session have fetched. */
export class SharePartitions {
  readonly #context: ShareContext;
  /** Share partitions by group, then by topic id and partition. */
  readonly #groups = new Map<string, Map<string, SharePartition>>();

  constructor(context: ShareContext) {
    this.#context = context;
    context.metrics.partitions = () => [...this.#groups.values()].reduce((total, { size }) => total + size, 0);
  }

  find(groupId: string, partition: Partition): SharePartition | undefined {
    const share = this.#groups.get(groupId)?.get(keyOf(partition));
    // The replica may have been opened again.
    if (share !== undefined && share.partition !== partition) {
      share.close({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: 'The replica was opened again.' });
      return undefined;
    }
    share?.checkLeadership();
    return share?.end === undefined ? share : undefined;
  }

  /** Finds the share partition, or begins to load it. This node must lead the partition. */
  open(groupId: string, partition: Partition): SharePartition {
    const known = this.find(groupId, partition);
    if (known !== undefined) return known;
    const group = this.#groups.get(groupId) ?? new Map<string, SharePartition>();
    this.#groups.set(groupId, group);
    const share = new SharePartition(groupId, partition, this.#context, (closed) => this.#forget(closed));
    group.set(keyOf(partition), share);
    return share;
  }

  ofGroup(groupId: string): readonly SharePartition[] {
    return [...(this.#groups.get(groupId)?.values() ?? [])];
  }

  /**
   * Closes the share partitions of a group that has no consumer on this node, as soon as their states are stored.
   */
  async closeGroup(groupId: string, isUsed: () => boolean): Promise<void> {
    await Promise.all(
      this.ofGroup(groupId).map(async (share) => {
        await share.settled();
        if (!isUsed()) share.close(UNUSED);
      }),
    );
  }

  /** Call this when the node stops. */
  closeAll(): void {
    const outcome = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: 'The node is stopping.' };
    for (const groupId of [...this.#groups.keys()]) for (const share of this.ofGroup(groupId)) share.close(outcome);
  }

  #forget({ key, partition }: SharePartition): void {
    const group = this.#groups.get(key.groupId);
    group?.delete(keyOf(partition));
    if (group?.size === 0) this.#groups.delete(key.groupId);
  }
}

function keyOf({ topicId, partition }: Partition): string {
  return `${topicId}:${partition}`;
}
