import type { LiveConfig } from '../../config/index.ts';
import {
  countNodes,
  factorToRegain,
  type Metadata,
  type PartitionImage,
  type TopicImage,
  wantedFactor,
} from '../../metadata/index.ts';

/**
 * Returns how many replicas a healthy partition has. A partition that has lost a replica with its node needs it back,
 * even if no node is free. But a cluster may be small on purpose, so the number of nodes caps the factor in three
 * cases: in a cluster of one node, for a partition that still has its first replicas, and for internal topics.
 *
 * Example: with factor 3, a partition that was created on two nodes is healthy with two replicas. One that had three
 * until a node was removed is not.
 */
export function expectedFactors(state: Metadata['state']): (topic: TopicImage, partition: number) => number {
  const isAlone = countNodes([...state.members.values()]) === 1;
  return ({ id, internal }, partition) => {
    const isCapped = isAlone || internal || state.assignment(id, partition)?.hasInitialVoters === true;
    return (isCapped ? factorToRegain : wantedFactor)(state, id, partition);
  };
}

/** Reads only this setting, since resolving all settings of thousands of topics would slow down each scrape. */
export function minInsyncOf({ configs }: TopicImage, config: Pick<LiveConfig, 'number'>): number {
  return Number(configs.get('min.insync.replicas') ?? config.number('min.insync.replicas'));
}

/** The in-sync replicas that a write with acks=all needs. A replica that a move adds votes only once it is in sync. */
export function inSyncMin({ replicas, isr, addingReplicas = [] }: PartitionImage, minInsyncReplicas: number): number {
  const voters = replicas.length - addingReplicas.filter((id) => !isr.includes(id)).length;
  return Math.max(Math.floor(voters / 2) + 1, Math.min(minInsyncReplicas, voters));
}

/** Whether a partition stays writable without any one of its nodes, once all its replicas are in sync. */
export function canSpareNode({ replicas, removingReplicas = [] }: PartitionImage, minInsyncReplicas: number): boolean {
  return replicas.length - removingReplicas.length > Math.max(2, minInsyncReplicas);
}
