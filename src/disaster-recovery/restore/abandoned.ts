import type { Uuid } from '../../base/index.ts';
import type { RestoredPartition } from '../../cluster/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { parseObjectKey } from '../../tiering/index.ts';
import type { ClusterSource } from '../source/cluster-source.ts';
import type { Damage } from '../source/stored-partitions.ts';
import type { PlannedTopic } from './restore-plan.ts';
import { type Losses, readSuccession } from './succession.ts';

export interface Findings extends Losses {
  readonly damage: readonly Damage[];
  readonly notes: readonly Damage[];
}

/**
 * What the unfinished restores into `successors` have found in partitions that they have uploaded since. These uploads
 * are restored now, and look complete. Rejects with ObjectStoreError.
 */
export async function abandonedFindings(
  store: ObjectStore,
  lost: ClusterSource,
  successors: Iterable<Uuid>,
  topics: readonly PlannedTopic[],
): Promise<Findings> {
  const all: Findings[] = [];
  for (const successor of successors) {
    const attempt = await readSuccession(store, lost.clusterId, successor);
    if (attempt?.state !== 'begun' || attempt.losses === undefined) continue;
    const { losses, sources, damage = [], notes = [], unreadable } = attempt;
    const uploaded = topics.flatMap(({ id, partitions }) =>
      partitions.filter(({ partition, stored }) => {
        if (stored === undefined || stored.manifestKey === sources?.[id]?.[partition]?.manifestKey) return false;
        // Not an object of the lost cluster that was put back.
        return parseObjectKey(stored.manifestKey)!.term > (lost.watermarks.get(id, partition)?.leaderEpoch ?? 0);
      }),
    );
    const topicIds = new Set(uploaded.map(({ stored }) => stored!.id.topicId));
    if (unreadable !== undefined) {
      // The unknown losses of a restore with a damaged mark matter only if its uploads are restored.
      const named = topics.map(({ id }) => ({ topicId: id, text: unreadable }));
      const affected = named.filter(({ topicId }) => topicIds.has(topicId));
      all.push({ ...losses, damage: affected, notes: affected.length === 0 ? named : [] });
      continue;
    }
    if (uploaded.length === 0) continue;
    const places = new Set(uploaded.map(placeOf));
    all.push({
      partitions: losses.partitions.filter((each) => places.has(placeOf(each))),
      // What splits a transaction is the loss of another partition.
      transactions: losses.transactions.filter((each) => each.state === 'split' || places.has(placeOf(each))),
      damage: damage.filter(({ topicId }) => topicIds.has(topicId)),
      notes: notes.filter(({ topicId }) => topicIds.has(topicId)),
    });
  }
  return {
    partitions: all.flatMap(({ partitions }) => partitions),
    transactions: all.flatMap(({ transactions }) => transactions),
    damage: all.flatMap(({ damage }) => damage),
    notes: all.flatMap(({ notes }) => notes),
  };
}

export function placeOf({ topic, partition }: Pick<RestoredPartition, 'topic' | 'partition'>): string {
  return `${topic}/${partition}`;
}
